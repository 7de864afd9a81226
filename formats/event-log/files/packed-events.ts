/**
 * Holds events in about four bytes each, so that a log need not be parsed a second time after its
 * scan. An event is four variable-length integers (LEB128): the change of time, its origin, its code
 * and its parameter.
 */
import type { LogEvent } from '../log-event.ts';

/** The fields that many events share. */
type Origin = Pick<LogEvent, 'device' | 'offsetMinutes'>;

const BLOCK_BYTES_MIN = 1_024;
const BLOCK_BYTES_MAX = 4 * 1_024;
/** The size of an event whose four numbers are all as large as they can be. */
const EVENT_BYTES_MAX = 24;
/** Each byte holds a digit in this base. Its remaining bit says that more digits follow. */
const BASE = 128;

export class PackedEvents {
  byteLength = 0;
  readonly #origins: Origin[] = [];
  readonly #originIndexes = new Map<string, Map<number | undefined, number>>();
  /** The blocks that are full, without their unused ends. */
  readonly #blocks: Uint8Array[] = [];
  #block = new Uint8Array();
  #length = 0;
  #lastAt = 0;

  add(event: LogEvent): void {
    if (this.#length + EVENT_BYTES_MAX > this.#block.length) this.#startBlock();
    const step = event.at - this.#lastAt;
    this.#lastAt = event.at;
    // Odd numbers stand for steps back in time.
    this.#write(step < 0 ? -2 * step - 1 : 2 * step);
    this.#write(this.#indexOf(event));
    this.#write(event.code);
    this.#write(event.parameter);
  }

  /** Yields the events in the order in which they were added. */
  *batches(): Generator<LogEvent[]> {
    let at = 0;
    for (const block of [...this.#blocks, this.#block.subarray(0, this.#length)]) {
      const cursor = { block, index: 0 };
      const events: LogEvent[] = [];
      while (cursor.index < block.length) {
        const step = read(cursor);
        at += step % 2 === 0 ? step / 2 : -(step + 1) / 2;
        const { device = '', offsetMinutes } = this.#origins[read(cursor)] ?? {};
        // `| 0` makes V8 store small integers instead of allocating floating-point numbers.
        const code = read(cursor) | 0;
        events.push({ at, device, code, parameter: read(cursor) | 0, offsetMinutes });
      }
      yield events;
    }
  }

  #startBlock(): void {
    this.#blocks.push(this.#block.subarray(0, this.#length));
    this.#block = new Uint8Array(Math.min(BLOCK_BYTES_MAX, BLOCK_BYTES_MIN + this.byteLength));
    this.#length = 0;
    this.byteLength += this.#block.length;
  }

  #write(value: number): void {
    let rest = value;
    for (; rest >= BASE; rest = Math.floor(rest / BASE)) {
      this.#block[this.#length++] = BASE + (rest % BASE);
    }
    this.#block[this.#length++] = rest;
  }

  #indexOf({ device, offsetMinutes }: Origin): number {
    const byOffset = this.#originIndexes.get(device);
    const known = byOffset?.get(offsetMinutes);
    if (known !== undefined) return known;
    const index = this.#origins.push({ device, offsetMinutes }) - 1;
    this.#originIndexes.set(device, new Map(byOffset).set(offsetMinutes, index));
    return index;
  }
}

const read = (cursor: { readonly block: Uint8Array; index: number }): number => {
  let value = 0;
  for (let scale = 1; ; scale *= BASE) {
    const byte = cursor.block[cursor.index++] ?? 0;
    if (byte < BASE) return value + byte * scale;
    value += (byte - BASE) * scale;
  }
};
