/**
 * Schedules the end of walk. A pedestrian clearance runs during the parallel vehicle green, so walk
 * ends before the stage does: one clearance before the next stage if its start is known, and
 * otherwise after the minimum walk. A crossing that rests in walk ends with the stage change, which
 * then keeps the vehicles green during the clearance (`transition.ts`).
 */

import type { Intersection, Stage } from '../../../protocol/district/district.ts';
import { greenGroupsOf } from '../../../protocol/district/queries.ts';
import { restsInWalk } from '../../../protocol/district/signal-rules.ts';
import { forceOff } from './green-reasons.ts';
import {
  type GreenTimes,
  hasGreenAfter,
  lampIn,
  lastGreenOf,
  mapGreenTimes,
  openGreenOf,
  withLast,
} from './green-times.ts';
import { type GroupTiming, timingTableOf } from './timing-table.ts';

/** Time added to the minimum walk, because a late timer shortens the displayed walk. */
export const WALK_MARGIN_MS = 200;
const WALK_END = forceOff('walkTime');

/**
 * Ends each open walk at the time that `endOf` returns, but not before its minimum or before the
 * turns that yield to it have started. A walk stays open if `endOf` returns undefined.
 */
export const scheduleWalkEnds = (
  intersection: Intersection,
  times: GreenTimes,
  endOf: (crossing: GroupTiming) => number | undefined,
): GreenTimes => {
  const { groups, crossings } = timingTableOf(intersection);
  return mapGreenTimes(times, (greens, id) => {
    const [timing, open] = [groups.get(id), openGreenOf(times, id)];
    const endMs = timing?.isCrossing && open ? endOf(timing) : undefined;
    if (!timing || !open || endMs === undefined) return greens;
    const turnsMs = crossings.flatMap(([turn, crossing]) =>
      crossing === id ? (openGreenOf(times, turn)?.fromMs ?? []) : [],
    );
    const earliestMs = Math.max(open.sinceMs + timing.minGreenMs, ...turnsMs) + WALK_MARGIN_MS;
    return withLast(greens, { untilMs: Math.max(endMs, earliestMs), end: WALK_END });
  });
};

/** True if a walk is scheduled to end after `atMs`. */
export const isWalkEnding = (
  intersection: Intersection,
  times: GreenTimes,
  atMs: number,
): boolean =>
  intersection.groups.some(
    ({ id, kind }) => kind === 'pedestrian' && (lastGreenOf(times, id)?.untilMs ?? atMs) > atMs,
  );

/** True if a stage gives green to anything but pedestrians. */
export const hasVehicleGreen = (intersection: Intersection, stage: Stage): boolean =>
  greenGroupsOf(stage).some((id) => !timingTableOf(intersection).groups.get(id)?.isCrossing);

/**
 * Ends the walks of a stage whose end is unknown after their minimum, and not before `atMs`. An
 * exclusive pedestrian stage always rests in walk.
 */
export const endWalksAtMinimum = (
  intersection: Intersection,
  { stage, times }: { readonly stage: Stage; readonly times: GreenTimes },
  atMs: number,
): GreenTimes =>
  hasVehicleGreen(intersection, stage)
    ? scheduleWalkEnds(intersection, times, ({ group, flashingMs }) =>
        restsInWalk(intersection, group) ? undefined : atMs + flashingMs,
      )
    : times;

/** Returns the time for which a crossing delays a stage after the end of its walk. */
export const walkClearanceMs = ({ intergreensMs, clearanceMs }: GroupTiming, to: Stage): number => {
  const waitsMs = greenGroupsOf(to).flatMap((id) => intergreensMs.get(id) ?? []);
  return waitsMs.length > 0 ? Math.max(...waitsMs) : clearanceMs;
};

/**
 * Ends the walks that `to` does not want, so that they are clear when it starts at `startMs`. No
 * lamp changes before `atMs`.
 */
export const endWalksBefore = (
  intersection: Intersection,
  times: GreenTimes,
  { to, startMs, atMs }: { readonly to: Stage; readonly startMs: number; readonly atMs: number },
): GreenTimes =>
  scheduleWalkEnds(intersection, times, (crossing) =>
    lampIn(to, crossing.id)
      ? undefined
      : Math.max(startMs - walkClearanceMs(crossing, to), atMs + crossing.flashingMs),
  );

/** Cancels the scheduled ends of a stage's walks that pedestrians cannot have seen by `atMs`. */
export const cancelWalkEndsAfter = (
  intersection: Intersection,
  { stage, times }: { readonly stage: Stage; readonly times: GreenTimes },
  atMs: number,
): GreenTimes =>
  mapGreenTimes(times, (greens, id) => {
    const { isCrossing, flashingMs = 0 } = timingTableOf(intersection).groups.get(id) ?? {};
    const isPending =
      isCrossing && lampIn(stage, id) && hasGreenAfter(times, id, atMs + flashingMs);
    return isPending ? withLast(greens, { untilMs: null }) : greens;
  });

/** Returns the stage without the given signal groups, or the same object if it has none of them. */
export const withoutGroups = (stage: Stage, isRemoved: (group: string) => boolean): Stage => {
  if (!greenGroupsOf(stage).some(isRemoved)) return stage;
  const green = stage.green.filter((id) => !isRemoved(id));
  const permissive = stage.permissive?.filter((id) => !isRemoved(id)) ?? [];
  return { id: stage.id, green, ...(permissive.length > 0 && { permissive }) };
};

/**
 * Returns the stage `to` without the crossings that have had their walk in `from`. Such a crossing
 * gets a second walk only if it is in `calls`.
 */
export const withoutServedWalks = (
  intersection: Intersection,
  from: { readonly stage: Stage; readonly times: GreenTimes },
  { to, calls }: { readonly to: Stage; readonly calls: readonly string[] },
): Stage =>
  hasVehicleGreen(intersection, to)
    ? withoutGroups(
        to,
        (id) =>
          timingTableOf(intersection).groups.get(id)?.isCrossing === true &&
          lampIn(from.stage, id) !== undefined &&
          typeof lastGreenOf(from.times, id)?.untilMs === 'number' &&
          !calls.includes(id),
      )
    : to;
