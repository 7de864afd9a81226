/**
 * Builds the input of the adaptive planner: a numeric table of the intersection's stages, and the
 * expected vehicles per lane. The data is stored in flat arrays, because the planner reads it
 * hundreds of times per second.
 */

import type { Intersection, Stage } from '../../protocol/district/district.ts';
import { greenGroupsOf } from '../../protocol/district/queries.ts';
import { HEADWAY_S } from '../intersection-model/lane-groups.ts';
import { lanesByIdOf } from '../intersection-model/lane-index.ts';
import {
  changeMs,
  findContinuingGroups,
  minGreenMs,
} from '../intersection-model/stage-sequence.ts';
import { timingTableOf } from '../intersection-model/timing-table.ts';
import type { TrafficEstimate } from '../vehicle-detection/traffic-estimate.ts';
import { listBlockedGroups } from './congestion-policy.ts';
import {
  type TransitArrival,
  type WeightedLane,
  weighLane,
  weighVehicles,
} from './vehicle-weights.ts';

/** The traffic situation from which a plan is computed. */
export interface TrafficView {
  readonly intersection: Intersection;
  /** The current stage, which has completed its minimum green. */
  readonly stage: Stage;
  readonly expected: TrafficEstimate;
  /** Demand-dependent signal groups that have a pedestrian call. */
  readonly walks: readonly string[];
  readonly transit?: readonly TransitArrival[];
}
/**
 * Increase in a vehicle's weight in the planner's cost function for each second that the vehicle
 * has waited. A lower value causes long waiting times and higher delay in saturated traffic: with
 * 0.02, the mean delay in SUMO's pasubio scenario was 85 s instead of 72 s.
 */
const WAIT_WEIGHT_PER_S = 0.05;

/** The types of green that a stage can give a signal group: none, permissive or protected. */
export const NOT_SERVED = 0;
export const PERMISSIVE = 1;
export const PROTECTED = 2;

/**
 * Numeric table of an intersection's stages: the signal groups that each stage serves, and the
 * duration of each stage change.
 */
export interface StageTable {
  readonly stages: readonly Stage[];
  readonly groups: ReadonlyMap<string, number>;
  /**
   * Type of green, indexed by stage and signal group: `NOT_SERVED`, `PERMISSIVE` or `PROTECTED`.
   */
  readonly serves: readonly Uint8Array[];
  readonly changeS: readonly (readonly number[])[];
  /**
   * 1 for each signal group that stays green without interruption, indexed by the old stage, the
   * new stage and the signal group.
   */
  readonly stays: readonly (readonly Uint8Array[])[];
  readonly minGreenS: readonly number[];
  /**
   * Shortest green of a stage, indexed by the stage before it and then by the stage itself. Signal
   * groups that stay green have served their minimum already.
   */
  readonly shortestS: readonly (readonly number[])[];
  /**
   * Indices of the non-dominated stages. A stage is dominated if another stage serves at least the
   * same signal groups without a longer minimum green or stage change.
   */
  readonly choices: readonly number[];
}

const stageTableCache = new WeakMap<Intersection, StageTable>();

/**
 * Returns the planner's numeric table of an intersection's stages. The result is cached per
 * intersection.
 */
export const stageTableOf = (intersection: Intersection): StageTable => {
  const { stages, adaptiveStages = [] } = intersection;
  const found =
    stageTableCache.get(intersection) ??
    buildStageTable(intersection, [...stages, ...adaptiveStages]);
  stageTableCache.set(intersection, found);
  return found;
};

/**
 * Builds the planner's numeric table for the given stages, which may include a temporary stage
 * created for a call.
 */
export const buildStageTable = (
  intersection: Intersection,
  stages: readonly Stage[],
): StageTable => {
  const groups = new Map(intersection.groups.map(({ id }, k) => [id, k]));
  const serves = stages.map(({ green, permissive = [] }) => {
    const row = new Uint8Array(groups.size);
    for (const id of permissive) row[groups.get(id) ?? 0] = PERMISSIVE;
    for (const id of green) row[groups.get(id) ?? 0] = PROTECTED;
    return row;
  });
  const continuing = stages.map((from) =>
    stages.map((to) => continuingGroupsOf(intersection, from, to)),
  );
  return {
    stages,
    groups,
    serves,
    changeS: stages.map((from) => stages.map((to) => changeMs(intersection, from, to) / 1000)),
    stays: continuing.map((row) =>
      row.map((ids) => Uint8Array.from(intersection.groups, ({ id }) => (ids.has(id) ? 1 : 0))),
    ),
    shortestS: continuing.map((row) =>
      row.map((ids, to) => computeShortestS(intersection, stages[to] as Stage, ids)),
    ),
    minGreenS: stages.map((stage) => minGreenMs(intersection, stage) / 1000),
    choices: findNonDominatedStages(
      serves,
      stages.map((stage) => [
        minGreenMs(intersection, stage),
        longestChangeMs(intersection, stage),
      ]),
    ),
  };
};

const continuingCache = new WeakMap<Intersection, WeakMap<Stage, WeakMap<Stage, Set<string>>>>();

/** Caches `findContinuingGroups`, because the table is rebuilt for every temporary stage. */
const continuingGroupsOf = (intersection: Intersection, from: Stage, to: Stage): Set<string> => {
  const byFrom = continuingCache.get(intersection) ?? new WeakMap();
  const byTo: WeakMap<Stage, Set<string>> = byFrom.get(from) ?? new WeakMap();
  const groups = byTo.get(to) ?? findContinuingGroups(intersection, { from, to });
  continuingCache.set(intersection, byFrom.set(from, byTo.set(to, groups)));
  return groups;
};

/**
 * Returns the shortest green of a stage in which the `continuing` groups are green already. It
 * includes the pedestrian clearances that run during the green, except for crossings on call.
 */
const computeShortestS = (
  intersection: Intersection,
  stage: Stage,
  continuing: ReadonlySet<string>,
): number => {
  const timings = greenGroupsOf(stage).flatMap(
    (id) => timingTableOf(intersection).groups.get(id) ?? [],
  );
  const changesMs = timings.flatMap(({ isCrossing, clearanceMs }) =>
    isCrossing ? [] : clearanceMs,
  );
  const greensMs = timings
    .filter(({ id }) => !continuing.has(id))
    .map(({ group, isCrossing, minGreenMs: ms, flashingMs, clearanceMs }) => {
      if (!isCrossing || changesMs.length === 0) return ms - flashingMs;
      return group.onCall ? 0 : ms + clearanceMs - Math.max(...changesMs);
    });
  return Math.max(0, ...greensMs) / 1000;
};

/** Returns the duration of the longest stage change that can follow a stage. */
const longestChangeMs = ({ groups }: Intersection, stage: Stage): number => {
  const lit = new Set(greenGroupsOf(stage));
  const ending = groups.filter(({ id }) => lit.has(id));
  return Math.max(0, ...ending.map(({ amberS, redClearanceS }) => (amberS + redClearanceS) * 1000));
};

/**
 * Returns the indices of the stages that no other stage dominates. Of two equivalent stages, the
 * first is kept.
 */
const findNonDominatedStages = (
  serves: readonly Uint8Array[],
  times: readonly (readonly number[])[],
): number[] => {
  const dominates = (one: number, other: number) =>
    (serves[one] ?? []).every((level, group) => level >= (serves[other]?.[group] ?? NOT_SERVED)) &&
    (times[one] ?? []).every((ms, k) => ms <= (times[other]?.[k] ?? 0));
  const indices = serves.map((_, index) => index);
  return indices.filter(
    (index) =>
      !indices.some(
        (other) =>
          other !== index && dominates(other, index) && (other < index || !dominates(index, other)),
      ),
  );
};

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

/** All expected vehicles by lane, ordered from the stop line upstream. */
class Queues {
  readonly lanes: number;
  readonly starts = [0];
  readonly etaS: number[] = [];
  readonly weight: number[] = [];
  readonly group: number[] = [];
  readonly headwayS: number[] = [];
  /**
   * If a vehicle's turning movement is unknown, the vehicle has a set of candidate signal groups,
   * and a green for any of them serves it. This field lists those sets. The planner's table of
   * stages has one column per signal group, followed by one column per set.
   */
  readonly sets: number[][] = [];

  constructor({ groups }: StageTable, { intersection, expected, walks, transit }: TrafficView) {
    const lanesById = lanesByIdOf(intersection);
    const pedestrianRows = walks.map((group) => ({
      lane: '',
      vehicles: [{ groups: [group], etaS: 0, waitedS: 0 }],
    }));
    const rows: WeightedLane[] = [
      ...weighVehicles(intersection, expected.lanes, transit),
      ...pedestrianRows,
    ];
    this.lanes = rows.length;
    const columns = new Map<string, number>();
    const columnOf = (ids: readonly string[]): number => {
      if (ids.length === 1) return groups.get(ids[0] as string) ?? 0;
      const key = ids.join(' ');
      const cached = columns.get(key);
      if (cached !== undefined) return cached;
      const column = groups.size + this.sets.length;
      columns.set(key, column);
      this.sets.push(ids.flatMap((id) => groups.get(id) ?? []));
      return column;
    };
    for (const row of rows) {
      const { lane, vehicles } = row;
      const laneWeight = weighLane(row);
      for (const { etaS, waitedS, groups: ids, weight = 1 } of vehicles) {
        this.etaS.push(etaS);
        this.weight.push(laneWeight * weight * (1 + WAIT_WEIGHT_PER_S * waitedS));
        this.group.push(columnOf(ids));
      }
      const rate = lanesById.get(lane)?.saturationVph;
      this.headwayS.push(rate ? 3600 / rate : HEADWAY_S);
      this.starts.push(this.etaS.length);
    }
  }
}

/** The data shared by all candidate plans in one planner run. */
export interface QueueSnapshot extends Pick<StageTable, 'stays'> {
  readonly queues: Queues;
  readonly serves: readonly Uint8Array[];
}

/** Builds the queue arrays for one planner run. */
export const buildQueueSnapshot = (table: StageTable, view: TrafficView): QueueSnapshot => {
  const queues = new Queues(table, view);
  const serves = buildServiceLevels(table, view.expected, queues.sets);
  return { queues, serves, stays: table.stays };
};
