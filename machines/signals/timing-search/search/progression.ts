/**
 * The rule on progression: through traffic on a street that is coordinated today does not get
 * clearly worse. It ranks below the requirements and the rule on capacity, and above delay. This
 * file states the rule, and the cost that leads the search to timings that keep it.
 *
 * The rule bounds the predicted stops, not the real ones. At the four signals of Camelback Road in
 * Phoenix (from xyluo25/utdf2gmns), a default retiming of Greenwave 0.10.0 predicts 1.59 and 1.61
 * eastbound stops from end to end, before and after. SUMO counts 1.23 and 1.51, which is 30, 17 and
 * 22 % more with seeds 1 to 3 (`greenwave scenario`, 30 minutes). Part of the difference is
 * due to the demand: the analysis covers the busiest 15 minutes, whereas the scenario has the mean of
 * the hour. The rest is an error of the model, mostly at a signal where the platoon arrives just as
 * the green starts.
 */

import { sumOf } from '../../../../protocol/arithmetic.ts';
import type { Route, Signal, ThroughStop } from '../model/network.ts';
import type { Traffic } from '../model/platoons.ts';
import {
  assessThroughTraffic,
  averageThroughFlowVph,
  type ThroughFigures,
} from '../model/through-traffic.ts';

/** What the search owes to the through traffic along some stop lines. */
export interface ProgressionGoal {
  /** A street keeps the rule. A direction that the user named gets as good as it can. */
  readonly kind: 'street' | 'favoured';
  readonly stops: readonly ThroughStop[];
  readonly before: ThroughFigures;
  readonly flowVph: number;
}

/**
 * The aim is that neither figure rises by more than 10 % in the street. The limit on stops leaves
 * room for the usual error of their prediction, but not for the largest.
 */
const RISE_PERCENT_MAX = { stops: 3, travelTimeS: 10 };
/** The search judges a step only on the approaches near it, so it aims this far inside the rule. */
const TARGET_MARGIN = { percent: 1.5, bandS: 0.5 };
const NO_MARGIN = { percent: 0, bandS: 0 };
const BAND_MIN_S = 5;
const WIDE_BAND_S = 10;
/** The part of its share of the cycle that a wide band keeps. */
const KEPT_SHARE = 0.5;
/** The cost of each percentage point, or second of a band, by which a target is missed. */
const EXCESS_COST = 30_000;
/** On a named street, a stop counts as this much delay, and a second of band as this much less. */
const FAVOURED = { stopS: 60, bandS: 0.5, weight: 5 };

/** Returns how far each figure lies beyond its limit, in percentage points or seconds. */
const measureExcesses = (
  before: ThroughFigures,
  after: ThroughFigures,
  margin: typeof NO_MARGIN,
) => {
  const measureRise = (key: 'stops' | 'travelTimeS') =>
    (100 * (after[key] - before[key])) / Math.max(before[key], 0.01) + margin.percent;
  // A band may lose its share if the stops do not rise.
  const shareExcess = Math.min(
    (KEPT_SHARE * before.overlapS * after.cycleS) / before.cycleS - after.overlapS + margin.bandS,
    measureRise('stops'),
  );
  const bandExcess = Math.max(BAND_MIN_S + margin.bandS - after.overlapS, shareExcess);
  return {
    stops: measureRise('stops') - RISE_PERCENT_MAX.stops,
    travelTimeS: measureRise('travelTimeS') - RISE_PERCENT_MAX.travelTimeS,
    bandwidthS: before.overlapS >= WIDE_BAND_S ? bandExcess : 0,
  };
};

/** Lists the figures that break the rule. */
export const listLosses = (before: ThroughFigures, after: ThroughFigures) => {
  const excesses = measureExcesses(before, after, NO_MARGIN);
  return (['stops', 'travelTimeS', 'bandwidthS'] as const).filter((key) => excesses[key] > 0);
};

const measureGoalExcess = (
  goal: ProgressionGoal,
  traffic: Traffic,
  margin: typeof NO_MARGIN,
): number => {
  if (goal.kind === 'favoured') return 0;
  const after = assessThroughTraffic(goal.stops, traffic);
  const excesses = Object.values(measureExcesses(goal.before, after, margin));
  return sumOf(excesses.map((excess) => Math.max(0, excess)));
};

export const countBrokenGoals = (goals: readonly ProgressionGoal[], traffic: Traffic): number =>
  goals.filter((goal) => measureGoalExcess(goal, traffic, NO_MARGIN) > 0).length;

/** Returns the cost of missing the rule's targets, in vehicle-seconds per hour. */
export const computeRuleCost = (goals: readonly ProgressionGoal[], traffic: Traffic): number =>
  EXCESS_COST * sumOf(goals.map((goal) => measureGoalExcess(goal, traffic, TARGET_MARGIN)));

/** Lists the signals of each band that the rule protects. */
export const listBandSignals = (goals: readonly ProgressionGoal[]): Signal[][] =>
  goals
    .filter(({ before }) => before.overlapS >= WIDE_BAND_S)
    .map(({ stops }) => stops.map(({ signal }) => signal));

export const listFavoured = (goals: readonly ProgressionGoal[]) =>
  goals.filter((goal) => goal.kind === 'favoured');

const weighTrips = ({ flowVph }: ProgressionGoal, { delayS, stops }: ThroughFigures): number =>
  flowVph * (delayS + FAVOURED.stopS * stops);

/** Returns the cost of the named directions, in vehicle-seconds per hour. */
export const computeFavouredCost = (goals: readonly ProgressionGoal[], traffic: Traffic): number =>
  sumOf(
    listFavoured(goals).map((goal) => {
      const after = assessThroughTraffic(goal.stops, traffic);
      const bandGain = goal.flowVph * FAVOURED.bandS * after.overlapS;
      return FAVOURED.weight * (weighTrips(goal, after) - bandGain);
    }),
  );

/** Returns the share of their delay and stops that the named directions save. */
export const measureFavouredGainPercent = (
  goals: readonly ProgressionGoal[],
  traffic: Traffic,
): number => {
  const favoured = listFavoured(goals);
  const before = sumOf(favoured.map((goal) => weighTrips(goal, goal.before)));
  const after = sumOf(
    favoured.map((goal) => weighTrips(goal, assessThroughTraffic(goal.stops, traffic))),
  );
  return before > 0 ? 100 * (1 - after / before) : 0;
};

/** Returns the runs of two or more neighbours that are coordinated today. */
export const findCoordinatedRuns = ({ stops }: Route): ThroughStop[][] => {
  const runs: ThroughStop[][] = [];
  for (const stop of stops) {
    if (stop.isCoordinated) runs.at(-1)?.push(stop);
    else runs.push([stop]);
  }
  return runs.filter(({ length }) => length > 1);
};

/**
 * A street that is coordinated only in part is protected as a whole and in each such part, because
 * only the parts have a band. A user who names one direction gives up the opposite one.
 */
export const listGoals = (
  streets: readonly (readonly Route[])[],
  existing: Traffic,
): ProgressionGoal[] =>
  streets.flatMap((routes) => {
    const named = routes.filter(({ isFavoured }) => isFavoured);
    const describe = (stops: readonly ThroughStop[]) => ({
      stops,
      before: assessThroughTraffic(stops, existing),
      flowVph: averageThroughFlowVph(stops),
    });
    return (named.length > 0 ? named : routes).flatMap((route): ProgressionGoal[] => {
      const runs = findCoordinatedRuns(route);
      const parts = runs.filter(({ length }) => length < route.stops.length);
      const protectedRuns = runs.length > 0 ? [route.stops, ...parts] : [];
      const flowVph = route.isFavoured ? averageThroughFlowVph(route.stops) : 0;
      return [
        ...protectedRuns.map((stops) => ({ kind: 'street' as const, ...describe(stops) })),
        ...(flowVph > 0 ? [{ kind: 'favoured' as const, ...describe(route.stops) }] : []),
      ];
    });
  });
