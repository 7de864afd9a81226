/**
 * A district's side of a corridor: the part that it tells the others, and the plan for its own
 * intersections by that of the corridor.
 *
 * Offsets of a district count from its cluster's time, which begins anywhere and drifts. Those of a
 * corridor count from Unix time. So the plan that goes into the log is the corridor's, shifted by the
 * difference of the two; no node needs to know of the corridor or of the time of day. Rejected: a
 * field for the shift in the plan, which nodes of earlier releases would refuse together with the log.
 */
import { corridorsOf } from '../../../machines/coordination/corridors.ts';
import { withOrderedHours } from '../../../machines/coordination/ordered-hours.ts';
import { changedPlan } from '../../../machines/coordination/plan-changes.ts';
import { nextPlan } from '../../../machines/coordination/plan-selection.ts';
import { intersectionsOf } from '../../../machines/replicated-state/apply-command.ts';
import type { State } from '../../../protocol/cluster/log-commands.ts';
import type { Days } from '../../../protocol/district/calendar.ts';
import type { Border, Link } from '../../../protocol/district/district.ts';
import type { FiledPlan, IntersectionPlan, Plan } from '../../../protocol/district/plan.ts';
import { type CorridorPart, type CorridorPlan, STOPS_MAX } from './corridor-messages.ts';

/** What is filed of a district. */
export interface Filed {
  readonly name: string;
  readonly links: readonly Link[];
  readonly plans: readonly FiledPlan[];
  readonly borders?: readonly Border[];
}

/** What the plan of a district depends on beside its file. */
export interface Present {
  readonly state: State;
  /** Minutes since midnight, and the names of the days, for plans with hours. */
  readonly minute: number;
  readonly days: Days;
}

/** The plan that the district would choose without a corridor and without measured traffic. */
export const ownPlan = ({ plans }: Filed, { state, minute, days }: Present): Plan =>
  nextPlan({
    filed: withOrderedHours(plans, state.timetable),
    state,
    minute,
    days,
    term: 0,
    count: 0,
    reports: [],
    absences: [],
  });

/** The intersections along the busiest street that ends at `id`; itself, if there is none. */
const streetTo = (id: string, corridors: ReturnType<typeof corridorsOf>): readonly string[] =>
  corridors.find(({ stops }) => stops[0] === id || stops.at(-1) === id)?.stops ?? [id];

/** The streets that lead to the districts `others`, with all that their offsets depend on. */
export const partOf = (
  filed: Filed,
  { intersections: planned, cycleS }: Plan,
  { state, others }: { readonly state: State; readonly others: readonly string[] },
): CorridorPart => {
  const served = intersectionsOf(state);
  const isHere = (id: string) => served.some((one) => one.id === id);
  const borders = (filed.borders ?? []).filter(
    ({ district, from, to }) => others.includes(district) && (isHere(from) || isHere(to)),
  );
  const corridors = corridorsOf(served, filed.links);
  const stops = new Set(
    borders.flatMap(({ from, to }) => streetTo(isHere(from) ? from : to, corridors)),
  );
  const chosen = new Set([...stops].sort().slice(0, STOPS_MAX));
  const byId = (a: { id: string }, b: { id: string }) => (a.id < b.id ? -1 : 1);
  return {
    cycleS,
    intersections: served.filter(({ id }) => chosen.has(id)).sort(byId),
    planned: planned.filter(({ id }) => chosen.has(id)).sort(byId),
    links: filed.links.filter(({ from, to }) => chosen.has(from) && chosen.has(to)),
    borders: borders.filter(({ from, to }) => chosen.has(from) || chosen.has(to)),
  };
};

const mod = (value: number, by: number) => ((value % by) + by) % by;
/** Plans name hundredths of a second. */
const offsetIn = (seconds: number, cycleS: number) =>
  mod(Math.round(mod(seconds, cycleS) * 100) / 100, cycleS);

const neighboursOf = (links: readonly Link[]): ReadonlyMap<string, readonly string[]> => {
  const neighbours = new Map<string, string[]>();
  const add = (one: string, other: string) => {
    const known = neighbours.get(one);
    if (known) known.push(other);
    else neighbours.set(one, [other]);
  };
  for (const { from, to } of links) {
    add(from, to);
    add(to, from);
  }
  return neighbours;
};

/**
 * The plan of a district by that of its corridor. Intersections beside the corridor keep their
 * offsets against the one through which they are reached from it.
 *
 * `aheadMs`: the cluster's time minus Unix time.
 */
export const districtPlan = (
  id: string,
  { plan: corridor, own, filed, state, aheadMs }: DistrictPlanInput,
): Plan => {
  const { cycleS } = corridor;
  const served = intersectionsOf(state);
  const given = new Map(
    corridor.districts
      .find(({ district }) => district === filed.name)
      ?.intersections.map((one) => [one.id, one]),
  );
  const stretched = changedPlan(own, { cycleS, offsets: [], splits: [] }, served).intersections;
  const before = new Map(stretched.map((one) => [one.id, one.offsetS]));
  /** By how much each intersection begins later than by the district's own plan. */
  const laterS = new Map(
    [...given].map(([one, { offsetS }]) => [one, offsetS - (before.get(one) ?? 0)]),
  );
  const neighbours = neighboursOf(filed.links);
  // A map also visits what is added meanwhile, so this goes on from neighbour to neighbour.
  for (const [place, shiftS] of laterS) {
    for (const next of neighbours.get(place) ?? []) {
      if (!laterS.has(next)) laterS.set(next, shiftS);
    }
  }
  const shifted = ({ id: one, offsetS, splits }: IntersectionPlan): IntersectionPlan => ({
    id: one,
    offsetS: offsetIn(offsetS + (laterS.get(one) ?? 0) + aheadMs / 1000, cycleS),
    splits: given.get(one)?.splits ?? splits,
  });
  return { id, cycleS, intersections: stretched.map(shifted) };
};

interface DistrictPlanInput {
  readonly plan: CorridorPlan;
  /** What the district would do without the corridor. */
  readonly own: Plan;
  readonly filed: Filed;
  readonly state: State;
  readonly aheadMs: number;
}

/** The greatest difference of the offsets of two plans that are the same otherwise; else infinite. */
export const differenceS = (a: Plan, b: Plan): number => {
  if (a.cycleS !== b.cycleS || a.intersections.length !== b.intersections.length) return Infinity;
  const others = new Map(b.intersections.map((one) => [one.id, one]));
  return Math.max(
    0,
    ...a.intersections.map(({ id, offsetS, splits }) => {
      const other = others.get(id);
      if (!other || JSON.stringify(other.splits) !== JSON.stringify(splits)) return Infinity;
      const apartS = mod(offsetS - other.offsetS, a.cycleS);
      return Math.min(apartS, a.cycleS - apartS);
    }),
  );
};
