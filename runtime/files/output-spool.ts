/**
 * Collects an output that is too large for memory, until `writeOutputFiles` can take it whole. The
 * text goes to a file without a name beside the output, so an interrupted command leaves nothing.
 */
import { randomUUID } from 'node:crypto';
import { appendFileSync, closeSync, openSync, readSync, unlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import {
  assertNotMisdirected,
  assertReplaceable,
  type ForceOption,
  isReplaceable,
  matchContents,
  type OutputFile,
  type PlannedFile,
} from './output-file.ts';
import { assertWritableFile, withWriteErrors } from './system-errors.ts';

/** Number of characters that are buffered before they are written to the file. */
const BUFFER_LENGTH = 16 * 1024;
const CHUNK_BYTES = 256 * 1024;

export class OutputSpool {
  readonly #target: PlannedFile;
  /** True if the output can be written only if it equals the existing file. */
  readonly #mustMatch: boolean;
  readonly #fd: number;
  #buffer = '';
  #byteLength = 0;

  /** Throws an `OperatorError` if the output is not writable, or must never replace its file. */
  constructor(target: Omit<PlannedFile, 'contents'>, options: ForceOption = {}) {
    assertNotMisdirected(target);
    this.#target = target;
    this.#mustMatch = !isReplaceable([target], options);
    this.#fd = withWriteErrors(target.path, () => {
      assertWritableFile(target.path);
      const path = join(dirname(target.path), `.greenwave-${randomUUID()}.draft`);
      const fd = openSync(path, 'wx+', 0o600);
      unlinkSync(path);
      return fd;
    });
  }

  /** Throws an `OperatorError` as soon as the text differs from a protected file. */
  append(text: string): void {
    this.#buffer += text;
    if (this.#buffer.length > BUFFER_LENGTH) this.#flush();
  }

  /** Returns the complete output, which can be written until the spool is closed. */
  end(): OutputFile {
    this.#flush();
    return { ...this.#target, contents: () => this.#read() };
  }

  close(): void {
    closeSync(this.#fd);
  }

  #flush(): void {
    const { path } = this.#target;
    const bytes = Buffer.from(this.#buffer);
    const differs = withWriteErrors(path, () => {
      appendFileSync(this.#fd, bytes);
      return this.#mustMatch && matchContents(path, bytes, this.#byteLength) === undefined;
    });
    if (differs) assertReplaceable([this.#target], {});
    this.#buffer = '';
    this.#byteLength += bytes.length;
  }

  *#read(): Generator<Uint8Array> {
    for (let position = 0; position < this.#byteLength; position += CHUNK_BYTES) {
      const chunk = Buffer.alloc(CHUNK_BYTES);
      yield chunk.subarray(0, readSync(this.#fd, chunk, { position }));
    }
  }
}
