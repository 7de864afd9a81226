/**
 * Forwards the high-resolution event logs of this host's intersections to the control centre in
 * contiguous chunks. The last chunk in the stream determines where forwarding resumes, including
 * after a restart.
 */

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

interface LoggedEvent {
  /** The time of the event, in milliseconds since the Unix epoch. */
  readonly at: number;
  readonly code: number;
  readonly parameter: number;
}

/** Read access to the high-resolution event logs of this host. */
export interface LogSource {
  /** The longest delay between an event and its appearance in the log. */
  readonly lateMsMax: number;
  /** Batches of events in time order. The first events may be older than `sinceMs`. */
  events(intersection: string, sinceMs: number): AsyncIterable<readonly LoggedEvent[]>;
  /** Returns the start time of the retained event log of an intersection. */
  retainedSince(intersection: string): Promise<number>;
}

interface ForwarderOptions {
  readonly engine: StreamEngine;
  readonly logs: LogSource;
  readonly createHeader: () => ReportHeader;
}

/**
 * Forwards an intersection's new log events. Resolves when there are no more, or when a write
 * fails.
 */
const forwardLog = async (
  intersection: string,
  { engine, logs, createHeader }: ForwarderOptions,
): Promise<void> => {
  const buildNextChunk = async (bytes: Uint8Array | undefined): Promise<LogChunk | undefined> => {
    const previous = bytes && decodeJson(bytes, messageChecks.log);
    const header = createHeader();
    const sinceMs = previous?.untilMs ?? header.atMs - BACKFILL_MS_MAX;
    // Forward only events that are older than the maximum write delay, because more recent events
    // may not be in the log yet.
    const range = { fromMs: sinceMs, untilMs: header.atMs - logs.lateMsMax };
    const { events, untilMs } = await readChunk(logs, intersection, range);
    const [first] = events;
    if (!first) return undefined;
    const isAfterQuietPeriod = previous !== undefined && first.at > sinceMs + QUIET_MS_MAX;
    const retainedSinceMs = isAfterQuietPeriod ? await logs.retainedSince(intersection) : 0;
    const lostMs = Math.max(0, retainedSinceMs - sinceMs);
    // Start the chunk at the first available data. This skips the time before the first event, and
    // any period whose events were deleted from the local log.
    const fromMs = previous ? sinceMs + lostMs : first.at;
    return {
      ...header,
      intersection,
      fromMs,
      untilMs,
      ...(lostMs > 0 && { lostMs }),
      rows: events.map(({ at, code, parameter }) => [at - fromMs, code, parameter]),
    };
  };
  while (await engine.append(intersection, buildNextChunk));
};

interface Chunk {
  readonly events: readonly LoggedEvent[];
  /** All events before this time are in this chunk or an earlier one. */
  readonly untilMs: number;
}

const readChunk = async (
  logs: LogSource,
  intersection: string,
  { fromMs, untilMs }: { fromMs: number; untilMs: number },
): Promise<Chunk> => {
  const events: LoggedEvent[] = [];
  for await (const batch of logs.events(intersection, fromMs)) {
    for (const event of batch) if (event.at >= fromMs && event.at < untilMs) events.push(event);
    if (events.length > CHUNK_ROWS_MAX) break;
  }
  // A batch may begin before the end of the previous one if the host's clock has gone back.
  events.sort((one, other) => one.at - other.at);
  if (events.length <= CHUNK_ROWS_MAX) return { events, untilMs };
  // Keep events with the same timestamp in the same chunk.
  const end = events[CHUNK_ROWS_MAX]?.at ?? untilMs;
  return { events: events.filter(({ at }) => at < end), untilMs: end };
};

/** Forwards the logs of these intersections once a minute, in sequence, until the process exits. */
export const forwardLogs = (intersections: readonly string[], options: ForwarderOptions): void => {
  const forward = async () => {
    for (const intersection of intersections) await forwardLog(intersection, options);
    setTimeout(forward, FORWARD_INTERVAL_MS);
  };
  void forward();
};
