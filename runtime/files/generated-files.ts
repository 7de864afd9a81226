/** Writes generated files, or checks whether they are up to date. */
import { readFileSync, writeFileSync } from 'node:fs';
import { OperatorError } from './operator-error.ts';

/** File contents, keyed by path. */
export type GeneratedFiles = ReadonlyMap<string, string>;

export const writeFiles = (files: GeneratedFiles): void => {
  for (const [file, text] of files) writeFileSync(file, text);
};

/** Throws an `OperatorError` that lists the missing or outdated files, followed by `remedy`. */
export const assertUpToDate = (files: GeneratedFiles, remedy: string): void => {
  const stale = [...files].flatMap(([file, text]) => (readOrEmpty(file) === text ? [] : [file]));
  if (stale.length > 0) throw new OperatorError(`not up to date: ${stale.join(', ')}; ${remedy}`);
};

/** Reads a text file. Returns an empty string if the file cannot be read. */
export const readOrEmpty = (file: string): string => {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return '';
  }
};
