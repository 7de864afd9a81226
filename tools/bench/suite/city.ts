/** The `centre` and `borders` benchmarks, which measure a city of several districts. */
import { measureCentreCost } from '../city/centre-cost.ts';
import { measureBorderDelays } from '../city/joined-districts.ts';
import { type BenchRun, log } from './run.ts';

/** Number of times that the control centre is measured. Each measurement takes ten seconds. */
const CENTRE_SAMPLES = 6;
const BORDER_SEEDS = 6;

/** Measures a control centre for 3,000 intersections, divided into 10, 30 and 100 districts. */
export const benchCentre = async ({ current, table }: BenchRun): Promise<void> => {
  for (const districts of [10, 30, 100]) {
    const name = `control centre, ${districts} districts`;
    log(`${name} …`);
    const size = { districts, intersections: 3000, samples: CENTRE_SAMPLES };
    const cost = await measureCentreCost(current.dist, size);
    table.add({ label: `${name}: CPU`, unit: '% of a core', limit: '100' }, cost.cpuPercent);
    table.add({ label: `${name}: NATS server CPU`, unit: '% of a core' }, cost.serverCpuPercent);
    table.add({ label: `${name}: memory`, unit: 'MB' }, cost.memoryMB);
    table.add({ label: `${name}: event latency`, unit: 'ms' }, cost.delaysMs);
  }
};

/**
 * Measures the mean vehicle delay at a district border, with and without the exchange of arrival
 * forecasts between the districts.
 */
export const benchBorders = async ({ table }: BenchRun): Promise<void> => {
  for (const perHour of [300, 800]) {
    const label = `mean delay at a border, ${perHour} vehicles/h`;
    const withoutForecasts: number[] = [];
    const withForecasts: number[] = [];
    for (let seed = 1; seed <= BORDER_SEEDS; seed += 1) {
      const { withoutForecastsS, withForecastsS } = await measureBorderDelays({ seed, perHour });
      log(
        `${label}, seed ${seed}: ${withoutForecastsS.toFixed(2)} s, with forecasts ${withForecastsS.toFixed(2)} s`,
      );
      withoutForecasts.push(withoutForecastsS);
      withForecasts.push(withForecastsS);
    }
    table.add({ label: `${label}, without forecasts`, unit: 's' }, withoutForecasts);
    table.add({ label: `${label}, with forecasts`, unit: 's' }, withForecasts);
  }
};
