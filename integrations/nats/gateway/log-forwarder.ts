/**
 * Hands the high-resolution logs of this host's intersections on to the centre, in parts that follow
 * each other. The last part in the stream says where to go on, after a restart, too.
 */

import { cabinetRecords, keptSince } from '../../event-log/files/cabinet-files.ts';
import type { CabinetEvent } from '../../event-log/recording/cabinet-event.ts';
import { LATE_MS_MAX, mergeRecords } from '../../event-log/recording/merge-records.ts';
import type { Teller } from '../district-report.ts';
import { checks, type LogPart, PART_ROWS_MAX, read } from '../messages.ts';
import type { StreamEngine } from './stream-engine.ts';

/** How far back the first part begins at most. In milliseconds. */
const BACK_MS_MAX = 24 * 3_600_000;
/** After a longer silence it is looked whether the cabinet has deleted events. In milliseconds. */
const QUIET_MS_MAX = 3_600_000;

interface ForwarderOptions {
  readonly engine: StreamEngine;
  /** Where the event logs of this host are. */
  readonly folder: string;
  readonly tell: () => Teller;
}

/** Sends what is new of an intersection. Resolves when the centre can have all of it. */
export const forwardLog = async (
  intersection: string,
  { engine, folder, tell }: ForwarderOptions,
): Promise<void> => {
  const nextPart = async (bytes: Uint8Array | undefined): Promise<LogPart | undefined> => {
    const before = bytes && read(bytes, checks.log);
    const teller = tell();
    const sinceMs = before?.untilMs ?? teller.atMs - BACK_MS_MAX;
    // What was before may still be written.
    const wanted = { fromMs: sinceMs, untilMs: teller.atMs - LATE_MS_MAX };
    const { events, untilMs } = await eventsBetween(folder, intersection, wanted);
    const [first] = events;
    if (!first) return undefined;
    const isLate = before !== undefined && first.at > sinceMs + QUIET_MS_MAX;
    const keptMs = isLate ? await keptSince(folder, intersection) : 0;
    const lostMs = Math.max(0, keptMs - sinceMs);
    // Nothing is known from before the first part, and of what the cabinet has deleted.
    const fromMs = before ? sinceMs + lostMs : first.at;
    return {
      ...teller,
      intersection,
      fromMs,
      untilMs,
      ...(lostMs > 0 && { lostMs }),
      rows: events.map(({ at, code, parameter }) => [at - fromMs, code, parameter]),
    };
  };
  while (await engine.append(intersection, nextPart));
};

interface Part {
  readonly events: readonly CabinetEvent[];
  /** All events before this instant are in this part or an earlier one. */
  readonly untilMs: number;
}

const eventsBetween = async (
  folder: string,
  intersection: string,
  { fromMs, untilMs }: { fromMs: number; untilMs: number },
): Promise<Part> => {
  const records = await cabinetRecords(folder, intersection, {
    sinceMs: fromMs,
    note: () => {},
  }).catch((error) => {
    // No lamp driver of this host has written one.
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return [];
    throw error;
  });
  const events: CabinetEvent[] = [];
  for await (const some of mergeRecords(records)) {
    for (const event of some) if (event.at >= fromMs && event.at < untilMs) events.push(event);
    if (events.length > PART_ROWS_MAX) break;
  }
  if (events.length <= PART_ROWS_MAX) return { events, untilMs };
  // Events of one instant stay together.
  const end = events[PART_ROWS_MAX]?.at ?? untilMs;
  return { events: events.filter(({ at }) => at < end), untilMs: end };
};
