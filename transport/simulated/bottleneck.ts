/**
 * One direction of a host's narrow access link, such as a cellular modem: a first-in, first-out queue
 * that drains at a fixed rate. A datagram is dropped if the buffer is full. A frame always waits,
 * because TCP would retransmit it, and occupies the link as one burst.
 */

/** The capacity of a host's access link, in each direction. */
export interface Bandwidth {
  readonly kbitPerS: number;
  readonly bufferBytes: number;
}

/** The payload of one packet, and the size of its IP and TCP or UDP headers. */
const PACKET_BYTES = 1400;
const HEADER_BYTES = 40;

export interface Transmission {
  readonly bytes: number;
  readonly isDatagram: boolean;
}

export class Bottleneck {
  readonly #bandwidth: Bandwidth;
  readonly #later: (fn: () => void, ms: number) => unknown;
  readonly #queue: { readonly bytes: number; readonly onPassed: () => void }[] = [];
  #queuedBytes = 0;

  constructor(bandwidth: Bandwidth, later: (fn: () => void, ms: number) => unknown) {
    this.#bandwidth = bandwidth;
    this.#later = later;
  }

  /** Calls `onPassed` when the last byte has crossed the link, or never if the datagram is dropped. */
  enqueue({ bytes: payloadBytes, isDatagram }: Transmission, onPassed: () => void): void {
    const bytes = payloadBytes + HEADER_BYTES * Math.ceil(payloadBytes / PACKET_BYTES);
    if (isDatagram && this.#queuedBytes + bytes > this.#bandwidth.bufferBytes) return;
    this.#queuedBytes += bytes;
    if (this.#queue.push({ bytes, onPassed }) === 1) this.#transmitHead();
  }

  #transmitHead(): void {
    const [head] = this.#queue;
    if (!head) return;
    const finish = () => {
      this.#queue.shift();
      this.#queuedBytes -= head.bytes;
      this.#transmitHead();
      head.onPassed();
    };
    this.#later(finish, (head.bytes * 8) / this.#bandwidth.kbitPerS);
  }
}
