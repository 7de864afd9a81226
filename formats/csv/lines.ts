/** Splits chunks of text into lines of a limited length, in time linear in their length. */
import type { ReportActivity } from '../../protocol/activity.ts';

/** Receives the number of the line that a reader has reached. */
export type ReportLine = (line: number) => void;

export const createLineReporter =
  (file: string, onProgress: ReportActivity | undefined): ReportLine =>
  (line) =>
    onProgress?.(`reading ${file}, line ${line}`);

/** Creates the reader's own error. `problem` follows the line number, and includes the remedy. */
export type CreateLineError = (line: number, problem: string) => Error;

/** Consecutive lines of a file, without their line breaks. */
export interface LineBatch {
  readonly lines: readonly string[];
  /** The number of the first line, starting at 1. */
  readonly first: number;
  /** True for a last line without a line break, which may be truncated. It is a batch of its own. */
  readonly isUnterminated: boolean;
}

export class LineSplitter {
  readonly #lengthMax: number;
  readonly #createError: CreateLineError;
  #rest = '';
  #line = 1;
  #endsWithReturn = false;

  constructor(lengthMax: number, createError: CreateLineError) {
    this.#lengthMax = lengthMax;
    this.#createError = createError;
  }

  /** Returns the lines that end in this chunk. Throws as soon as a line is too long. */
  write(text: string): LineBatch {
    // A CRLF may be split across two chunks.
    const chunk = this.#endsWithReturn && text.startsWith('\n') ? text.slice(1) : text;
    if (text !== '') this.#endsWithReturn = chunk.endsWith('\r');
    const lines = chunk.split(chunk.includes('\r') ? /\r\n|\n|\r/ : '\n');
    lines[0] = this.#rest + lines[0];
    const first = this.#line;
    const tooLong = lines.findIndex((line) => line.length > this.#lengthMax);
    if (tooLong >= 0) {
      throw this.#createError(
        first + tooLong,
        `exceeds the limit of ${this.#lengthMax.toLocaleString('en')} characters for a line; ` +
          'check that this is the right file, and that it has line breaks',
      );
    }
    this.#rest = lines.pop() ?? '';
    this.#line += lines.length;
    return { lines, first, isUnterminated: false };
  }

  /** Returns the last line, if it has no line break. */
  end(): LineBatch {
    return {
      lines: this.#rest === '' ? [] : [this.#rest],
      first: this.#line,
      isUnterminated: true,
    };
  }
}
