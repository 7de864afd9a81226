/** Reads a text file in chunks or in lines, in time linear in its length. */
import { EncodingError, InputDecoder } from '../../../protocol/input-text.ts';
import { LogError } from '../log-error.ts';
import { formatCount } from '../message-text.ts';
import { BATCH_LENGTH, type LogSource } from './log-source.ts';

/** Yields the text of a file in chunks. The encoding is detected from the first bytes. */
export async function* decodeText(source: LogSource): AsyncGenerator<string> {
  const decoder = new InputDecoder();
  try {
    for await (const bytes of source.stream()) yield decoder.write(bytes);
    yield decoder.end();
  } catch (error) {
    if (error instanceof EncodingError) throw new LogError(`${source.name}: ${error.message}`);
    throw error;
  }
}

/** Consecutive lines of a file, without their line breaks. */
export interface LineBatch {
  readonly lines: readonly string[];
  /** The number of the first line, starting at 1. */
  readonly first: number;
  /** True for a last line without a line break, which may be truncated. It is a batch of its own. */
  readonly isUnterminated: boolean;
}

/** A spreadsheet can end with all its 1,048,576 rows, empty. */
const LINES_WITHOUT_ROW_MAX = 1_100_000;

/** Throws `LogError` if too many lines without content follow the line `since`. */
export const assertRowsContinue = (file: string, since: number, line: number): void => {
  if (line - since <= LINES_WITHOUT_ROW_MAX) return;
  throw new LogError(
    `${file}:${line} exceeds the limit of ${formatCount(LINES_WITHOUT_ROW_MAX, 'line')} ` +
      'without a row; delete the empty lines, or check that this is the right file',
  );
};

/** Yields the lines of a file. Throws `LogError` as soon as a line exceeds `lengthMax`. */
export async function* readLines(source: LogSource, lengthMax: number): AsyncGenerator<LineBatch> {
  let rest = '';
  let first = 1;
  /** The last line of the last chunk that had content. */
  let lastFilled = 0;
  let endsWithReturn = false;
  for await (const decoded of decodeText(source)) {
    // A CRLF may be split across two chunks.
    const chunk: string = endsWithReturn && decoded.startsWith('\n') ? decoded.slice(1) : decoded;
    endsWithReturn = chunk.endsWith('\r');
    const lines = chunk.split(chunk.includes('\r') ? /\r\n|\n|\r/ : '\n');
    lines[0] = rest + lines[0];
    const tooLong = lines.findIndex((line) => line.length > lengthMax);
    if (tooLong >= 0) {
      throw new LogError(
        `${source.name}:${first + tooLong} exceeds the limit of ${formatCount(lengthMax, 'character')} ` +
          'for a line; check that this is the right file, and that it has line breaks',
      );
    }
    rest = lines.pop() ?? '';
    for (let k = 0; k < lines.length; k += BATCH_LENGTH) {
      yield { lines: lines.slice(k, k + BATCH_LENGTH), first: first + k, isUnterminated: false };
    }
    first += lines.length;
    if (/\S/.test(chunk)) lastFilled = first;
    assertRowsContinue(source.name, lastFilled, first);
  }
  if (rest !== '') yield { lines: [rest], first, isUnterminated: true };
}
