/**
 * Persists a lamp driver's fault latch in a file, so that it survives power cuts and driver
 * restarts. After inspecting the lamps, an operator clears the latch with `greenwave clear`,
 * whether or not a driver is running.
 */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { removeDurably, replaceFile } from '../platform/durable-file.ts';

/** Returns the path of an intersection's latch file. */
export const latchFile = (folder: string, intersection: string): string =>
  join(folder, `${encodeURIComponent(intersection)}.latch`);

/**
 * Reads the persisted fault that latched the driver in flashing mode, or returns undefined if there
 * is none. An unreadable file is treated as a latched fault.
 */
export const readLatch = async (file: string): Promise<string | undefined> => {
  try {
    return (await readFile(file, 'utf8')).trim();
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    return code === 'ENOENT' ? undefined : `${file} cannot be read (${code})`;
  }
};

/**
 * Stores the cause of the latch, or clears the latch if `reason` is undefined. Rejects if the
 * change cannot be persisted.
 */
export const writeLatch = (file: string, reason: string | undefined): Promise<void> =>
  reason === undefined ? removeDurably(file) : replaceFile(file, `${reason}\n`);
