/**
 * The disk operations of a lamp driver. They run in the I/O process (`io-program.ts`), because a
 * disk can hang.
 */
import { appendFile, open, readdir, readFile, rename, rm, stat, truncate } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import {
  createDirectory,
  removeDurably,
  replaceFile,
  writeOrRemove,
} from '../../platform/durable-file.ts';

export type DiskJob =
  /** Reads a text file, such as a latch. There is no result if the file does not exist. */
  | { readonly kind: 'read'; readonly file: string }
  /** Reads the files of a directory that have a suffix. The result is a JSON array of their texts. */
  | { readonly kind: 'readAll'; readonly folder: string; readonly suffix: string }
  /** Replaces a file atomically with `text` and a newline, or removes it if `text` is omitted. */
  | { readonly kind: 'writeText'; readonly file: string; readonly text?: string }
  /** Writes a crash report. The result is its path. */
  | {
      readonly kind: 'report';
      readonly folder: string;
      readonly name: string;
      readonly text: string;
    }
  /**
   * Appends text to a file. If the file would exceed `bytesMax`, it is first renamed to FILE.old.
   */
  | {
      readonly kind: 'append';
      readonly file: string;
      readonly text: string;
      readonly bytesMax: number;
    }
  /** Reads a file and its metadata. The result is a `FileSnapshot` encoded as JSON. */
  | { readonly kind: 'find'; readonly file: string; readonly bytesMax: number };

/** The metadata and contents of a file. `base64` is empty if the file exceeds the size limit. */
export interface FileSnapshot {
  readonly isFile: boolean;
  readonly mode: number;
  readonly size: number;
  readonly base64: string;
}

/** Maximum number of crash reports in a directory. The oldest reports are deleted first. */
export const REPORTS_MAX = 20;

let mainQueue: Promise<unknown> = Promise.resolve();
let appendQueue: Promise<unknown> = Promise.resolve();

/**
 * Runs a disk operation. Operations run in submission order, so the most recent state of a fault
 * latch is written last even if the disk stalls. There are two exceptions. A read of a watched file
 * runs immediately. Appends have their own queue, so that they never delay a write to a latch file.
 */
export const runDiskJob = (job: DiskJob): Promise<string | undefined> => {
  if (job.kind === 'find') return readSnapshot(job.file, job.bytesMax);
  if (job.kind === 'append') {
    const appended = appendQueue.then(() => append(job));
    appendQueue = appended.catch(() => {});
    return appended;
  }
  return enqueueDiskTask(() => runJobNow(job));
};

/** Runs a task after the disk operations that were submitted before it. */
export const enqueueDiskTask = <Result>(task: () => Promise<Result>): Promise<Result> => {
  const result = mainQueue.then(task);
  mainQueue = result.catch(() => {});
  return result;
};

/** Resolves when all queued writes have completed or failed. */
export const flushDiskJobs = (): Promise<unknown> => Promise.all([mainQueue, appendQueue]);

const runJobNow = async (
  job: Exclude<DiskJob, { kind: 'find' | 'append' }>,
): Promise<string | undefined> => {
  if (job.kind === 'read') return readText(job.file);
  if (job.kind === 'readAll') return JSON.stringify(await readAll(job.folder, job.suffix));
  if (job.kind === 'report') return storeReport(job.folder, job.name, job.text);
  await (job.text === undefined ? removeDurably(job.file) : replaceFile(job.file, `${job.text}\n`));
  return undefined;
};

const ignoreCodes =
  (...codes: readonly string[]) =>
  (error: NodeJS.ErrnoException): undefined => {
    if (!codes.includes(error.code ?? '')) throw error;
  };

const readText = (file: string): Promise<string | undefined> =>
  readFile(file, 'utf8').then((text) => text.trim(), ignoreCodes('ENOENT'));

const readAll = async (folder: string, suffix: string): Promise<string[]> => {
  const names = (await readdir(folder).catch(ignoreCodes('ENOENT', 'ENOTDIR'))) ?? [];
  const texts: string[] = [];
  for (const name of names.filter((one) => one.endsWith(suffix)))
    texts.push((await readText(join(folder, name))) ?? '');
  return texts;
};

const storeReport = async (folder: string, name: string, text: string): Promise<string> => {
  await createDirectory(folder);
  // Report names begin with a timestamp, so they sort by age.
  const reports = (await readdir(folder)).filter((entry) => /^crash-[0-9TZ-]+\.json$/.test(entry));
  for (const entry of reports.sort().slice(0, 1 - REPORTS_MAX)) {
    await rm(join(folder, entry), { force: true });
  }
  const path = join(folder, name);
  await writeOrRemove(path, text, { flags: 'wx', mode: 0o600 });
  return path;
};

const append = async ({
  file,
  text,
  bytesMax,
}: Extract<DiskJob, { kind: 'append' }>): Promise<undefined> => {
  await createDirectory(dirname(file));
  const size = await stat(file).then(
    (stats) => stats.size,
    () => 0,
  );
  const isFull = size + text.length > bytesMax;
  if (isFull) await rename(file, `${file}.old`);
  try {
    await appendFile(file, text);
  } catch (error) {
    // The next line must not continue a partial one.
    await truncate(file, isFull ? 0 : size).catch(() => {});
    throw error;
  }
  return undefined;
};

const readSnapshot = async (file: string, bytesMax: number): Promise<string> => {
  const handle = await open(file, 'r');
  try {
    const stat = await handle.stat();
    const [isFile, { mode, size }] = [stat.isFile(), stat];
    const base64 = isFile && size <= bytesMax ? await handle.readFile('base64') : '';
    return JSON.stringify({ isFile, mode, size, base64 } satisfies FileSnapshot);
  } finally {
    await handle.close();
  }
};
