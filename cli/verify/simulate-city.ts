/**
 * `greenwave simulate --city`: districts with gateways to a city, while nodes, gateways and servers
 * fail. The districts do not depend on each other, so each has a seed and a time of its own.
 */
import pc from 'picocolors';
import {
  type CityOutcome,
  type DistrictInCityOptions,
  simulateDistrictInCity,
} from '../../integrations/nats/scenarios/district-in-city.ts';

interface CityOptions extends Omit<DistrictInCityOptions, 'progress' | 'journal'> {
  readonly districts: number;
  readonly isJson: boolean;
  readonly print: (text: string) => void;
  /** Is told how far it is. */
  readonly tell: (text: () => string) => void;
}

/** Resolves to whether no rule was broken. */
export const runCity = async ({
  districts,
  isJson,
  print,
  tell,
  ...options
}: CityOptions): Promise<boolean> => {
  const outcomes: CityOutcome[] = [];
  for (let k = 0; k < districts; k += 1) {
    const progress = (nowMs: number, untilMs: number) =>
      tell(() => `district ${k + 1} of ${districts}: ${Math.round((100 * nowMs) / untilMs)} %`);
    outcomes.push(await simulateDistrictInCity({ ...options, seed: options.seed + k, progress }));
  }
  const sum = (of: (outcome: CityOutcome) => number) =>
    outcomes.reduce((total, outcome) => total + of(outcome), 0);
  const total = {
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
  print(isJson ? JSON.stringify({ kind: 'city', ...total }) : textOf(total));
  return total.problems.length === 0;
};

const textOf = ({
  districts,
  virtualSeconds,
  events,
  gaps,
  outages,
  gatewayStarts,
  problems,
}: Omit<CityOutcome, 'seed' | 'violations'> & { readonly districts: number }): string =>
  [
    `${districts} districts, ${(virtualSeconds / 3600).toFixed(2)} h of virtual time`,
    `${outages} outages of servers and links, ${gatewayStarts} starts of gateways`,
    `${events} events at the centre, each once; ${gaps} gaps are named`,
    ...problems.map((problem) => pc.red(problem)),
  ].join('\n');
