/** Sums up the delay, the stops and the risks of some traffic. */

import { hasUsableCounts, sumFlows } from './network.ts';
import { assessApproach, averageDelayS, averageStops } from './performance.ts';
import type { Traffic } from './platoons.ts';
import { countRisks } from './risks.ts';
import type { Prediction } from './search-input.ts';

export const predictTotals = (traffic: Traffic): Prediction => {
  const approaches = [...traffic.timings.keys()].flatMap((one) => one.approaches);
  const groups = approaches
    .filter(({ signal }) => hasUsableCounts(signal))
    .flatMap((approach) => assessApproach(approach, traffic));
  return {
    flowVph: sumFlows(groups),
    delayS: averageDelayS(groups),
    stops: averageStops(groups),
    ...countRisks(approaches, traffic),
  };
};
