/** Writes generated files, or checks whether they are up to date. */
import { readFileSync } from 'node:fs';
import { OperatorError } from './operator-error.ts';
import { type ForceOption, type OutputFile, writeOutputFiles } from './output-file.ts';

/** File contents, keyed by path. */
export type GeneratedFiles = ReadonlyMap<string, string>;

const listStale = (files: GeneratedFiles) =>
  [...files].filter(([file, text]) => readOrEmpty(file) !== text);

/** Writes the missing or outdated files, and returns their paths. */
export const writeFiles = (
  files: GeneratedFiles,
  { kind, force }: ForceOption & Pick<OutputFile, 'kind'>,
): string[] => {
  const stale = listStale(files);
  writeOutputFiles(
    stale.map(([path, contents]) => ({ path, contents, kind })),
    { force },
  );
  return stale.map(([file]) => file);
};

/** Throws an `OperatorError` that lists the missing or outdated files, followed by `remedy`. */
export const assertUpToDate = (files: GeneratedFiles, remedy: string): void => {
  const stale = listStale(files).map(([file]) => file);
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
