/** What a driver meets who travels along a whole street, and what its progression costs in delay. */

import type { Traffic } from '../../../machines/signals/timing-search/model/platoons.ts';
import { predictTotals } from '../../../machines/signals/timing-search/model/prediction.ts';
import {
  assessThroughTraffic,
  averageThroughFlowVph,
  type ThroughFigures,
} from '../../../machines/signals/timing-search/model/through-traffic.ts';
import {
  findCoordinatedRuns,
  listLosses,
} from '../../../machines/signals/timing-search/search/progression.ts';
import { sumOf } from '../../../protocol/arithmetic.ts';
import type { Arterial } from '../analysis/arterials.ts';
import type { UtdfRetiming } from '../retime-utdf.ts';

export type DirectionResult = Omit<ThroughFigures, 'overlapS' | 'cycleS'>;

const toResult = ({ overlapS, cycleS, ...result }: ThroughFigures): DirectionResult => result;

export const summariseStreets = (retiming: UtdfRetiming) => {
  const { arterials, traffic, progression } = retiming;
  const main = findMainArterial(retiming);
  return arterials.map((arterial) => ({
    name: arterial.title,
    /** True for the named street, or else for the one with the most through traffic. */
    isMain: arterial === main,
    signals: [...arterial.labels.keys()],
    directions: arterial.routes.map((route) => {
      const before = assessThroughTraffic(route.stops, traffic.before);
      const after = assessThroughTraffic(route.stops, traffic.after);
      const isCoordinated = findCoordinatedRuns(route).length > 0;
      return {
        name: route.way.name,
        isCoordinated,
        isFavoured: progression.favoured.has(route),
        before: toResult(before),
        after: toResult(after),
        /** The figures that break the rule on progression. */
        losses: isCoordinated ? listLosses(before, after) : [],
      };
    }),
  }));
};

const findMainArterial = ({ arterials, progression }: UtdfRetiming): Arterial | undefined => {
  const named = arterials.filter(({ routes }) =>
    routes.some((one) => progression.favoured.has(one)),
  );
  const weigh = ({ routes }: Arterial) =>
    sumOf(routes.map(({ stops }) => stops.length * averageThroughFlowVph(stops)));
  return (named.length > 0 ? named : arterials).toSorted((a, b) => weigh(b) - weigh(a))[0];
};

export const summariseProgression = ({ arterials, traffic, progression }: UtdfRetiming) => {
  const computeDelayS = (some: Traffic) => predictTotals(some).delayS;
  const leastDelayS = computeDelayS(progression.leastDelay);
  return {
    goal: progression.goal,
    favoured: arterials.flatMap(({ title, routes }) => {
      const named = routes.filter((route) => progression.favoured.has(route));
      return named.length === routes.length
        ? title
        : named.map(({ way }) => `${title}, ${way.name}`);
    }),
    /** The mean delay per vehicle and signal that `--least-delay` gives. */
    leastDelayS,
    /** The delay that the progression adds to that. It can be slightly negative. */
    delayCostS: computeDelayS(traffic.after) - leastDelayS,
  };
};
