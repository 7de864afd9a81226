/**
 * Encodes and decodes shareable links to a point in a simulation. A link contains the seed, the
 * district, the time and the actions performed so far.
 */
import type { CityPlan, PastAction } from './city-messages.ts';
import { isDistrictName } from './districts.ts';

/**
 * Maximum virtual time that a link can fast-forward before the web UI displays the simulation.
 * Larger values are clamped.
 */
const UNTIL_MS_MAX = 3_600_000;
const SEED = 7;

/** Parses the query string of a link. Invalid parameters are replaced by their defaults. */
export const cityPlan = (query: URLSearchParams): CityPlan => {
  const number = (name: string, otherwise: number, most: number) => {
    const value = Number(query.get(name) ?? otherwise);
    return Number.isFinite(value) && value >= 0 ? Math.min(most, value) : otherwise;
  };
  const district = query.get('district') ?? '';
  return {
    seed: Math.floor(number('seed', SEED, Number.MAX_SAFE_INTEGER)),
    district: isDistrictName(district) ? district : 'town9',
    untilMs: number('t', 0, UNTIL_MS_MAX),
    done: doneIn(query.get('done')),
  };
};

/** Formats the query string of a link. */
export const cityQuery = ({ seed, district, untilMs, done }: CityPlan): string =>
  new URLSearchParams({
    district,
    seed: `${seed}`,
    t: `${untilMs}`,
    ...(done.length > 0 && { done: JSON.stringify(done) }),
  }).toString();

const doneIn = (text: string | null): PastAction[] => {
  try {
    const value: unknown = JSON.parse(text ?? '[]');
    if (!Array.isArray(value)) return [];
    const isDone = (one: Partial<PastAction> | null) =>
      typeof one?.atMs === 'number' && typeof one.deed?.kind === 'string';
    return value.filter(isDone);
  } catch {
    return [];
  }
};
