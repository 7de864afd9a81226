/**
 * The state of one lane whose sensors count vehicles without identifying them. A vehicle that is
 * detected entering the lane is assumed to travel at free-flow speed until it departs or is
 * detected as stopped. Pure helper functions for `lane-counts.ts`.
 *
 * Counting sensors do not report turning movements, so each vehicle is assigned one according to
 * the turning proportions of earlier departures. If the first vehicle stays stopped for a while
 * during a green of its lane, it is assumed to need a different signal group or a protected green.
 * Loops also do not report which lane a vehicle will choose, so arrivals are distributed in
 * proportion to each lane's earlier departures.
 *
 * Rejected alternatives: letting any green of the lane serve a vehicle with an unknown movement (in
 * the model, a left-turn stage then clears an entire shared lane); and treating every departed
 * vehicle as inside the intersection for several seconds (every stage change then waits for traffic
 * that has already cleared).
 *
 * For the clearance hold, a turn that yields counts as inside the intersection for a few seconds.
 * With loops, they restart for as long as it cannot leave (`trackClearance`).
 */

import { isGreen, isLit, type Lamps } from '../../../../protocol/cabinet/lamp.ts';
import { COUNT_DECAY_S, OTHER_GREEN_S, TURN_GAP_S } from '../../intersection-model/tuning.ts';

/**
 * A tracked vehicle: the earliest time at which it can reach the stop line, and how long it has
 * been stopped, both in seconds. The arrival time is negative if the vehicle is overdue but is not
 * detected as stopped.
 */
export interface TrackedVehicle {
  readonly etaS: number;
  readonly waitedS: number;
}

export interface AreaCounts {
  readonly near: number;
  readonly far: number;
  readonly all: number;
}

export interface LaneTrack {
  readonly lane: string;
  /** The signal groups that control the movements from this lane. */
  readonly groups: readonly string[];
  /** The vehicles on the lane, ordered from the stop line upstream. */
  readonly cars: readonly TrackedVehicle[];
  /** Vehicles in a detection zone that feeds both this lane and other lanes. */
  readonly sharedVehicles: readonly TrackedVehicle[];
  /** True if the first vehicle is stopped. */
  readonly isStopped: boolean;
  /** Time for which the first vehicle has been stopped during a green of its lane, in seconds. */
  readonly idleS: number;
  /** Number of vehicles that arrived since the previous sensor update. */
  readonly arrived: number;
  /**
   * True if a vehicle that was detected entering the lane has not reached any stop line. It may
   * have parked, or stopped where no loop detects it.
   */
  readonly isMissing?: boolean;
  /** Time since the last departure, and time since the lane last had green or amber, in seconds. */
  readonly noDepartureS: number;
  readonly redS: number;
  /** True if the last departing vehicle may have had to yield. */
  readonly yields: boolean;
  /** Time that a vehicle still needs to clear after it may have waited for oncoming traffic. */
  readonly clearingS?: number;
  /** Time for which a vehicle from a turn lane, or from a blocked lane, may still be waiting inside for a gap. */
  readonly yieldingS?: number;
  /** Time since the stop-line loop of a turn lane last showed that the lane had no queue. */
  readonly queuedS?: number;
  /** Number of vehicles that the lane's advance loop has counted, with the decay of `turns`. */
  readonly advanceCount?: number;
  /** Time for which a vehicle has been stopped on the advance loop, in seconds. */
  readonly fullS: number;
  /**
   * Vehicle counts from recent sensor updates: for the detection zone at the stop line, for the
   * zone farthest upstream, and for all zones together.
   */
  readonly counts: readonly AreaCounts[];
  /**
   * The number of departures per signal group, with exponentially less weight for older departures,
   * and the total number of departures.
   */
  readonly turns: readonly number[];
  readonly departed: number;
  /**
   * The signal groups that may control the movement of the first vehicle in the lane, inferred from
   * that vehicle's behaviour so far.
   */
  readonly candidateGroups: readonly string[];
  /**
   * The rounding remainder, at most one vehicle, from the last distribution of arriving vehicles
   * over the lanes. It is carried over to the next distribution.
   */
  readonly credit: number;
}

/**
 * Additional inputs for lane tracking: the signal states, who yields to whom, and each lane's
 * free-flow speed and approach.
 */
export interface LaneContext {
  readonly lamps: Lamps;
  /** Returns the free-flow speed of a lane in m/s. */
  readonly speedOf: (lane: string) => number;
  /**
   * Returns the approach that a lane belongs to, or undefined if the district file does not specify
   * it.
   */
  readonly approachOf: (lane: string) => string | undefined;
  /** True if the first signal group yields to the second during a permissive green. */
  readonly yields: (turn: string, other: string) => boolean;
  /** True if the lane has no through movement. */
  readonly isTurnLane: (lane: string) => boolean;
  /** Returns the lanes to which a lane's turns yield on the circular green of their approach. */
  readonly oncomingOf: (lane: string) => readonly string[];
  /** The lanes whose occupied zone is taken for a moving queue (`presence-zones.ts`). */
  readonly discharging?: readonly string[];
}

/** The input for one tracking update of a lane, including the lane's previous state. */
export interface LaneStep extends LaneContext {
  readonly lane: string;
  readonly groups: readonly string[];
  readonly previous: LaneTrack;
  readonly stepS: number;
}

/**
 * Time in seconds that a vehicle needs to clear the intersection after crossing the stop line. One
 * value applies to protected movements, and the other to permissive movements, which may wait
 * inside the intersection.
 */
const PROTECTED_CLEAR_S = 1;
const PERMISSIVE_CLEAR_S = 5;
/**
 * A vehicle that stands at the stop line of a shared lane for `afterS` of green is behind several
 * waiting turns. All of them, and the through traffic between them, need `clearS` to leave.
 */
const BLOCKED_LANE = { afterS: 2, clearS: 7 };
export const CARS_MAX = 100;

/**
 * True if a vehicle from this lane may still be inside the intersection. A yielding vehicle may
 * wait there until its signal turns red. The vehicles behind it are also blocked, and loop
 * detectors cannot tell when cross traffic traps them. Two ways to allow for those vehicles were
 * rejected. Always postponing the next green raised the mean delay in SUMO's cologne8 scenario from
 * 20 s to 27 s. Adding three seconds to such stage changes in the planner's model made the results
 * 8 to 29 % worse in all five generated test networks.
 */
export const mayBeInside = ({ noDepartureS, yields, clearingS = 0 }: LaneTrack): boolean =>
  clearingS > 0 || noDepartureS < (yields ? PERMISSIVE_CLEAR_S : PROTECTED_CLEAR_S);

/**
 * Returns the signal groups that a lane's vehicle inside the intersection may belong to: those that
 * have just had green or amber. If none has, the vehicle entered on red, and may belong to any.
 */
export const listGroupsInside = (
  { groups }: LaneTrack,
  redSOf: (group: string) => number,
): readonly string[] => {
  const recent = groups.filter((group) => redSOf(group) <= PERMISSIVE_CLEAR_S);
  return recent.length > 0 ? recent : groups;
};

/**
 * Restarts the clearance time of a yielding vehicle at each oncoming departure, because it cannot
 * turn before there is a gap. If cross traffic started before it has left, the two could collide or
 * block each other.
 *
 * Turns reject gaps of up to `TURN_GAP_S`, and may start only at the end of their amber, so a turn
 * lane's time also restarts then. On a shared lane, the last vehicle has mostly gone straight on.
 * Waiting for its amber too added a third to the delay in SUMO's cologne1 scenario, so a shared lane
 * does that only once it is blocked. Without that, cologne3 locked up in about one run of ten.
 *
 * A turn can also wait with its rear on the stop-line loop, and leave it only as the green ends. It
 * starts from rest, so it needs the whole clearance time even if its signal is red by then.
 */
export const trackClearance = (
  track: LaneTrack,
  { lane, previous, stepS, lamps, isTurnLane }: LaneStep,
  { hasOncoming, isOccupied }: { readonly hasOncoming: boolean; readonly isOccupied: boolean },
): LaneTrack => {
  const { yieldingS: wasYieldingS = 0, clearingS: wasClearingS = 0 } = previous;
  const hasDeparture = track.noDepartureS === 0;
  const mustYield = hasOncoming && track.yields;
  // A long zone counts no departure while the next turn keeps it occupied.
  const entersToYield =
    track.yields &&
    (isTurnLane(lane) ? hasDeparture || isOccupied : track.idleS >= BLOCKED_LANE.afterS);
  const isYielding = entersToYield || (mustYield && wasYieldingS > 0);
  const yieldingS = isYielding ? TURN_GAP_S : Math.max(0, wasYieldingS - stepS);
  const isAmber = track.yields && !track.groups.some((group) => isGreen(lamps[group]));
  const waitsForRed = isAmber && wasClearingS > 0 && (isTurnLane(lane) || wasYieldingS > 0);
  const waits = (mustYield && (isYielding || mayBeInside(track))) || waitsForRed;
  const startsFromRest = previous.yields && previous.isStopped && hasDeparture;
  const fullS = yieldingS > 0 && !isTurnLane(lane) ? BLOCKED_LANE.clearS : PERMISSIVE_CLEAR_S;
  const clearingS = Math.max(waits || startsFromRest ? fullS : 0, wasClearingS - stepS);
  const isIdle = yieldingS + clearingS + wasYieldingS + wasClearingS === 0;
  return isIdle ? track : { ...track, clearingS, yieldingS };
};

/** True if every movement from a lane has green. */
export const isAllGreen = ({ groups }: Pick<LaneTrack, 'groups'>, lamps: Lamps): boolean =>
  groups.every((group) => isGreen(lamps[group]));

export const createTrack = (lane: string, groups: readonly string[]): LaneTrack => ({
  lane,
  groups,
  cars: [],
  sharedVehicles: [],
  isStopped: false,
  idleS: 0,
  arrived: 0,
  noDepartureS: PERMISSIVE_CLEAR_S,
  redS: 0,
  yields: false,
  fullS: 0,
  counts: [],
  credit: 0,
  candidateGroups: groups,
  turns: groups.map(() => 0),
  departed: 0,
});

/** Returns the readings that cover each lane. */
export const groupByLane = <T extends { readonly lanes: readonly string[] }>(
  readings: readonly T[],
): ReadonlyMap<string, readonly T[]> => {
  const byLane = new Map<string, T[]>();
  for (const reading of readings) {
    for (const lane of reading.lanes) byLane.getOrInsert(lane, []).push(reading);
  }
  return byLane;
};

/** Advances the vehicles at free-flow speed by one sensor update interval. */
export const advanceVehicles = (cars: readonly TrackedVehicle[], stepS: number): TrackedVehicle[] =>
  cars.map(({ etaS, waitedS }) => ({ etaS: etaS - stepS, waitedS }));

/** Computes the derived fields of a lane's state at the end of a sensor update. */
export const finishStep = (
  step: LaneStep,
  observation: Pick<LaneTrack, 'cars' | 'isStopped' | 'arrived'> &
    Partial<Pick<LaneTrack, 'fullS' | 'counts' | 'sharedVehicles'>> & { departures: number },
): LaneTrack => {
  const { lane, groups, previous, stepS, lamps } = step;
  const {
    departures,
    cars,
    isStopped,
    arrived,
    fullS = 0,
    counts = [],
    sharedVehicles = [],
  } = observation;
  const hasGreen = groups.some((group) => isGreen(lamps[group]));
  const isIdle = isStopped && departures === 0 && hasGreen && !step.discharging?.includes(lane);
  const idleS = isIdle ? previous.idleS + stepS : 0;
  const others = groups.filter((group) => lamps[group] !== 'green');
  // If a vehicle does not move while one of its lane's signal groups is green, it is waiting for a
  // different signal group or for a gap in opposing traffic. If all of the lane's signal groups are
  // green, the road beyond the intersection is blocked.
  const narrowed = idleS >= OTHER_GREEN_S && others.length > 0 ? others : previous.candidateGroups;
  return {
    credit: previous.credit,
    fullS,
    counts,
    sharedVehicles,
    isStopped,
    arrived,
    lane,
    groups,
    idleS,
    cars: cars.slice(0, CARS_MAX),
    candidateGroups: departures > 0 || cars.length === 0 ? groups : narrowed,
    noDepartureS: departures > 0 ? 0 : Math.min(PERMISSIVE_CLEAR_S, previous.noDepartureS + stepS),
    redS: groups.some((group) => isLit(lamps[group] ?? 'red')) ? 0 : previous.redS + stepS,
    yields: groups.some((group) => {
      const lamp = lamps[group];
      if (lamp === 'green') return step.oncomingOf(lane).length > 0;
      return lamp === 'greenPermissive' || (lamp === 'amber' && previous.yields);
    }),
    turns: learnTurns(step, departures),
    departed: previous.departed + departures,
    ...(previous.isMissing !== undefined && { isMissing: previous.isMissing }),
    ...(previous.clearingS !== undefined && { clearingS: previous.clearingS }),
  };
};

/**
 * Updates the turning counts by inferring each departed vehicle's movement from the signal states.
 * If several signal groups are possible, protected greens are preferred, and the departure is split
 * by the existing turning proportions. With equal proportions instead, a short run of SUMO's
 * cologne8 scenario had 4 % more delay.
 */
const learnTurns = ({ groups, previous, stepS, lamps }: LaneStep, departures: number): number[] => {
  const turns = previous.turns.map((count) => count * (1 - stepS / COUNT_DECAY_S));
  for (let k = 0; k < departures; k += 1) {
    const possible = k === 0 ? previous.candidateGroups : groups;
    const lit = possible.filter((group) => isLit(lamps[group] ?? 'red'));
    const green = lit.filter((group) => lamps[group] === 'green');
    const likely = green.length > 0 ? green : lit.length > 0 ? lit : possible;
    const weight = likely.map((group) => 1 + (previous.turns[groups.indexOf(group)] ?? 0));
    const total = weight.reduce((sum, value) => sum + value, 0);
    likely.forEach((group, n) => {
      const index = groups.indexOf(group);
      turns[index] = (turns[index] ?? 0) + (weight[n] ?? 0) / total;
    });
  }
  return turns;
};

/**
 * Returns the proportion of the lane's vehicles whose movement is controlled by the given signal
 * group.
 */
export const turnShare = ({ groups, turns }: LaneTrack, group: string): number => {
  const total = turns.reduce((sum, count) => sum + 1 + count, 0);
  return (1 + (turns[groups.indexOf(group)] ?? 0)) / total;
};

/** Returns the signal group assigned to the `k`th vehicle on the lane. */
export const assignGroup = (track: LaneTrack, k: number): string => {
  let remainder = lowDiscrepancyValue(track.departed + k);
  for (const group of track.groups) {
    remainder -= turnShare(track, group);
    if (remainder < 0) return group;
  }
  return track.groups.at(-1) ?? '';
};

/**
 * The share of arriving vehicles that one lane receives when they are distributed over several
 * lanes.
 */
export interface LaneShare {
  readonly lane: string;
  /** The lane's relative weight when arriving vehicles are distributed over several lanes. */
  readonly weight: number;
}

/** Returns a lane's share of arriving vehicles, weighted by its recent departures. */
export const shareOf = ({ lane, previous }: Pick<LaneStep, 'lane' | 'previous'>): LaneShare => ({
  lane,
  weight: departuresOf(previous) + 1,
});

/** Returns the number of recent departures from the lane. */
const departuresOf = ({ turns }: Pick<LaneTrack, 'turns'>): number =>
  turns.reduce((sum, count) => sum + count, 0);

/**
 * Distributes `count` vehicles over lanes one at a time. `credits` holds each lane's fractional
 * remainder from earlier distributions.
 */
export const distribute = (
  shares: readonly LaneShare[],
  count: number,
  credits: ReadonlyMap<string, number> = new Map(),
): { to: string[]; credits: Map<string, number> } => {
  const total = shares.reduce((sum, { weight }) => sum + weight, 0);
  const balances = new Map(credits);
  const to: string[] = [];
  for (let k = 0; k < count; k += 1) {
    let next: string | undefined;
    for (const { lane, weight } of shares) {
      balances.set(lane, (balances.get(lane) ?? 0) + weight / total);
      if (next === undefined || (balances.get(lane) ?? 0) > (balances.get(next) ?? 0)) next = lane;
    }
    if (next === undefined) break;
    balances.set(next, (balances.get(next) ?? 0) - 1);
    to.push(next);
  }
  return { to, credits: balances };
};

/** Increment of a Weyl sequence based on the golden ratio. */
const GOLDEN_STEP = 0.618_033_988_75;

/**
 * Returns the `k`th value of a low-discrepancy sequence between 0 and 1. Consecutive values are
 * evenly spread, so they can replace random numbers in weighted sampling.
 */
export const lowDiscrepancyValue = (k: number): number => (k * GOLDEN_STEP) % 1;
