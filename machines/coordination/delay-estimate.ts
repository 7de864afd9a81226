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
  computeLaneGroups,
  type Flows,
  type LaneGroup,
  SATURATION_VPH,
  START_UP_LOSS_S,
} from '../intersection-model/lane-groups.ts';
import { intersectionsOf } from '../replicated-state/apply-command.ts';
import type { GreenWindow } from './bandwidth.ts';
import {
  computeGreenWindows,
  computeStageGreenS,
  computeStageWindows,
  type StageWindow,
} from './green-windows.ts';
import { findCommonCycleS } from './own-cycle.ts';

/** Measured flows, keyed by intersection and then by signal group. */
export type MeasuredFlows = ReadonlyMap<string, Flows>;

/** The analysis period, in hours: the time for which the flows are assumed to last. */
const PERIOD_H = 0.25;
/** Cap on the degree of saturation. The delay formulas are not meaningful above this value. */
const DEGREE_MAX = 3;

interface PlannedIntersection {
  readonly intersection: Intersection;
  readonly plan: IntersectionPlan;
  readonly cycleS: number;
  readonly windows: readonly StageWindow[];
  readonly flows: Flows;
}

/**
 * Estimates the mean delay per vehicle per intersection, in seconds. Returns null if no flows are
 * measured.
 */
export const estimateDelayS = (
  state: State,
  plan: Plan,
  measured: MeasuredFlows,
): number | null => {
  const intersectionsById = new Map(intersectionsOf(state).map((one) => [one.id, one]));
  const planned = new Map<string, PlannedIntersection>();
  for (const one of plan.intersections) {
    const [intersection, flows] = [intersectionsById.get(one.id), measured.get(one.id)];
    if (!intersection || !flows) continue;
    planned.set(one.id, {
      intersection,
      flows,
      plan: one,
      cycleS: one.cycleS ?? plan.cycleS,
      windows: computeStageWindows(intersection, one.splits),
    });
  }
  const incomingLinks = new Map<string, Link[]>();
  for (const link of state.members.flatMap(({ links }) => links)) {
    const others = incomingLinks.get(link.to);
    if (others) others.push(link);
    else incomingLinks.set(link.to, [link]);
  }
  let [totalDelayS, vehicles] = [0, 0];
  for (const target of planned.values()) {
    const { intersection, windows, flows, cycleS } = target;
    const stages = windows.map(({ stage }) => stage);
    for (const laneGroup of computeLaneGroups(intersection, stages, flows)) {
      if (laneGroup.perHour <= 0) continue;
      const feeders = (incomingLinks.get(intersection.id) ?? []).filter((link) =>
        feeds(link, laneGroup),
      );
      const onGreen = estimateArrivalsOnGreen(laneGroup, {
        target,
        feeders,
        planned,
      });
      totalDelayS +=
        laneGroup.perHour * estimateLaneGroupDelayS(laneGroup, { windows, cycleS, onGreen });
      vehicles += laneGroup.perHour;
    }
  }
  return vehicles > 0 ? totalDelayS / vehicles : null;
};

const feeds = ({ toGroups }: Link, { groups }: LaneGroup) =>
  toGroups?.some((group) => groups.includes(group)) === true;

const estimateLaneGroupDelayS = (
  { groups: [group = ''], perHour, ratio, greenWeights }: LaneGroup,
  {
    windows,
    cycleS,
    onGreen,
  }: { windows: readonly StageWindow[]; cycleS: number; onGreen: number | null },
): number => {
  const greenS = windows.reduce(
    (sum, window) =>
      sum + (greenWeights.get(window.stage.id) ?? 0) * computeStageGreenS(window, group),
    -START_UP_LOSS_S,
  );
  const share = Math.min(1, Math.max(greenS / cycleS, 1e-3));
  if (share === 1) return 0;
  const degree = Math.min(DEGREE_MAX, ratio / share);
  const progression = onGreen === null ? 1 : Math.min(2, (1 - onGreen) / (1 - share));
  const uniformDelayS = (0.5 * cycleS * (1 - share) ** 2) / (1 - Math.min(1, degree) * share);
  const capacityVph = (perHour / ratio || SATURATION_VPH) * share;
  const excess = degree - 1;
  const incrementalDelayS =
    900 * PERIOD_H * (excess + Math.sqrt(excess ** 2 + (4 * degree) / (capacityVph * PERIOD_H)));
  return uniformDelayS * progression + incrementalDelayS;
};

/**
 * Estimates the proportion of a lane group's platoons that arrives on green. Returns null if no
 * upstream link has measured flows.
 */
const estimateArrivalsOnGreen = (
  { groups }: LaneGroup,
  {
    target,
    feeders,
    planned,
  }: {
    target: PlannedIntersection;
    feeders: readonly Link[];
    planned: ReadonlyMap<string, PlannedIntersection>;
  },
): number | null => {
  let [onGreen, totalWeight] = [0, 0];
  for (const { from, fromGroups = [], lengthM, speedMps } of feeders) {
    const source = planned.get(from);
    const cycleS = source && findCommonCycleS(source.cycleS, target.cycleS);
    if (!source || cycleS === undefined) continue;
    const targetGreens = findLongestGreens(target, groups, cycleS);
    for (const group of fromGroups) {
      const weight = source.flows.get(group)?.perHour ?? 0;
      if (weight <= 0) continue;
      for (const green of findLongestGreens(source, [group], cycleS)) {
        const platoon = { ...green, fromS: green.fromS + lengthM / speedMps };
        const onGreenS = targetGreens.reduce(
          (sum, one) => sum + computeOverlapS(platoon, one, cycleS),
          0,
        );
        onGreen += weight * Math.min(1, onGreenS / Math.max(green.lengthS, 1e-3));
        totalWeight += weight;
      }
    }
  }
  return totalWeight > 0 ? onGreen / totalWeight : null;
};

/**
 * Returns the green windows of the signal group with the most green time, during `periodS`, which
 * is a multiple of the intersection's cycle.
 */
const findLongestGreens = (
  { windows, plan, cycleS }: PlannedIntersection,
  groups: readonly string[],
  periodS: number,
): GreenWindow[] => {
  const lengthOf = (greens: readonly GreenWindow[]) =>
    greens.reduce((sum, one) => sum + one.lengthS, 0);
  const all = groups.map((group) => computeGreenWindows(windows, group, cycleS));
  const longest = all.reduce((a, b) => (lengthOf(b) > lengthOf(a) ? b : a), []);
  const startsS = Array.from(
    { length: Math.round(periodS / cycleS) },
    (_, k) => plan.offsetS + k * cycleS,
  );
  return startsS.flatMap((startS) =>
    longest.map(({ fromS, lengthS }) => ({ fromS: fromS + startS, lengthS })),
  );
};

/** Returns the number of seconds per cycle in which two green windows overlap. */
const computeOverlapS = (a: GreenWindow, b: GreenWindow, cycleS: number): number => {
  const startS = (((b.fromS - a.fromS) % cycleS) + cycleS) % cycleS;
  const within = Math.min(a.lengthS, startS + b.lengthS) - startS;
  const wrapped = Math.min(a.lengthS, startS + b.lengthS - cycleS);
  return Math.max(0, within) + Math.max(0, wrapped);
};
