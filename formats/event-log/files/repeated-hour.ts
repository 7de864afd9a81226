/**
 * Handles the hour that repeats at the end of daylight saving time. Results are in local time, so
 * the two occurrences cannot both be shown, and merged they would yield doubled counts and greens
 * that never happened. The second occurrence is therefore left out.
 *
 * It is recognised by its UTC offset or, in a log without offsets, by the clock stepping back in
 * such an hour. A log that is sorted by local time has neither, and causes a warning.
 */
import type { LogEvent } from '../log-event.ts';
import { formatCount, formatDistinct, formatTime } from '../message-text.ts';
import type { DeviceSummary, StepBack } from './log-summary.ts';

const HOUR_MS = 3_600_000;
const SHIFT_MINUTES = 60;

const hourOf = (at: number): number => Math.floor(at / HOUR_MS) * HOUR_MS;

/** True from 1:00 to 2:00 on the first Sunday of November, the hour that North America repeats. */
const isRepeatedInNorthAmerica = (at: number): boolean => {
  const date = new Date(at);
  const isFirstSunday = date.getUTCDay() === 0 && date.getUTCDate() <= 7;
  return isFirstSunday && date.getUTCMonth() === 10 && date.getUTCHours() === 1;
};

/** Clocks go back on a Sunday night: in October or November, or in April in Australasia. */
const isEndOfSummerTime = ({ from, to }: StepBack): boolean => {
  const date = new Date(to);
  const isNight = date.getUTCHours() >= 1 && date.getUTCHours() <= 3;
  const isSeason = [3, 9, 10].includes(date.getUTCMonth());
  return hourOf(from) === hourOf(to) && date.getUTCDay() === 0 && isNight && isSeason;
};

/**
 * Gives relative UTC offsets to the events of an hour in which a device's clock went back, if its
 * events are otherwise in order. The batches must be in file order.
 */
export async function* markRepeatedHour(
  batches: AsyncIterable<readonly LogEvent[]>,
  devices: ReadonlyMap<string, DeviceSummary>,
): AsyncGenerator<readonly LogEvent[]> {
  const steps = new Map<string, StepBack & { last: number; isPassed: boolean }>();
  for (const [device, { stepsBack }] of devices) {
    const [step, another] = stepsBack;
    if (!step || another || !isEndOfSummerTime(step)) continue;
    steps.set(device, { ...step, last: Number.NaN, isPassed: false });
  }
  const mark = (event: LogEvent): LogEvent => {
    const step = steps.get(event.device);
    if (!step || hourOf(event.at) !== hourOf(step.to)) return event;
    step.isPassed ||= step.last === step.from && event.at === step.to;
    step.last = event.at;
    return { ...event, offsetMinutes: event.offsetMinutes ?? (step.isPassed ? 0 : SHIFT_MINUTES) };
  };
  for await (const batch of batches) yield steps.size === 0 ? batch : batch.map(mark);
}

interface Affected {
  count: number;
  readonly devices: Set<string>;
}

/** Removes the second occurrence of a repeated hour from a stream of sorted batches. */
export class RepeatedHourFilter {
  /** The largest UTC offset of each device in the hours of the current batch. */
  readonly #offsetsByHour = new Map<number, Map<string, number>>();
  readonly #skippedByHour = new Map<number, Affected>();
  /** The events without a UTC offset in an hour that may have been repeated. */
  readonly #ambiguousByHour = new Map<number, Affected>();

  /** `events` must be sorted by time, and cover less than an hour. */
  filter(events: LogEvent[]): LogEvent[] {
    const [from, to] = [events[0]?.at ?? 0, events.at(-1)?.at ?? 0];
    const mayRepeat = isRepeatedInNorthAmerica(from) || isRepeatedInNorthAmerica(to);
    for (const hour of this.#offsetsByHour.keys()) {
      if (hour < hourOf(from)) this.#offsetsByHour.delete(hour);
    }
    for (const event of events) {
      if (event.offsetMinutes !== undefined) this.#addOffset(event, event.offsetMinutes);
      else if (mayRepeat && isRepeatedInNorthAmerica(event.at)) count(this.#ambiguousByHour, event);
    }
    if (this.#offsetsByHour.size === 0) return events;
    return events.filter((event) => {
      const largest = this.#offsetsByHour.get(hourOf(event.at))?.get(event.device) ?? 0;
      const isSecond = event.offsetMinutes === largest - SHIFT_MINUTES;
      if (isSecond) count(this.#skippedByHour, event);
      return !isSecond;
    });
  }

  listWarnings(): string[] {
    const skipped = [...this.#skippedByHour].map(
      ([hour, { count, devices }]) =>
        `${formatDistinct(devices)}: the hour from ${formatTime(hour)} occurs twice, because daylight ` +
        `saving time ended; skipped ${formatCount(count, 'event')} of its second occurrence`,
    );
    const ambiguous = [...this.#ambiguousByHour].map(
      ([hour, { devices }]) =>
        `${formatDistinct(devices)}: if daylight saving time ended in the hour from ${formatTime(hour)}, ` +
        'its two occurrences are merged and its results are wrong; export the log with UTC offsets',
    );
    return [...skipped, ...ambiguous];
  }

  #addOffset({ at, device }: LogEvent, offsetMinutes: number): void {
    const offsets = this.#offsetsByHour.get(hourOf(at)) ?? new Map<string, number>();
    this.#offsetsByHour.set(hourOf(at), offsets);
    if (offsetMinutes > (offsets.get(device) ?? -Infinity)) offsets.set(device, offsetMinutes);
  }
}

const count = (byHour: Map<number, Affected>, { at, device }: LogEvent): void => {
  const affected = byHour.get(hourOf(at)) ?? { count: 0, devices: new Set() };
  byHour.set(hourOf(at), affected);
  affected.count += 1;
  affected.devices.add(device);
};
