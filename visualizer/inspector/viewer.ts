/**
 * A viewer connected to the inspector server. It receives each actor's definition once, and all
 * messages in the order of the history. An event names its sender only if the viewer has received
 * that actor, which it has not for a node on another host, a command or an unselected machine.
 *
 * For each viewer, the server holds a position in the history and a bounded send buffer. If the
 * message at that position has been evicted, the viewer skips to the oldest retained message, after
 * receiving the definitions and the last snapshots from the gap. Unless the history is replayed, a
 * new viewer and one that has fallen behind get the current state instead.
 */
import WebSocket from 'ws';
import type { Entry, History, Registration } from './history.ts';

/** Maximum number of bytes buffered for a viewer before backpressure pauses sending. */
const BUFFERED_BYTES_MAX = 2 ** 20;

export interface ViewerOptions {
  readonly replaysHistory: boolean;
  readonly onDropped: (count: number) => void;
}

const omitSource = (bytes: Buffer): Buffer =>
  Buffer.from(JSON.stringify({ ...JSON.parse(bytes.toString()), sourceId: undefined }));

export class Viewer {
  readonly #socket: WebSocket;
  readonly #history: History;
  readonly #options: ViewerOptions;
  /** The end of the history when the viewer connected. Earlier gaps are not the viewer's fault. */
  readonly #connectedAt: number;
  readonly #registered = new WeakSet<Registration>();
  /** The part of the baseline that is still to be sent, newest first. */
  #baseline: Entry[] = [];
  #position = 0;
  #isWaiting = false;
  #isStopped = false;

  constructor(socket: WebSocket, history: History, options: ViewerOptions) {
    this.#socket = socket;
    this.#history = history;
    this.#options = options;
    this.#connectedAt = history.end;
    if (!options.replaysHistory) this.#skipGap();
    this.pump();
  }

  /**
   * Sends buffered messages to the viewer until it is up to date or its send buffer is full. Call
   * this whenever a new message is stored.
   */
  pump(): void {
    if (this.#isWaiting || this.#isStopped || this.#socket.readyState !== WebSocket.OPEN) return;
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

  /** Sends nothing more, even if the connection stays open. */
  stop(): void {
    this.#isStopped = true;
  }

  #next(): Buffer | undefined {
    for (let entry = this.#nextEntry(); entry; entry = this.#nextEntry()) {
      const { position, type, bytes, registration, source, restart } = entry;
      if (registration && type === '@xstate.actor') this.#registered.add(registration);
      // Skip the remaining messages of an actor whose definition is no longer available.
      if (registration && !this.#registered.has(registration)) continue;
      if (source && !this.#registered.has(source)) return omitSource(bytes);
      return restart && position >= this.#connectedAt ? restart : bytes;
    }
    return undefined;
  }

  #nextEntry(): Entry | undefined {
    if (this.#baseline.length === 0 && this.#position < this.#history.first) this.#skipGap();
    if (this.#baseline.length > 0) return this.#baseline.pop();
    const entry = this.#history.at(this.#position);
    if (entry) this.#position += 1;
    return entry;
  }

  #skipGap(): void {
    const { replaysHistory, onDropped } = this.#options;
    const history = this.#history;
    const next = replaysHistory ? history.first : history.end;
    const missed = next - Math.max(this.#position, this.#connectedAt);
    if (missed > 0) onDropped(missed);
    this.#baseline = (replaysHistory ? history.listBaseline() : history.listCurrent())
      .filter(({ position }) => position >= this.#position)
      .reverse();
    this.#position = next;
  }
}
