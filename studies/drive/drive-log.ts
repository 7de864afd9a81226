/**
 * Writes the event log of all intersections of a run, and the matching detector file, in the format
 * that `greenwave measures` reads. SUMO time has no date, so timestamps start at 1 January 2001.
 *
 * The log covers only the time that SUMO simulates. The nodes start earlier, and their greens on empty
 * streets would distort every measure.
 */
import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { compareEvents, type LogEvent } from '../../formats/event-log/log-event.ts';
import { createGapMarker, GAP_PERIOD_MS } from '../../formats/event-log/log-gaps.ts';
import {
  createJournalEvents,
  type JournalEvents,
} from '../../formats/event-log/recording/journal-events.ts';
import { LATE_MS_MAX } from '../../formats/event-log/recording/merge-records.ts';
import { listOpeningEvents } from '../../formats/event-log/recording/opening-events.ts';
import { CSV_HEADER, formatEventsCsv } from '../../formats/event-log/writing/csv-text.ts';
import { formatDetectorsCsv } from '../../formats/event-log/writing/detectors-text.ts';
import type { SensorFrame } from '../../protocol/cabinet/sensor-readings.ts';
import { numbersOf } from '../../protocol/district/numbers.ts';
import { nodesOf } from '../../protocol/district/queries.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import type { JournalLine } from '../../protocol/journal/journal.ts';
import { makeWritableFolder } from '../../runtime/files/system-errors.ts';

const EPOCH_MS = Date.UTC(2001, 0, 1);
/** Number of buffered events above which the buffer is sorted and flushed. */
const FLUSH_THRESHOLD = 10_000;

export class DriveLog {
  readonly #file: string;
  readonly #events: JournalEvents;
  readonly #nodes: ReadonlyMap<string, readonly string[]>;
  #buffer: LogEvent[] = [];
  readonly #devices: readonly string[];
  /** The virtual time at which SUMO begins, and the offset that converts virtual time to log time. */
  #start: { readonly virtualMs: number; readonly offsetMs: number } | undefined;

  constructor(folder: string, district: District) {
    makeWritableFolder(folder);
    this.#file = join(folder, 'events.csv');
    writeFileSync(this.#file, CSV_HEADER);
    const { intersections } = district;
    const tables = intersections.map((one) => formatDetectorsCsv(district, one));
    const [header = ''] = (tables[0] ?? '').split('\n');
    const rows = tables.flatMap((table) => table.trim().split('\n').slice(1));
    writeFileSync(join(folder, 'detectors.csv'), [header, ...rows, ''].join('\n'));
    const numbers = numbersOf(district);
    this.#events = createJournalEvents(district, numbers);
    this.#devices = [...numbers.intersections.values()].map(({ device }) => `${device}`);
    this.#nodes = new Map(intersections.map((one) => [one.id, nodesOf(one)]));
  }

  /** Aligns the nodes' virtual time with SUMO's begin time, and logs the state at that time. */
  begin(virtualMs: number, sumoS: number): void {
    this.#start = { virtualMs, offsetMs: EPOCH_MS + sumoS * 1000 - virtualMs };
    this.#buffer = listOpeningEvents(this.#buffer, virtualMs);
    this.#markPartialPeriod(virtualMs, sumoS);
  }

  addJournalLine(line: JournalLine): void {
    this.#buffer.push(...this.#events.read(line));
    if (this.#buffer.length > FLUSH_THRESHOLD) this.#flush(line.t - LATE_MS_MAX);
  }

  sense(intersection: string, frame: SensorFrame, virtualMs: number): void {
    for (const node of this.#nodes.get(intersection) ?? []) {
      this.#buffer.push(
        ...this.#events.handle(node, { type: 'sensors.read', ...frame }, virtualMs),
      );
    }
  }

  end(sumoS: number): void {
    const endMs = EPOCH_MS + sumoS * 1000 - (this.#start?.offsetMs ?? 0);
    this.#flush(endMs);
    this.#buffer = [];
    this.#markPartialPeriod(endMs, sumoS);
    this.#flush(Number.POSITIVE_INFINITY);
  }

  /**
   * Logs a gap where the run begins or ends within a period of the clock. A few events are enough
   * for such a period, and for its bin, to count as complete.
   */
  #markPartialPeriod(virtualMs: number, sumoS: number): void {
    if (Math.round(sumoS * 1000) % GAP_PERIOD_MS === 0) return;
    const { start, end } = createGapMarker('signals');
    for (const event of [...start(virtualMs), ...end(virtualMs)])
      this.#buffer.push(...this.#devices.map((device) => ({ ...event, device })));
  }

  #flush(untilMs: number): void {
    if (!this.#start) return;
    const { virtualMs, offsetMs } = this.#start;
    const due = this.#buffer
      .filter(({ at }) => at >= virtualMs && at < untilMs)
      .sort(compareEvents);
    this.#buffer = this.#buffer.filter(({ at }) => at >= untilMs);
    const shifted = due.map((event) => ({ ...event, at: event.at + offsetMs }));
    appendFileSync(this.#file, formatEventsCsv(shifted));
  }
}
