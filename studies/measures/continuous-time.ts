/**
 * The time in which the measures of one controller count. It is the local time, but does not go
 * back at the end of daylight saving time, so the repeated hour has bins of its own and intervals
 * across the change keep their duration.
 */
import { HOUR_MS, hourOf, type LogEvent } from '../../formats/event-log/log-event.ts';
import type { Row } from './measure.ts';

export class ContinuousTime {
  /** The continuous times at which the local time went back. */
  readonly #changes: number[] = [];
  #repeatedHour = Number.NaN;

  /** Returns the next event with its continuous time. */
  advance(event: LogEvent): LogEvent {
    if (event.isRepeated && hourOf(event.at) !== this.#repeatedHour) {
      this.#repeatedHour = hourOf(event.at);
      this.#changes.push(this.fromLocal(this.#repeatedHour) + HOUR_MS);
    }
    return this.#changes.length === 0 ? event : { ...event, at: this.fromLocal(event.at) };
  }

  /** Converts a local time that is not before the last event. */
  fromLocal(at: number): number {
    return at + this.#changes.length * HOUR_MS;
  }

  toLocal(at: number): number {
    return at - this.#changes.filter((change) => change <= at).length * HOUR_MS;
  }

  toLocalRow(row: Row): Row {
    if (this.#changes.length === 0) return row;
    return Object.fromEntries(
      Object.entries(row).map(([column, value]) => [
        column,
        value instanceof Date ? new Date(this.toLocal(value.getTime())) : value,
      ]),
    );
  }
}
