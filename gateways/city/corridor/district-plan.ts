/**
 * Converts between a district's signal plan and the plan of a corridor that spans several
 * districts. Computes the description of the district's section of the corridor, and derives the
 * plan for the district's intersections from the corridor plan.
 * A district's offsets are relative to its cluster time, which has an arbitrary origin and drifts.
 * A corridor's offsets are relative to Unix time. The plan that is committed to the log is
 * therefore the corridor plan shifted by the difference between the two clocks, so nodes need
 * neither wall-clock time nor any knowledge of the corridor.
 * Rejected alternative: storing the clock difference in a new field of the plan. Nodes of earlier
 * releases would reject log entries with that field.
 */

import { resolvePlans, toPlanFile } from '../../../machines/district/commands/plan-sources.ts';
import { findCorridors } from '../../../machines/signals/coordination/corridors.ts';
import { applyPlanChanges } from '../../../machines/signals/coordination/plan-changes.ts';
import { selectNextPlan } from '../../../machines/signals/coordination/plan-selection.ts';
import { mod } from '../../../protocol/arithmetic.ts';
import type { Days } from '../../../protocol/district/calendar.ts';
import type { Border, Link } from '../../../protocol/district/district.ts';
import type { State } from '../../../protocol/district/log/log-commands.ts';
import { intersectionsOf } from '../../../protocol/district/log/roster.ts';
import type { ConfiguredPlan, IntersectionPlan, Plan } from '../../../protocol/district/plan.ts';
import type { Timetable } from '../../../protocol/district/plan-timetable.ts';
import { type CorridorPart, type CorridorPlan, STOPS_MAX } from './corridor-messages.ts';

/** The fields of the district file that are needed to coordinate signals with other districts. */
export interface DistrictConfig {
  readonly name: string;
  readonly intersections?: readonly { readonly id: string }[];
  readonly links: readonly Link[];
  readonly plans: readonly ConfiguredPlan[];
  readonly timetable?: Timetable;
  readonly holidays?: readonly string[];
  readonly borders?: readonly Border[];
}

/** The inputs to a district's plan that do not come from the district file. */
export interface PlanningInputs {
  readonly state: State;
  /**
   * The time of day in minutes since midnight. Together with `days`, it selects the scheduled plan.
   */
  readonly minute: number;
  readonly days: Days;
}

/**
 * Computes the default signal plan of the district, ignoring coordination with other districts and
 * measured traffic.
 */
export const computeOwnPlan = (
  district: DistrictConfig,
  { state, minute, days }: PlanningInputs,
): Plan =>
  selectNextPlan({
    ...resolvePlans(state, toPlanFile(district)),
    state,
    minute,
    days,
    term: 0,
    count: 0,
    needsCommonCycle: true,
  });

/**
 * Returns the intersections along the busiest street that starts or ends at intersection `id`.
 * Returns only `id` if there is no such street.
 */
const findStreetEndingAt = (
  id: string,
  corridors: ReturnType<typeof findCorridors>,
): readonly string[] =>
  corridors.find(({ stops }) => stops[0] === id || stops.at(-1) === id)?.stops ?? [id];

/**
 * Builds the description of the district's section of the corridor: the streets that lead to the
 * districts in `others`, and the data needed to compute signal offsets along those streets.
 */
export const computeCorridorPart = (
  config: DistrictConfig,
  { intersections: planned, cycleS }: Plan,
  { state, others }: { readonly state: State; readonly others: readonly string[] },
): CorridorPart => {
  // A free intersection has no cycle, so a corridor ends before it.
  const served = intersectionsOf(state).filter(
    ({ id }) => !planned.some((one) => one.id === id && one.free),
  );
  const isLocal = (id: string) => served.some((one) => one.id === id);
  const borders = (config.borders ?? []).filter(
    ({ district, from, to }) => others.includes(district) && (isLocal(from) || isLocal(to)),
  );
  const corridors = findCorridors(served, config.links);
  const stops = new Set(
    borders.flatMap(({ from, to }) => findStreetEndingAt(isLocal(from) ? from : to, corridors)),
  );
  const chosen = new Set([...stops].sort().slice(0, STOPS_MAX));
  const byId = (a: { id: string }, b: { id: string }) => (a.id < b.id ? -1 : 1);
  return {
    cycleS,
    intersections: served.filter(({ id }) => chosen.has(id)).sort(byId),
    planned: planned
      .filter(({ id }) => chosen.has(id))
      .map(({ free: _, ...timing }) => timing)
      .sort(byId),
    links: config.links.filter(({ from, to }) => chosen.has(from) && chosen.has(to)),
    borders: borders.filter(({ from, to }) => chosen.has(from) || chosen.has(to)),
  };
};

/** Wraps an offset into the cycle and rounds it to the plan resolution of 0.01 s. */
const normaliseOffset = (seconds: number, cycleS: number) =>
  mod(Math.round(mod(seconds, cycleS) * 100) / 100, cycleS);

const indexNeighbours = (links: readonly Link[]): ReadonlyMap<string, readonly string[]> => {
  const neighbours = new Map<string, string[]>();
  const add = (one: string, other: string) => neighbours.getOrInsert(one, []).push(other);
  for (const { from, to } of links) {
    add(from, to);
    add(to, from);
  }
  return neighbours;
};

/**
 * Derives a district's plan from the corridor plan. Each intersection outside the corridor is
 * shifted together with the nearest corridor intersection (found by breadth-first search), so their
 * relative offset is preserved. `aheadMs` is cluster time minus Unix time.
 */
export const deriveDistrictPlan = (
  id: string,
  { plan: corridor, own, config, state, aheadMs }: DistrictPlanInput,
): Plan => {
  const { cycleS } = corridor;
  const served = intersectionsOf(state);
  const corridorTimings = new Map(
    corridor.districts
      .find(({ district }) => district === config.name)
      ?.intersections.map((one) => [one.id, one]),
  );
  const rescaled = applyPlanChanges(own, { cycleS, offsets: [], splits: [] }, served).intersections;
  const ownOffsets = new Map(rescaled.map((one) => [one.id, one.offsetS]));
  /**
   * The amount by which the corridor plan shifts each intersection's offset, relative to the
   * district's standalone plan.
   */
  const shiftsS = new Map(
    [...corridorTimings].map(([one, { offsetS }]) => [one, offsetS - (ownOffsets.get(one) ?? 0)]),
  );
  const neighbours = indexNeighbours(config.links);
  // Breadth-first search: iterating a Map also visits the entries added during iteration.
  for (const [intersectionId, shiftS] of shiftsS) {
    for (const next of neighbours.get(intersectionId) ?? []) {
      if (!shiftsS.has(next)) shiftsS.set(next, shiftS);
    }
  }
  const applyShift = ({
    id: one,
    offsetS,
    splits,
    ...settings
  }: IntersectionPlan): IntersectionPlan => ({
    id: one,
    ...settings,
    offsetS: normaliseOffset(
      offsetS + (shiftsS.get(one) ?? 0) + aheadMs / 1000,
      settings.cycleS ?? cycleS,
    ),
    splits: corridorTimings.get(one)?.splits ?? splits,
  });
  return { id, cycleS, intersections: rescaled.map(applyShift) };
};

interface DistrictPlanInput {
  readonly plan: CorridorPlan;
  /** The plan that the district would use without the corridor. */
  readonly own: Plan;
  readonly config: DistrictConfig;
  readonly state: State;
  readonly aheadMs: number;
}

/**
 * Returns the largest offset difference between two plans, or Infinity if they differ in more than
 * their offsets.
 */
export const maxOffsetDifferenceS = (a: Plan, b: Plan): number => {
  if (a.cycleS !== b.cycleS || a.intersections.length !== b.intersections.length) return Infinity;
  const others = new Map(b.intersections.map((one) => [one.id, one]));
  return Math.max(
    0,
    ...a.intersections.map((one) => {
      const other = others.get(one.id);
      if (!other || formatTiming(other) !== formatTiming(one)) return Infinity;
      const { cycleS = a.cycleS } = one;
      const deltaS = mod(one.offsetS - other.offsetS, cycleS);
      return Math.min(deltaS, cycleS - deltaS);
    }),
  );
};

const formatTiming = ({
  cycleS,
  free,
  coordinated,
  fixedForceOffs,
  splits,
}: IntersectionPlan): string =>
  JSON.stringify([cycleS, !!free, coordinated, fixedForceOffs, splits]);
