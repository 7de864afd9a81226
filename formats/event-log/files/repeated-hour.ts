/**
 * Separates the two occurrences of the hour that repeats at the end of daylight saving time. Logs
 * are sorted by local time, which would interleave them into greens that never happened.
 *
 * The second occurrence is recognised by its UTC offset or, in a log without offsets, by the clock
 * stepping back in such an hour. A log that is sorted by local time has neither. Its hour is left
 * out if the greens show that it is merged. Otherwise it causes a warning, because the time zone is
 * unknown.
 */
import { GREEN, YELLOW } from '../event-codes.ts';
import { HOUR_MS, hourOf, type LogEvent } from '../log-event.ts';
import { formatDistinct, formatTime } from '../message-text.ts';
import type { DeviceSummary, StepBack } from './log-summary.ts';

const SHIFT_MINUTES = 60;

/** Clocks go back on the first Sunday from `firstDay` on, and `hours` repeat. January is 0. */
const CLOCK_CHANGES = [
  { region: 'North America', month: 10, firstDay: 1, hours: [1] },
  { region: 'Europe', month: 9, firstDay: 25, hours: [1, 2, 3] },
  { region: 'Australasia', month: 3, firstDay: 1, hours: [2] },
];

const isRepeatedSomewhere = (at: number): boolean => {
  const date = new Date(at);
  const day = date.getUTCDate();
  return (
    date.getUTCDay() === 0 &&
    CLOCK_CHANGES.some(
      ({ month, firstDay, hours }) =>
        month === date.getUTCMonth() &&
        day >= firstDay &&
        day < firstDay + 7 &&
        hours.includes(date.getUTCHours()),
    )
  );
};

/** True if a phase begins two greens and only then a yellow, which one controller cannot do. */
const hasInterleavedGreens = (events: readonly LogEvent[]): boolean => {
  const greens = new Map<number, Set<number>>();
  return events.some(({ at, code, parameter: phase }) => {
    if (code === GREEN) greens.set(phase, (greens.get(phase) ?? new Set<number>()).add(at));
    if (code !== YELLOW) return false;
    const count = greens.get(phase)?.size ?? 0;
    greens.delete(phase);
    return count > 1;
  });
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
  /** The other events of an hour that may have been repeated, until it is known which are merged. */
  readonly #unchecked: LogEvent[] = [];
  /** The second occurrence of the current hour. */
  readonly #held: LogEvent[] = [];
  /** The devices with events without a UTC offset, by an hour that may have been repeated. */
  readonly #ambiguous = new Map<number, string[]>();
  /** The devices whose events were left out, by hour. */
  readonly #merged = new Map<number, string[]>();

  /** @param logs The devices of each log. */
  constructor(logs: readonly ReadonlyMap<string, DeviceSummary>[]) {
    for (const [device, summary] of logs.flatMap((devices) => [...devices])) {
      this.#summaries.getOrInsert(device, []).push(summary);
    }
  }

  /** Takes the next events in order of local time, and returns those that are due. */
  sort(events: readonly LogEvent[]): LogEvent[] {
    const due: LogEvent[] = [];
    for (const event of events) {
      if (!(event.at < this.#hour + HOUR_MS)) {
        for (const held of this.release()) due.push(held);
        this.#hour = hourOf(event.at);
        this.#mayRepeat = isRepeatedSomewhere(event.at);
        this.#firstOffsets.clear();
      }
      const { device, offsetMinutes } = event;
      if (
        offsetMinutes !== undefined &&
        offsetMinutes === this.#firstOffsetOf(device) - SHIFT_MINUTES
      ) {
        this.#held.push({ ...event, isRepeated: true });
      } else (this.#mayRepeat ? this.#unchecked : due).push(event);
    }
    return due;
  }

  /** Returns the held events of the current hour. Must be called after the last event. */
  release(): LogEvent[] {
    const events = this.#unchecked.splice(0);
    const local = events.filter(({ offsetMinutes }) => offsetMinutes === undefined);
    for (const [device, own] of Map.groupBy(local, ({ device }) => device)) {
      (hasInterleavedGreens(own) ? this.#merged : this.#ambiguous)
        .getOrInsert(this.#hour, [])
        .push(device);
    }
    const merged = new Set(this.#merged.get(this.#hour));
    return events
      .filter(({ device, offsetMinutes }) => offsetMinutes !== undefined || !merged.has(device))
      .concat(this.#held.splice(0));
  }

  listWarnings(): string[] {
    const merged = [...this.#merged].map(
      ([hour, devices]) =>
        `${formatDistinct(devices)}: the hour from ${formatTime(hour)} is left out, because it merges ` +
        'two hours at the end of daylight saving time; export the log with UTC offsets',
    );
    const ambiguous = [...this.#ambiguous].map(
      ([hour, devices]) =>
        `${formatDistinct(devices)}: if daylight saving time ended in the hour from ${formatTime(hour)}, ` +
        'its two occurrences are merged and its results are wrong; export the log with UTC offsets',
    );
    return [...merged, ...ambiguous];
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
