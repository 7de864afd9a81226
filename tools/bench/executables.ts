/** Locates the installed programs that benchmarks and tests run. */
import { accessSync, constants } from 'node:fs';
import { delimiter, join } from 'node:path';

export const canAccess = (path: string, mode: number): boolean => {
  try {
    accessSync(path, mode);
    return true;
  } catch {
    return false;
  }
};

/** Returns the location of a program. `path` has the format of the `PATH` environment variable. */
export const findExecutable = (program: string, path = ''): string | undefined =>
  path
    .split(delimiter)
    .filter(Boolean)
    .map((folder) => join(folder, program))
    .find((file) => canAccess(file, constants.X_OK));
