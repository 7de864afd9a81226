/** Tells whether two paths name the same file. */
import { statSync } from 'node:fs';
import { resolve } from 'node:path';

/** Paths may differ by links or by letter case, so an existing file is identified by its inode. */
export const identifyFile = (path: string): string => {
  const stats = statSync(path, { bigint: true, throwIfNoEntry: false });
  return stats?.ino ? `${stats.dev} ${stats.ino}` : resolve(path);
};
