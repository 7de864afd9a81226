/**
 * Writes the event log of all intersections of a run, and the matching detector file, in the format
 * that `greenwave measures` reads. `study-events.ts` selects and dates the events.
 */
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
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import { numbersOf } from '../../protocol/district/numbers.ts';
import { nodesOf } from '../../protocol/district/queries.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import {
  assertNotMisdirected,
  assertReplaceable,
  type ForceOption,
  isReplaceable,
  type OutputFile,
  writeOutputFiles,
} from '../../runtime/files/output-file.ts';
import { OutputSpool } from '../../runtime/files/output-spool.ts';
import { makeWritableFolder } from '../../runtime/files/system-errors.ts';

/** Number of buffered events above which the buffer is sorted and flushed. */
const FLUSH_THRESHOLD = 10_000;

export class DriveLog {
  readonly #spool: OutputSpool;
  readonly #detectors: OutputFile;
  readonly #options: ForceOption;
  readonly #events: JournalEvents;
  readonly #nodes: ReadonlyMap<string, readonly string[]>;
  #buffer: LogEvent[] = [];
  /** Converts the nodes' virtual time to log time. */
  #offsetMs = 0;
  /** The log time of the latest journal line. */
  #nowMs = 0;

  /** Throws an `OperatorError` if the detector file may not be replaced. */
  constructor(folder: string, district: District, options: ForceOption = {}) {
    makeWritableFolder(folder);
    const { intersections } = district;
    const rows = intersections.map((one) =>
      formatDetectorRows(district, one, { hasDefaultChannels: true }),
    );
    const contents = DETECTORS_HEADER + rows.join('');
    this.#detectors = { path: join(folder, 'detectors.csv'), contents };
    this.#options = options;
    const events = { path: join(folder, 'events.csv') };
    // The events are not known yet, but `--force` would replace them too, so a refusal names both.
    if (!isReplaceable([this.#detectors], options))
      assertReplaceable([this.#detectors, events], options);
    assertNotMisdirected(this.#detectors);
    this.#spool = new OutputSpool(events, options);
    this.#spool.append(CSV_HEADER);
    this.#events = createStudyEvents(district, numbersOf(district));
    this.#nodes = new Map(intersections.map((one) => [one.id, nodesOf(one)]));
  }

  addJournalLine(line: JournalLine): void {
    if (line.kind === 'scenario') this.#offsetMs = toLogTimeMs(line) - line.t;
    this.#nowMs = line.t + this.#offsetMs;
    const isEnd = line.kind === 'scenario' && line.status === 'ended';
    if (isEnd) this.#buffer = this.#buffer.filter(({ at }) => at < this.#nowMs);
    this.#buffer.push(...this.#events.read(line));
  }

  sense(intersection: string, frame: SensorFrame, virtualMs: number): void {
    for (const node of this.#nodes.get(intersection) ?? []) {
      this.#buffer.push(
        ...this.#events.handle(node, { type: 'sensors.read', ...frame }, virtualMs),
      );
    }
  }

  /** Call after each step. Throws an `OperatorError` as soon as the events differ from a protected file. */
  flush(): void {
    if (this.#buffer.length > FLUSH_THRESHOLD) this.#spoolEvents(this.#nowMs - LATE_MS_MAX);
  }

  /** Writes both files. Call after the line that ends the scenario. */
  write(): void {
    this.#spoolEvents(Number.POSITIVE_INFINITY);
    writeOutputFiles([this.#detectors, this.#spool.end()], this.#options);
  }

  close(): void {
    this.#spool.close();
  }

  #spoolEvents(untilMs: number): void {
    const due = this.#buffer.filter(({ at }) => at < untilMs).sort(compareEvents);
    this.#buffer = this.#buffer.filter(({ at }) => at >= untilMs);
    this.#spool.append(formatEventsCsv(due));
  }
}
