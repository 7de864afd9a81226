/** The timeline of a district: its most recent events, without duplicates. */
import type { CityEvent } from '../messages.ts';

/** An entry in a district's timeline: a published event, or a gap in an event log. */
export interface Happening
  extends Pick<CityEvent, 'id' | 'text' | 'atMs' | 'sinceMs' | 'node' | 'isEarlier'> {
  readonly kind: CityEvent['kind'] | 'logMissing';
}

/** Maximum number of events shown per district. The streams retain all events. */
export const HAPPENINGS_MAX = 100;

/**
 * Returns a copy of the timeline with the event inserted, newest first. Returns undefined if the
 * event is a duplicate or too old to fit.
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
