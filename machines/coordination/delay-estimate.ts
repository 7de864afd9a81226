/**
 * Estimates the vehicle delay under a plan, so that plans can be compared. Pure helper functions
 * for `plan-builder.ts` and `plan-selection.ts`. The estimate only ranks plans; safety does not
 * depend on it.
 *
 * Sources: Webster (1958) for uniform delay without a residual queue. Highway Capacity Manual 2000,
 * chapter 16, for the incremental delay of residual queues over 15 minutes (equation 16-12) and for
 * the progression factor (equation 16-10).
 */
import type { State } from '../../protocol/cluster/log-commands.ts';
import type { Intersection, Link } from '../../protocol/district/district.ts';
import type { IntersectionPlan, Plan } from '../../protocol/district/plan.ts';
import {
  type Flows,
  type LaneGroup,
  laneGroupsOf,
  SATURATION_VPH,
  START_UP_LOSS_S,
} from '../intersection-model/lane-groups.ts';
import { intersectionsOf } from '../replicated-state/apply-command.ts';
import type { GreenWindow } from './bandwidth.ts';
import { greenWindows, type StageWindow, stageWindows } from './green-windows.ts';

/** Measured flows, keyed by intersection and then by signal group. */
export type MeasuredFlows = ReadonlyMap<string, Flows>;

/** The analysis period, in hours: the time for which the flows are assumed to last. */
const PERIOD_H = 0.25;
/** Cap on the degree of saturation. The delay formulas are not meaningful above this value. */
const DEGREE_MAX = 3;

interface PlannedIntersection {
  readonly intersection: Intersection;
  readonly plan: IntersectionPlan;
  readonly turns: readonly StageWindow[];
  readonly flows: Flows;
}

/**
 * Estimates the mean delay per vehicle and intersection, in seconds. Returns null if no flows are
 * measured.
 */
export const expectedDelayS = (
  state: State,
  plan: Plan,
  measured: MeasuredFlows,
): number | null => {
  const known = new Map(intersectionsOf(state).map((one) => [one.id, one]));
  const planned = new Map<string, PlannedIntersection>();
  for (const one of plan.intersections) {
    const [intersection, flows] = [known.get(one.id), measured.get(one.id)];
    if (!intersection || !flows) continue;
    planned.set(one.id, {
      intersection,
      flows,
      plan: one,
      turns: stageWindows(intersection, one.splits),
    });
  }
  const arriving = new Map<string, Link[]>();
  for (const link of state.members.flatMap(({ links }) => links)) {
    const others = arriving.get(link.to);
    if (others) others.push(link);
    else arriving.set(link.to, [link]);
  }
  let [lostS, vehicles] = [0, 0];
  for (const place of planned.values()) {
    const { intersection, turns, flows } = place;
    const stages = turns.map(({ stage }) => stage);
    for (const stream of laneGroupsOf(intersection, stages, flows)) {
      if (stream.perHour <= 0) continue;
      const feeders = (arriving.get(intersection.id) ?? []).filter((link) => feeds(link, stream));
      const onGreen = arrivalsOnGreen(stream, { place, feeders, planned, cycleS: plan.cycleS });
      lostS += stream.perHour * delayOf(stream, { turns, cycleS: plan.cycleS, onGreen });
      vehicles += stream.perHour;
    }
  }
  return vehicles > 0 ? lostS / vehicles : null;
};

const feeds = ({ toGroups }: Link, { groups }: LaneGroup) =>
  toGroups?.some((group) => groups.includes(group)) === true;

const delayOf = (
  { perHour, ratio, worth }: LaneGroup,
  {
    turns,
    cycleS,
    onGreen,
  }: { turns: readonly StageWindow[]; cycleS: number; onGreen: number | null },
): number => {
  const greenS = turns.reduce(
    (sum, turn) => sum + (worth.get(turn.stage.id) ?? 0) * turn.greenS,
    -START_UP_LOSS_S,
  );
  const share = Math.min(1, Math.max(greenS / cycleS, 1e-3));
  if (share === 1) return 0;
  const use = Math.min(DEGREE_MAX, ratio / share);
  const progression = onGreen === null ? 1 : Math.min(2, (1 - onGreen) / (1 - share));
  const evenS = (0.5 * cycleS * (1 - share) ** 2) / (1 - Math.min(1, use) * share);
  const letsGo = (perHour / ratio || SATURATION_VPH) * share;
  const over = use - 1;
  const queueS = 900 * PERIOD_H * (over + Math.sqrt(over ** 2 + (4 * use) / (letsGo * PERIOD_H)));
  return evenS * progression + queueS;
};

/**
 * Estimates the proportion of a lane group's platoons that arrives on green. Returns null if no
 * upstream link has measured flows.
 */
const arrivalsOnGreen = (
  { groups }: LaneGroup,
  {
    place,
    feeders,
    planned,
    cycleS,
  }: {
    place: PlannedIntersection;
    feeders: readonly Link[];
    planned: ReadonlyMap<string, PlannedIntersection>;
    cycleS: number;
  },
): number | null => {
  let [onGreen, all] = [0, 0];
  const here = greensAt(place, groups, cycleS);
  for (const { from, fromGroups = [], lengthM, speedMps } of feeders) {
    const source = planned.get(from);
    for (const group of source ? fromGroups : []) {
      const weight = source?.flows.get(group)?.perHour ?? 0;
      if (!source || weight <= 0) continue;
      for (const green of greensAt(source, [group], cycleS)) {
        const platoon = { ...green, fromS: green.fromS + lengthM / speedMps };
        const met = here.reduce((sum, one) => sum + overlapS(platoon, one, cycleS), 0);
        onGreen += weight * Math.min(1, met / Math.max(green.lengthS, 1e-3));
        all += weight;
      }
    }
  }
  return all > 0 ? onGreen / all : null;
};

/**
 * Returns the green windows of the signal group with the most green time, relative to the
 * district's cycle.
 */
const greensAt = (
  { turns, plan }: PlannedIntersection,
  groups: readonly string[],
  cycleS: number,
): GreenWindow[] => {
  const lengthOf = (greens: readonly GreenWindow[]) =>
    greens.reduce((sum, one) => sum + one.lengthS, 0);
  const all = groups.map((group) => greenWindows(turns, group, cycleS));
  const longest = all.reduce((a, b) => (lengthOf(b) > lengthOf(a) ? b : a), []);
  return longest.map(({ fromS, lengthS }) => ({ fromS: fromS + plan.offsetS, lengthS }));
};

/** Returns the number of seconds per cycle in which two green windows overlap. */
const overlapS = (a: GreenWindow, b: GreenWindow, cycleS: number): number => {
  const startS = (((b.fromS - a.fromS) % cycleS) + cycleS) % cycleS;
  const within = Math.min(a.lengthS, startS + b.lengthS) - startS;
  const around = Math.min(a.lengthS, startS + b.lengthS - cycleS);
  return Math.max(0, within) + Math.max(0, around);
};
