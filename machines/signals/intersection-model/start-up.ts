/**
 * How long a lamp driver needs from start-up, flash or dark until it can show a green. The driver
 * times the exit sequence itself, so a node only has to schedule red for long enough.
 */
import { isOutOfService, type Lamps } from '../../../protocol/cabinet/lamp.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import {
  computeExitAmberMs,
  exitRedMsOf,
  orderedFlashOf,
} from '../../../protocol/district/flash-displays.ts';
import type { GreenTimes } from './green-times.ts';
import { clearanceMs } from './stage-sequence.ts';
import { timingAfter, timingTableOf } from './timing-table.ts';

/** Returns the all-red before the first red-amber or green. */
export const computeStartUpRedMs = (intersection: Intersection): number =>
  Math.max(clearanceMs(intersection), exitRedMsOf(intersection));

/**
 * Returns the longest time from a lamp sequence until the lamps in `shown` are all red.
 *
 * @param connectedForMs - The time since the node connected. The driver has run at least as long.
 */
export const computeFlashExitMs = (
  intersection: Intersection,
  shown: Lamps,
  connectedForMs: number,
): number => {
  const { groups, flashSequence } = intersection;
  if (!flashSequence || !Object.values(shown).some(isOutOfService)) return 0;
  const ordered = orderedFlashOf(intersection);
  const hasAmber = groups.some(
    ({ id, kind }) =>
      kind !== 'pedestrian' &&
      (shown[id] === 'dark' ? ordered[id] !== 'flashingRed' : shown[id] === 'flashingAmber'),
  );
  const flashMs = Math.max(0, (flashSequence.startUpFlashS ?? 0) * 1000 - connectedForMs);
  return flashMs + (hasAmber ? computeExitAmberMs(intersection) : 0);
};

/** Returns the time from the start of a lamp driver until its start-up all-red has ended. */
export const computePowerUpMs = (intersection: Intersection): number => {
  const flashS = intersection.flashSequence?.startUpFlashS;
  const exitMs = flashS === undefined ? 0 : flashS * 1000 + computeExitAmberMs(intersection);
  return exitMs + computeStartUpRedMs(intersection);
};

/** Returns the time from which greens that have all ended no longer delay any green. */
export const computeClearedMs = (intersection: Intersection, times: GreenTimes): number =>
  Math.max(
    ...[...timingTableOf(intersection).groups.values()].flatMap((timing) =>
      (times[timing.id] ?? []).map((green) => {
        const { longestMs, amberMs } = timingAfter(timing, green);
        return (green.untilMs ?? green.fromMs) + longestMs + (green.amberMs ?? amberMs) - amberMs;
      }),
    ),
  );

/**
 * Returns the all-red time that completes every intergreen once all ambers have ended. The start-up
 * all-red would repeat the pedestrian clearances, which can stop all traffic for half a minute.
 */
export const computeTakeoverRedMs = (intersection: Intersection): number =>
  Math.max(
    ...[...timingTableOf(intersection).groups.values()].map(
      ({ longestMs, amberMs }) => longestMs - amberMs,
    ),
  );
