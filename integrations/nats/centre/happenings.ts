/** The list of what has happened in a district: the latest, each once. */
import type { CityEvent } from '../messages.ts';

/** An event as the centre shows it, or a part of a log that is missing. */
export interface Happening
  extends Pick<CityEvent, 'id' | 'text' | 'atMs' | 'sinceMs' | 'node' | 'isEarlier'> {
  readonly kind: CityEvent['kind'] | 'logMissing';
}

/** So many are shown of each district. The streams have all of them. */
export const HAPPENINGS_MAX = 100;

/**
 * The list with another one, the latest first. Undefined if it is there already, or if there are
 * enough later ones.
 */
export const withHappening = (
  list: readonly Happening[],
  one: Happening,
): readonly Happening[] | undefined => {
  if (list.some(({ id }) => id === one.id)) return undefined;
  const later = list.findIndex(({ atMs }) => atMs <= one.atMs);
  const place = later < 0 ? list.length : later;
  if (place >= HAPPENINGS_MAX) return undefined;
  return list.toSpliced(place, 0, one).slice(0, HAPPENINGS_MAX);
};
