/**
 * Divides the vehicles of an advance loop that feeds several lanes. A pure helper function for
 * `loop-counts.ts`.
 *
 * Every vehicle of a turn bay has passed the loop before the bay, so the bay's share is its
 * departures divided by the loop's count. A through lane gets the rest. Its own departures are a
 * poor guide, because drivers change between through lanes after the loop.
 */
import { sumOf } from '../../../../protocol/arithmetic.ts';
import type { LoopReading } from '../../../../protocol/cabinet/sensor-readings.ts';
import { type LaneShare, type LaneStep, shareOf } from './lane-track.ts';

/** Returns the share of each lane that the loop feeds. The weights add up to 1. */
export const divideAdvanceLoop = (
  loop: LoopReading,
  approach: readonly LaneStep[],
): LaneShare[] => {
  const fed = approach.filter(({ lane }) => loop.lanes.includes(lane));
  const bays = fed.filter(({ lane, isTurnLane }) => isTurnLane(lane));
  const through = fed.filter((step) => !bays.includes(step));
  const sumWeights = (steps: readonly LaneStep[]) => sumOf(steps.map((one) => shareOf(one).weight));
  // Each lane's weight starts at one vehicle, so the count does too.
  const count = (fed[0]?.previous.advanceCount ?? 0) + fed.length;
  const rest = through.length > 0 ? Math.max(1, count - sumWeights(bays)) : 0;
  const total = sumWeights(bays) + rest;
  return fed.map((step) => {
    const { lane, weight } = shareOf(step);
    const scale = bays.includes(step) ? 1 : rest / sumWeights(through);
    return { lane, weight: (weight * scale) / total };
  });
};
