/**
 * A viewer connected to the inspector server. The server sends it all actor definitions, then the
 * last snapshots, and then the retained messages from oldest to newest.
 *
 * For each viewer, the server holds only a position in the history and a bounded send buffer, so a
 * stalled viewer uses no additional memory. If the viewer's next message has been dropped from the
 * history, the replay restarts with the definitions.
 */
import WebSocket from 'ws';
import type { History } from './history.ts';

/** Maximum number of bytes buffered for a viewer before backpressure pauses sending. */
const UNREAD_BYTES_MAX = 2 ** 20;

type Part = { readonly id: string; readonly part: 'definition' | 'snapshot' };

export class Viewer {
  readonly #socket: WebSocket;
  readonly #history: History;
  readonly #dropped: (count: number) => void;
  #greeting: Part[] = [];
  #greeted = 0;
  /** The end position of the history when the current replay of definitions started. */
  #since = 0;
  #place = 0;
  #isWaiting = false;

  constructor(socket: WebSocket, history: History, dropped: (count: number) => void) {
    this.#socket = socket;
    this.#history = history;
    this.#dropped = dropped;
    this.#begin();
    this.pump();
  }

  /**
   * Sends messages until the history is exhausted or the send buffer is full. Call it when the
   * history grows.
   */
  pump(): void {
    if (this.#isWaiting || this.#socket.readyState !== WebSocket.OPEN) return;
    for (let next = this.#next(); next; next = this.#next()) {
      if (this.#socket.bufferedAmount + next.length > UNREAD_BYTES_MAX) {
        this.#isWaiting = true;
        this.#socket.send(next, { binary: false }, () => {
          this.#isWaiting = false;
          this.pump();
        });
        return;
      }
      this.#socket.send(next, { binary: false });
    }
  }

  #begin(): void {
    const actors = this.#history.actors();
    this.#greeting = [
      ...actors.map((id): Part => ({ id, part: 'definition' })),
      ...actors.map((id): Part => ({ id, part: 'snapshot' })),
    ];
    this.#greeted = 0;
    this.#since = this.#history.end;
  }

  #next(): Buffer | undefined {
    if (this.#greeting.length > 0) {
      const bytes = this.#nextGreeting();
      if (bytes) return bytes;
      this.#place = this.#history.first;
      // Restart the replay if messages newer than the definitions were dropped while the
      // definitions were being sent.
      if (this.#place > this.#since) return this.#anew(this.#place - this.#since);
    }
    const missed = this.#history.first - this.#place;
    if (missed > 0) return this.#anew(missed);
    const bytes = this.#history.at(this.#place);
    if (bytes) this.#place += 1;
    return bytes;
  }

  #anew(missed: number): Buffer | undefined {
    this.#dropped(missed);
    this.#begin();
    return this.#nextGreeting();
  }

  /**
   * Returns the next definition or snapshot, skipping actors that have been evicted in the
   * meantime.
   */
  #nextGreeting(): Buffer | undefined {
    for (let part = this.#greeting[this.#greeted]; part; part = this.#greeting[this.#greeted]) {
      this.#greeted += 1;
      const bytes = this.#history.actor(part.id)?.[part.part];
      if (bytes) return bytes;
    }
    this.#greeting = [];
    return undefined;
  }
}
