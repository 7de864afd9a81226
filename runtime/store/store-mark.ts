/**
 * Records that a directory has held a store, so that a store which is later found empty or missing
 * counts as damaged, and not as new. The file is empty: its name survives a power cut that truncates
 * files, and a full disk usually has room for it.
 */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { syncDirectory } from '../../platform/durable-file.ts';

export const STORE_MARK = 'CREATED';

export const markStore = async (directory: string): Promise<void> => {
  await writeFile(join(directory, STORE_MARK), '', { mode: 0o600, flag: 'wx' }).catch(
    (error: NodeJS.ErrnoException) => {
      if (error.code !== 'EEXIST') throw error;
    },
  );
  await syncDirectory(directory);
};
