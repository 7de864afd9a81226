/** Reads the event log of an intersection from the files that its processes write on this host. */

import { openCabinetRecords } from '../../formats/event-log/files/cabinet-files.ts';
import { selectSince } from '../../formats/event-log/files/select-since.ts';
import { StartOffsets } from '../../formats/event-log/files/start-offset.ts';
import type { LogEvent } from '../../formats/event-log/log-event.ts';
import { createLocalTimeConverter } from '../../formats/event-log/recording/local-time.ts';
import { mergeRecords } from '../../formats/event-log/recording/merge-records.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import { numbersOf } from '../../protocol/district/numbers.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import { formatReadError } from '../../runtime/files/system-errors.ts';

interface CabinetLogOptions {
  readonly district: District;
  readonly intersection: Intersection;
  readonly folder: string;
  /** Called with a warning about records that are skipped. */
  readonly note: (text: string) => void;
}

interface TimeRange {
  /** Start of the range, in local time at the intersection. */
  readonly since: number;
  /** End of the range, in milliseconds since the Unix epoch. */
  readonly untilMs?: number;
  /**
   * If true, `since` is where a poller has stopped. Every event after that moment counts, even if a
   * corrected clock or the end of daylight saving time gives it an earlier local time.
   */
  readonly isPoll?: boolean;
}

export interface CabinetLog {
  readonly device: string;
  /** The phase numbers of the intersection. */
  readonly phases: readonly number[];
  /**
   * Yields the events in batches of a few minutes. Their times go back where the local time did.
   * Throws `OperatorError`.
   */
  readonly read: (range: TimeRange) => AsyncIterable<LogEvent[]>;
}

/**
 * Margin for converting local time to UTC: the largest difference between time zones, plus one hour
 * for daylight saving time. In milliseconds.
 */
const TIME_ZONE_MARGIN_MS = 27 * 3_600_000;

export const openCabinetLog = ({
  district,
  intersection,
  folder,
  note,
}: CabinetLogOptions): CabinetLog => {
  const { id } = intersection;
  const numbers = numbersOf(district).intersections.get(id);
  const device = `${numbers?.device ?? id}`;
  const toLocalTime = createLocalTimeConverter(district.timeZone);
  const startOffsets = new StartOffsets();
  return {
    device,
    phases: [...new Set(numbers?.groups.values())].sort((one, other) => one - other),
    async *read({ since, untilMs = Number.POSITIVE_INFINITY, isPoll = false }) {
      const options = { sinceMs: since - TIME_ZONE_MARGIN_MS, isTail: isPoll, startOffsets, note };
      const records = await openCabinetRecords(folder, id, options).catch((error) => {
        const isMissing = (error as NodeJS.ErrnoException).code === 'ENOENT';
        throw new OperatorError(
          isMissing
            ? `${id} has no event log in ${folder}; the log is written on the host of its lamp driver`
            : formatReadError(folder, error),
        );
      });
      const selected = records.map((writer) => selectSince(writer, { since, isPoll, toLocalTime }));
      for await (const events of mergeRecords(selected)) {
        yield events.flatMap((event) =>
          event.at < untilMs ? [{ ...event, at: toLocalTime(event.at), device }] : [],
        );
      }
    },
  };
};
