/**
 * Schedules the ends of green that the lamp driver initiates itself: before flash, dark, a
 * changeover or a shutdown. Starts that road users have not seen are cancelled. A green that a
 * red-amber has announced runs for its minimum, because drivers are already moving off.
 *
 * The accepted schedules of all vehicles are cut at the same instant, because any circular green may
 * serve a turn that yields. That keeps the order of their ends, so it creates no yellow trap and
 * leaves no turn beside a red through signal, even if the file states neither rule. No green is held
 * beyond its schedule, which at a shared intersection ends with its lease.
 */

import type { Lamp } from '../../protocol/cabinet/lamp.ts';
import type { Timeline } from '../../protocol/cabinet/lamp-driver-lines.ts';
import { isGreen, isSteadyGreen } from './conflict-table.ts';
import { avoidYellowTraps } from './green-end.ts';
import type { ShownGroup } from './head-state.ts';
import { targetStateAt } from './timeline.ts';
import { durationsOf, type TimingRules } from './timing-rules.ts';

/** The shortest steady display of a permissive green that becomes protected before the cut. */
const PROTECTED_MS_MIN = 1_000;

/** A green that is lit or announced. */
interface RunningGreen extends ShownGroup {
  readonly lamp: Lamp;
  /** The end of the red-amber, if the green is only announced. */
  readonly startMs?: number;
  /** The time at which a permissive green is scheduled to become protected, or infinity. */
  readonly protectedMs: number;
  readonly earliestEndMs: number;
  readonly scheduledEndMs: number;
}

/**
 * Returns lamp schedules that end every green as early as the rules allow.
 *
 * @param accepted - The current schedules. A red-amber without a schedule is abandoned.
 */
export const scheduleGreenEnds = (
  rules: TimingRules,
  heads: ReadonlyMap<string, ShownGroup>,
  accepted: ReadonlyMap<string, Timeline>,
  nowMs: number,
): Map<string, Timeline> => {
  const greens = [...heads].flatMap(
    ([id, head]) => findRunningGreen(head, accepted.get(id), nowMs) ?? [],
  );
  const tied = greens.filter(({ group }) => group.kind !== 'pedestrian');
  const cutMs = computeCutMs(tied);
  const cutEnds = greens.map((green) => {
    const { group, earliestEndMs, scheduledEndMs } = green;
    const tiedEndMs = tied.includes(green) ? Math.min(cutMs, scheduledEndMs) : earliestEndMs;
    return [group.id, Math.max(earliestEndMs, tiedEndMs)] as const;
  });
  const ends = avoidYellowTraps([...rules.opposing, ...rules.circular], heads, new Map(cutEnds));
  return new Map(
    greens.map((one) => [one.group.id, buildTimeline(one, ends.get(one.group.id) ?? nowMs)]),
  );
};

const findRunningGreen = (
  { group, shown }: ShownGroup,
  timeline: Timeline | undefined,
  nowMs: number,
): RunningGreen | undefined => {
  const { minGreenMs, flashingGreenMs } = durationsOf(group);
  const { greenFromMs, greenUntilMs } = targetStateAt(timeline, nowMs);
  const startMs = Math.max(nowMs, greenFromMs);
  const lamp = shown.lamp === 'redAmber' ? targetStateAt(timeline, startMs).lamp : shown.lamp;
  const scheduledEndMs = timeline ? greenUntilMs : Number.POSITIVE_INFINITY;
  const protectedMs =
    (lamp === 'greenPermissive' ? findProtectedStartMs(timeline ?? [], nowMs) : undefined) ??
    Number.POSITIVE_INFINITY;
  const green = { group, shown, lamp, protectedMs, scheduledEndMs };
  if (isGreen(shown.lamp)) {
    const flashingEndMs = (lamp === 'flashingGreen' ? shown.dueMs : nowMs) + flashingGreenMs;
    return { ...green, earliestEndMs: Math.max(shown.greenSinceMs + minGreenMs, flashingEndMs) };
  }
  if (!isSteadyGreen(lamp)) return undefined;
  const earliestEndMs = Math.min(scheduledEndMs, startMs + minGreenMs);
  return { ...green, startMs: greenFromMs, earliestEndMs };
};

const findProtectedStartMs = (timeline: Timeline, nowMs: number): number | undefined => {
  const next = timeline.findIndex(
    ({ lamp, untilMs }) => untilMs > nowMs && lamp !== 'redAmber' && lamp !== 'greenPermissive',
  );
  return timeline[next]?.lamp === 'green' ? (timeline[next - 1]?.untilMs ?? nowMs) : undefined;
};

/** Returns the first instant at which all the greens may end. */
const computeCutMs = (greens: readonly RunningGreen[]): number => {
  let cutMs = Math.max(...greens.map(({ earliestEndMs }) => earliestEndMs));
  for (const { group, protectedMs } of greens.toSorted((a, b) => a.protectedMs - b.protectedMs)) {
    if (protectedMs >= cutMs) break;
    cutMs = Math.max(cutMs, protectedMs + PROTECTED_MS_MIN + durationsOf(group).flashingGreenMs);
  }
  return cutMs;
};

const buildTimeline = (green: RunningGreen, untilMs: number): Timeline => {
  const { group, lamp, startMs, protectedMs } = green;
  if (lamp === 'flashingGreen') return [{ lamp, untilMs }];
  const steadyEndMs = untilMs - durationsOf(group).flashingGreenMs;
  const steps: Timeline = startMs === undefined ? [] : [{ lamp: 'redAmber', untilMs: startMs }];
  steps.push({ lamp, untilMs: Math.min(protectedMs, steadyEndMs) });
  if (protectedMs < steadyEndMs) steps.push({ lamp: 'green', untilMs: steadyEndMs });
  if (steadyEndMs < untilMs) steps.push({ lamp: 'flashingGreen', untilMs });
  return steps;
};
