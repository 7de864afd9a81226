/**
 * Writes the event log of all intersections of a run, and the matching detector file, in the format
 * that `greenwave measures` reads. SUMO time has no date, so timestamps start at 1 January 2001.
 */
import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Read } from '../../../protocol/cabinet/sensor-readings.ts';
import { numbersOf } from '../../../protocol/district/numbers.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import type { District } from '../../../protocol/district/whole-district.ts';
import type { JournalLine } from '../../../protocol/journal/journal.ts';
import { makeWritableFolder } from '../../../runtime/files/system-errors.ts';
import { compareEvents, type LogEvent } from '../../event-log/log-event.ts';
import { type JournalEvents, journalEvents } from '../../event-log/recording/journal-events.ts';
import { LATE_MS_MAX } from '../../event-log/recording/merge-records.ts';
import { CSV_HEADER, csvText } from '../../event-log/writing/csv-text.ts';
import { detectorsText } from '../../event-log/writing/detectors-text.ts';

const DAY_MS = Date.UTC(2001, 0, 1);
/** Number of buffered events above which the buffer is sorted and flushed. */
const WRITTEN_AT_ONCE = 10_000;

export class DriveLog {
  readonly #file: string;
  readonly #events: JournalEvents;
  readonly #nodes: ReadonlyMap<string, readonly string[]>;
  #waiting: LogEvent[] = [];
  /** Offset that converts the nodes' virtual time to SUMO time. */
  #offsetMs = 0;

  constructor(folder: string, district: District) {
    makeWritableFolder(folder);
    this.#file = join(folder, 'events.csv');
    writeFileSync(this.#file, CSV_HEADER);
    const { intersections } = district;
    const tables = intersections.map((one) => detectorsText(district, one));
    const [header = ''] = (tables[0] ?? '').split('\n');
    const rows = tables.flatMap((table) => table.trim().split('\n').slice(1));
    writeFileSync(join(folder, 'detectors.csv'), [header, ...rows, ''].join('\n'));
    this.#events = journalEvents(district, numbersOf(district));
    this.#nodes = new Map(intersections.map((one) => [one.id, nodesOf(one)]));
  }

  /**
   * Aligns the nodes' virtual time with SUMO's begin time. Warm-up events get earlier timestamps.
   */
  begin(cityMs: number, sumoS: number): void {
    this.#offsetMs = DAY_MS + sumoS * 1000 - cityMs;
  }

  hear(line: JournalLine): void {
    this.#waiting.push(...this.#events.read(line));
    if (this.#waiting.length > WRITTEN_AT_ONCE) this.#write(line.t - LATE_MS_MAX);
  }

  sense(intersection: string, read: Read, cityMs: number): void {
    for (const node of this.#nodes.get(intersection) ?? []) {
      this.#waiting.push(...this.#events.see(node, { type: 'sensors.read', ...read }, cityMs));
    }
  }

  end(): void {
    this.#write(Number.POSITIVE_INFINITY);
  }

  #write(untilMs: number): void {
    const due = this.#waiting.filter(({ at }) => at < untilMs).sort(compareEvents);
    this.#waiting = this.#waiting.filter(({ at }) => at >= untilMs);
    const told = due.map((event) => ({ ...event, at: event.at + this.#offsetMs }));
    appendFileSync(this.#file, csvText(told));
  }
}
