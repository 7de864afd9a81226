/**
 * Encodes and decodes shareable links to a point in a simulation. A link contains the seed, the
 * district, the time and the actions performed so far.
 */

import { type DistrictName, isDistrictName } from './districts.ts';
import type { PastAction, SimulationSpec } from './simulation-messages.ts';

/**
 * Maximum virtual time to which a shared link may fast-forward the simulation. Larger values are
 * clamped.
 */
const UNTIL_MS_MAX = 3_600_000;
const DEFAULT_SEED = 7;

/** Parses the query string of a link. Invalid parameters are replaced by their defaults. */
export const parseSimulationQuery = (query: URLSearchParams): SimulationSpec => {
  const parseNumber = (name: string, fallback: number, max: number) => {
    const value = Number(query.get(name) ?? fallback);
    return Number.isFinite(value) && value >= 0 ? Math.min(max, value) : fallback;
  };
  const district = query.get('district') ?? '';
  // A link with a seed identifies one run, so its default district must never change.
  const defaultDistrict = query.has('seed') ? 'town9' : 'arterial';
  return {
    seed: Math.floor(parseNumber('seed', DEFAULT_SEED, Number.MAX_SAFE_INTEGER)),
    district: isDistrictName(district) ? district : defaultDistrict,
    untilMs: parseNumber('t', 0, UNTIL_MS_MAX),
    done: parsePastActions(query.get('done')),
  };
};

/** Formats the query string of a link. */
export const formatSimulationQuery = ({
  seed,
  district,
  untilMs,
  done,
}: SimulationSpec & { readonly district: DistrictName }): string =>
  new URLSearchParams({
    district,
    seed: `${seed}`,
    t: `${untilMs}`,
    ...(done.length > 0 && { done: JSON.stringify(done) }),
  }).toString();

const parsePastActions = (text: string | null): PastAction[] => {
  try {
    const value: unknown = JSON.parse(text ?? '[]');
    if (!Array.isArray(value)) return [];
    const isPastAction = (item: Partial<PastAction> | null) =>
      typeof item?.atMs === 'number' && typeof item.deed?.kind === 'string';
    return value.filter(isPastAction);
  } catch {
    return [];
  }
};
