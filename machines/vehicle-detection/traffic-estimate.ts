/**
 * Estimates the state of traffic from one step of sensor readings: when each vehicle could be at
 * the stop line, how long it has waited, which vehicles do not go at green, and which groups have
 * waited too long. Pure helper functions for `arrivals.ts`, which keeps the estimator's state
 * between steps.
 */

import { isLit, type Lamps } from '../../protocol/cabinet/lamp.ts';
import type { Read, VehicleReading } from '../../protocol/cabinet/sensor-readings.ts';
import type { FactAs } from '../../protocol/cluster/event.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import { trackLanes } from './lane-counts.ts';
import { type LaneTrack, mayBeInside, QUEUE_M, turnOf, turnShare } from './lane-track.ts';

/** What the estimator keeps between steps. Lists are sorted by id. */
export interface EstimatorState {
  /** For vehicles that are sensed one by one: how long each has stood in all. In seconds. */
  readonly waits: readonly Wait[];
  /** The same of those that have stood inside the junction, until they are out. */
  readonly waitsInside: readonly Wait[];
  readonly groups: readonly GroupState[];
  /** For sensors that count vehicles without identifying them. */
  readonly lanes: readonly LaneTrack[];
  /** How many steps the averages cover, at most `FLOW_STEPS_MAX`. */
  readonly steps: number;
}

export interface Wait {
  readonly vehicle: string;
  readonly waitedS: number;
}

export interface GroupState {
  readonly group: string;
  /** How long the group has been green, and how long it has been dark. In seconds. */
  readonly litS: number;
  readonly darkS: number;
  /** How long its first vehicle has stood at red. In seconds. */
  readonly heldS: number;
  /**
   * For how much longer the group's vehicles are expected not to move: at any green, and at a green
   * that yields. In seconds.
   */
  readonly stuckS: number;
  readonly barredS: number;
  /** Whether a vehicle went missing before its lamps since they were last green. */
  readonly isDoubted?: boolean;
  /** Mean arrivals per second over the last minutes. */
  readonly flow: number;
}

export type TrafficEstimate = Omit<FactAs<'arrivals.expected'>, 'at' | 'type'>;

/** The speed limit where the district file gives none: 50 km/h. */
const SPEED_MPS = 13.9;
/** Unhindered vehicles drive at this part of the speed limit. */
export const FREE_SPEED_SHARE = 0.95;
/** The acceleration of a car that starts (SUMO's default). In m/s². */
const ACCELERATION_MPS2 = 2.6;
/** A slower vehicle counts as standing. */
const STANDING_MPS = 0.5;
/** A vehicle this near is at the stop line. */
const AT_LINE_M = 2;
/** If the first vehicle is this near, only the lamps can hold it up. */
const FIRST_M = 12;
/** A slower vehicle inside the junction blocks those that come next. */
const INSIDE_MPS = 2;
/**
 * One that has stood inside for this long is part of a jam, and blocks them up to a higher speed:
 * otherwise those that follow it lock each other. With this, 50 runs of cologne1 had no such lock
 * instead of 3. *Not taken:* the same for all that stood, or until they are out. It costs time where
 * vehicles turn through gaps.
 */
const JAMMED_AFTER_S = 10;
const JAMMED_MPS = 4;
/** A first vehicle that has stood at green for this long will not go soon. */
const STUCK_AFTER_S = 6;
/**
 * For how long such a vehicle is not counted on: at a green that yields, and at one that does not.
 */
const BARRED_S = 20;
const STUCK_S = 8;
/** A first vehicle waits at most this long before its group is served at any cost. */
export const HELD_S_MAX = 120;
/** Flows are averaged over this many steps. */
const FLOW_STEPS_MAX = 600;
/**
 * A group without sensors, or on recall, stays dark for at most this long: somebody may be waiting
 * there. Nobody waits longer at a crossing where people are sensed. The same holds where a vehicle
 * went missing.
 */
export const DARK_S_MAX = 90;

export const initialEstimatorState = ({
  groups,
}: Pick<Intersection, 'groups'>): EstimatorState => ({
  waits: [],
  waitsInside: [],
  groups: groups
    .map(({ id: group }) => ({
      group,
      litS: 0,
      darkS: 0,
      heldS: 0,
      stuckS: 0,
      barredS: 0,
      flow: 0,
    }))
    .sort((a, b) => (a.group < b.group ? -1 : 1)),
  lanes: [],
  steps: 0,
});

/** The next state of the estimator, and the estimate for this step. */
export const estimateTraffic = (
  intersection: Intersection,
  before: EstimatorState,
  { read, lamps }: { read: Read; lamps: Lamps },
): { estimator: EstimatorState; expected: TrafficEstimate } => {
  const speeds = new Map(intersection.lanes?.map(({ id, speedMps }) => [id, speedMps]));
  const speedOf = (lane: string) => Math.max((speeds.get(lane) ?? SPEED_MPS) * FREE_SPEED_SHARE, 1);
  const approaches = new Map(intersection.lanes?.map(({ id, approach }) => [id, approach]));
  const approachOf = (lane: string) => approaches.get(lane);
  const isToldApart = read.sensing === 'vehicles';
  const seen = isToldApart
    ? observeVehicles(before, read, speedOf)
    : observeLanes(trackLanes(before.lanes, read, { lamps, speedOf, approachOf }));
  const steps = Math.min(FLOW_STEPS_MAX, before.steps + 1);
  const crossings = new Map(read.people?.map(({ group, waiting }) => [group, waiting]));
  const missed = new Set(seen.tracks.flatMap((one) => (one.isMissing ? one.groups : [])));
  const groups = before.groups.map((known) => {
    const { group } = known;
    const first = (crossings.get(group) ?? 0) > 0 ? WAITING_PEOPLE : seen.firsts.get(group);
    const after = nextGroupState(known, { first, lamp: lamps[group] ?? 'red', stepS: read.stepS });
    const came = (seen.came.get(group) ?? 0) / read.stepS;
    const isDoubted = after.darkS > 0 && (known.isDoubted === true || missed.has(group));
    return { ...after, isDoubted, flow: known.flow + (came - known.flow) / steps };
  });
  const of = (is: (known: GroupState) => boolean) => groups.filter(is).map(({ group }) => group);
  return {
    estimator: {
      waits: seen.waits,
      waitsInside: seen.waitsInside,
      lanes: seen.tracks,
      groups,
      steps,
    },
    expected: {
      sensing: read.sensing,
      stepS: read.stepS,
      lanes: seen.lanes,
      flows: groups.map(({ group, flow }) => ({ group, perS: flow })),
      inside: seen.inside,
      stuck: of(({ stuckS }) => stuckS > 0),
      barred: of(({ barredS }) => barredS > 0),
      overdue: overdueGroups(intersection, groups, crossings),
    },
  };
};

/** The first vehicle of a lane, seen from a group that it may need. */
interface FirstVehicle {
  readonly stands: boolean;
  /** Whether nothing but the lamps is ahead of it. */
  readonly isNear: boolean;
}

/** People who stand at a crossing at green may wait for somebody, and hold up nobody. */
const WAITING_PEOPLE: FirstVehicle = { stands: true, isNear: false };

/** What a step of readings shows, whatever the kind of sensor. */
interface StepObservation {
  readonly waits: EstimatorState['waits'];
  readonly waitsInside: EstimatorState['waitsInside'];
  readonly tracks: EstimatorState['lanes'];
  readonly lanes: TrafficEstimate['lanes'];
  readonly firsts: ReadonlyMap<string, FirstVehicle>;
  /** How many vehicles arrived for each group. */
  readonly came: ReadonlyMap<string, number>;
  readonly inside: number;
}

const observeVehicles = (
  before: EstimatorState,
  { readings, stepS }: Read,
  speedOf: (lane: string) => number,
): StepObservation => {
  const vehicles = readings.filter((reading) => reading.kind === 'vehicle');
  const near = vehicles.filter(({ place }) => place === 'approach').sort(compareByPosition);
  const waited = new Map(before.waits.map(({ vehicle, waitedS }) => [vehicle, waitedS]));
  const waits = near.map(({ vehicle, speedMps }) => ({
    vehicle,
    // A vehicle that drives off keeps its waiting time, so that a queue that has begun to move is
    // not cut off.
    waitedS: (waited.get(vehicle) ?? 0) + (speedMps < STANDING_MPS ? stepS : 0),
  }));
  const lanes: TrafficEstimate['lanes'] = [];
  const firsts = new Map<string, FirstVehicle>();
  const came = new Map<string, number>();
  near.forEach((reading, k) => {
    const { lane, group, vehicle, speedMps, distanceM } = reading;
    if (!waited.has(vehicle)) came.set(group, (came.get(group) ?? 0) + 1);
    if (lanes.at(-1)?.lane !== lane) {
      lanes.push({ lane, vehicles: [] });
      firsts.set(group, { stands: speedMps < STANDING_MPS, isNear: distanceM < FIRST_M });
    }
    const etaS = etaOf(reading, speedOf(lane));
    const waitedS = waits[k]?.waitedS ?? 0;
    lanes.at(-1)?.vehicles.push({ groups: [group], etaS, waitedS });
  });
  const { waitsInside, inside } = observeInside(before, vehicles, stepS);
  return { waits, waitsInside, tracks: [], lanes, firsts, came, inside };
};

/** Who has stood inside the junction, and how many there are in the way of those that come next. */
const observeInside = (
  before: EstimatorState,
  vehicles: readonly VehicleReading[],
  stepS: number,
): Pick<StepObservation, 'waitsInside' | 'inside'> => {
  const known = new Map(before.waitsInside.map(({ vehicle, waitedS }) => [vehicle, waitedS]));
  const present = vehicles.filter(({ place }) => place === 'inside');
  const isInWay = ({ vehicle, speedMps }: VehicleReading) => {
    const isJammed = (known.get(vehicle) ?? 0) >= JAMMED_AFTER_S;
    return speedMps < (isJammed ? JAMMED_MPS : INSIDE_MPS);
  };
  const waitsInside = present
    .map(({ vehicle, speedMps }) => ({
      vehicle,
      waitedS: (known.get(vehicle) ?? 0) + (speedMps < STANDING_MPS ? stepS : 0),
    }))
    .filter(({ waitedS }) => waitedS > 0);
  return { waitsInside, inside: present.filter(isInWay).length };
};

const observeLanes = (tracks: readonly LaneTrack[]): StepObservation => {
  const firsts = new Map<string, FirstVehicle>();
  const came = new Map<string, number>();
  const lanes = tracks.map((track) => {
    const { lane, groups, needs, cars, behind, stands } = track;
    const isKnown = needs.length < groups.length;
    const vehicles = [...cars, ...behind].map(({ etaS, waitedS }, k) => ({
      groups: k === 0 && isKnown ? [...needs] : [turnOf(track, k)],
      etaS: Math.max(0, etaS),
      waitedS,
    }));
    for (const group of groups) {
      came.set(group, (came.get(group) ?? 0) + track.came * turnShare(track, group));
      const isFor = cars.length > 0 && vehicles[0]?.groups.includes(group);
      if (isFor) firsts.set(group, { stands, isNear: true });
    }
    return { lane, vehicles };
  });
  const occupied = lanes.filter(({ vehicles }) => vehicles.length > 0);
  const inside = tracks.filter(mayBeInside).length;
  return { waits: [], waitsInside: [], tracks, lanes: occupied, firsts, came, inside };
};

const compareByPosition = (a: VehicleReading, b: VehicleReading): number =>
  a.lane !== b.lane
    ? a.lane < b.lane
      ? -1
      : 1
    : a.distanceM - b.distanceM || (a.vehicle < b.vehicle ? -1 : 1);

/** When a vehicle reaches the stop line if nothing holds it up. In seconds. */
const etaOf = ({ distanceM, speedMps }: VehicleReading, freeMps: number): number => {
  if (distanceM < AT_LINE_M) return 0;
  const isStanding = speedMps < STANDING_MPS;
  if (isStanding) return distanceM < QUEUE_M ? 0 : distanceM / freeMps;
  const lackMps = Math.max(0, freeMps - speedMps);
  const startS = (lackMps / ACCELERATION_MPS2) * (1 - Math.min(1, speedMps / freeMps)) * 0.5;
  return distanceM / freeMps + startS;
};

const nextGroupState = (
  known: GroupState,
  seen: { first: FirstVehicle | undefined; lamp: Lamps[string]; stepS: number },
): GroupState => {
  const { first, lamp, stepS } = seen;
  const stuckS = Math.max(0, known.stuckS - stepS);
  const barredS = Math.max(0, known.barredS - stepS);
  const stands = first?.stands === true;
  if (lamp !== 'green' && lamp !== 'greenPermissive') {
    const heldS = stands ? known.heldS + stepS : first ? known.heldS : 0;
    const darkS = isLit(lamp) ? known.darkS : known.darkS + stepS;
    return { ...known, litS: 0, darkS, heldS, stuckS, barredS };
  }
  const litS = known.litS + stepS;
  const lit = { ...known, litS, darkS: 0, heldS: 0, stuckS, barredS };
  if (!first?.isNear) return lit;
  if (!stands) return lamp === 'green' ? { ...lit, stuckS: 0 } : lit;
  if (litS < STUCK_AFTER_S) return lit;
  return lamp === 'green' ? { ...lit, stuckS: STUCK_S } : { ...lit, barredS: BARRED_S };
};

/** Groups that must be served at any cost, the longest wait first. */
const overdueGroups = (
  { groups: described }: Intersection,
  groups: readonly GroupState[],
  crossings: ReadonlyMap<string, unknown>,
): string[] => {
  const unsensed = new Set(
    described
      .filter(({ id, kind, onCall, recall }) => {
        return recall || (kind === 'pedestrian' && !onCall && !crossings.has(id));
      })
      .map(({ id }) => id),
  );
  const heldMaxS = (group: string) => (crossings.has(group) ? DARK_S_MAX : HELD_S_MAX);
  const lateS = ({ group, heldS, darkS, stuckS, isDoubted }: GroupState) =>
    Math.max(
      stuckS > 0 ? 0 : heldS - heldMaxS(group),
      isDoubted || unsensed.has(group) ? darkS - DARK_S_MAX : 0,
    );
  return groups
    .filter((known) => lateS(known) > 0)
    .sort((a, b) => lateS(b) - lateS(a) || (a.group < b.group ? -1 : 1))
    .map(({ group }) => group);
};
