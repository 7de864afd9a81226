/**
 * Estimates the traffic state from one update of sensor readings: each vehicle's earliest arrival
 * at the stop line and its waiting time, the vehicles that do not move at green, and the signal
 * groups that have exceeded their maximum wait. Pure helper functions for `arrivals.ts`, which
 * stores the estimator state between updates.
 */

import { isLit, type Lamps } from '../../../../protocol/cabinet/lamp.ts';
import type { SensorFrame, VehicleReading } from '../../../../protocol/cabinet/sensor-readings.ts';
import type { Intersection } from '../../../../protocol/district/district.ts';
import type { FactOf } from '../../../../protocol/district/events/event.ts';
import { restsInWalk } from '../../../../protocol/district/signal-rules.ts';
import { freeSpeedOf, lanesByIdOf } from '../../intersection-model/lane-index.ts';
import { listOncomingLanes } from '../../intersection-model/oncoming-lanes.ts';
import { timingTableOf } from '../../intersection-model/timing-table.ts';
import {
  BARRED_S,
  FLOW_STEPS_MAX,
  NEAR_LINE_M,
  QUEUE_M,
  STOPPED_MPS,
  STUCK_AFTER_S,
  STUCK_S,
  STUCK_S_MAX,
  TURN_WAIT_SHARE,
} from '../../intersection-model/tuning.ts';
import { hasArrow, isTurnLane, isUnopposedTurn } from '../../intersection-model/turn-index.ts';
import { trackLanes } from './lane-counts.ts';
import {
  assignGroup,
  type LaneContext,
  type LaneTrack,
  listGroupsInside,
  mayBeInside,
  turnShare,
} from './lane-track.ts';

/** The estimator state that carries over between sensor updates. Lists are sorted by id. */
export interface EstimatorState {
  /** Total stopped time of each individually tracked vehicle, in seconds. */
  readonly waits: readonly Wait[];
  /**
   * Stopped time of each vehicle that has stopped inside the intersection. An entry is removed when
   * its vehicle exits.
   */
  readonly waitsInside: readonly Wait[];
  readonly groups: readonly GroupState[];
  /** Per-lane tracking state for sensors that count vehicles without identifying them. */
  readonly lanes: readonly LaneTrack[];
  /** Number of sensor updates included in the moving averages, at most `FLOW_STEPS_MAX`. */
  readonly steps: number;
}

export interface Wait {
  readonly vehicle: string;
  readonly waitedS: number;
}

export interface GroupState {
  readonly group: string;
  /** Elapsed green time and elapsed red time of the signal group, in seconds. */
  readonly greenS: number;
  readonly redS: number;
  /**
   * Time for which the signal group's first vehicle has been stopped at red, in seconds. For a turn
   * with an arrow, it runs on through a permissive green until the vehicles that waited have left.
   */
  readonly waitAtRedS: number;
  /**
   * Remaining seconds for which the signal group is treated as blocked because its first vehicle
   * did not move during green. The first value applies to every green, and the second only to
   * permissive greens.
   */
  readonly stuckS: number;
  readonly barredS: number;
  /** The full duration of the last `stuckS`, for as long as the first vehicle has not moved. */
  readonly backoffS?: number;
  /**
   * True if, since this signal group's last green, the sensors have lost track of a vehicle on one
   * of its lanes.
   */
  readonly hasMissingVehicle?: boolean;
  /** Mean arrivals per second over the last few minutes. */
  readonly flow: number;
}

export type TrafficEstimate = Omit<FactOf<'arrivals.expected'>, 'at' | 'type'>;

/**
 * A vehicle inside the intersection that is slower than this is considered to block the traffic of
 * the next stage.
 */
const BLOCKING_MPS = 2;
/**
 * A vehicle that has been stopped inside the intersection for this many seconds is treated as part
 * of a jam. The vehicle then counts as blocking the intersection until its speed exceeds a higher
 * threshold than usual. Otherwise the traffic of the next stage would cause gridlock. In 50 runs of
 * SUMO's cologne1 scenario, this rule reduced the number of gridlocks from 3 to 0. Rejected
 * alternatives: applying the rule to every vehicle that has stopped, or applying the rule until the
 * vehicle exits. Both add delay where turning vehicles wait for gaps.
 */
const JAMMED_AFTER_S = 10;
const JAMMED_MPS = 4;
/**
 * Maximum time that the first vehicle in a queue may wait at red. After this time, its signal group
 * must be served next.
 */
export const MAX_WAIT_AT_RED_S = 120;
/**
 * Maximum red time, in seconds, of a signal group that may have undetected demand: it has no
 * sensors, it is on recall, or the sensors have lost track of one of its vehicles. This is also the
 * maximum wait at a crossing with pedestrian detection.
 */
export const MAX_RED_S = 90;
/**
 * Maximum wait with `pedestrianPriority` at a crossing that does not rest in walk. A weight alone
 * does not shorten the waits in saturation, where every queue outweighs the crossing.
 */
export const MAX_FAVOURED_WAIT_S = 30;

export const initialEstimatorState = ({
  groups,
}: Pick<Intersection, 'groups'>): EstimatorState => ({
  waits: [],
  waitsInside: [],
  groups: groups
    .map(({ id: group }) => ({
      group,
      greenS: 0,
      redS: 0,
      waitAtRedS: 0,
      stuckS: 0,
      barredS: 0,
      flow: 0,
    }))
    .sort((a, b) => (a.group < b.group ? -1 : 1)),
  lanes: [],
  steps: 0,
});

/** Returns the detected arrivals per second of a signal group. */
export const flowOf = ({ groups }: EstimatorState, id: string): number =>
  groups.find(({ group }) => group === id)?.flow ?? 0;

/** Returns the next estimator state and the traffic estimate for this sensor update. */
export const estimateTraffic = (
  intersection: Intersection,
  previous: EstimatorState,
  {
    read,
    lamps,
    discharging = [],
  }: { read: SensorFrame } & Pick<LaneContext, 'lamps' | 'discharging'>,
): { estimator: EstimatorState; expected: TrafficEstimate } => {
  const lanesById = lanesByIdOf(intersection);
  const speedOf = (lane: string) => freeSpeedOf(intersection, lane);
  const approachOf = (lane: string) => lanesById.get(lane)?.approach;
  const { yields } = timingTableOf(intersection).conflicts;
  const { control = 'adaptive' } = intersection;
  const identifiesVehicles = read.sensing === 'vehicles';
  const observation = identifiesVehicles
    ? observeVehicles(previous, read, { speedOf, lamps })
    : observeLanes(
        trackLanes(previous.lanes, read, {
          lamps,
          speedOf,
          approachOf,
          yields,
          discharging,
          isTurnLane: (lane) => isTurnLane(intersection, lane),
          oncomingOf: (lane) => listOncomingLanes(intersection, lane),
        }),
        previous,
      );
  const steps = Math.min(FLOW_STEPS_MAX, previous.steps + 1);
  const crossings = new Map(read.people?.map(({ group, waiting }) => [group, waiting]));
  const missed = new Set(
    observation.tracks.flatMap((track) => (track.isMissing ? track.groups : [])),
  );
  const groups = previous.groups.map((state) => {
    const { group } = state;
    const first =
      (crossings.get(group) ?? 0) > 0 ? WAITING_PEDESTRIANS : observation.firsts.get(group);
    const after = advanceGroupTimers(state, {
      first,
      lamp: lamps[group] ?? 'red',
      stepS: read.stepS,
      needsArrow: control === 'adaptive' && hasArrow(intersection, group),
      queuedS: isUnopposedTurn(intersection, group) ? 0 : findQueuedS(observation.tracks, group),
    });
    const arrived = (observation.arrived.get(group) ?? 0) / read.stepS;
    const hasMissingVehicle =
      after.redS > 0 && (state.hasMissingVehicle === true || missed.has(group));
    return {
      group,
      ...after,
      flow: state.flow + (arrived - state.flow) / steps,
      hasMissingVehicle,
    };
  });
  const selectGroups = (matches: (state: GroupState) => boolean) =>
    groups.filter(matches).map(({ group }) => group);
  const due = listDueGroups(intersection, groups, crossings);
  const gaps = findStopLineGaps(read);
  return {
    estimator: {
      waits: observation.waits,
      waitsInside: observation.waitsInside,
      lanes: observation.tracks,
      groups,
      steps,
    },
    expected: {
      sensing: read.sensing,
      stepS: read.stepS,
      lanes: observation.lanes,
      ...(gaps.length > 0 && { gaps }),
      flows: groups.map(({ group, flow }) => ({ group, perS: flow })),
      ...describeInside(observation.inside),
      stuck: selectGroups(({ stuckS }) => stuckS > 0),
      barred: selectGroups(({ barredS }) => barredS > 0),
      overdue: due.filter(({ inS }) => inS < 0).map(({ group }) => group),
      ...(due.length > 0 && { due }),
    },
  };
};

type Inside = Pick<TrafficEstimate, 'inside' | 'insideGroups'>;

/** Returns the fields of an estimate for the vehicles inside, added to those of `known`. */
export const describeInside = (
  vehicles: readonly (readonly string[])[],
  known: Inside = { inside: 0 },
): Inside => {
  const inside = known.inside + vehicles.length;
  if (inside === 0) return { inside };
  // The empty id stands for a vehicle whose sensor names no signal group.
  const added = vehicles.flatMap((groups) => (groups.length > 0 ? groups : ''));
  return { inside, insideGroups: [...new Set([...(known.insideGroups ?? []), ...added])].sort() };
};

/** Returns the gaps at the stop-line loops of lanes on which no advance loop detects arrivals. */
const findStopLineGaps = ({ readings }: SensorFrame) => {
  const loops = readings.filter((reading) => reading.kind === 'loop');
  const covered = new Set(loops.flatMap(({ place, lanes }) => (place === 'advance' ? lanes : [])));
  return loops
    .filter(({ place, lanes }) => place === 'stopLine' && !lanes.some((lane) => covered.has(lane)))
    .map(({ groups, gapS }) => ({ groups: [...groups], gapS }));
};

/**
 * The state of the vehicle at the front of a lane. It is recorded for each signal group that may
 * control the vehicle's movement.
 */
interface FirstVehicle {
  readonly isStopped: boolean;
  /**
   * True if the vehicle shows whether its movement is blocked. One that is far from the stop line
   * does not, because an undetected vehicle can be ahead of it.
   */
  readonly isConclusive: boolean;
  readonly waitedS: number;
}

/**
 * Pedestrians who do not cross during green may be waiting for a companion, so their signal group
 * is not marked as blocked.
 */
const WAITING_PEDESTRIANS: FirstVehicle = { isStopped: true, isConclusive: false, waitedS: 0 };

/** The observations from one sensor update, independent of the sensor type. */
interface StepObservation {
  readonly waits: EstimatorState['waits'];
  readonly waitsInside: EstimatorState['waitsInside'];
  readonly tracks: EstimatorState['lanes'];
  readonly lanes: TrafficEstimate['lanes'];
  readonly firsts: ReadonlyMap<string, FirstVehicle>;
  /** Number of vehicles that arrived for each signal group. */
  readonly arrived: ReadonlyMap<string, number>;
  /** For each vehicle that may block the intersection, the signal groups that it may belong to. */
  readonly inside: readonly (readonly string[])[];
}

const observeVehicles = (
  previous: EstimatorState,
  { readings, stepS }: SensorFrame,
  { speedOf, lamps }: { speedOf: (lane: string) => number; lamps: Lamps },
): StepObservation => {
  const vehicles = readings.filter((reading) => reading.kind === 'vehicle');
  const near = vehicles.filter(({ place }) => place === 'approach').sort(compareByPosition);
  const waited = new Map(previous.waits.map(({ vehicle, waitedS }) => [vehicle, waitedS]));
  const waits = near.map(({ vehicle, speedMps }) => ({
    vehicle,
    // A vehicle's waiting time is not reset when the vehicle starts moving, so that the green does
    // not end while the queue is still discharging.
    waitedS: (waited.get(vehicle) ?? 0) + (speedMps < STOPPED_MPS ? stepS : 0),
  }));
  const lanes: TrafficEstimate['lanes'] = [];
  const firsts = new Map<string, FirstVehicle>();
  const arrived = new Map<string, number>();
  const yielding = vehicles.filter(
    ({ place, group, speedMps }) =>
      place === 'inside' && speedMps < STOPPED_MPS && lamps[group] === 'greenPermissive',
  );
  near.forEach((reading, k) => {
    const { lane, group, vehicle, speedMps, distanceM, occupants } = reading;
    if (!waited.has(vehicle)) arrived.set(group, (arrived.get(group) ?? 0) + 1);
    const waitedS = waits[k]?.waitedS ?? 0;
    if (lanes.at(-1)?.lane !== lane) {
      const [isStopped, isNear] = [speedMps < STOPPED_MPS, distanceM < NEAR_LINE_M];
      // A turning vehicle that waits beyond the stop line and blocks its lane is still its first.
      const turn = isStopped && isNear ? yielding.find((one) => one.lane === lane) : undefined;
      lanes.push({ lane, vehicles: turn ? [{ groups: [turn.group], etaS: 0, waitedS: 0 }] : [] });
      firsts.set(turn?.group ?? group, { isStopped, isConclusive: isNear, waitedS });
    }
    const etaS = estimateArrivalS(reading, speedOf(lane));
    lanes
      .at(-1)
      ?.vehicles.push({ groups: [group], etaS, waitedS, ...(occupants && { occupants }) });
  });
  const { waitsInside, inside } = observeInside(previous, vehicles, stepS);
  return { waits, waitsInside, tracks: [], lanes, firsts, arrived, inside };
};

/**
 * Updates how long each vehicle inside the intersection has been stopped, and counts the vehicles
 * there that block the traffic of the next stage.
 */
const observeInside = (
  previous: EstimatorState,
  vehicles: readonly VehicleReading[],
  stepS: number,
): Pick<StepObservation, 'waitsInside' | 'inside'> => {
  const previousWaits = new Map(
    previous.waitsInside.map(({ vehicle, waitedS }) => [vehicle, waitedS]),
  );
  const present = vehicles.filter(({ place }) => place === 'inside');
  const isBlocking = ({ vehicle, speedMps }: VehicleReading) => {
    const isJammed = (previousWaits.get(vehicle) ?? 0) >= JAMMED_AFTER_S;
    return speedMps < (isJammed ? JAMMED_MPS : BLOCKING_MPS);
  };
  const waitsInside = present
    .map(({ vehicle, speedMps }) => ({
      vehicle,
      waitedS: (previousWaits.get(vehicle) ?? 0) + (speedMps < STOPPED_MPS ? stepS : 0),
    }))
    .filter(({ waitedS }) => waitedS > 0);
  return { waitsInside, inside: present.filter(isBlocking).map(({ group }) => [group]) };
};

const observeLanes = (tracks: readonly LaneTrack[], previous: EstimatorState): StepObservation => {
  const firsts = new Map<string, FirstVehicle>();
  const arrived = new Map<string, number>();
  const lanes = tracks.map((track) => {
    const { lane, groups, candidateGroups, cars, sharedVehicles, isStopped } = track;
    // A slow vehicle also covers a loop, and the movement of a stopped one is at first only a guess.
    const isConclusive = !isStopped || track.idleS >= STUCK_AFTER_S;
    const isKnown = candidateGroups.length < groups.length;
    const vehicles = [...cars, ...sharedVehicles].map(({ etaS, waitedS }, k) => ({
      groups: k === 0 && isKnown ? [...candidateGroups] : [assignGroup(track, k)],
      etaS: Math.max(0, etaS),
      waitedS,
    }));
    for (const group of groups) {
      arrived.set(group, (arrived.get(group) ?? 0) + track.arrived * turnShare(track, group));
      if (cars[0] && vehicles[0]?.groups.includes(group))
        firsts.set(group, { isStopped, isConclusive, waitedS: cars[0].waitedS });
    }
    return { lane, vehicles };
  });
  const occupied = lanes.filter(({ vehicles }) => vehicles.length > 0);
  const redSOf = (id: string) => previous.groups.find(({ group }) => group === id)?.redS ?? 0;
  const inside = tracks.filter(mayBeInside).map((track) => listGroupsInside(track, redSOf));
  return { waits: [], waitsInside: [], tracks, lanes: occupied, firsts, arrived, inside };
};

const compareByPosition = (a: VehicleReading, b: VehicleReading): number =>
  a.lane !== b.lane
    ? a.lane < b.lane
      ? -1
      : 1
    : a.distanceM - b.distanceM || (a.vehicle < b.vehicle ? -1 : 1);

/** Returns a vehicle's unimpeded travel time to the stop line, in seconds. */
const estimateArrivalS = ({ distanceM, speedMps }: VehicleReading, freeMps: number): number =>
  speedMps < STOPPED_MPS && distanceM < QUEUE_M ? 0 : distanceM / Math.max(freeMps, speedMps);

type GroupTimers = Pick<
  GroupState,
  'greenS' | 'redS' | 'waitAtRedS' | 'stuckS' | 'barredS' | 'backoffS'
>;

const findQueuedS = (tracks: readonly LaneTrack[], group: string): number =>
  Math.max(0, ...tracks.map(({ groups, queuedS = 0 }) => (groups.includes(group) ? queuedS : 0)));

interface GroupObservation {
  readonly first: FirstVehicle | undefined;
  readonly lamp: Lamps[string];
  readonly stepS: number;
  /** True if a long wait calls for a protected green. The other modes run arrows in sequence. */
  readonly needsArrow: boolean;
  /** The time for which a turn lane of the group has had a queue without a break. */
  readonly queuedS: number;
}

const advanceGroupTimers = (state: GroupTimers, observation: GroupObservation): GroupTimers => {
  const { first, lamp, stepS } = observation;
  const stuckS = Math.max(0, state.stuckS - stepS);
  const barredS = Math.max(0, state.barredS - stepS);
  const isStopped = first?.isStopped === true;
  const leastWaitS = observation.needsArrow ? TURN_WAIT_SHARE * observation.queuedS : 0;
  const backoff = isStopped && state.backoffS !== undefined && { backoffS: state.backoffS };
  if (lamp !== 'green' && lamp !== 'greenPermissive') {
    const waitAtRedS = isStopped
      ? state.waitAtRedS + stepS
      : first || leastWaitS > 0
        ? state.waitAtRedS
        : 0;
    const redS = isLit(lamp) ? state.redS : state.redS + stepS;
    return { greenS: 0, redS, waitAtRedS, stuckS, barredS, ...backoff };
  }
  const greenS = state.greenS + stepS;
  const awaitsArrow = lamp === 'greenPermissive' && observation.needsArrow;
  const waitAtRedS = awaitsArrow
    ? Math.min(state.waitAtRedS + stepS, Math.max(leastWaitS, first?.waitedS ?? 0))
    : 0;
  const lit = { greenS, redS: 0, waitAtRedS, stuckS, barredS, ...backoff };
  if (!first?.isConclusive) return lit;
  if (!isStopped) return lamp === 'green' ? { ...lit, stuckS: 0 } : lit;
  if (greenS < STUCK_AFTER_S) return lit;
  if (lamp !== 'green') return { ...lit, barredS: BARRED_S };
  // A blocked queue keeps gaining weight, so each retry would cut the other greens to their minimum.
  const grownS = (state.backoffS ?? 0) * (stuckS > 0 ? 1 : 2);
  const backoffS = Math.min(STUCK_S_MAX, Math.max(STUCK_S, grownS));
  return { ...lit, stuckS: backoffS, backoffS };
};

/** Returns the time until each waiting signal group exceeds its maximum wait, earliest first. */
const listDueGroups = (
  intersection: Intersection,
  groups: readonly GroupState[],
  crossings: ReadonlyMap<string, unknown>,
): { group: string; inS: number }[] => {
  const { groups: configured, pedestrianPriority } = intersection;
  const undetected = new Set(
    configured
      .filter(({ id, kind, onCall, recall }) => {
        return recall || (kind === 'pedestrian' && !onCall && !crossings.has(id));
      })
      .map(({ id }) => id),
  );
  const isFavoured = (group: string) =>
    pedestrianPriority &&
    configured.some((one) => one.id === group && !restsInWalk(intersection, one));
  const heldMaxS = (group: string) => {
    if (!crossings.has(group)) return MAX_WAIT_AT_RED_S;
    return isFavoured(group) ? MAX_FAVOURED_WAIT_S : MAX_RED_S;
  };
  return groups
    .flatMap(({ group, waitAtRedS, redS, stuckS, hasMissingVehicle }) => {
      const limitsS = [
        ...(waitAtRedS > 0 && stuckS === 0 ? [heldMaxS(group) - waitAtRedS] : []),
        ...(redS > 0 && (hasMissingVehicle || undetected.has(group)) ? [MAX_RED_S - redS] : []),
      ];
      return limitsS.length > 0 ? { group, inS: Math.min(...limitsS) } : [];
    })
    .sort((a, b) => a.inS - b.inS || (a.group < b.group ? -1 : 1));
};
