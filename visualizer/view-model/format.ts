/** Formats times and numbers for the web UI. */
import { computed, signal } from '@preact/signals';

/**
 * Timestamps at or above this threshold are Unix times. Smaller ones are simulation times, which
 * start at 0.
 */
const UNIX_TIME_MS_MIN = 1e11;

/** A signal, because a time may be rendered before the district's time zone has arrived. */
const zone = signal<{ readonly timeZone?: string }>({});
const clockFormat = computed(
  () => new Intl.DateTimeFormat('en-GB', { ...zone.value, timeStyle: 'medium' }),
);

/** Shows all times of day in the district's time zone, or else in the browser's. */
export const setTimeZone = (timeZone: string | undefined): void => {
  zone.value = timeZone === undefined ? {} : { timeZone };
};

/** True if a timestamp is shown as a time of day rather than as elapsed time. */
export const isTimeOfDay = (t: number): boolean => t >= UNIX_TIME_MS_MIN;

/**
 * Formats a timestamp as a local time of day, such as `12:07:31.250`, or as the elapsed time in a
 * simulation.
 */
export const formatTimestamp = (t: number): string => {
  if (t >= UNIX_TIME_MS_MIN) {
    const date = new Date(t);
    return `${clockFormat.value.format(date)}.${String(date.getMilliseconds()).padStart(3, '0')}`;
  }
  const seconds = Math.floor(t / 1000);
  const parts = [Math.floor(seconds / 3600), Math.floor(seconds / 60) % 60, seconds % 60];
  const [hours, ...rest] = parts.map((part) => String(part).padStart(2, '0'));
  const clock = parts[0] === 0 ? rest.join(':') : [hours, ...rest].join(':');
  return `${clock}.${String(Math.floor(t % 1000)).padStart(3, '0')}`;
};

/**
 * Formats the expiry time of an override, such as `until 17:30`, adding the date if it is not
 * today. In a simulation, uses the elapsed time.
 */
export const formatExpiry = (untilMs: number | undefined, t: number): string => {
  if (untilMs === undefined) return 'until further notice';
  if (untilMs < UNIX_TIME_MS_MIN)
    return `until ${formatTimestamp(untilMs).slice(0, -'.000'.length)}`;
  const [end, now] = [new Date(untilMs), new Date(t)];
  const time = end.toLocaleTimeString('en-GB', {
    ...zone.value,
    hour: '2-digit',
    minute: '2-digit',
  });
  const isToday =
    end.toLocaleDateString('en-GB', zone.value) === now.toLocaleDateString('en-GB', zone.value);
  const day = end.toLocaleDateString('en-GB', { ...zone.value, day: 'numeric', month: 'short' });
  return `until ${isToday ? time : `${day}, ${time}`}`;
};

export const formatByteRate = (perSecond: number | undefined): string => {
  if (perSecond === undefined) return '';
  return perSecond < 1000
    ? `${Math.round(perSecond)} B/s`
    : `${(perSecond / 1000).toFixed(1)} kB/s`;
};

export const formatMilliseconds = (ms: number): string =>
  ms < 10 ? `${ms.toFixed(1)} ms` : `${Math.round(ms)} ms`;
