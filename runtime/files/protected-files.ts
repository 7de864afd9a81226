/**
 * The rule for outputs that people edit: district files, Synchro files and configurations. Such a file
 * is replaced with other content only with `--force`. A command checks all of its files before it
 * writes the first, so that a refusal leaves no mixture of two runs.
 */
import { closeSync, openSync, readSync, statSync } from 'node:fs';
import { assertNoKey } from './key-protection.ts';
import { OperatorError } from './operator-error.ts';
import { type Contents, listChunks, writeOutputFile } from './output-file.ts';
import { formatWriteError } from './system-errors.ts';

/** The contents are undefined if they are not known yet. They then count as different. */
type PlannedFile = readonly [path: string, contents: Contents | undefined];
export type OutputFile = readonly [path: string, contents: Contents];

export interface ForceOption {
  readonly force?: boolean | undefined;
}

const LISTED_FILES_MAX = 5;

/** Compares in chunks, because a city file can exceed the maximum string length. */
const hasContents = (path: string, contents: Contents): boolean => {
  const fd = openSync(path, 'r');
  try {
    for (const chunk of listChunks(contents)) {
      const expected = Buffer.from(chunk);
      const found = Buffer.alloc(expected.length);
      if (readSync(fd, found) < found.length || !found.equals(expected)) return false;
    }
    return readSync(fd, Buffer.alloc(1)) === 0;
  } finally {
    closeSync(fd);
  }
};

/** A pipe, a device and an empty file hold nothing that could be lost. */
const wouldLoseContent = ([path, contents]: PlannedFile): boolean => {
  try {
    const stats = statSync(path, { throwIfNoEntry: false });
    if (!stats?.isFile() || stats.size === 0) return false;
    return contents === undefined || !hasContents(path, contents);
  } catch (error) {
    throw new OperatorError(formatWriteError(path, error));
  }
};

export const isReplaceable = (files: readonly PlannedFile[], { force }: ForceOption): boolean =>
  force === true || !files.some(wouldLoseContent);

/** Throws an `OperatorError` that names the files whose content would be lost. */
export const assertReplaceable = (files: readonly PlannedFile[], { force }: ForceOption): void => {
  for (const [path] of files) assertNoKey(path);
  const paths = force ? [] : files.filter(wouldLoseContent).map(([path]) => path);
  if (paths.length === 0) return;
  const unlisted = paths.length - LISTED_FILES_MAX;
  const list = paths.slice(0, LISTED_FILES_MAX).join(', ');
  const subject =
    paths.length === 1
      ? `${list} exists, and its content`
      : `${list}${unlisted > 0 ? ` and ${unlisted} more` : ''} exist, and their content`;
  throw new OperatorError(`${subject} would be lost; choose another output path, or add --force`);
};

/** Writes the files, or none of them if `assertReplaceable` refuses one. */
export const writeProtectedFiles = (files: readonly OutputFile[], options: ForceOption): void => {
  assertReplaceable(files, options);
  for (const [path, contents] of files) writeOutputFile(path, contents);
};
