/**
 * The state of one lane whose sensors count vehicles but do not identify them. A vehicle that is
 * counted in is assumed to drive on freely until it leaves or is seen to stand. Pure helper
 * functions for `lane-counts.ts`.
 *
 * Such sensors do not tell which way a vehicle will turn. Each vehicle is assigned one turn, in the
 * shares of those that left before. When the first vehicle stands at a green of its lane for a
 * while, it is taken to need another green, or one that need not yield. Nor do loops tell which of
 * several lanes a vehicle will choose: each lane gets its share of those that left before.
 *
 * Rejected: letting any green of the lane serve a vehicle whose turn is unknown (a left-turn stage
 * then clears the whole of a mixed lane, on paper); treating every departed vehicle as still inside
 * the junction for seconds (each change of stage then waits for traffic that is long gone).
 */
import { isGreen, isLit, type Lamps } from '../../protocol/cabinet/lamp.ts';

/**
 * A vehicle: when it could be at the stop line, and how long it has stood. In seconds. `etaS` is
 * negative when it should have arrived and is not seen to stand.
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
  /** The groups that vehicles on the lane may need. */
  readonly groups: readonly string[];
  /** Ordered from the stop line upstream. */
  readonly cars: readonly TrackedVehicle[];
  /** Vehicles on a stretch that leads to this lane and to others. */
  readonly behind: readonly TrackedVehicle[];
  /** Whether the first vehicle stands. */
  readonly stands: boolean;
  /** How long the first vehicle has stood at a green of its lane. In seconds. */
  readonly idleS: number;
  /** How many vehicles arrived during the step. */
  readonly came: number;
  /**
   * Whether a vehicle that was counted in has not come to any stop line. It may have parked, or
   * stand where no loop notices it.
   */
  readonly isMissing?: boolean;
  /** How long no vehicle has left, and how long no green or amber allowed it. In seconds. */
  readonly noDepartureS: number;
  readonly redS: number;
  /** Whether the vehicle that left last had to yield, or may have had to. */
  readonly yields: boolean;
  /** How long a vehicle has stood on the upstream loop. In seconds. */
  readonly fullS: number;
  /** The latest counts: on the stretch at the stop line, on the farthest one, and on all. */
  readonly counts: readonly AreaCounts[];
  /**
   * How many vehicles left for each of the groups, with older ones counting less, and how many left
   * at all.
   */
  readonly turns: readonly number[];
  readonly departed: number;
  /** The first vehicle needs one of these groups, judged by what it has done so far. */
  readonly needs: readonly string[];
  /**
   * The lane's unassigned fraction of a vehicle after arrivals were distributed: at most one
   * vehicle.
   */
  readonly credit: number;
  /** How many vehicles passed the lane's upstream loop, with older ones counting less. */
  readonly passed: number;
}

/** What the readings of a lane do not contain. */
export interface Surroundings {
  readonly lamps: Lamps;
  /** The speed of an unhindered vehicle on a lane. In m/s. */
  readonly speedOf: (lane: string) => number;
  /** The approach that a lane belongs to; undefined where the district file does not say. */
  readonly approachOf: (lane: string) => string | undefined;
}

/** A lane, its state before the step, and the circumstances of the step. */
export interface LaneStep extends Surroundings {
  readonly lane: string;
  readonly groups: readonly string[];
  readonly was: LaneTrack;
  readonly stepS: number;
}

/**
 * A first vehicle that stands at a green of its lane for this long waits for another green. In
 * seconds.
 */
const OTHER_GREEN_S = 4;
/**
 * A vehicle that stands this near to the stop line is in the queue, and its remaining way does not
 * count. In metres.
 */
export const QUEUE_M = 60;
/** The length of lane that a standing vehicle takes. In metres. */
export const VEHICLE_SPACE_M = 7.5;
/** After this long without a departure the stop line is at rest. In seconds. */
export const NO_DEPARTURE_S = 3;
/**
 * After this long a vehicle that left the stop line is out of the junction: one that need not
 * yield, and one that may have had to wait inside. In seconds.
 */
const PASSED_S = 1;
const YIELDED_S = 5;
/** After this long a departure counts for a third of what it did. In seconds. */
export const TURNS_S = 600;
export const CARS_MAX = 100;

/**
 * Whether a vehicle from this lane may stand inside the junction: one that has to yield may have to
 * wait there, until its lane has red.
 *
 * Those behind it are held up too, and crossing traffic can lock them in, which no loop shows. *Not
 * taken:* waiting for them after red too, which made the mean delay of cologne8 27 s instead of 20;
 * a planner that expects such a change to take three seconds more, which made five made towns of five
 * worse, by 8 to 29 %.
 */
export const mayBeInside = ({ noDepartureS, yields }: LaneTrack): boolean =>
  noDepartureS < (yields ? YIELDED_S : PASSED_S);

export const newTrack = (lane: string, groups: readonly string[]): LaneTrack => ({
  lane,
  groups,
  cars: [],
  behind: [],
  stands: false,
  idleS: 0,
  came: 0,
  noDepartureS: YIELDED_S,
  redS: 0,
  yields: false,
  fullS: 0,
  counts: [],
  credit: 0,
  passed: 0,
  needs: groups,
  turns: groups.map(() => 0),
  departed: 0,
});

/** The vehicles one step later, if nothing holds them up. */
export const driveFreely = (cars: readonly TrackedVehicle[], stepS: number): TrackedVehicle[] =>
  cars.map(({ etaS, waitedS }) => ({ etaS: etaS - stepS, waitedS }));

/** Completes the state of a lane after a step. */
export const finishStep = (
  told: LaneStep,
  now: Pick<LaneTrack, 'cars' | 'stands' | 'came'> & Partial<LaneTrack> & { left: number },
): LaneTrack => {
  const { lane, groups, was, stepS, lamps } = told;
  const { left, cars, ...rest } = now;
  const isOpen = groups.some((group) => isGreen(lamps[group]));
  const isIdle = now.stands && left === 0 && isOpen;
  const idleS = isIdle ? was.idleS + stepS : 0;
  const others = groups.filter((group) => lamps[group] !== 'green');
  // A vehicle that does not go at a green of its lane waits for another green or for a gap; at all
  // its greens, it waits for room ahead.
  const narrowed = idleS >= OTHER_GREEN_S && others.length > 0 ? others : was.needs;
  return {
    ...was,
    fullS: 0,
    counts: [],
    behind: [],
    ...rest,
    lane,
    groups,
    idleS,
    cars: cars.slice(0, CARS_MAX),
    needs: left > 0 || cars.length === 0 ? groups : narrowed,
    noDepartureS: left > 0 ? 0 : Math.min(YIELDED_S, was.noDepartureS + stepS),
    redS: groups.some((group) => isLit(lamps[group] ?? 'red')) ? 0 : was.redS + stepS,
    yields: groups.some((group) => {
      const lamp = lamps[group];
      return lamp === 'greenPermissive' || (lamp === 'amber' && was.yields);
    }),
    turns: learnTurns(told, left),
    departed: was.departed + left,
  };
};

/**
 * Learns which way departed vehicles turned from the lamps at the time. Where those allow several
 * groups, a protected green is preferred, and then the usual shares apply.
 */
const learnTurns = ({ groups, was, stepS, lamps }: LaneStep, left: number): number[] => {
  const turns = was.turns.map((count) => count * (1 - stepS / TURNS_S));
  for (let k = 0; k < left; k += 1) {
    const may = k === 0 ? was.needs : groups;
    const lit = may.filter((group) => isLit(lamps[group] ?? 'red'));
    const green = lit.filter((group) => lamps[group] === 'green');
    const likely = green.length > 0 ? green : lit.length > 0 ? lit : may;
    const worth = likely.map((group) => 1 + (was.turns[groups.indexOf(group)] ?? 0));
    const total = worth.reduce((sum, one) => sum + one, 0);
    likely.forEach((group, n) => {
      const place = groups.indexOf(group);
      turns[place] = (turns[place] ?? 0) + (worth[n] ?? 0) / total;
    });
  }
  return turns;
};

/** The share of the lane's vehicles that need the group. */
export const turnShare = ({ groups, turns }: LaneTrack, group: string): number => {
  const total = turns.reduce((sum, count) => sum + 1 + count, 0);
  return (1 + (turns[groups.indexOf(group)] ?? 0)) / total;
};

/** The group that the `k`th vehicle on the lane is assigned to. */
export const turnOf = (track: LaneTrack, k: number): string => {
  let left = evenSpread(track.departed + k);
  for (const group of track.groups) {
    left -= turnShare(track, group);
    if (left < 0) return group;
  }
  return track.groups.at(-1) ?? '';
};

/** What part of some vehicles a lane gets. */
export interface LaneShare {
  readonly lane: string;
  /** Its part in proportion to those of the others. */
  readonly worth: number;
}

/** A lane's part in proportion to the vehicles that left it of late. */
export const shareOf = ({ lane, was }: Pick<LaneStep, 'lane' | 'was'>): LaneShare => ({
  lane,
  worth: departuresOf(was) + 1,
});

/** The number of vehicles that left the lane of late. */
export const departuresOf = ({ turns }: Pick<LaneTrack, 'turns'>): number =>
  turns.reduce((sum, count) => sum + count, 0);

/**
 * Distributes `count` vehicles to lanes one by one. `credits` are the lanes' unassigned fractions
 * of earlier vehicles.
 */
export const distribute = (
  shares: readonly LaneShare[],
  count: number,
  credits: ReadonlyMap<string, number> = new Map(),
): { to: string[]; credits: Map<string, number> } => {
  const total = shares.reduce((sum, { worth }) => sum + worth, 0);
  const left = new Map(credits);
  const to: string[] = [];
  for (let k = 0; k < count; k += 1) {
    let next: string | undefined;
    for (const { lane, worth } of shares) {
      left.set(lane, (left.get(lane) ?? 0) + worth / total);
      if (next === undefined || (left.get(lane) ?? 0) > (left.get(next) ?? 0)) next = lane;
    }
    if (next === undefined) break;
    left.set(next, (left.get(next) ?? 0) - 1);
    to.push(next);
  }
  return { to, credits: left };
};

/** The step of a Weyl sequence by the golden ratio. */
const GOLDEN_STEP = 0.618_033_988_75;

/** The `k`th number of a low-discrepancy sequence from 0 to 1: any few that follow each other are
 *  spread evenly, so that each choice gets its share without a random draw. */
export const evenSpread = (k: number): number => (k * GOLDEN_STEP) % 1;
