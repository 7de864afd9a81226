/**
 * A growing list of bytes outside the JavaScript heap. It is one buffer, because the system takes a
 * large allocation back, whereas the memory of many small ones stays with the process.
 */

export class ByteList {
  #buffer = new Uint8Array(32);
  #length = 0;

  get length(): number {
    return this.#length;
  }

  get bytes(): Uint8Array {
    return this.#buffer.subarray(0, this.#length);
  }

  at(index: number): number {
    return this.#buffer[index] ?? 0;
  }

  push(byte: number): void {
    this.#reserve(1);
    this.#buffer[this.#length++] = byte;
  }

  append(bytes: Uint8Array): void {
    this.#reserve(bytes.length);
    this.#buffer.set(bytes, this.#length);
    this.#length += bytes.length;
  }

  /** The system provides only the pages that are written to, so growing in large steps is free. */
  #reserve(count: number): void {
    if (this.#length + count <= this.#buffer.length) return;
    let capacity = this.#buffer.length;
    while (capacity < this.#length + count) capacity *= 4;
    const larger = new Uint8Array(capacity);
    larger.set(this.bytes);
    this.#buffer = larger;
  }
}
