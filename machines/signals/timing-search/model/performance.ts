/**
 * Computes control delay and stops for each lane group.
 *
 * Source: Highway Capacity Manual 2000, chapter 16. The uniform delay comes from the arrival profile
 * instead of a progression factor. With even arrivals and one green, it equals the manual's d1.
 */

import { sumOf } from '../../../../protocol/arithmetic.ts';
import { isUnsignalised } from './capacity-profiles.ts';
import { type Approach, phaseNumbersOf, type Signal, sumFlows } from './network.ts';
import { selectPhases } from './phases.ts';
import type { Traffic } from './platoons.ts';
import { computeIncrementalDelayS } from './queue-discharge.ts';
import type { LaneGroup } from './search-input.ts';
import { STOP_LOSS_S } from './turns-on-red.ts';

export interface GroupPerformance<A extends Approach = Approach> {
  readonly approach: A;
  readonly group: A['groups'][number];
  readonly flowVph: number;
  readonly capacityVph: number;
  readonly volumeToCapacity: number;
  readonly delayS: number;
  /** The part of the delay that random arrivals and overload cause. */
  readonly incrementalDelayS: number;
  /** The share of the vehicles that stop. */
  readonly stoppedShare: number;
}

/** The length of a queued vehicle with its gap: 25 ft. */
export const VEHICLE_SPACING_M = 7.62;

/** Returns the performance of the signalised lane groups that have traffic. */
export const assessSignal = (signal: Signal, traffic: Traffic): GroupPerformance[] =>
  signal.approaches.flatMap((approach) => assessApproach(approach, traffic));

export const assessApproach = <A extends Approach>(
  approach: A,
  traffic: Traffic,
): GroupPerformance<A>[] => {
  const { signal } = approach;
  const timing = traffic.timings.get(signal);
  const filteringFactor = computeFilteringFactor(approach, traffic);
  const groups: GroupPerformance<A>[] = [];
  for (const group of approach.groups) {
    const discharge = traffic.discharges.get(approach)?.get(group);
    const service = timing?.services.get(group);
    if (!timing || !service || !discharge || isUnsignalised(group, timing)) continue;
    const { waitS, stopped } = discharge;
    const { degree, splitDegree, capacityVph, turnOnRedVph } = service;
    const randomness = computeActuationFactor(signal, group, splitDegree) * filteringFactor;
    const incrementalS = computeIncrementalDelayS(degree, capacityVph, randomness);
    const delayS = waitS + incrementalS + (STOP_LOSS_S * turnOnRedVph) / group.flowVph;
    groups.push({
      approach,
      group,
      flowVph: group.flowVph,
      capacityVph,
      volumeToCapacity: degree,
      delayS,
      incrementalDelayS: incrementalS,
      stoppedShare: Math.min(1, stopped),
    });
  }
  return groups;
};

/** Returns the mean delay per vehicle, or 0 without traffic. */
export const averageDelayS = (groups: readonly GroupPerformance[]): number =>
  sumOf(groups.map(({ flowVph, delayS }) => flowVph * delayS)) / (sumFlows(groups) || 1);

/** Returns the mean number of stops per vehicle, or 0 without traffic. */
export const averageStops = (groups: readonly GroupPerformance[]): number =>
  sumOf(groups.map(({ flowVph, stoppedShare }) => flowVph * stoppedShare)) /
  (sumFlows(groups) || 1);

/** Returns k, which is lower for a green that ends when its queue has cleared. */
const computeActuationFactor = (
  { control, timing: { phases }, referencePhases }: Signal,
  group: LaneGroup,
  degree: number,
): number => {
  const [phase] = selectPhases(phases, phaseNumbersOf(group).slice(0, 1));
  if (phase?.gapS === undefined || phase.recall === 'maximum') return 0.5;
  const isActuated =
    control === 'free' || (control === 'coordinated' && !referencePhases.includes(phase.number));
  if (!isActuated) return 0.5;
  // The lower limit rises from 0.04 at a passage time of 2 s to 0.23 at 5 s.
  const lowest = Math.min(0.5, 0.04 + 0.063 * Math.max(0, phase.gapS - 2));
  return Math.min(0.5, lowest + (1 - 2 * lowest) * Math.max(0, degree - 0.5));
};

/** Returns I, which is lower behind a busy signal, because that signal evens out the arrivals. */
const computeFilteringFactor = ({ feeder }: Approach, { timings }: Traffic): number => {
  if (!feeder?.signal.hasCounts) return 1;
  const services = timings.get(feeder.signal)?.services;
  const weighted = feeder.sources.map(
    ({ group, flowVph }) => flowVph * (services?.get(group)?.degree ?? 0),
  );
  return Math.max(0.09, 1 - 0.91 * (sumOf(weighted) / sumFlows(feeder.sources)) ** 2.68);
};
