/**
 * Reads a period of a cabinet's event log inside its node. The work is cut into short slices, so that
 * the node's timers and messages are handled in between.
 */
import { createReadStream } from 'node:fs';
import { setImmediate } from 'node:timers/promises';
import type { ExcerptRequest } from '../../../protocol/district/events/event-log-messages.ts';
import * as codes from '../event-codes.ts';
import type { CabinetEvent } from '../recording/cabinet-event.ts';
import { mergeRecords } from '../recording/merge-records.ts';
import { isSetting } from '../recording/opening-events.ts';
import { type CabinetRecord, parseRecord } from '../recording/records.ts';
import { listWriters, openWriterRecords } from './cabinet-files.ts';
import type { StartOffsets } from './start-offset.ts';

/** The longest time for which records are parsed without a return to the event loop. */
const SLICE_MS = 2;
/**
 * Reading ends after this many consecutive records beyond the period, which is at least 15 minutes.
 * It does not end at the first, because the host's clock can go back.
 */
const LATER_RECORDS_MAX = 450;

/** Events with the same key replace each other. Returns undefined for an event that sets no state. */
const stateKeyOf = ({ code, parameter }: Omit<CabinetEvent, 'at'>): string | undefined => {
  if (isSetting(code)) return `setting ${code}`;
  if (code === codes.ALARM_ON || code === codes.ALARM_OFF) return `alarm ${parameter}`;
  const isFault = code >= codes.DETECTOR_RESTORED && code <= codes.DETECTOR_ERRATIC;
  return isFault ? `detector ${parameter}` : undefined;
};

const STATE_CODES = [...Array(codes.STANDARD_CODE_MAX + 1).keys()].filter((code) =>
  stateKeyOf({ code, parameter: 0 }),
);
const STATE_EVENT = new RegExp(`:(?:${STATE_CODES.join('|')}):`, 'g');

/**
 * Returns the settings, alarms and detector faults that the run of `first` had in force before that
 * record. They can be days old, so the files are searched for their codes instead of being parsed.
 */
const readStateBefore = async (
  paths: readonly string[],
  first: CabinetRecord,
  signal: AbortSignal,
): Promise<CabinetEvent[]> => {
  const state = new Map<string | undefined, CabinetEvent>();
  const search = async (path: string): Promise<boolean> => {
    let text = '';
    for await (const chunk of createReadStream(path, { encoding: 'latin1', signal })) {
      text = text.slice(text.lastIndexOf('\n') + 1) + chunk;
      let end = 0;
      for (const { index } of text.matchAll(STATE_EVENT)) {
        if (index < end) continue;
        end = text.indexOf('\n', index);
        if (end < 0) break;
        const record = parseRecord(text.slice(text.lastIndexOf('\n', index) + 1, end));
        if (record?.run !== first.run) continue;
        if (record.counter >= first.counter) return true;
        for (const event of record.events) state.set(stateKeyOf(event), event);
      }
    }
    return false;
  };
  for (const path of paths.toReversed()) if (await search(path)) break;
  state.delete(undefined);
  const hasEnded = (code: number) => code === codes.ALARM_OFF || code === codes.DETECTOR_RESTORED;
  return [...state.values()].filter(({ code }) => !hasEnded(code));
};

interface ExcerptOptions extends ExcerptRequest {
  readonly startOffsets: StartOffsets;
  readonly signal: AbortSignal;
}

async function* readWriter(
  paths: readonly string[],
  { fromMs, toMs, isSequel, startOffsets, signal }: ExcerptOptions,
): AsyncGenerator<CabinetRecord> {
  // The reader marks a damaged record as a gap, so it needs no note.
  const options = { sinceMs: fromMs, startOffsets, note: () => {} };
  let needsState = !isSequel;
  let laterCount = 0;
  let sliceEndMs = performance.now() + SLICE_MS;
  for await (const record of await openWriterRecords(paths, options)) {
    if (performance.now() > sliceEndMs) {
      await setImmediate(undefined, { signal });
      sliceEndMs = performance.now() + SLICE_MS;
    }
    const state = needsState ? await readStateBefore(paths, record, signal) : [];
    needsState = false;
    // The start of a gap comes with the first record after the gap, and may precede the period.
    const events = [...state, ...record.events].filter(({ at }) => at < toMs);
    if (events.length > 0) yield { ...record, events };
    laterCount = events.length > 0 ? 0 : laterCount + 1;
    if (laterCount >= LATER_RECORDS_MAX) return;
  }
}

/**
 * Returns the events of a period in chronological batches. A few earlier events may precede them,
 * such as those that were still in force. Throws file system errors.
 */
export const openExcerpt = async (
  folder: string,
  intersection: string,
  options: ExcerptOptions,
): Promise<AsyncIterable<CabinetEvent[]>> => {
  const writers = await listWriters(folder, intersection);
  return mergeRecords(writers.map(({ paths }) => readWriter(paths, options)));
};
