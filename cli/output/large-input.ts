/** Decides which commands show their progress, for those whose time follows from their input. */
import { statSync } from 'node:fs';
import { sumOf } from '../../protocol/arithmetic.ts';

/** No command needs 2 s for less than this, unless the host is overloaded. */
const LARGE_BYTES = 1024 ** 2;

/** A file that cannot be read is reported by its reader. */
const sizeOf = (path: string): number => {
  try {
    return statSync(path).size;
  } catch {
    return 0;
  }
};

export const isLargeInput = (paths: readonly string[]): boolean =>
  sumOf(paths.map(sizeOf)) >= LARGE_BYTES;
