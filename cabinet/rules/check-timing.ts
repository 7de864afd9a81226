/**
 * Validates a lamp sequence against the optional rules between two signal groups: the intergreen
 * matrix, yellow traps and leading pedestrian intervals. `green-start.ts` and `green-end.ts`
 * enforce the same rules on the actual lamps.
 */

import { type ConflictTable, isGreen } from './conflict-table.ts';
import {
  type ExpandedSchedule,
  formatInterval,
  formatMs,
  type LampInterval,
} from './lamp-intervals.ts';
import { TOLERANCE_MS, targetStateAt } from './timeline.ts';
import { durationsOf, type TimingRules } from './timing-rules.ts';

/** Describes a start of `starting` within its stated intergreen after a green of `ending`. */
export const findShortIntergreen = (
  { table, rules }: { readonly table: ConflictTable; readonly rules: TimingRules },
  [ending, starting]: readonly [ExpandedSchedule, ExpandedSchedule],
  nowMs: number,
): string | undefined => {
  const [first, second] = [ending.group.id, starting.group.id];
  const intergreenMs = rules.intergreenMs(first, second);
  if (intergreenMs === undefined) return undefined;
  const scheduledEnds = ending.intervals
    .filter(({ lamp }) => isGreen(lamp))
    .map(({ priority, untilMs }) => ({ priority, dueMs: untilMs }));
  for (const { priority, dueMs } of [...ending.shown.greenEnds, ...scheduledEnds]) {
    const early = starting.intervals.find((next) => {
      const leadMs = next.lamp === 'redAmber' ? durationsOf(starting.group).redAmberMs : 0;
      const fromMs = Math.max(next.fromMs, nowMs);
      return (
        next.untilMs > Math.max(dueMs, nowMs) &&
        fromMs < dueMs + intergreenMs - leadMs - TOLERANCE_MS &&
        table.hasConflict({ group: first, priority }, { group: second, priority: next.priority })
      );
    });
    if (!early) continue;
    return (
      `${second}: ${early.lamp} ${formatInterval(early)} violates the intergreen of ` +
      `${formatMs(intergreenMs)} after ${first}, which ends at ${formatMs(dueMs)}`
    );
  }
  return undefined;
};

/** Describes a permissive turn that ends while its oncoming green continues. */
export const findYellowTrap = (
  { opposing }: TimingRules,
  schedules: ReadonlyMap<string, ExpandedSchedule>,
): string | undefined => {
  for (const { turn, oncoming } of opposing) {
    const [own, other] = [schedules.get(turn), schedules.get(oncoming)];
    if (!own?.isCommanded || !other) continue;
    for (const { priority, untilMs: endMs } of mergeGreens(own.intervals)) {
      const continuing = mergeGreens(other.intervals).find(
        ({ fromMs, untilMs }) => fromMs < endMs && untilMs > endMs + TOLERANCE_MS,
      );
      if (priority !== 'yielding' || !continuing) continue;
      return (
        `${turn}: yellow trap: the permissive green ends at ${formatMs(endMs)}, but the oncoming ` +
        `${oncoming} is green ${formatInterval(continuing)}`
      );
    }
  }
  return undefined;
};

/** Describes a walk that starts during a yielding turn, or too shortly before it. */
export const findLateWalk = (
  { leadingIntervals }: TimingRules,
  schedules: ReadonlyMap<string, ExpandedSchedule>,
  nowMs: number,
): string | undefined => {
  for (const { crossing, turn, leadMs, hasOneCommander } of leadingIntervals) {
    const [walking, turning] = [schedules.get(crossing), schedules.get(turn)];
    if (!hasOneCommander || !walking?.isCommanded || !turning) continue;
    const target = targetStateAt(walking.timeline, nowMs);
    for (const walk of mergeGreens(walking.intervals)) {
      // A walk that is late counts from its scheduled start. The driver delays the turn instead.
      const walkMs = walk.fromMs <= nowMs ? Math.min(walk.fromMs, target.fromMs) : walk.fromMs;
      const isWalkLit = isGreen(walking.shown.lamp) && walk.fromMs <= nowMs;
      const early = mergeGreens(turning.intervals).find(({ fromMs, untilMs }) => {
        const isTurnLit = isGreen(turning.shown.lamp) && fromMs <= nowMs;
        if (isWalkLit && isTurnLit) return false;
        return untilMs > walkMs + TOLERANCE_MS && fromMs < walkMs + leadMs - TOLERANCE_MS;
      });
      if (!early) continue;
      return (
        `${turn}: green ${formatInterval(early)} violates the leading interval of ` +
        `${formatMs(leadMs)} of ${crossing}, whose walk starts at ${formatMs(walkMs)}`
      );
    }
  }
  return undefined;
};

/** Returns each continuous green as one interval, with the priority that it has at its end. */
const mergeGreens = (intervals: readonly LampInterval[]): LampInterval[] => {
  const greens: LampInterval[] = [];
  for (const [k, interval] of intervals.entries()) {
    if (!isGreen(interval.lamp)) continue;
    const earlier = isGreen(intervals[k - 1]?.lamp ?? 'red') ? greens.pop() : undefined;
    greens.push({ ...interval, fromMs: (earlier ?? interval).fromMs });
  }
  return greens;
};
