/**
 * A list of unsigned integers in LEB128, where a value below 128 takes one byte. It lies outside the
 * JavaScript heap, which V8 lets grow to four times what is alive.
 */
import { ByteList } from '../utdf/byte-list.ts';

/** The position of the next value. Reading advances it. */
export interface Cursor {
  at: number;
}

const CONTINUES = 0x80;

export class PackedIntegers {
  readonly #bytes = new ByteList();

  /** The position after the last value. */
  get end(): number {
    return this.#bytes.length;
  }

  append(value: number): void {
    let rest = value;
    for (; rest >= CONTINUES; rest = Math.floor(rest / CONTINUES))
      this.#bytes.push(CONTINUES + (rest % CONTINUES));
    this.#bytes.push(rest);
  }

  read(cursor: Cursor): number {
    for (let value = 0, scale = 1; ; scale *= CONTINUES) {
      const byte = this.#bytes.at(cursor.at++);
      value += (byte % CONTINUES) * scale;
      if (byte < CONTINUES) return value;
    }
  }

  *[Symbol.iterator](): Generator<number> {
    for (const cursor = { at: 0 }; cursor.at < this.end;) yield this.read(cursor);
  }
}
