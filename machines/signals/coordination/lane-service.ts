/**
 * Models how one intersection serves its measured traffic under a timing, as cyclic flow profiles
 * with one value per second. Pure helper functions for `delay-estimate.ts` and `split-search.ts`.
 *
 * Sources: Robertson, "TRANSYT: a traffic network study tool" (1969) for the profiles. Highway
 * Capacity Manual 2000, equation 16-12, for the delay of residual queues.
 */

import { mod } from '../../../protocol/arithmetic.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import { resolvePlanStages } from '../../../protocol/district/plan-windows.ts';
import {
  computeLaneGroups,
  HEADWAY_S,
  type LaneGroup,
  SATURATION_VPH,
  START_UP_LOSS_S,
} from '../intersection-model/lane-groups.ts';
import { findCycleGreens, type SignalTiming } from '../signal-control/plans/existing-timing.ts';
import type { DesignFlow } from './flow-history.ts';
import { createProfile, sumProfile } from './flow-profile.ts';
import { computeStageWindows } from './green-windows.ts';

/** The analysis period, in hours: the time for which the flows are assumed to last. */
export const PERIOD_H = 0.25;
/** Cap on the degree of saturation. The delay formulas are not meaningful above this value. */
const DEGREE_MAX = 3;
const SHARE_MIN = 1e-3;
/** From this degree of saturation, demand is taken to exceed utilisation by the factor below. */
const SATURATED_DEGREE = 0.8;
const HIDDEN_DEMAND_FACTOR = 1.5;
/** From this degree, the queue never clears, and even a quiet period has more demand than capacity. */
const OVERLOADED_DEGREE = 0.95;
const OVERLOAD_FACTOR = 1.1;
/** A movement with this many times the flow of the other in its lane is rarely blocked. */
const BLOCKING_FLOW_RATIO = 10;

/** A lane group with traffic, and the green that it gets. */
export interface ServedLanes extends LaneGroup {
  /** The flow ratios in a quiet and in a busy period. */
  readonly quietRatio: number;
  readonly busyRatio: number;
  /** The effective green in each second of the cycle, from 0 at red to 1 at protected green. */
  readonly capacity: Float64Array;
  /** The stages in which more green would be wasted, because another movement blocks the lanes. */
  readonly blockedStages: readonly string[];
}

/** Returns the lane groups that have traffic, with their capacity under a timing. */
export const serveLanes = (
  intersection: Intersection,
  timing: SignalTiming,
  flows: ReadonlyMap<string, DesignFlow>,
): ServedLanes[] => {
  const all = computeLaneGroups(intersection, resolvePlanStages(intersection, timing) ?? [], flows)
    .filter(({ perHour }) => perHour > 0)
    .map((laneGroup) => {
      const movements = intersection.groups
        .filter(({ id }) => laneGroup.groups.includes(id))
        .flatMap((group) => group.movements ?? []);
      const lanes = [...new Set(movements.map(({ from }) => from))];
      const perLaneHour = laneGroup.perHour / Math.max(1, lanes.length);
      const green = computeGreenProfile(intersection, timing, laneGroup);
      return { laneGroup, lanes, perLaneHour, green };
    });
  return all.map((own) => {
    const { laneGroup, lanes, perLaneHour } = own;
    const sharing = all.filter(
      (other) => other !== own && lanes.length > 0 && lanes.every((id) => other.lanes.includes(id)),
    );
    const capacity = sharing.reduce(
      (green, other) =>
        blockSharedLane(green, other.green, HEADWAY_S * (1 + perLaneHour / other.perLaneHour)),
      own.green,
    );
    const blockedStages = [...laneGroup.greenWeights.keys()].filter((stage) =>
      sharing.some(
        (other) =>
          !other.laneGroup.greenWeights.has(stage) &&
          perLaneHour < BLOCKING_FLOW_RATIO * other.perLaneHour,
      ),
    );
    return {
      ...laneGroup,
      ...measureRatios(laneGroup, flows, perLaneHour),
      capacity,
      blockedStages,
    };
  });
};

/**
 * A flow ratio is the measured green utilisation where there is one. A ratio from counts would have
 * to guess how a shared lane divides between its movements, and how many gaps a permissive turn
 * finds, so the count is only a lower bound.
 */
const measureRatios = (
  { groups, ratio: countedRatio }: LaneGroup,
  flows: ReadonlyMap<string, DesignFlow>,
  perLaneHour: number,
) => {
  const measured = groups.flatMap((group) => flows.get(group) ?? []);
  const largest = (field: 'used' | 'quietUsed' | 'busyUsed') =>
    Math.max(...measured.map((flow) => flow[field] ?? flow.used));
  const used = largest('used');
  const ratio = used > 0 ? Math.max(used, perLaneHour / SATURATION_VPH) : countedRatio;
  const scaled = (other: number) => (used > 0 ? (ratio * other) / used : ratio);
  return {
    ratio,
    quietRatio: scaled(largest('quietUsed')),
    busyRatio: scaled(largest('busyUsed')),
  };
};

/**
 * Removes the green that a shared lane cannot use. While the other movement has red, one of its
 * vehicles reaches the front of the lane after `runS` of green, and stays there.
 */
const blockSharedLane = (green: Float64Array, other: Float64Array, runS: number): Float64Array => {
  const usable = new Float64Array(green.length);
  let leftS = runS;
  // The first round only finds how much of a run is left when the cycle begins.
  for (let step = 0; step < 2 * green.length; step += 1) {
    const k = step % green.length;
    if ((other[k] ?? 0) > 0) leftS = runS + (green[k] ?? 0);
    usable[k] = Math.min(green[k] ?? 0, leftS);
    leftS -= usable[k] ?? 0;
  }
  return usable;
};

const computeGreenProfile = (
  intersection: Intersection,
  timing: SignalTiming,
  laneGroup: LaneGroup,
): Float64Array => {
  const profile = new Float64Array(Math.round(timing.cycleS));
  const scale = profile.length / timing.cycleS;
  for (const { fromS, untilS, weight } of listGreens(intersection, timing, laneGroup)) {
    const [from, until] = [fromS * scale, untilS * scale];
    // A part of negative length belongs to an intergreen that begins in an earlier stage.
    const [low, high, sign] = from <= until ? [from, until, 1] : [until, from, -1];
    for (let k = Math.floor(low); k < high; k += 1) {
      const index = mod(k, profile.length);
      const covered = Math.min(high, k + 1) - Math.max(low, k);
      profile[index] = (profile[index] ?? 0) + sign * weight * covered;
    }
  }
  return profile.map((weight) => Math.max(0, weight));
};

/** Returns the parts of a lane group's effective greens, after the start-up lost time. */
const listGreens = (
  intersection: Intersection,
  timing: SignalTiming,
  { groups: [group = ''], greenWeights }: LaneGroup,
): { fromS: number; untilS: number; weight: number }[] => {
  const timetable = findCycleGreens(intersection, timing);
  if (timetable) {
    const rows = timetable.greens[group] ?? [];
    return rows.map(({ fromS, untilS, permissive }) => {
      const continues = rows.some((row) => mod(row.untilS - fromS, timetable.cycleS) === 0);
      const weight = permissive ? Math.min(...greenWeights.values()) : 1;
      return { fromS: fromS + (continues ? 0 : START_UP_LOSS_S), untilS, weight };
    });
  }
  return computeStageWindows(intersection, timing.splits).flatMap((window) => {
    const { stage, fromS, splitS, entry, exit } = window;
    const [weight, entryMs] = [greenWeights.get(stage.id), entry.entriesMs.get(group)];
    if (weight === undefined) return [];
    return {
      fromS: fromS + (entryMs === undefined ? 0 : entryMs / 1000 + START_UP_LOSS_S),
      untilS: fromS + splitS - (exit.exitsMs.get(group) ?? 0) / 1000,
      weight,
    };
  });
};

/** Returns the fraction of the cycle that is effective green. */
export const computeGreenShare = (capacity: Float64Array): number =>
  clampShare(sumProfile(capacity) / capacity.length);

const clampShare = (share: number): number => Math.min(1, Math.max(SHARE_MIN, share));

/** Returns the manual's delay d2. `randomness` is k × I: 0.5 at an isolated fixed-time signal. */
export const computeIncrementalDelayS = (
  degree: number,
  capacityVph: number,
  randomness = 0.5,
): number => {
  const excess = degree - 1;
  const random = (8 * randomness * degree) / (capacityVph * PERIOD_H);
  return 900 * PERIOD_H * (excess + Math.sqrt(excess ** 2 + random));
};

/**
 * A lane group's effective green as a share of the cycle, and that share under the existing timing.
 */
interface Shares {
  readonly share: number;
  readonly existingShare: number;
}

/**
 * Returns the delay per vehicle from queues that a green does not clear, in seconds. This term is
 * large and sensitive to the flow, so a departure from the existing timing is judged with caution:
 * more green partly as if traffic were quiet, and less green partly as if it were busy.
 */
export const computeOverflowDelayS = (
  { perHour, ratio, quietRatio, busyRatio }: ServedLanes,
  { share, existingShare }: Shares,
): number => {
  const delayAt = (flowRatio: number, greenShare: number) => {
    if (greenShare === 1) return 0;
    const degree = Math.min(DEGREE_MAX, flowRatio / greenShare);
    return computeIncrementalDelayS(degree, (perHour / ratio) * greenShare);
  };
  const changeAt = (flowRatio: number) =>
    (flowRatio / ratio) * (delayAt(flowRatio, share) - delayAt(flowRatio, existingShare));
  const adverseRatio = share > existingShare ? quietRatio : busyRatio;
  return delayAt(ratio, existingShare) + (changeAt(ratio) + changeAt(adverseRatio)) / 2;
};

/** Returns the delay per vehicle with evenly spread arrivals and one green (Webster 1958). */
export const computeIsolatedDelayS = (
  laneGroup: ServedLanes,
  {
    greenS,
    cycleS,
    stopS,
    existingShare,
  }: { greenS: number; cycleS: number; stopS: number; existingShare: number },
): number => {
  const share = clampShare(greenS / cycleS);
  if (share === 1) return 0;
  const stopped = (1 - share) / (1 - Math.min(share, laneGroup.ratio));
  return (
    stopped * (0.5 * cycleS * (1 - share) + stopS) +
    computeOverflowDelayS(laneGroup, { share, existingShare })
  );
};

export interface Discharge {
  /** The mean wait per vehicle, without overflow. */
  readonly waitS: number;
  /** The fraction of vehicles that stop. */
  readonly stopped: number;
  /** The departures in each second, relative to the mean flow. */
  readonly departures: Float64Array;
}

/**
 * Runs a lane group's queue through the cycle. `arrivals` is relative to the mean flow, and even by
 * default. Demand above capacity is left to `computeOverflowDelayS`.
 */
export const dischargeQueue = (
  capacity: Float64Array,
  ratio: number,
  arrivals?: Float64Array,
): Discharge => {
  const { length } = capacity;
  const rate = 1 / Math.min(ratio, computeGreenShare(capacity));
  const departures = createProfile(length);
  let queue = 0;
  // A first round finds the queue with which the cycle begins.
  for (let k = 0; k < length; k += 1)
    queue = Math.max(0, queue + ((arrivals ? (arrivals[k] ?? 1) : 1) - rate * (capacity[k] ?? 0)));
  let waited = 0;
  let stopped = 0;
  for (let k = 0; k < length; k += 1) {
    const arriving = arrivals ? (arrivals[k] ?? 1) : 1;
    const growth = arriving - rate * (capacity[k] ?? 0);
    const next = Math.max(0, queue + growth);
    const queuedFraction = next > 0 ? 1 : queue > 0 ? queue / -growth : 0;
    waited += (queuedFraction * (queue + next)) / 2;
    stopped += queuedFraction * arriving;
    departures[k] = queue + arriving - next;
    queue = next;
  }
  return { waitS: waited / length, stopped: stopped / length, departures };
};

/**
 * Returns the share of green that a lane group has among the lane groups of the existing timing.
 */
export const findExistingShare = (
  laneGroup: ServedLanes,
  existing: readonly ServedLanes[],
): number =>
  computeGreenShare(
    (existing.find(({ groups }) => groups[0] === laneGroup.groups[0]) ?? laneGroup).capacity,
  );

/**
 * Raises the flows of the lane groups that use nearly all their green under `timing`. Utilisation
 * cannot exceed the green, so it hides how much more such a lane group needs.
 */
export const allowForHiddenDemand = (
  intersection: Intersection,
  timing: SignalTiming,
  flows: ReadonlyMap<string, DesignFlow>,
): Map<string, DesignFlow> => {
  const raised = new Map(flows);
  for (const { groups, capacity } of serveLanes(intersection, timing, flows)) {
    for (const group of groups) {
      const flow = flows.get(group);
      if (flow) raised.set(group, raiseFlow(flow, computeGreenShare(capacity)));
    }
  }
  return raised;
};

const raiseFlow = (flow: DesignFlow, greenShare: number): DesignFlow => {
  const { latestUsed, used, quietUsed = 0, busyUsed = 0 } = flow;
  if (latestUsed === undefined || latestUsed < SATURATED_DEGREE * greenShare) return flow;
  const busy = { ...flow, busyUsed: Math.max(busyUsed, latestUsed * HIDDEN_DEMAND_FACTOR) };
  // The latest report alone depends too much on the point in the cycle at which it was taken.
  if ((latestUsed + used) / 2 < OVERLOADED_DEGREE * greenShare) return busy;
  const demand = OVERLOAD_FACTOR * greenShare;
  return { ...busy, used: Math.max(used, demand), quietUsed: Math.max(quietUsed, demand) };
};
