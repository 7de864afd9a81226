/** Builds the input of one run of the adaptive planner: the queues, and what each stage can serve. */
import { CROSSING_SENSOR_PREFIX } from '../../../../protocol/cabinet/sensor-readings.ts';
import type { Intersection, Stage } from '../../../../protocol/district/district.ts';
import type { GreenTimes } from '../../intersection-model/green-times.ts';
import { headwayOf } from '../../intersection-model/lane-index.ts';
import {
  FIRST_DEPARTURE_S,
  FORCED_CHANGE_S,
  MAIN_STREET_STOP_COST_S,
  PLATOON_LOOKAHEAD_S,
  STOP_COST_S,
  WAIT_WEIGHT_PER_S,
} from '../../intersection-model/tuning.ts';
import { hasArrow } from '../../intersection-model/turn-index.ts';
import type { TrafficEstimate } from '../../vehicle-detection/lanes/traffic-estimate.ts';
import type { Deadline } from '../stages/waiting-limit.ts';
import { type AmberCost, listAmberCosts } from './amber-costs.ts';
import { listBlockedGroups } from './congestion-policy.ts';
import { buildStorage, type Exit, findExit, type Storage } from './internal-storage.ts';
import { listEarlyEndCosts } from './later-arrivals.ts';
import { NOT_SERVED, PERMISSIVE, PROTECTED, type StageTable } from './stage-table.ts';
import {
  type TransitArrival,
  type WeightedLane,
  weighCall,
  weighLane,
  weighVehicles,
} from './vehicle-weights.ts';

/** The traffic situation from which a plan is computed. */
export interface TrafficView {
  readonly intersection: Intersection;
  /** The current stage. */
  readonly stage: Stage;
  readonly expected: TrafficEstimate;
  /** Demand-dependent signal groups that have a pedestrian call. */
  readonly walks: readonly string[];
  readonly transit?: readonly TransitArrival[];
  /** The signal groups that have main-street priority. */
  readonly mainStreet?: readonly string[] | undefined;
  /** The coordinated signal groups of the plan. */
  readonly coordinated?: readonly string[] | undefined;
  /** The cycle of the plan, whose ambers are the reference for dilemma zones. */
  readonly cycleS?: number | undefined;
  /** The greens so far, and the waiting limits. Without them, neither restricts a change. */
  readonly history?: {
    readonly atMs: number;
    readonly times: GreenTimes;
    readonly deadlines?: readonly Deadline[];
  };
  readonly limits?: GreenLimits;
}

export type TimedView = TrafficView & Required<Pick<TrafficView, 'history'>>;

/** What `green-rules.ts` leaves to the planner or to an external controller. */
export interface GreenLimits {
  /** The longest time for which the current stage may continue. It is 0 if it must end now. */
  readonly holdS: number;
  /** The stages that may follow it. */
  readonly next: readonly Stage[];
}

/**
 * Returns the type of green (none, permissive or protected) that each stage gives each signal
 * group. A green counts as none if the group's vehicles cannot move during it. A group can be
 * blocked during every green or only during permissive greens.
 */
const excludeBlockedGroups = (
  { serves, groups }: StageTable,
  expected: TrafficEstimate,
): readonly Uint8Array[] => {
  const { barred } = expected;
  const blocked = listBlockedGroups(expected);
  if (blocked.length + barred.length === 0) return serves;
  return serves.map((row) => {
    const filtered = row.slice();
    for (const id of barred) {
      const group = groups.get(id);
      if (group !== undefined && filtered[group] === PERMISSIVE) filtered[group] = NOT_SERVED;
    }
    for (const id of blocked) {
      const group = groups.get(id);
      if (group !== undefined) filtered[group] = NOT_SERVED;
    }
    return filtered;
  });
};

/** Returns a function that tells, for each stage, whether it serves any of some signal groups. */
const createServiceLookup = ({ groups }: StageTable, serves: readonly Uint8Array[]) => {
  const cache = new Map<string, readonly boolean[]>();
  return (ids: readonly string[]): readonly boolean[] => {
    const key = ids.join(' ');
    const cached = cache.get(key);
    if (cached) return cached;
    const indices = ids.flatMap((id) => groups.get(id) ?? []);
    const isServed = serves.map((row) => indices.some((k) => row[k] !== NOT_SERVED));
    cache.set(key, isServed);
    return isServed;
  };
};

/** A vehicle in the queue of its lane. */
export interface QueuedVehicle {
  readonly etaS: number;
  readonly weight: number;
  /** The cost of stopping it, which is 0 if it has already stopped. */
  readonly stopCost: number;
  /** True if a planned green waits for it, whatever the gap ahead of it. */
  readonly holdsGreen: boolean;
  /** Discharge headway in each stage. */
  readonly headwaysS: readonly number[];
  /** Index of its signal group, and whether it can depart in each stage. */
  readonly group: number;
  readonly isServed: readonly boolean[];
  /** The internal link that it may enter, if any. */
  readonly exit: Exit | undefined;
  readonly follower: QueuedVehicle | undefined;
  /** Sums of the weights and the weighted arrival times of this vehicle and all behind it. */
  readonly queueWeight: number;
  readonly queueEtaS: number;
}

/** The data shared by all candidate plans in one planner run. */
export interface QueueSnapshot {
  readonly table: StageTable;
  /** The first vehicle of each lane. */
  readonly firsts: readonly QueuedVehicle[];
  readonly storage: Storage;
  /** Earliest start of each stage. */
  readonly readyS: readonly number[];
  readonly due: readonly DueGroup[];
  /** True if main-street priority applies to this run. */
  readonly favoursMainStreet: boolean;
  readonly ambers: readonly AmberCost[];
}

/** A signal group by its index, and the time until a waiting limit forces a change to it. */
export interface DueGroup {
  readonly group: number;
  readonly inS: number;
  /** The least type of green that ends its wait. */
  readonly green: number;
}

type Lanes = TrafficEstimate['lanes'];

/** Leaves out the announced vehicles that only main-street priority looks ahead to. */
const selectNearVehicles = (coming: Lanes): Lanes =>
  coming.map((row) => ({
    ...row,
    vehicles: row.vehicles.filter(({ etaS }) => etaS <= PLATOON_LOOKAHEAD_S),
  }));

/** Returns the lanes with the vehicles that neighbours have announced behind the detected ones. */
export const withAnnounced = (lanes: Lanes, coming: Lanes): Lanes => [
  ...lanes.map((row) => {
    const announced = coming.find(({ lane }) => lane === row.lane);
    return announced ? { ...row, vehicles: [...row.vehicles, ...announced.vehicles] } : row;
  }),
  ...coming.filter(({ lane }) => !lanes.some((row) => row.lane === lane)),
];

export const isPedestrianWaiting = ({ intersection, expected, walks }: TrafficView): boolean =>
  expected.lanes.some(({ lane }) => lane.startsWith(CROSSING_SENSOR_PREFIX)) ||
  intersection.groups.some(({ id, kind }) => kind === 'pedestrian' && walks.includes(id));

/** Builds the queues for one planner run. */
export const buildQueueSnapshot = (table: StageTable, view: TrafficView): QueueSnapshot => {
  const { intersection, expected, walks, transit, history } = view;
  const { groups } = table;
  const serves = excludeBlockedGroups(table, expected);
  // A vehicle that does not move blocks its own lane, but not the other lanes of its signal group.
  const findStandingService = createServiceLookup(table, serves);
  const findService = createServiceLookup(
    table,
    excludeBlockedGroups(table, { ...expected, stuck: [], barred: [] }),
  );
  // In steady traffic some vehicle must always stop, so a crossing would wait for its limit.
  const countsStops = !isPedestrianWaiting(view);
  const mainStreet = countsStops ? view.mainStreet : undefined;
  const { lanes, coming = [] } = expected;
  const announced = mainStreet ? coming : selectNearVehicles(coming);
  const rows: WeightedLane[] = [
    ...weighVehicles(intersection, withAnnounced(lanes, announced), transit),
    ...walks.map((group) => weighCall(intersection, group)),
  ];
  const firsts = rows.flatMap((row) => {
    const headwaysS = computeHeadwaysS(table, intersection, row);
    const laneWeight = weighLane(row);
    let follower: QueuedVehicle | undefined;
    for (const vehicle of row.vehicles.toReversed()) {
      const { waitedS, groups: ids, weight: own = 1 } = vehicle;
      const isStanding = vehicle === row.vehicles[0] && !row.isDischarging;
      const [id = ''] = ids;
      // If it could leave at once, its protected green would end before it has moved.
      const isBarred = isStanding && expected.barred.includes(id);
      const etaS = Math.max(vehicle.etaS, isBarred ? FIRST_DEPARTURE_S : 0);
      const weight = laneWeight * own * (1 + WAIT_WEIGHT_PER_S * waitedS);
      const isFavoured = mainStreet?.some((group) => ids.includes(group)) ?? false;
      const stopCostS = isFavoured ? MAIN_STREET_STOP_COST_S : STOP_COST_S;
      follower = {
        etaS,
        weight,
        stopCost: countsStops && waitedS === 0 && vehicle.etaS > 0 ? own * stopCostS : 0,
        holdsGreen: isFavoured,
        headwaysS,
        group: groups.get(id) ?? 0,
        isServed: isStanding ? findStandingService(ids) : findService(ids),
        exit: findExit(intersection, row.lane, id),
        follower,
        queueWeight: weight + (follower?.queueWeight ?? 0),
        queueEtaS: weight * etaS + (follower?.queueEtaS ?? 0),
      };
    }
    return follower ?? [];
  });
  return {
    table,
    firsts,
    storage: buildStorage(intersection, expected, serves),
    readyS: table.computeReadyS(history?.times ?? {}, history?.atMs ?? 0),
    due: listDueGroups(table, view),
    favoursMainStreet: mainStreet !== undefined,
    ambers: [
      ...listAmberCosts(table, view),
      ...(countsStops ? listEarlyEndCosts(table, view) : []),
    ],
  };
};

const computeHeadwaysS = (
  { serves, groups }: StageTable,
  intersection: Intersection,
  { lane, permissive }: WeightedLane,
): number[] => {
  const headwayS = headwayOf(intersection, lane);
  const yielding = permissive?.groups.flatMap((id) => groups.get(id) ?? []) ?? [];
  const slowS = Math.max(headwayS, permissive?.headwayS ?? 0);
  return serves.map((row) => (yielding.some((k) => row[k] === PERMISSIVE) ? slowS : headwayS));
};

const listDueGroups = ({ groups }: StageTable, view: TrafficView): DueGroup[] => {
  const { intersection, stage, expected, history } = view;
  const longWaits = expected.due?.map((due) => ({
    ...due,
    green: hasArrow(intersection, due.group) ? PROTECTED : PERMISSIVE,
  }));
  const limits = history?.deadlines?.map(({ group, atMs }) => ({
    group,
    inS: (atMs - history.atMs) / 1000 - FORCED_CHANGE_S,
    green: PERMISSIVE,
  }));
  return [...(longWaits ?? []), ...(limits ?? [])]
    .filter(({ group }) => !stage.green.includes(group))
    .map((due) => ({ ...due, group: groups.get(due.group) ?? 0 }))
    .sort((a, b) => a.inS - b.inS);
};
