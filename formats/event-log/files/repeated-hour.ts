/**
 * Separates the two occurrences of the hour that repeats at the end of daylight saving time. Logs
 * are sorted by local time, which would interleave them into greens that never happened.
 *
 * The second occurrence is recognised by its UTC offset or, in a log without offsets, by the clock
 * stepping back in such an hour. A log that is sorted by local time has neither, and causes a warning.
 */
import { appendTo } from '../../../protocol/collections.ts';
import { HOUR_MS, hourOf, type LogEvent } from '../log-event.ts';
import { formatDistinct, formatTime } from '../message-text.ts';
import type { DeviceSummary, StepBack } from './log-summary.ts';

const SHIFT_MINUTES = 60;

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

/** Returns the step with which a device's clock went back, if its events are otherwise in order. */
const findClockChange = ({ stepsBack: [step, another] }: DeviceSummary): StepBack | undefined =>
  step && !another && isEndOfSummerTime(step) ? step : undefined;

/** Returns the UTC offset of the first occurrence of an hour in one log, if it is known. */
const findFirstOffset = (device: DeviceSummary, hour: number): number | undefined => {
  const step = findClockChange(device);
  return device.offsets.get(hour) ?? (step && hourOf(step.to) === hour ? SHIFT_MINUTES : undefined);
};

/**
 * Gives relative UTC offsets to the events of an hour in which a device's clock went back. The
 * batches must be in file order.
 */
export async function* markRepeatedHour(
  batches: AsyncIterable<readonly LogEvent[]> | Iterable<readonly LogEvent[]>,
  devices: ReadonlyMap<string, DeviceSummary>,
): AsyncGenerator<readonly LogEvent[]> {
  const steps = new Map<string, StepBack & { last: number; isPassed: boolean }>();
  for (const [device, summary] of devices) {
    const step = findClockChange(summary);
    if (step) steps.set(device, { ...step, last: Number.NaN, isPassed: false });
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

/** Moves the second occurrence of a repeated hour behind the first, and marks its events. */
export class RepeatedHourSorter {
  readonly #summaries = new Map<string, DeviceSummary[]>();
  /** The UTC offset of each device in the first occurrence of the current hour. */
  readonly #firstOffsets = new Map<string, number>();
  #hour = Number.NaN;
  #mayRepeat = false;
  readonly #held: LogEvent[] = [];
  /** The devices with events without a UTC offset, by an hour that may have been repeated. */
  readonly #ambiguous = new Map<number, string[]>();

  /** @param logs The devices of each log. */
  constructor(logs: readonly ReadonlyMap<string, DeviceSummary>[]) {
    for (const [device, summary] of logs.flatMap((devices) => [...devices])) {
      appendTo(this.#summaries, device, summary);
    }
  }

  /** Takes the next events in order of local time, and returns those that are due. */
  sort(events: readonly LogEvent[]): LogEvent[] {
    const due: LogEvent[] = [];
    for (const event of events) {
      if (!(event.at < this.#hour + HOUR_MS)) {
        for (const held of this.release()) due.push(held);
        this.#hour = hourOf(event.at);
        this.#mayRepeat = isRepeatedInNorthAmerica(event.at);
        this.#firstOffsets.clear();
      }
      const { device, offsetMinutes } = event;
      if (offsetMinutes === undefined) {
        if (this.#mayRepeat && !this.#ambiguous.get(this.#hour)?.includes(device)) {
          appendTo(this.#ambiguous, this.#hour, device);
        }
        due.push(event);
      } else if (offsetMinutes === this.#firstOffsetOf(device) - SHIFT_MINUTES) {
        this.#held.push({ ...event, isRepeated: true });
      } else due.push(event);
    }
    return due;
  }

  /** Returns the second occurrence of the current hour. Must be called after the last event. */
  release(): LogEvent[] {
    return this.#held.splice(0);
  }

  listWarnings(): string[] {
    return [...this.#ambiguous].map(
      ([hour, devices]) =>
        `${formatDistinct(devices)}: if daylight saving time ended in the hour from ${formatTime(hour)}, ` +
        'its two occurrences are merged and its results are wrong; export the log with UTC offsets',
    );
  }

  #firstOffsetOf(device: string): number {
    const offset =
      this.#firstOffsets.get(device) ??
      (this.#summaries.get(device) ?? []).reduce(
        (largest, summary) => Math.max(largest, findFirstOffset(summary, this.#hour) ?? largest),
        -Infinity,
      );
    this.#firstOffsets.set(device, offset);
    return offset;
  }
}
