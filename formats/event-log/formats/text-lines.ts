/** Reads a text file in chunks or in lines, in time linear in its length. */

import { EncodingError, InputDecoder } from '../../../protocol/input-text.ts';
import { type CreateLineError, type LineBatch, LineSplitter } from '../../csv/lines.ts';
import { LogError } from '../log-error.ts';
import { formatCount } from '../message-text.ts';
import { BATCH_LENGTH, type LogSource } from './log-source.ts';

/** Yields the text of a file in chunks. The encoding is detected from the first bytes. */
export async function* decodeText(
  source: LogSource,
  decoder = new InputDecoder(),
): AsyncGenerator<string> {
  try {
    for await (const bytes of source.stream()) yield decoder.write(bytes);
    yield decoder.end();
  } catch (error) {
    if (error instanceof EncodingError) throw new LogError(`${source.name}: ${error.message}`);
    throw error;
  }
}

/** A spreadsheet can end with all its 1,048,576 rows, empty. */
export const LINES_WITHOUT_ROW_MAX = 1_100_000;

/** Throws `LogError` if too many lines without content follow the line `since`. */
export const assertRowsContinue = (file: string, since: number, line: number): void => {
  if (line - since <= LINES_WITHOUT_ROW_MAX) return;
  throw new LogError(
    `${file}:${line} exceeds the limit of ${formatCount(LINES_WITHOUT_ROW_MAX, 'line')} ` +
      'without a row; delete the empty lines, or check that this is the right file',
  );
};

export const lineErrorsOf =
  ({ name }: LogSource): CreateLineError =>
  (line, problem) =>
    new LogError(`${name}:${line} ${problem}`);

/** Yields the lines of a file. Throws `LogError` as soon as a line exceeds `lengthMax`. */
export async function* readLines(
  source: LogSource,
  lengthMax: number,
  decoder?: InputDecoder,
): AsyncGenerator<LineBatch> {
  const splitter = new LineSplitter(lengthMax, lineErrorsOf(source));
  /** The last line of the last chunk that had content. */
  let lastFilled = 0;
  for await (const chunk of decodeText(source, decoder)) {
    const { lines, first } = splitter.write(chunk);
    for (let k = 0; k < lines.length; k += BATCH_LENGTH) {
      yield { lines: lines.slice(k, k + BATCH_LENGTH), first: first + k, isUnterminated: false };
    }
    if (/\S/.test(chunk)) lastFilled = first + lines.length;
    assertRowsContinue(source.name, lastFilled, first + lines.length);
  }
  const last = splitter.end();
  if (last.lines.length > 0) yield last;
}
