/**
 * Validates a sequence before any lamp follows it: against the current lamps, against itself, and
 * against the accepted sequences of other nodes. The actual lamps are checked again at every
 * change. This earlier check tells a node immediately what is wrong with its plan, including the
 * signal groups and times involved.
 */

import type { Lamp } from '../protocol/cabinet/lamp.ts';
import type { Timeline } from '../protocol/cabinet/lamp-driver-lines.ts';
import type { Group } from '../protocol/district/district.ts';
import {
  type Claim,
  claimOf,
  durationsOf,
  isGreen,
  type Shown,
  type Table,
} from './conflict-table.ts';
import {
  countedFrom,
  greenLeftMs,
  isOver,
  type Present,
  TOLERANCE_MS,
  wantedAt,
} from './timeline.ts';

/**
 * Maximum time that a sequence may extend into the future, so that the last sequence of a dead node
 * eventually ends.
 */
export const HORIZON_MS_MAX = 300_000;

/** A signal group with its current state and its future timeline. */
export interface Course {
  readonly group: Group;
  readonly shown: Shown;
  readonly timeline: Timeline | undefined;
  /** True if the sequence being validated commands this signal group. */
  readonly isCommanded: boolean;
}

interface Span {
  readonly lamp: Lamp;
  readonly claim: Claim;
  readonly fromMs: number;
  readonly untilMs: number;
}

const FOLLOWERS: Partial<Record<Lamp, readonly Lamp[]>> = {
  red: ['redAmber', 'green', 'greenPermissive'],
  redAmber: ['green', 'greenPermissive'],
  green: ['greenPermissive', 'amber'],
  greenPermissive: ['green', 'amber'],
  amber: ['red'],
};

/** Returns the reason for rejecting the commanded timelines, or undefined if they are valid. */
export const checkCourses = (
  table: Table,
  courses: readonly Course[],
  present: Present,
): string | undefined => {
  const { nowMs } = present;
  const commanded = courses.filter(({ isCommanded }) => isCommanded);
  for (const { group, timeline = [] } of commanded) {
    const problem = malformation(timeline, nowMs);
    if (problem) return `${group.id}: ${problem}`;
  }
  if (commanded.every(({ timeline }) => isOver(timeline, nowMs))) {
    return `the whole sequence is in the past (now ${ms(nowMs)})`;
  }
  const planned = courses.map((course) => ({ ...course, spans: spansOf(course, present) }));
  for (const { group, spans, isCommanded } of planned) {
    const problem = isCommanded ? unlawfulSpan(group, spans) : undefined;
    if (problem) return `${group.id}: ${problem}`;
  }
  for (const [k, a] of planned.entries()) {
    for (const b of planned.slice(0, k)) {
      if (!a.isCommanded && !b.isCommanded) continue;
      const problem = meeting(table, [b, a], nowMs) ?? meeting(table, [a, b], nowMs);
      if (problem) return problem;
    }
  }
  return undefined;
};

const ms = (instant: number): string => `${Math.round(instant)} ms`;
const during = ({ fromMs, untilMs }: Span): string =>
  Number.isFinite(fromMs) ? `from ${ms(fromMs)} to ${ms(untilMs)}` : `until ${ms(untilMs)}`;

const malformation = (timeline: Timeline, nowMs: number): string | undefined => {
  let fromMs = Number.NEGATIVE_INFINITY;
  for (const { lamp, untilMs } of timeline) {
    if (!FOLLOWERS[lamp]) return `${lamp} is not allowed in a sequence`;
    if (!Number.isFinite(untilMs)) return `${lamp} has an invalid end time: ${untilMs}`;
    if (untilMs < fromMs)
      return `${lamp} ends at ${ms(untilMs)}, before the previous step ends at ${ms(fromMs)}`;
    fromMs = untilMs;
  }
  if (timeline.at(-1)?.lamp !== 'red') return 'the timeline does not end in red';
  if (fromMs > nowMs + HORIZON_MS_MAX) {
    return `ends at ${ms(fromMs)}, more than ${ms(HORIZON_MS_MAX)} after the current time (${ms(nowMs)})`;
  }
  return undefined;
};

/** Returns the past and future lamp states of a signal group as contiguous intervals. */
const spansOf = ({ group, shown, timeline }: Course, present: Present): Span[] => {
  const { nowMs } = present;
  const spans = pastOf(shown, nowMs);
  const add = (lamp: Lamp, fromMs: number, untilMs: number) => {
    const last = spans.at(-1);
    if (last?.lamp === lamp) spans[spans.length - 1] = { ...last, untilMs };
    else if (untilMs > fromMs) {
      spans.push({ lamp, claim: claimOf(lamp, last?.claim), fromMs, untilMs });
    }
  };
  const missedUntilMs = shown.claim === 'none' ? missedUntil(group, timeline, present) : nowMs;
  const wanted = wantedAt(timeline, nowMs);
  let fromMs = nowMs;
  for (const { lamp, untilMs } of timeline ?? []) {
    if (untilMs <= nowMs) continue;
    const isJoined = fromMs === nowMs && lamp === wanted.lamp && shown.claim === 'none';
    const startMs = isJoined ? countedFrom(wanted.fromMs, present) : fromMs;
    if (untilMs <= missedUntilMs) add('red', fromMs, untilMs);
    else add(lamp, startMs, untilMs);
    fromMs = untilMs;
  }
  return spans;
};

const pastOf = (shown: Shown, nowMs: number): Span[] => {
  const { lamp, claim, dueMs, greenSinceMs, ended } = shown;
  if (FOLLOWERS[lamp] && claim !== 'none') {
    return [{ lamp, claim, fromMs: isGreen(lamp) ? greenSinceMs : dueMs, untilMs: nowMs }];
  }
  // Flashing always ends with the start-up red, which `SignalHeads` enforces.
  const redFromMs = lamp === 'red' ? dueMs : nowMs;
  const lit: Span = {
    lamp: 'amber',
    claim: lamp === 'red' ? ended : 'none',
    fromMs: Number.NEGATIVE_INFINITY,
    untilMs: redFromMs,
  };
  return [lit, { lamp: 'red', claim: 'none', fromMs: redFromMs, untilMs: nowMs }];
};

/**
 * Returns the time until which a red signal group stays red. If too little of its scheduled green
 * remains for the minimum green, the group skips that green entirely.
 */
const missedUntil = (group: Group, timeline: Timeline | undefined, present: Present): number => {
  const { nowMs } = present;
  const wanted = wantedAt(timeline, nowMs);
  if (wanted.lamp === 'red') return nowMs;
  const enough = durationsOf(group).minGreenMs - TOLERANCE_MS;
  if (wanted.lamp !== 'amber' && greenLeftMs(wanted, present) >= enough) return nowMs;
  const isNext = ({ lamp, untilMs }: Timeline[number]) => untilMs > nowMs && lamp === 'red';
  const next = timeline?.findIndex(isNext) ?? 0;
  return timeline?.[next - 1]?.untilMs ?? nowMs;
};

const unlawfulSpan = (group: Group, spans: readonly Span[]): string | undefined => {
  const { minGreenMs, amberMs } = durationsOf(group);
  let greenFromMs = spans[0]?.fromMs ?? 0;
  for (const [k, span] of spans.entries()) {
    const next = spans[k + 1];
    if (next && !FOLLOWERS[span.lamp]?.includes(next.lamp)) {
      return `${next.lamp} ${during(next)} cannot follow ${span.lamp} ${during(span)}`;
    }
    if (span.lamp === 'amber' && span.untilMs - span.fromMs < amberMs - TOLERANCE_MS) {
      return `amber ${during(span)} is shorter than the required ${ms(amberMs)}`;
    }
    if (!isGreen(span.lamp)) continue;
    if (!isGreen(spans[k - 1]?.lamp ?? 'red')) greenFromMs = span.fromMs;
    if (next?.lamp === 'amber' && span.untilMs - greenFromMs < minGreenMs - TOLERANCE_MS) {
      return (
        `green ${during({ ...span, fromMs: greenFromMs })} is shorter than ` +
        `the minimum of ${ms(minGreenMs)}`
      );
    }
  }
  return undefined;
};

type Planned = Course & { readonly spans: readonly Span[] };

/**
 * Describes the first time at which `b` releases traffic while the conflicting group `a` is active
 * or in its red clearance. Returns undefined if that never happens.
 */
const meeting = (
  table: Table,
  [a, b]: readonly [Planned, Planned],
  nowMs: number,
): string | undefined => {
  const [first, second] = [a.group.id, b.group.id];
  for (const [k, mine] of a.spans.entries()) {
    if (mine.claim === 'none') continue;
    const hasEnded = a.spans[k + 1]?.claim === 'none';
    const clearMs = mine.untilMs + (hasEnded ? durationsOf(a.group).redClearanceMs : 0);
    for (const other of b.spans) {
      const fromMs = Math.max(mine.fromMs, other.fromMs, nowMs);
      const untilMs = Math.min(clearMs, other.untilMs);
      if (untilMs - fromMs <= TOLERANCE_MS) continue;
      const pair = [
        { group: first, claim: mine.claim },
        { group: second, claim: other.claim },
      ] as const;
      if (!table.clash(...pair)) continue;
      return fromMs >= mine.untilMs
        ? `${second}: ${other.lamp} ${during(other)} overlaps the red clearance of ${first}, ` +
            `which ends at ${ms(clearMs)}`
        : `${second}: ${other.lamp} ${during(other)} conflicts with ${first}: ${mine.lamp} ${during(mine)}`;
    }
  }
  return undefined;
};
