/**
 * Computes the earliest changes of each signal group from the timing rules alone: minimum greens,
 * intergreens and minimum reds. They hold whichever stages the controller chooses.
 */
import type { Intersection } from '../../../protocol/district/district.ts';
import { memoise } from '../../../protocol/memoise.ts';
import { type GreenTimes, lampIn, lastGreenOf } from '../intersection-model/green-times.ts';
import { type GroupTiming, timingTableOf } from '../intersection-model/timing-table.ts';

/** Returns, for each signal group, the groups that must be clear before it can turn green. */
export const blockingGroupsOf = memoise((intersection: Intersection) => {
  const { stages, adaptiveStages = [] } = intersection;
  const { groups, conflicts } = timingTableOf(intersection);
  const blocks = (other: GroupTiming, id: string) =>
    other.intergreensMs.has(id) &&
    !conflicts.yields(id, other.id) &&
    !conflicts.yields(other.id, id) &&
    ![...stages, ...adaptiveStages].some((stage) => lampIn(stage, id) && lampIn(stage, other.id));
  return new Map(
    [...groups.keys()].map((id) => [id, [...groups.values()].filter((other) => blocks(other, id))]),
  );
});

/** The scheduled greens, and the earliest time at which the controller can change them. */
export interface Outlook {
  readonly intersection: Intersection;
  readonly times: GreenTimes;
  readonly atMs: number;
}

/**
 * Returns the earliest end of a signal group's last scheduled green. A stage change can cut a walk
 * short even if its end is already scheduled.
 */
export const computeEarliestEndMs = ({ times, atMs }: Outlook, timing: GroupTiming): number => {
  const last = lastGreenOf(times, timing.id);
  if (!last) return Number.NEGATIVE_INFINITY;
  if (last.untilMs !== null && !timing.isCrossing) return last.untilMs;
  const endMs = Math.max(last.sinceMs + timing.minGreenMs, atMs + timing.flashingMs);
  return Math.min(endMs, last.untilMs ?? endMs);
};

/** Returns the earliest start of a green that is not scheduled yet. */
export const computeEarliestStartMs = (outlook: Outlook, timing: GroupTiming): number =>
  Math.max(
    outlook.atMs + timing.redAmberMs,
    computeEarliestEndMs(outlook, timing) + timing.restartMs,
    ...(blockingGroupsOf(outlook.intersection).get(timing.id) ?? []).map(
      (other) => computeEarliestEndMs(outlook, other) + (other.intergreensMs.get(timing.id) ?? 0),
    ),
  );
