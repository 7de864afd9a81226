/**
 * The cost that the search minimises, in vehicle-seconds per hour. It is more cautious than the
 * reported delay: arrivals count as fully random, and stops, long waits, nearly full greens and
 * queues that outgrow their lanes cost extra. Waits and stops follow the average greens, but each
 * split must carry its own traffic, so that no phase depends on the time that others leave.
 */

import type { ServedTiming, Services } from '../model/capacity-profiles.ts';
import type { Approach } from '../model/network.ts';
import { VEHICLE_SPACING_M } from '../model/performance.ts';
import type { Discharges } from '../model/platoons.ts';
import { computeIncrementalDelayS } from '../model/queue-discharge.ts';

/** The time that a vehicle loses by braking and accelerating. */
const STOP_S = 8;
/** Counts vary from day to day, so a lane group should stay below this v/c. */
export const DEGREE_TARGET = 0.9;
/** The cost of each 0.01 by which a v/c exceeds the target, and the limit. */
const ABOVE_TARGET_COST = 2_000;
const OVERLOAD_COST = 200_000;
/** The cost of each vehicle that does not fit into its bay or street in a busy cycle. */
const SPILLBACK_COST = 1_000;
/** The cost of each second of the cycle on one approach: the wait of about 40 pedestrians an hour. */
const CYCLE_COST = 20;
/** The cost of each second by which a lane group's delay nears level of service E, whatever its flow. */
const LONG_DELAY = { fromS: 50, cost: 150 };

const computeExcess = (degree: number, existingDegree: number, limit: number) =>
  Math.max(0, degree - Math.max(limit, existingDegree) - 1e-9);

/** True if a lane group exceeds its capacity, and by more than under the existing timing. */
export const isOverloaded = (services: Services, existing: Services): boolean =>
  [...services].some(
    ([group, { degree }]) => computeExcess(degree, existing.get(group)?.degree ?? 0, 1) > 0,
  );

/** True if the v/c of a lane group's split exceeds its target, and by more than in `others`. */
export const missesTarget = (services: Services, others: Services): boolean =>
  [...services].some(
    ([group, { splitDegree }]) =>
      computeExcess(splitDegree, others.get(group)?.splitDegree ?? 0, DEGREE_TARGET) > 0,
  );

/** Without `discharges`, arrivals are even. */
export const computeApproachCost = (
  { groups, feeder }: Approach,
  { services, cycleS }: ServedTiming,
  { existing, discharges }: { existing: Services; discharges?: Discharges | undefined },
): number => {
  let cost = CYCLE_COST * cycleS;
  for (const group of groups) {
    const service = services.get(group);
    if (!service) continue;
    const { degree, splitDegree } = service;
    const { flowVph, effectiveLanes, lanes, storageLanes = lanes, storageM } = group;
    const { waitS, stopped } = discharges?.get(group) ?? service.isolated;
    const overflowS = computeIncrementalDelayS(splitDegree, flowVph / splitDegree);
    const old = existing.get(group);
    const queued = (flowVph * (stopped * cycleS + overflowS)) / 3600;
    const isBay = storageLanes >= lanes;
    const roomM = (isBay ? storageM : undefined) ?? feeder?.lengthM ?? Number.POSITIVE_INFINITY;
    const spilled = queued + Math.sqrt(queued) - (effectiveLanes * roomM) / VEHICLE_SPACING_M;
    cost +=
      flowVph * (waitS + overflowS + STOP_S * stopped) +
      LONG_DELAY.cost * Math.max(0, waitS + overflowS - LONG_DELAY.fromS) +
      SPILLBACK_COST * Math.max(0, spilled) +
      100 * ABOVE_TARGET_COST * computeExcess(splitDegree, old?.splitDegree ?? 0, DEGREE_TARGET) +
      100 * OVERLOAD_COST * computeExcess(degree, old?.degree ?? 0, 1);
  }
  return cost;
};
