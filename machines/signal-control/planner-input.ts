/** Builds the input of one run of the adaptive planner: the queues, and what each stage can serve. */
import type { Intersection, Stage } from '../../protocol/district/district.ts';
import type { GreenTimes } from '../intersection-model/green-times.ts';
import { HEADWAY_S } from '../intersection-model/lane-groups.ts';
import { lanesByIdOf } from '../intersection-model/lane-index.ts';
import { FORCED_CHANGE_S, WAIT_WEIGHT_PER_S } from '../intersection-model/tuning.ts';
import type { TrafficEstimate } from '../vehicle-detection/traffic-estimate.ts';
import { listBlockedGroups } from './congestion-policy.ts';
import { buildStorage, type Exit, findExit, type Storage } from './internal-storage.ts';
import { NOT_SERVED, PERMISSIVE, type StageTable } from './stage-table.ts';
import {
  type TransitArrival,
  type WeightedLane,
  weighLane,
  weighVehicles,
} from './vehicle-weights.ts';
import type { Deadline } from './waiting-limit.ts';

/** The traffic situation from which a plan is computed. */
export interface TrafficView {
  readonly intersection: Intersection;
  /** The current stage. */
  readonly stage: Stage;
  readonly expected: TrafficEstimate;
  /** Demand-dependent signal groups that have a pedestrian call. */
  readonly walks: readonly string[];
  readonly transit?: readonly TransitArrival[];
  /** The greens so far, and the waiting limits. Without them, neither restricts a change. */
  readonly history?: {
    readonly atMs: number;
    readonly times: GreenTimes;
    readonly deadlines?: readonly Deadline[];
  };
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

/**
 * Returns a table of the type of green (none, permissive or protected) that each stage provides. It
 * has one column per signal group, followed by one column per set of candidate groups for vehicles
 * whose turning movement is unknown.
 */
const buildServiceLevels = (
  table: StageTable,
  expected: TrafficEstimate,
  sets: readonly number[][],
) => {
  const rows = excludeBlockedGroups(table, expected);
  if (sets.length === 0) return rows;
  return rows.map((row) => {
    const wide = new Uint8Array(row.length + sets.length);
    wide.set(row);
    sets.forEach((set, k) => {
      wide[row.length + k] = Math.max(NOT_SERVED, ...set.map((group) => row[group] as number));
    });
    return wide;
  });
};

/** A vehicle in the queue of its lane. */
export interface QueuedVehicle {
  readonly etaS: number;
  readonly weight: number;
  /** Discharge headway in each stage. */
  readonly headwaysS: readonly number[];
  /** Index of its signal group, and its column in `QueueSnapshot.serves`. */
  readonly group: number;
  readonly column: number;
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
  readonly serves: readonly Uint8Array[];
  readonly storage: Storage;
  /** Earliest start of each stage. */
  readonly readyS: readonly number[];
  readonly due: readonly DueGroup[];
}

/** A signal group by its index, and the time until a waiting limit forces a change to it. */
export interface DueGroup {
  readonly group: number;
  readonly inS: number;
}

/** Builds the queues for one planner run. */
export const buildQueueSnapshot = (table: StageTable, view: TrafficView): QueueSnapshot => {
  const { intersection, expected, walks, transit, history } = view;
  const { groups } = table;
  const sets: number[][] = [];
  const columnOf = (ids: readonly string[]): number =>
    ids.length === 1
      ? (groups.get(ids[0] as string) ?? 0)
      : groups.size + sets.push(ids.flatMap((id) => groups.get(id) ?? [])) - 1;
  const rows: WeightedLane[] = [
    ...weighVehicles(intersection, expected.lanes, transit),
    ...walks.map((group) => ({ lane: '', vehicles: [{ groups: [group], etaS: 0, waitedS: 0 }] })),
  ];
  const firsts = rows.flatMap((row) => {
    const headwaysS = computeHeadwaysS(table, intersection, row);
    const laneWeight = weighLane(row);
    let follower: QueuedVehicle | undefined;
    for (const { etaS, waitedS, groups: ids, weight: own = 1 } of row.vehicles.toReversed()) {
      const [id = ''] = ids;
      const weight = laneWeight * own * (1 + WAIT_WEIGHT_PER_S * waitedS);
      follower = {
        etaS,
        weight,
        headwaysS,
        group: groups.get(id) ?? 0,
        column: columnOf(ids),
        exit: findExit(intersection, row.lane, id),
        follower,
        queueWeight: weight + (follower?.queueWeight ?? 0),
        queueEtaS: weight * etaS + (follower?.queueEtaS ?? 0),
      };
    }
    return follower ?? [];
  });
  const serves = buildServiceLevels(table, expected, sets);
  return {
    table,
    firsts,
    serves,
    storage: buildStorage(intersection, expected, serves),
    readyS: table.computeReadyS(history?.times ?? {}, history?.atMs ?? 0),
    due: listDueGroups(table, view),
  };
};

const computeHeadwaysS = (
  { serves, groups }: StageTable,
  intersection: Intersection,
  { lane, permissive }: WeightedLane,
): number[] => {
  const saturationVph = lanesByIdOf(intersection).get(lane)?.saturationVph;
  const headwayS = saturationVph ? 3600 / saturationVph : HEADWAY_S;
  const yielding = permissive?.groups.flatMap((id) => groups.get(id) ?? []) ?? [];
  const slowS = Math.max(headwayS, permissive?.headwayS ?? 0);
  return serves.map((row) => (yielding.some((k) => row[k] === PERMISSIVE) ? slowS : headwayS));
};

const listDueGroups = ({ groups }: StageTable, { stage, expected, history }: TrafficView) => {
  const limits = history?.deadlines?.map(({ group, atMs }) => ({
    group,
    inS: (atMs - history.atMs) / 1000 - FORCED_CHANGE_S,
  }));
  return [...(expected.due ?? []), ...(limits ?? [])]
    .filter(({ group }) => !stage.green.includes(group))
    .map(({ group, inS }) => ({ group: groups.get(group) ?? 0, inS }))
    .sort((a, b) => a.inS - b.inS);
};
