/**
 * Non-blocking disk access for latch files, crash reports and file watching. The operations run in
 * the I/O child process if one has been started, and otherwise in this process.
 */
import { UnavailableError } from '../files/operator-error.ts';
import { describeCause } from '../files/system-errors.ts';
import { type DiskJob, type FileSnapshot, runDiskJob } from './disk-job.ts';
import { getIoProcess } from './io-process.ts';

/** Timeout for a disk operation on a latch file or a crash report. */
const DISK_TIMEOUT_MS = 4_000;
/** Interval at which a watched file is checked for changes. */
const POLL_INTERVAL_MS = 2_000;

const submit = (job: DiskJob): Promise<string | undefined> =>
  getIoProcess()?.submit(job) ?? runDiskJob(job);

let latest: Promise<unknown> = Promise.resolve();

/**
 * Submits a disk job, and rejects on timeout. A job that timed out may still complete later, in
 * submission order.
 */
export const submitWithTimeout = (job: DiskJob): Promise<string | undefined> =>
  withDiskTimeout(submit(job));

/** Like `submitWithTimeout`, for a job that has been started. */
export const withDiskTimeout = (job: Promise<string | undefined>): Promise<string | undefined> => {
  const result = new Promise<string | undefined>((resolve, reject) => {
    const timer = setTimeout(
      () => reject(new Error(`disk operation timed out after ${DISK_TIMEOUT_MS / 1000} s`)),
      DISK_TIMEOUT_MS,
    );
    job.finally(() => clearTimeout(timer)).then(resolve, reject);
  });
  latest = result.catch(() => {});
  return result;
};

/** Resolves when all pending latch and crash report writes have completed, failed or timed out. */
export const waitForDiskIdle = (): Promise<unknown> => latest;

/**
 * Runs a read that a driver needs at its start. There is no timeout, because a late answer is still
 * the answer. Rejects with an `UnavailableError`.
 */
export const readAtStartUp = (
  job: Extract<DiskJob, { kind: 'read' | 'readAll' }>,
): Promise<string | undefined> =>
  submit(job).catch((error: unknown) => {
    const path = job.kind === 'read' ? job.file : `a file in ${job.folder}`;
    throw new UnavailableError(`${path} cannot be read: ${describeCause(error)}`);
  });

/** Writes a crash report that only the file's owner can read, and returns its path. */
export const storeReport = async (folder: string, name: string, text: string): Promise<string> =>
  (await submitWithTimeout({ kind: 'report', folder, name, text })) ?? '';

/**
 * Appends text to a file, which is rotated to FILE.old before it exceeds `bytesMax`. Resolves when
 * the operating system has accepted the text. There is no timeout.
 */
export const appendText = async (file: string, text: string, bytesMax: number): Promise<void> => {
  await submit({ kind: 'append', file, text, bytesMax });
};

/** A snapshot of a watched file, or the error code if it could not be read. */
export type FileReadResult = FileSnapshot | { readonly code: string };

/**
 * Polls a file, and calls `onChange` after the first read and whenever its contents or mode change.
 * The contents of a file larger than `bytesMax` are not read. Returns a function that stops
 * polling.
 */
export const watchFile = (
  file: string,
  bytesMax: number,
  onChange: (result: FileReadResult) => void,
): (() => void) => {
  let previous: string | undefined;
  let timer: NodeJS.Timeout | undefined;
  let isStopped = false;
  const poll = async () => {
    const result =
      (await submit({ kind: 'find', file, bytesMax }).catch(({ code }) =>
        JSON.stringify({ code }),
      )) ?? '';
    if (isStopped) return;
    if (result !== previous) onChange(JSON.parse(result));
    previous = result;
    timer = setTimeout(poll, POLL_INTERVAL_MS).unref();
  };
  void poll();
  return () => {
    isStopped = true;
    clearTimeout(timer);
  };
};
