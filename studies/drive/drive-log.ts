/**
 * Writes the event log of all intersections of a run, and the matching detector file, in the format
 * that `greenwave measures` reads. `study-events.ts` selects and dates the events.
 */
import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { compareEvents, type LogEvent } from '../../formats/event-log/log-event.ts';
import type { JournalEvents } from '../../formats/event-log/recording/journal-events.ts';
import { LATE_MS_MAX } from '../../formats/event-log/recording/merge-records.ts';
import { createStudyEvents, toLogTimeMs } from '../../formats/event-log/recording/study-events.ts';
import { CSV_HEADER, formatEventsCsv } from '../../formats/event-log/writing/csv-text.ts';
import {
  DETECTORS_HEADER,
  formatDetectorRows,
} from '../../formats/event-log/writing/detectors-text.ts';
import type { SensorFrame } from '../../protocol/cabinet/sensor-readings.ts';
import { numbersOf } from '../../protocol/district/numbers.ts';
import { nodesOf } from '../../protocol/district/queries.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import type { JournalLine } from '../../protocol/journal/journal.ts';
import { makeWritableFolder } from '../../runtime/files/system-errors.ts';

/** Number of buffered events above which the buffer is sorted and flushed. */
const FLUSH_THRESHOLD = 10_000;

export class DriveLog {
  readonly #file: string;
  readonly #events: JournalEvents;
  readonly #nodes: ReadonlyMap<string, readonly string[]>;
  #buffer: LogEvent[] = [];
  /** Converts the nodes' virtual time to log time. */
  #offsetMs = 0;

  constructor(folder: string, district: District) {
    makeWritableFolder(folder);
    this.#file = join(folder, 'events.csv');
    writeFileSync(this.#file, CSV_HEADER);
    const { intersections } = district;
    const rows = intersections.map((one) =>
      formatDetectorRows(district, one, { hasDefaultChannels: true }),
    );
    writeFileSync(join(folder, 'detectors.csv'), DETECTORS_HEADER + rows.join(''));
    this.#events = createStudyEvents(district, numbersOf(district));
    this.#nodes = new Map(intersections.map((one) => [one.id, nodesOf(one)]));
  }

  /** The line that ends the scenario completes the file. */
  addJournalLine(line: JournalLine): void {
    if (line.kind === 'scenario') this.#offsetMs = toLogTimeMs(line) - line.t;
    const nowMs = line.t + this.#offsetMs;
    const isEnd = line.kind === 'scenario' && line.status === 'ended';
    if (isEnd) this.#buffer = this.#buffer.filter(({ at }) => at < nowMs);
    this.#buffer.push(...this.#events.read(line));
    if (isEnd) this.#flush(Number.POSITIVE_INFINITY);
    else if (this.#buffer.length > FLUSH_THRESHOLD) this.#flush(nowMs - LATE_MS_MAX);
  }

  sense(intersection: string, frame: SensorFrame, virtualMs: number): void {
    for (const node of this.#nodes.get(intersection) ?? []) {
      this.#buffer.push(
        ...this.#events.handle(node, { type: 'sensors.read', ...frame }, virtualMs),
      );
    }
  }

  #flush(untilMs: number): void {
    const due = this.#buffer.filter(({ at }) => at < untilMs).sort(compareEvents);
    this.#buffer = this.#buffer.filter(({ at }) => at >= untilMs);
    appendFileSync(this.#file, formatEventsCsv(due));
  }
}
