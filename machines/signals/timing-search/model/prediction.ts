/** Sums up the delay, the stops and the risks of some traffic. */

import { hasUsableCounts, sumFlows } from './network.ts';
import { assessSignal, averageDelayS, averageStops } from './performance.ts';
import type { Traffic } from './platoons.ts';
import { countRisks } from './risks.ts';
import type { Prediction } from './search-input.ts';

export const predictTotals = (traffic: Traffic): Prediction => {
  const signals = [...traffic.timings.keys()];
  const groups = signals.filter(hasUsableCounts).flatMap((one) => assessSignal(one, traffic));
  return {
    flowVph: sumFlows(groups),
    delayS: averageDelayS(groups),
    stops: averageStops(groups),
    ...countRisks(signals, traffic),
  };
};
