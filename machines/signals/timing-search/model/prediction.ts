/** Sums up the traffic of the signals with counts. */

import { hasUsableCounts, sumFlows } from './network.ts';
import { assessSignal, averageDelayS, averageStops } from './performance.ts';
import type { Traffic } from './platoons.ts';
import { countRisks } from './risks.ts';
import type { Prediction } from './search-input.ts';

export const predictTotals = (
  traffic: Traffic,
  signals = [...traffic.timings.keys()],
): Prediction => {
  const counted = signals.filter(hasUsableCounts);
  const groups = counted.flatMap((signal) => assessSignal(signal, traffic));
  return {
    flowVph: sumFlows(groups),
    delayS: averageDelayS(groups),
    stops: averageStops(groups),
    ...countRisks(
      counted.flatMap(({ approaches }) => approaches),
      traffic,
    ),
  };
};
