/** The timeline of a district: its most recent events, without duplicates. */
import type { CityEvent } from '../messages.ts';
import type { DeliveryAlarmKind } from './delivery-monitor.ts';

/**
 * An entry in a district's list of recent events: a published event, a gap in an event log, or the
 * start or end of a delivery alarm.
 */
export interface TimelineEvent
  extends Pick<CityEvent, 'id' | 'text' | 'atMs' | 'sinceMs' | 'node' | 'isEarlier' | 'by'> {
  readonly kind: CityEvent['kind'] | 'logMissing';
  /** Set if the control centre raised the alarm itself. */
  readonly alarm?: DeliveryAlarmKind;
}

/** Maximum number of events shown per district. The streams retain all events. */
export const TIMELINE_EVENTS_MAX = 100;

/**
 * Returns a copy of the list of recent events (newest first) with this event inserted. Returns
 * undefined if the event is a duplicate, or is too old to be retained.
 */
export const insertTimelineEvent = (
  list: readonly TimelineEvent[],
  event: TimelineEvent,
): readonly TimelineEvent[] | undefined => {
  if (list.some(({ id }) => id === event.id)) return undefined;
  const firstOlder = list.findIndex(({ atMs }) => atMs <= event.atMs);
  const index = firstOlder < 0 ? list.length : firstOlder;
  if (index >= TIMELINE_EVENTS_MAX) return undefined;
  return list.toSpliced(index, 0, event).slice(0, TIMELINE_EVENTS_MAX);
};
