/**
 * Keeps a node's alarm history in a file next to its store, so that it outlasts a restart. No
 * decision depends on the file: a damaged one is replaced, and a failed write is only reported.
 */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type Clock, realClock } from '../../../actors/bus/clock.ts';
import type { AlarmRecorder } from '../../../actors/district/node/node-types.ts';
import { replaceFile } from '../../../platform/durable-file.ts';
import {
  type AlarmHistory,
  alarmHistorySchema,
  recordAlarmChange,
  recordRestart,
} from '../../../protocol/district/alarms/alarm-history.ts';
import { parseValidJson } from '../../../protocol/json.ts';
import { schemaCheck } from '../../../protocol/schema-check.ts';
import { formatWriteError } from '../../files/system-errors.ts';
import { hasStore } from '../../store/store-files.ts';

/** Least time between two writes, which spares an SD card. A power cut loses the changes since the last. */
export const WRITE_INTERVAL_MS = 10_000;
/** A write waits this long, because one fault often raises several alarms. */
const WRITE_DELAY_MS = 500;

export interface AlarmFile extends AlarmRecorder {
  /** Resolves when the file is up to date. Later changes are not written. */
  close(): Promise<void>;
}

interface Options {
  /** The directory of the store. Without one, the history lasts as long as the process. */
  readonly data: string | undefined;
  readonly report: (message: string) => void;
  readonly clock?: Clock | undefined;
}

export const openAlarmFile = async (options: Options): Promise<AlarmFile> => {
  const { data, report, clock = realClock } = options;
  const file = data === undefined ? undefined : join(data, 'ALARMS');
  const text = file ? await readFile(file, 'utf8').catch(() => '') : '';
  const stored = text && parseValidJson(text, schemaCheck(alarmHistorySchema).isValid);
  let history: AlarmHistory = stored || { active: [], ended: [] };
  let writing = Promise.resolve();
  let nextWriteMs = -Infinity;
  let timer: unknown;
  let [isClosed, hasFailed] = [false, false];

  const write = () => {
    clock.clearTimeout(timer);
    timer = undefined;
    nextWriteMs = clock.now() + WRITE_INTERVAL_MS;
    writing = writing.then(async () => {
      // A directory without a store may be the mount point of a missing disk.
      if (!file || !data || !hasStore(data)) return;
      await replaceFile(file, JSON.stringify(history)).catch((error) => {
        if (!hasFailed) report(`${formatWriteError(file, error)}; a restart loses ended alarms`);
        hasFailed = true;
      });
    });
  };
  const update = (next: AlarmHistory) => {
    history = next;
    if (isClosed) return;
    timer ??= clock.setTimeout(write, Math.max(WRITE_DELAY_MS, nextWriteMs - clock.now()));
  };
  return {
    recordChange: (change, atMs) => update(recordAlarmChange(history, change, atMs)),
    recordRestart: (atMs) => {
      if (history.active.length > 0) update(recordRestart(history, atMs));
    },
    listEnded: () => [...history.ended],
    close: () => {
      isClosed = true;
      if (timer !== undefined) write();
      return writing;
    },
  };
};
