/**
 * Computes the capacity of each lane group in each second of a cycle. An actuated phase has its
 * average green. Permitted turns and turns on red use the gaps in the conflicting traffic once its
 * queue has cleared.
 */

import { mod, remainderOf, sumOf } from '../../../../protocol/arithmetic.ts';
import { createProfile, nextSecond, sumProfile } from '../../coordination/flow-profile.ts';
import { estimateActuatedTiming, type RunningTiming, runFullSplits } from './actuated-greens.ts';
import { groupsOf, phaseNumbersOf, type Signal, sumFlows } from './network.ts';
import { type LaneDemand, listPhaseDemands, type PhaseDemand, SNEAKERS } from './phase-demand.ts';
import { changeOf, isContinued, selectPhases } from './phases.ts';
import { computeGreenShare, type Discharge, dischargeQueue } from './queue-discharge.ts';
import type { LaneGroup, Timing } from './search-input.ts';
import { computeFlowOnRed } from './turns-on-red.ts';

/** What a timing offers to a lane group. It does not depend on the offset. */
export interface Service {
  /** The capacity in each second, relative to the saturation flow. */
  readonly capacity: Float64Array;
  readonly capacityVph: number;
  /** The volume-to-capacity ratio. */
  readonly degree: number;
  /** The ratio if its phase ran for exactly its split. It shows the reserve of an actuated phase. */
  readonly splitDegree: number;
  /** The effective green in each second. */
  readonly green: Float64Array;
  /** The vehicles that turn on red in an hour. */
  readonly turnOnRedVph: number;
  /** The discharge with evenly spread arrivals. */
  readonly isolated: Discharge;
}

export type Services = ReadonlyMap<LaneGroup, Service>;

export interface ServedTiming extends Timing {
  /** The average cycle that the controller runs with this timing. */
  readonly running: RunningTiming;
  readonly services: Services;
}

/** A literal instead of a spread: a search slows down if its timings differ in their hidden class. */
export const withOffset = (
  { cycleS, phases, running, services }: ServedTiming,
  offsetS: number,
): ServedTiming => ({ cycleS, offsetS, phases, running, services });

/** The part of the lost time that falls at the start of a green. */
const START_UP_LOSS_S = 2;
const LEFT_TURN_GAPS = { criticalS: 4.5, followUpS: 2.5 };
/** Fitted to SUMO, like `STOP_LOSS_S`. With the manual's 6.2 s and 3.3 s, a turn on red saves twice as much. */
const TURN_ON_RED_GAPS = { criticalS: 8, followUpS: 6 };
const NO_FLOWS = new Float64Array();
/** Keeps the ratio finite if a split is much shorter than the average green. */
const CAPACITY_MIN_VPH = 1;
/** An entry of the cache takes about 4 kB. */
const CACHED_SERVICES_MAX = 1_000;

/** A lane group with the traffic to which its turns yield. */
interface Conflicts {
  readonly group: LaneGroup;
  /** The left turn that has a permitted green, if there is one. */
  readonly leftTurn: LaneGroup['leftTurn'];
  readonly leftShare: number;
  readonly opposing: readonly LaneGroup[];
  /** The right turns that may turn on red. */
  readonly rightVph: number;
  readonly merging: readonly LaneGroup[];
}

/** Returns a function that computes the service of each lane group with traffic. */
export const createServiceModel = (signal: Signal): ((timing: Timing) => ServedTiming) => {
  const groups = groupsOf(signal).filter(({ flowVph }) => flowVph > 0);
  const conflicts = groups.map((group) => findConflicts(group, groups));
  // Without counts, nothing says that a phase ends early.
  const demands =
    signal.control !== 'fixed' && signal.hasCounts ? describeDemands(signal, conflicts) : undefined;
  const serve = createGroupServer(conflicts);
  return ({ cycleS, offsetS, phases }) => {
    const timing = { cycleS, offsetS, phases };
    const running = demands ? estimateActuatedTiming(timing, demands) : runFullSplits(timing);
    // The capacity that a lane group would gain, or lose, if its phases ran for their splits.
    const reservesVph = new Map<LaneGroup, number>();
    demands?.forEach(({ lanes }, k) => {
      const unusedS = (phases[k]?.splitS ?? 0) - (running.phases[k]?.splitS ?? 0);
      for (const { group, dischargeVph } of lanes)
        reservesVph.set(
          group,
          (reservesVph.get(group) ?? 0) + (unusedS * dischargeVph) / running.cycleS,
        );
    });
    const services = new Map<LaneGroup, Service>();
    for (const [group, { capacity, capacityVph, green, turnOnRedVph, isolated }] of serve(
      running,
    )) {
      const { flowVph } = group;
      const degree = flowVph / capacityVph;
      const splitVph = Math.max(CAPACITY_MIN_VPH, capacityVph + (reservesVph.get(group) ?? 0));
      const splitDegree = flowVph / splitVph;
      services.set(group, {
        capacity,
        capacityVph,
        degree,
        splitDegree,
        green,
        turnOnRedVph,
        isolated,
      });
    }
    return { cycleS, offsetS, phases, running, services };
  };
};

/** The part of a service that depends only on the average cycle. */
type RunningService = Omit<Service, 'degree' | 'splitDegree'>;

/**
 * A search adjusts one signal at a time, so only the latest signal has a cache. Its memory therefore
 * does not grow with the study.
 */
const cache = { owner: {}, services: new Map<string, RunningService>() };

/**
 * Returns a function that serves all lane groups. A step of a search changes only a few phases, so
 * the result of each lane group is cached by the times of its own phases and those of its foes.
 */
const createGroupServer = (conflicts: readonly Conflicts[]) => {
  const dependencies = conflicts.map((one) => {
    const { group, leftTurn, opposing, rightVph, merging } = one;
    const related = [group, ...(leftTurn ? opposing : []), ...(rightVph === 0 ? [] : merging)];
    return { one, numbers: [...related.flatMap(phaseNumbersOf), ...(leftTurn?.protectedBy ?? [])] };
  });
  return (running: Timing): (readonly [LaneGroup, RunningService])[] => {
    const { cycleS, phases } = running;
    const { services } = cache;
    if (cache.owner !== conflicts || services.size > CACHED_SERVICES_MAX) services.clear();
    cache.owner = conflicts;
    const greenOf = createGreenLookup(running);
    const times = phases.map(({ startS, splitS }) => `${startS} ${splitS}`);
    return dependencies.map(({ one, numbers }, index) => {
      const own = times.filter((_, k) => numbers.includes(phases[k]?.number ?? 0));
      const key = `${index} ${cycleS} ${own}`;
      const service = services.getOrInsertComputed(key, () => serveGroup(one, running, greenOf));
      return [one.group, service];
    });
  };
};

/** Turns on red, and left turns that find a gap at once, need no green of their own. */
const describeDemands = (signal: Signal, conflicts: readonly Conflicts[]): PhaseDemand[] => {
  // Their number is that of the existing splits, so that the demand does not depend on the timing.
  const greenOf = createGreenLookup(signal.timing);
  const lanes = conflicts.map((one): LaneDemand => {
    const { group, leftTurn, leftShare, opposing } = one;
    const { protectedBy, permittedBy, flowVph, saturationVph } = group;
    const green = greenOf(group);
    const redShare = 1 - computeGreenShare(green);
    const duringRedVph =
      redShare > 0 ? averageOf(listFlowsOnRed(one, green, greenOf)) / redShare : 0;
    const permitted = paintEffectiveGreen(permittedBy, group, signal.timing);
    const inGapsVph =
      leftTurn && group.turn === 'left' && protectedBy.length > 0
        ? Math.min(
            flowVph * computeGreenShare(permitted),
            saturationVph * computeGreenShare(computeLeftTurnCapacity(one, permitted, greenOf)),
          )
        : 0;
    const opposingRatio = sumOf(opposing.map((foe) => foe.flowVph / foe.saturationVph));
    return {
      group,
      queuingVph: Math.max(0, flowVph - duringRedVph - inGapsVph),
      permittedVph: estimatePermittedVph(one),
      blockedShare: leftTurn ? leftShare * opposingRatio : 0,
    };
  });
  return listPhaseDemands(signal, lanes);
};

const estimatePermittedVph = ({ group, leftTurn, leftShare, opposing }: Conflicts): number => {
  const { saturationVph, effectiveLanes, pedestrianFactor = 1 } = group;
  if (!leftTurn) return saturationVph * pedestrianFactor;
  const gapsVph =
    (computeGapFactor(sumFlows(opposing), LEFT_TURN_GAPS) * 3600) / LEFT_TURN_GAPS.followUpS;
  const turnVph = Math.min(saturationVph, gapsVph * effectiveLanes);
  return 1 / (leftShare / turnVph + (1 - leftShare) / saturationVph);
};

const findConflicts = (group: LaneGroup, groups: readonly LaneGroup[]): Conflicts => {
  const { leftTurn, turnOnRed } = group;
  const opposing = groups.filter(({ id }) => leftTurn?.opposing.includes(id));
  return {
    group,
    leftTurn: opposing.length > 0 ? leftTurn : undefined,
    leftShare: leftTurn?.share ?? 0,
    opposing,
    rightVph: turnOnRed?.flowVph ?? 0,
    merging: groups.filter(({ id }) => turnOnRed?.merging.includes(id)),
  };
};

/** True if no phase serves a lane group, as for a free right turn. */
export const isUnsignalised = (group: LaneGroup, { phases }: Timing): boolean =>
  !phases.some(({ number }) => phaseNumbersOf(group).includes(number));

const computeGreen = (group: LaneGroup, timing: Timing): Float64Array =>
  isUnsignalised(group, timing)
    ? createProfile(Math.round(timing.cycleS)).fill(1)
    : paintEffectiveGreen(phaseNumbersOf(group), group, timing);

/** A green that continues into the next of the phases loses no time between them. */
const paintEffectiveGreen = (
  numbers: readonly number[],
  { lostTimeAdjustS = 0 }: LaneGroup,
  { phases, cycleS }: Timing,
): Float64Array => {
  const profile = createProfile(Math.round(cycleS));
  const scale = profile.length / cycleS;
  const own = selectPhases(phases, numbers);
  for (const phase of own) {
    const endS = phase.startS + phase.splitS;
    const lostS = isContinued(phase, own, cycleS)
      ? 0
      : Math.max(0, changeOf(phase) + lostTimeAdjustS);
    const from = (phase.startS + START_UP_LOSS_S) * scale;
    const until = (endS + START_UP_LOSS_S - lostS) * scale;
    for (let k = Math.floor(from); k < until && from < until; k += 1) {
      const index = remainderOf(k, profile.length);
      profile[index] = Math.min(
        1,
        (profile[index] ?? 0) + Math.min(until, k + 1) - Math.max(from, k),
      );
    }
  }
  return profile;
};

type GreenLookup = (group: LaneGroup) => Float64Array;

/** Returns a function that computes the effective green of each lane group at most once. */
const createGreenLookup = (timing: Timing): GreenLookup => {
  const greens = new Map<LaneGroup, Float64Array>();
  return (group) => {
    return greens.getOrInsertComputed(group, () => computeGreen(group, timing));
  };
};

const serveGroup = (conflicts: Conflicts, timing: Timing, greenOf: GreenLookup): RunningService => {
  const { group, leftTurn } = conflicts;
  const { flowVph, saturationVph, pedestrianFactor = 1 } = group;
  const green = greenOf(group);
  const { length } = green;
  const capacity = createProfile(length);
  capacity.set(green);
  if (leftTurn || pedestrianFactor < 1) {
    const arrow = paintEffectiveGreen((leftTurn ?? group).protectedBy, group, timing);
    const permitted = createProfile(length);
    for (let k = 0; k < length; k += 1)
      permitted[k] = Math.max(0, (green[k] ?? 0) - (arrow[k] ?? 0));
    const usable = leftTurn
      ? computeLeftTurnCapacity(conflicts, permitted, greenOf)
      : permitted.map((share) => share * pedestrianFactor);
    for (let k = 0; k < length; k += 1)
      capacity[k] = (green[k] ?? 0) - (permitted[k] ?? 0) + (usable[k] ?? 0);
  }
  // Only the gaps that are used count as capacity, so the profile keeps the queue that waits for them.
  const onRedVph = listFlowsOnRed(conflicts, green, greenOf);
  for (let k = 0; k < onRedVph.length; k += 1)
    capacity[k] = (capacity[k] ?? 0) + (onRedVph[k] ?? 0) / saturationVph;
  return {
    capacity,
    capacityVph: saturationVph * computeGreenShare(capacity),
    green,
    turnOnRedVph: averageOf(onRedVph),
    isolated: dischargeQueue(capacity, flowVph / saturationVph),
  };
};

/** Returns the share of its unopposed flow that a turn reaches across a random flow. */
const computeGapFactor = (flowVph: number, { criticalS, followUpS }: typeof LEFT_TURN_GAPS) => {
  const perSecond = flowVph / 3600;
  return (
    (perSecond * followUpS * Math.exp(-perSecond * criticalS)) /
    (1 - Math.exp(-perSecond * followUpS))
  );
};

/** Returns the flow that finds gaps in each second, in vehicles per hour and lane. */
const computeGapProfile = (
  foes: readonly LaneGroup[],
  { criticalS, followUpS }: typeof LEFT_TURN_GAPS,
  {
    greenOf,
    length,
    flowOf,
  }: { greenOf: GreenLookup; length: number; flowOf: (foe: LaneGroup) => number },
): Float64Array => {
  const gaps = createProfile(length).fill(3600 / followUpS);
  for (const foe of foes) {
    const green = greenOf(foe);
    const ratio = foe.flowVph / foe.saturationVph;
    const factor = computeGapFactor(flowOf(foe), { criticalS, followUpS });
    const { departures } = dischargeQueue(green, ratio);
    for (let k = 0; k < length; k += 1) {
      // Departures are relative to the mean flow, so they exceed 1 while a queue discharges.
      const queued =
        ratio < 1 ? Math.min(1, (Math.max(0, (departures[k] ?? 0) - 1) * ratio) / (1 - ratio)) : 1;
      gaps[k] = (gaps[k] ?? 0) * (1 - (green[k] ?? 0) * (1 - factor * (1 - queued)));
    }
  }
  return gaps;
};

const computeLeftTurnCapacity = (
  { group, opposing, leftShare }: Conflicts,
  permitted: Float64Array,
  greenOf: GreenLookup,
): Float64Array => {
  const { length } = permitted;
  const laneVph = group.saturationVph / group.effectiveLanes;
  const gaps = computeGapProfile(opposing, LEFT_TURN_GAPS, {
    greenOf,
    length,
    flowOf: ({ flowVph }) => flowVph,
  });
  const usable = createProfile(length);
  let last = -1;
  for (let k = 0; k < length; k += 1) {
    const share = permitted[k] ?? 0;
    usable[k] = share * Math.min(1, (gaps[k] ?? 0) / laneVph);
    if (last < 0 && share > 0 && permitted[nextSecond(k, length)] === 0) last = k;
  }
  let missingS = (SNEAKERS * 3600) / laneVph - length * computeGreenShare(usable);
  for (let step = 0; missingS > 0 && step < length; step += 1) {
    const k = mod(last - step, length);
    const addedS = Math.min(missingS, (permitted[k] ?? 0) - (usable[k] ?? 0));
    usable[k] = (usable[k] ?? 0) + addedS;
    missingS -= addedS;
  }
  if (leftShare === 1) return usable;
  // In a shared lane, each left turn takes the time of several through vehicles.
  const equivalent = computeGreenShare(permitted) / computeGreenShare(usable);
  for (let k = 0; k < length; k += 1)
    usable[k] = (permitted[k] ?? 0) / (1 + leftShare * (equivalent - 1));
  return usable;
};

/** Returns the flow on red in each second, or an empty profile if nobody may turn on red. */
const listFlowsOnRed = (
  { group, merging, rightVph }: Conflicts,
  green: Float64Array,
  greenOf: GreenLookup,
): Float64Array => {
  if (rightVph === 0) return NO_FLOWS;
  const gapsVph = computeGapProfile(merging, TURN_ON_RED_GAPS, {
    greenOf,
    length: green.length,
    flowOf: (foe) => foe.flowVph / foe.effectiveLanes,
  });
  return computeFlowOnRed({ group, rightVph, green, gapsVph });
};

const averageOf = (profile: Float64Array): number => sumProfile(profile) / (profile.length || 1);

export const serveTiming = (signal: Signal, timing: Timing): ServedTiming =>
  createServiceModel(signal)(timing);
