/**
 * Computes how far each queue reaches back, from the arrivals in each second that also give the
 * delay. That takes long, so only the report and the check of a search's result compute them.
 *
 * The delay model stacks vehicles at the stop line. In the street, a departure makes room at the
 * m-th place only m saturation headways later (Newell's simplified kinematic wave theory, 1993). With
 * cumulative arrivals A and departures D, a vehicle therefore stops at the place
 * m = A(t) − D(t − m / s). With even arrivals and one green, the last place is Synchro's median queue.
 */

import { assert } from '../../../../protocol/assert.ts';
import { repeatProfile } from '../../coordination/flow-profile.ts';
import { type GroupPerformance, VEHICLE_SPACING_M } from './performance.ts';
import { computeArrivals, type Traffic } from './platoons.ts';
import { dischargeQueue, PERIOD_H } from './queue-discharge.ts';

export interface Queues {
  /** The median queue in the busiest lane. */
  readonly queueM: number;
  /** The queue that the busiest lane exceeds in one cycle of twenty. */
  readonly queue95M: number;
}

/** A vehicle that is delayed by less than this only slows down. */
const ROLLING_S = 6;
/** The distance of the 95th percentile from the mean, in standard deviations. */
const Z_95 = 1.645;

/** Returns the 95th percentile of the length of a queue with a Poisson count of vehicles. */
export const computeQueue95M = (meanVehicles: number): number =>
  (meanVehicles + Z_95 * Math.sqrt(meanVehicles)) * VEHICLE_SPACING_M;

export const assessQueues = (performance: GroupPerformance, traffic: Traffic): Queues => {
  const { approach, group, flowVph, capacityVph, incrementalDelayS } = performance;
  const service = traffic.timings.get(approach.signal)?.services.get(group);
  assert(service !== undefined, 'an assessed lane group has a service');
  const arrivals = computeArrivals(approach, traffic) ?? service.capacity.map(() => 1);
  const { departures } = dischargeQueue(
    repeatProfile(service.capacity, arrivals.length),
    flowVph / group.saturationVph,
    arrivals,
  );
  // The profiles have the traffic that the greens serve. The rest accumulates over the period.
  const servedVph = Math.min(flowVph, capacityVph);
  const cyclic =
    (findLastPlace(arrivals, departures, group.saturationVph / servedVph) * servedVph) / 3600;
  const residual = ((flowVph - servedVph) * PERIOD_H) / 2;
  // The incremental delay stands for the vehicles that a green leaves behind.
  const leftBehind = (incrementalDelayS * capacityVph) / 3600;
  return {
    queueM: ((cyclic + residual) * VEHICLE_SPACING_M) / group.effectiveLanes,
    queue95M: computeQueue95M((cyclic + leftBehind) / group.effectiveLanes),
  };
};

/**
 * Returns the farthest place at which a vehicle stops, in all lanes together. The profiles and the
 * saturation flow are relative to the mean flow, so the unit is the traffic of one mean second.
 */
const findLastPlace = (
  arrivals: Float64Array,
  departures: Float64Array,
  saturation: number,
): number => {
  const { length } = arrivals;
  const at = (profile: Float64Array, k: number) => profile[(k + length) % length] ?? 0;
  let balance = 0;
  const balances = arrivals.map((arriving, k) => (balance += arriving - at(departures, k)));
  // The queue is empty at some point of the cycle.
  const lowest = balances.reduce((a, b) => Math.min(a, b));
  const stacked = balances.map((one) => one - lowest);
  /** The vehicles at the end of each second that will still be waiting `ROLLING_S` later. */
  const waiting = stacked.map((queue, k) => {
    for (let later = 1; later <= ROLLING_S; later += 1) queue -= at(departures, k + later);
    return queue;
  });
  const findPlace = (k: number) => {
    let place = at(stacked, k);
    for (let lagS = 0; lagS < length; lagS += 1) {
      const departed = at(departures, k - lagS);
      const ahead = place - lagS * saturation;
      if (ahead <= saturation - departed)
        return place + (ahead > 0 ? (departed * ahead) / (saturation - departed) : 0);
      place += departed;
    }
    return place;
  };
  let last = 0;
  for (let k = 0; k < length; k += 1) {
    const now = at(waiting, k);
    const next = at(waiting, k + 1);
    if (now <= 0) continue;
    // The last vehicle that stops arrives within the next second.
    const joining = next < 0 ? (at(arrivals, k + 1) * now) / (now - next) : 0;
    last = Math.max(last, findPlace(k) + joining);
  }
  return last;
};
