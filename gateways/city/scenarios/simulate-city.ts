/**
 * Simulates the districts of a city with their gateways while nodes, gateways and servers fail.
 * Districts are independent, so each has its own seed and virtual clock.
 */
import {
  type CityOutcome,
  type DistrictInCityOptions,
  simulateDistrictInCity,
} from './district-in-city.ts';

export interface CitySimulationOptions extends Omit<DistrictInCityOptions, 'progress' | 'journal'> {
  readonly districts: number;
  /**
   * Progress callback. It receives the index of the district being simulated, the current virtual
   * time and the end time.
   */
  readonly onProgress: (district: number, nowMs: number, untilMs: number) => void;
}

/** Totals over all districts. `problems` includes the invariant violations. */
export interface CityTotals extends Omit<CityOutcome, 'violations'> {
  readonly districts: number;
}

export const simulateCity = async ({
  districts,
  onProgress,
  ...options
}: CitySimulationOptions): Promise<CityTotals> => {
  const outcomes: CityOutcome[] = [];
  for (let k = 0; k < districts; k += 1) {
    const progress = (nowMs: number, untilMs: number) => onProgress(k, nowMs, untilMs);
    outcomes.push(await simulateDistrictInCity({ ...options, seed: options.seed + k, progress }));
  }
  const sum = (select: (outcome: CityOutcome) => number) =>
    outcomes.reduce((total, outcome) => total + select(outcome), 0);
  return {
    districts,
    seed: options.seed,
    virtualSeconds: sum(({ virtualSeconds }) => virtualSeconds),
    events: sum(({ events }) => events),
    gaps: sum(({ gaps }) => gaps),
    outages: sum(({ outages }) => outages),
    gatewayStarts: sum(({ gatewayStarts }) => gatewayStarts),
    problems: outcomes.flatMap(({ seed, problems, violations }) => [
      ...problems.map((problem) => `seed ${seed}: ${problem}`),
      ...violations.map(({ invariant, message }) => `seed ${seed}: ${invariant}: ${message}`),
    ]),
  };
};
