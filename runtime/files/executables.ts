/** Finds installed programs. */
import { delimiter } from 'node:path';
import which from 'which';

/**
 * Returns the location of a program in the first folder that has it. Each of `searchPaths` has the
 * format of the `PATH` environment variable.
 */
export const findExecutable = (
  program: string,
  ...searchPaths: readonly (string | undefined)[]
): string | undefined => {
  // An empty path would stand for the working directory.
  const path = searchPaths.filter(Boolean).join(delimiter);
  if (path === '') return undefined;
  // On Windows, a batch file could be started only through a shell.
  return which.sync(program, { path, pathExt: '.exe', nothrow: true }) ?? undefined;
};
