/** Writes and reads the bit fields of the unaligned packed encoding rules (UPER, ITU-T X.691). */
import { assert } from '../../protocol/assert.ts';

export class BitWriter {
  readonly #bytes: number[] = [];
  #length = 0;

  /** Appends an unsigned integer, most significant bit first. */
  write(value: number, width: number): void {
    assert(Number.isInteger(value) && value >= 0 && value < 2 ** width, 'value exceeds its field');
    for (let bit = width - 1; bit >= 0; bit -= 1) {
      const index = this.#length >> 3;
      this.#bytes[index] =
        (this.#bytes[index] ?? 0) | (((value >>> bit) & 1) << (7 - (this.#length & 7)));
      this.#length += 1;
    }
  }

  /** Appends one bit for each optional field of a sequence: 1 if it is present. */
  writePresence(...fields: readonly unknown[]): void {
    for (const field of fields) this.write(Number(field !== undefined), 1);
  }

  writeOptional(value: number | undefined, width: number): void {
    if (value !== undefined) this.write(value, width);
  }

  /** Returns the bits, padded with zeros to whole bytes. */
  toBuffer(): Buffer {
    return Buffer.from(this.#bytes);
  }
}

export class BitReader {
  readonly #bytes: Buffer;
  #position = 0;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  /** Throws `RangeError` at the end of the bytes. */
  read(width: number): number {
    let value = 0;
    for (let k = 0; k < width; k += 1) {
      const byte = this.#bytes.readUInt8(this.#position >> 3);
      value = value * 2 + ((byte >> (7 - (this.#position & 7))) & 1);
      this.#position += 1;
    }
    return value;
  }

  readFlags(count: number): boolean[] {
    return Array.from({ length: count }, () => this.read(1) === 1);
  }
}
