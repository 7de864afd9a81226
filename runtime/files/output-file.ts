/**
 * The only way to write a file that a user has asked for. People edit results, so a file with other
 * content is replaced only with `--force`, unless its `kind` exempts it. All files of a command are
 * checked before the first is written, so that a refusal leaves no mixture of two runs. Even with
 * `--force`, no output replaces a key or an input, and a report replaces only an earlier report.
 *
 * Repeating a command must need no option, so a protected output must not contain the time of the run.
 */
import { closeSync, mkdirSync, openSync, readSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { replacePrivateFilesSync } from '../../platform/durable-file.ts';
import { type Contents, listChunks, replaceContents } from './file-replacement.ts';
import { assertNoKey, readHead } from './key-protection.ts';
import { OperatorError } from './operator-error.ts';
import { isProtectedInput } from './protected-inputs.ts';
import { withWriteErrors } from './system-errors.ts';

export interface PlannedFile {
  readonly path: string;
  /** Contents that are not known yet count as different. */
  readonly contents?: Contents;
  /**
   * A `report` is only read, and a `generated test` follows its machine, so neither needs `--force`.
   * A `log` may grow: it replaces a file that holds its beginning.
   */
  readonly kind?: 'report' | 'generated test' | 'log' | undefined;
  /** Recognises an earlier version of a `report` by its start. The report replaces nothing else. */
  readonly isEarlierReport?: (head: string) => boolean;
}

export interface OutputFile extends PlannedFile {
  readonly contents: Contents;
  /** Only the owner may read the file, and the directories that are created for it. */
  readonly isPrivate?: boolean;
}

export interface ForceOption {
  readonly force?: boolean | undefined;
}

const LISTED_FILES_MAX = 5;

/**
 * Returns the length of `contents` in bytes, or undefined if the file has other bytes in their place.
 * Either may be the longer one. Compares in chunks, because a city file can exceed the maximum
 * string length.
 */
export const matchContents = (path: string, contents: Contents, start = 0): number | undefined => {
  const fd = openSync(path, 'r');
  try {
    let length = 0;
    for (const chunk of listChunks(contents)) {
      const expected = Buffer.from(chunk);
      const found = Buffer.alloc(expected.length);
      const count = readSync(fd, found, { position: start + length });
      if (found.compare(expected, 0, count, 0, count) !== 0) return undefined;
      length += expected.length;
    }
    return length;
  } finally {
    closeSync(fd);
  }
};

/** A pipe, a device and an empty file hold nothing that could be lost. */
const wouldLoseContent = ({ path, contents, kind }: PlannedFile): boolean =>
  withWriteErrors(path, () => {
    if (kind === 'report' || kind === 'generated test') return false;
    const stats = statSync(path, { throwIfNoEntry: false });
    if (!stats?.isFile() || stats.size === 0) return false;
    const length = contents === undefined ? 0 : (matchContents(path, contents) ?? 0);
    return kind === 'log' ? length < stats.size : length !== stats.size;
  });

/** Throws an `OperatorError` if the output would replace a file that `--force` does not release. */
export const assertNotMisdirected = (file: PlannedFile): void => {
  const { path, kind, isEarlierReport } = file;
  assertNoKey(path);
  const isInput = withWriteErrors(path, () => isProtectedInput(path));
  if ((!isInput && kind !== 'report') || !wouldLoseContent({ ...file, kind: undefined })) return;
  if (isInput)
    throw new OperatorError(`${path} is an input of this command; choose another output path`);
  if (!isEarlierReport?.(withWriteErrors(path, () => readHead(path)) ?? ''))
    throw new OperatorError(
      `${path} exists, and is not an earlier report of this kind; choose another output path`,
    );
};

export const isReplaceable = (files: readonly PlannedFile[], { force }: ForceOption): boolean =>
  force === true || !files.some(wouldLoseContent);

/**
 * Throws an `OperatorError` that names the files whose content would be lost. Call it before long
 * work, with what is known by then.
 */
export const assertReplaceable = (files: readonly PlannedFile[], { force }: ForceOption): void => {
  for (const file of files) assertNotMisdirected(file);
  const paths = force ? [] : files.filter(wouldLoseContent).map(({ path }) => path);
  if (paths.length === 0) return;
  const unlisted = paths.length - LISTED_FILES_MAX;
  const list = paths.slice(0, LISTED_FILES_MAX).join(', ');
  const subject =
    paths.length === 1
      ? `${list} exists, and its content`
      : `${list}${unlisted > 0 ? ` and ${unlisted} more` : ''} exist, and their content`;
  throw new OperatorError(`${subject} would be lost; choose another output path, or add --force`);
};

const writePrivateFile = (file: string, contents: Contents): void => {
  mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
  const chunks = [...listChunks(contents)].map((chunk) => Buffer.from(chunk));
  replacePrivateFilesSync([{ file, text: Buffer.concat(chunks).toString() }]);
};

/** Writes the files, or none of them if `assertReplaceable` refuses one. Throws an `OperatorError`. */
export const writeOutputFiles = (files: readonly OutputFile[], options: ForceOption = {}): void => {
  assertReplaceable(files, options);
  for (const { path, contents, isPrivate } of files)
    withWriteErrors(path, () => (isPrivate ? writePrivateFile : replaceContents)(path, contents));
};
