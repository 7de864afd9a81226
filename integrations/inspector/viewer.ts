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
const BUFFERED_BYTES_MAX = 2 ** 20;

type Part = { readonly id: string; readonly part: 'definition' | 'snapshot' };

export class Viewer {
  readonly #socket: WebSocket;
  readonly #history: History;
  readonly #onDropped: (count: number) => void;
  #initialParts: Part[] = [];
  #initialIndex = 0;
  /**
   * The end position of the message history, recorded when the server last began sending the actor
   * definitions to this viewer.
   */
  #replayStart = 0;
  #position = 0;
  #isWaiting = false;

  constructor(socket: WebSocket, history: History, onDropped: (count: number) => void) {
    this.#socket = socket;
    this.#history = history;
    this.#onDropped = onDropped;
    this.#startReplay();
    this.pump();
  }

  /**
   * Sends buffered messages to the viewer until it is up to date or its send buffer is full. Call
   * this whenever a new message is stored.
   */
  pump(): void {
    if (this.#isWaiting || this.#socket.readyState !== WebSocket.OPEN) return;
    for (let next = this.#next(); next; next = this.#next()) {
      if (this.#socket.bufferedAmount + next.length > BUFFERED_BYTES_MAX) {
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

  #startReplay(): void {
    const actors = this.#history.actors();
    this.#initialParts = [
      ...actors.map((id): Part => ({ id, part: 'definition' })),
      ...actors.map((id): Part => ({ id, part: 'snapshot' })),
    ];
    this.#initialIndex = 0;
    this.#replayStart = this.#history.end;
  }

  #next(): Buffer | undefined {
    if (this.#initialParts.length > 0) {
      const bytes = this.#nextInitialPart();
      if (bytes) return bytes;
      this.#position = this.#history.first;
      // Restart the replay if messages that this viewer still needs were evicted while the actor
      // definitions were being sent.
      if (this.#position > this.#replayStart)
        return this.#restart(this.#position - this.#replayStart);
    }
    const missed = this.#history.first - this.#position;
    if (missed > 0) return this.#restart(missed);
    const bytes = this.#history.at(this.#position);
    if (bytes) this.#position += 1;
    return bytes;
  }

  #restart(missed: number): Buffer | undefined {
    this.#onDropped(missed);
    this.#startReplay();
    return this.#nextInitialPart();
  }

  /**
   * Returns the next definition or snapshot, skipping actors that have been evicted in the
   * meantime.
   */
  #nextInitialPart(): Buffer | undefined {
    for (
      let part = this.#initialParts[this.#initialIndex];
      part;
      part = this.#initialParts[this.#initialIndex]
    ) {
      this.#initialIndex += 1;
      const bytes = this.#history.actor(part.id)?.[part.part];
      if (bytes) return bytes;
    }
    this.#initialParts = [];
    return undefined;
  }
}
