/** Formats events as CSV, with the columns that the ATSPM tools of Oregon DOT and Utah DOT use. */
import { formatCsv } from '../../csv/csv-text.ts';
import type { LogEvent } from '../log-event.ts';

/** Formats a timestamp as `2026-05-12 08:00:00.1`. */
export const formatTimestamp = (at: number): string =>
  new Date(at).toISOString().replace('T', ' ').slice(0, 21);

export const CSV_HEADER = 'TimeStamp,DeviceId,EventId,Parameter\n';

export const formatEventsCsv = (events: readonly LogEvent[]): string =>
  formatCsv(
    events.map(({ at, device, code, parameter }) => [formatTimestamp(at), device, code, parameter]),
  );
