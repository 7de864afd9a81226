/**
 * Reads lines from a stream on demand. Nothing is read ahead of the caller, so a process that
 * writes too much blocks on its pipe instead of filling this one's memory.
 */
import type { Readable } from 'node:stream';

const NEWLINE = 0x0a;

export type LineResult = { readonly line: string } | 'tooLong' | 'timeout' | 'ended';

export class LineReader {
  readonly #stream: Readable;
  readonly #bytesMax: number;
  #buffer: Buffer = Buffer.alloc(0);
  /** True while the rest of a line that was too long is being discarded. */
  #isDiscarding = false;
  #hasEnded = false;
  #wake: (() => void) | undefined;

  constructor(stream: Readable, bytesMax: number) {
    this.#stream = stream;
    this.#bytesMax = bytesMax;
    const end = () => {
      this.#hasEnded = true;
      this.#wake?.();
    };
    stream.on('readable', () => this.#wake?.());
    stream.on('end', end).on('close', end).on('error', end);
  }

  /** Returns the next line. `deadlineMs` is a time of `performance.now()`. */
  async read(deadlineMs: number): Promise<LineResult> {
    for (;;) {
      const result = this.#takeLine();
      if (result) return result;
      const bytes: Buffer | null = this.#stream.read();
      if (bytes) this.#buffer = Buffer.concat([this.#buffer, bytes]);
      else if (this.#hasEnded) return 'ended';
      else if (performance.now() >= deadlineMs) return 'timeout';
      else await this.#waitForData(deadlineMs);
    }
  }

  #takeLine(): LineResult | undefined {
    const end = this.#buffer.indexOf(NEWLINE);
    const isTooLong = (end < 0 ? this.#buffer.length : end) > this.#bytesMax;
    if (end < 0) {
      if (!isTooLong) return undefined;
      this.#buffer = Buffer.alloc(0);
      this.#isDiscarding = true;
      return 'tooLong';
    }
    const line = this.#buffer.toString('utf8', 0, end);
    this.#buffer = this.#buffer.subarray(end + 1);
    if (!this.#isDiscarding) return isTooLong ? 'tooLong' : { line };
    this.#isDiscarding = false;
    return this.#takeLine();
  }

  #waitForData(deadlineMs: number): Promise<void> {
    return new Promise((resolve) => {
      // After a stall of this process, timers run before the input that arrived in time is read.
      const waitMs = Math.max(0, deadlineMs - performance.now());
      const timer = setTimeout(() => setImmediate(resolve), waitMs);
      this.#wake = () => {
        clearTimeout(timer);
        resolve();
      };
    });
  }
}
