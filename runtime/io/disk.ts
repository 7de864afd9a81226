/**
 * Non-blocking disk access for latches, crash reports and file watching. The operations run in the
 * I/O process if one has been started, and otherwise in this process.
 */
import { type Latch, memoryLatch } from '../../cabinet/latch.ts';
import { type DiskJob, type FoundFile, perform } from './disk-job.ts';
import { openedIo } from './io-process.ts';

/** Time after which a latch or crash report operation is considered to have failed. */
const ANSWER_MS_MAX = 4_000;
/** Interval at which a watched file is checked for changes. */
const LOOK_MS = 2_000;

const ask = (job: DiskJob): Promise<string | undefined> => openedIo()?.ask(job) ?? perform(job);

let latest: Promise<unknown> = Promise.resolve();

/**
 * Submits a disk job, and rejects on timeout. A job that timed out may still complete later, in
 * submission order.
 */
const askInTime = (job: DiskJob): Promise<string | undefined> => {
  const answer = new Promise<string | undefined>((resolve, reject) => {
    const limit = setTimeout(
      () => reject(new Error(`disk operation timed out after ${ANSWER_MS_MAX / 1000} s`)),
      ANSWER_MS_MAX,
    );
    ask(job)
      .finally(() => clearTimeout(limit))
      .then(resolve, reject);
  });
  latest = answer.catch(() => {});
  return answer;
};

/** Resolves when all pending latch and crash report writes have completed, failed or timed out. */
export const diskIdle = (): Promise<unknown> => latest;

/**
 * Opens a latch that is persisted in a file. If the file cannot be read, the latch starts out set.
 */
export const diskLatch = async (file: string): Promise<Latch> => {
  const memory = memoryLatch();
  const unread = ({ message }: Error) => `${file} cannot be read: ${message}`;
  memory.write(await askInTime({ kind: 'readLatch', file }).catch(unread));
  return {
    read: memory.read,
    write: (reason) => {
      memory.write(reason);
      return askInTime({ kind: 'writeLatch', file, ...(reason !== undefined && { reason }) }).then(
        () => undefined,
        ({ message }: Error) => message,
      );
    },
  };
};

/** Writes a crash report that only the file's owner can read, and returns its path. */
export const storeReport = async (folder: string, name: string, text: string): Promise<string> =>
  (await askInTime({ kind: 'report', folder, name, text })) ?? '';

/**
 * Appends text to a file, which is rotated to FILE.old before it exceeds `bytesMax`. Resolves when
 * the operating system has accepted the text. There is no timeout.
 */
export const appendText = async (file: string, text: string, bytesMax: number): Promise<void> => {
  await ask({ kind: 'append', file, text, bytesMax });
};

/** A snapshot of a watched file, or the error code if it could not be read. */
export type Found = FoundFile | { readonly code: string };

/**
 * Polls a file, and calls `onChange` after the first read and whenever its contents or mode change.
 * The contents of a file larger than `bytesMax` are not read. Returns a function that stops
 * polling.
 */
export const watchFile = (
  file: string,
  bytesMax: number,
  seen: (found: Found) => void,
): (() => void) => {
  let known: string | undefined;
  let timer: NodeJS.Timeout | undefined;
  let isStopped = false;
  const look = async () => {
    const found =
      (await ask({ kind: 'find', file, bytesMax }).catch(({ code }) => JSON.stringify({ code }))) ??
      '';
    if (isStopped) return;
    if (found !== known) seen(JSON.parse(found));
    known = found;
    timer = setTimeout(look, LOOK_MS).unref();
  };
  void look();
  return () => {
    isStopped = true;
    clearTimeout(timer);
  };
};
