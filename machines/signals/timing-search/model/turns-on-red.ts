/**
 * Computes how many right turns leave on red in each second of a cycle.
 *
 * During red, the turn is an approach with a stop sign (Highway Capacity Manual 2000, chapter 17).
 * The manual's delay for it is that of an M/M/1 queue whose service rate is the capacity of the gaps,
 * plus a fixed time for the stop. Here that capacity changes within the cycle, and a red is too short
 * for a steady state. The queue is therefore stepped with the pointwise stationary fluid flow
 * approximation (Wang, Tipper and Banerjee, INFOCOM 1996): while its mean length is q, the stop line
 * is occupied for the share q / (1 + q) of the time. Under a constant capacity, this converges to the manual's formula.
 */
import { createProfile } from '../../coordination/flow-profile.ts';
import type { LaneGroup } from './search-input.ts';

/** The time that a vehicle loses by stopping, looking for a gap and accelerating. */
export const STOP_LOSS_S = 12;

interface RightTurn {
  readonly group: LaneGroup;
  /** The part of the lane group's flow that may turn on red. */
  readonly rightVph: number;
  /** The lane group's effective green in each second. */
  readonly green: Float64Array;
  /** The capacity of the gaps in each second. Only the lane at the kerb uses them. */
  readonly gapsVph: Float64Array;
}

/** Returns the flow on red in each second, in vehicles per hour. Arrivals are random. */
export const computeFlowOnRed = ({ group, rightVph, green, gapsVph }: RightTurn): Float64Array => {
  const { flowVph, saturationVph, lanes } = group;
  const onGreenVph = (saturationVph * rightVph) / flowVph;
  // In a shared lane, turns on red end when the first other vehicle reaches the stop line.
  const staysOpen = Math.exp(-(flowVph - rightVph) / lanes / 3600);
  const flowsVph = createProfile(green.length);
  let queue = 0;
  let openShare = 1;
  // The first round only finds the queue with which the cycle begins.
  for (let round = 0; round < 2; round += 1) {
    for (let k = 0; k < green.length; k += 1) {
      const greenShare = green[k] ?? 0;
      const onRedVph = ((1 - greenShare) * openShare * (gapsVph[k] ?? 0) * queue) / (1 + queue);
      flowsVph[k] = onRedVph;
      queue = Math.max(0, queue + (rightVph - onRedVph - greenShare * onGreenVph) / 3600);
      openShare = greenShare + (1 - greenShare) * openShare * staysOpen;
    }
  }
  return flowsVph;
};
