/**
 * Forwards the high-resolution event logs of this host's intersections to the control centre in
 * contiguous chunks. The last chunk in the stream determines where forwarding resumes, including
 * after a restart.
 */

import type { CabinetLogReader } from '../../../formats/event-log/files/cabinet-log-reader.ts';
import type { ReportHeader } from '../district-report.ts';
import { CHUNK_ROWS_MAX, decodeJson, type LogChunk, messageChecks } from '../messages.ts';
import type { StreamEngine } from './stream-engine.ts';

/** When forwarding starts for the first time, events older than this are not sent. */
const BACKFILL_MS_MAX = 24 * 3_600_000;
/**
 * If an event log has a gap longer than this, the forwarder checks whether events were deleted from
 * the local log.
 */
const QUIET_MS_MAX = 3_600_000;
/** The interval at which new log events are forwarded. */
const FORWARD_INTERVAL_MS = 60_000;

/** Read access to the high-resolution event logs of this host. */
export type LogSource = Pick<CabinetLogReader, 'read' | 'retainedSince'>;

interface ForwarderOptions {
  readonly engine: StreamEngine;
  readonly logs: LogSource;
  readonly createHeader: () => ReportHeader;
}

/** Returns the chunk that follows `previous`, or undefined if no event is new. */
export const buildNextChunk = async (
  logs: LogSource,
  header: ReportHeader & { readonly intersection: string },
  previous: LogChunk | undefined,
): Promise<LogChunk | undefined> => {
  const { intersection, atMs: nowMs } = header;
  const sinceMs = previous?.untilMs ?? nowMs - BACKFILL_MS_MAX;
  const { events, bookmarks, untilMs } = await logs.read(intersection, {
    bookmarks: previous?.bookmarks ?? [],
    sinceMs,
    nowMs,
    eventsMax: CHUNK_ROWS_MAX,
  });
  const [first] = events;
  if (!first) return undefined;
  const isAfterQuietPeriod = previous !== undefined && first.at > sinceMs + QUIET_MS_MAX;
  const retainedSinceMs = isAfterQuietPeriod ? await logs.retainedSince(intersection) : 0;
  // After a clock that was behind, the oldest event has been forwarded already, and none is lost.
  const lostMs = retainedSinceMs < first.at ? 0 : Math.max(0, retainedSinceMs - sinceMs);
  // Start the chunk at the first available data. This skips the time before the first event, and
  // any period whose events were deleted from the local log.
  const fromMs = previous ? Math.min(sinceMs + lostMs, first.at) : first.at;
  return {
    ...header,
    fromMs,
    untilMs: Math.max(fromMs, untilMs),
    ...(lostMs > 0 && { lostMs }),
    bookmarks,
    rows: events.map(({ at, code, parameter }) => [at - fromMs, code, parameter]),
  };
};

/** Resolves when the intersection has no more new events, or when a write fails. */
const forwardLog = async (
  intersection: string,
  { engine, logs, createHeader }: ForwarderOptions,
): Promise<void> => {
  const next = (last: Uint8Array | undefined) =>
    buildNextChunk(
      logs,
      { ...createHeader(), intersection },
      last && decodeJson(last, messageChecks.log),
    );
  while (await engine.append(intersection, next));
};

/** Forwards the logs of these intersections once a minute, in sequence, until the process exits. */
export const forwardLogs = (intersections: readonly string[], options: ForwarderOptions): void => {
  const forward = async () => {
    for (const intersection of intersections) await forwardLog(intersection, options);
    setTimeout(forward, FORWARD_INTERVAL_MS);
  };
  void forward();
};
