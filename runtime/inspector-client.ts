/**
 * A node's connection to an inspector. It reconnects automatically, and limits the data buffered
 * for an inspector that is not reading. The stream is one-way: messages from the inspector are
 * ignored.
 */
import { createRequire } from 'node:module';
import type WebSocket from 'ws';
import type { InspectorFeed, Outlet } from '../actors/observability/inspector-feed.ts';

/**
 * The default port of `@statelyai/inspect`, so that its receivers connect without configuration.
 */
export const INSPECTOR_PORT = 8080;
export const INSPECTOR_URL = `ws://127.0.0.1:${INSPECTOR_PORT}`;
/**
 * The HTTP header that identifies a node. Browsers cannot set it on a WebSocket, so a web page
 * cannot impersonate a node.
 */
export const NODE_HEADER = 'greenwave-node';

/** The delay before reconnecting, and the timeouts for connecting and closing. */
const AGAIN_MS = 2000;
const CONNECT_MS_MAX = 5000;
const CLOSE_MS_MAX = 500;
/**
 * Backpressure thresholds: sending pauses when the send buffer exceeds the high-water mark, and
 * resumes when it falls below the low-water mark.
 */
const FULL_BYTES = 2 ** 20;
const ROOM_BYTES = 2 ** 18;

export interface StreamOptions {
  readonly url: string;
  /** The district name and node id, as they appear in the node's actor ids. */
  readonly name: string;
  readonly trouble: (message: string) => void;
}

export class InspectorStream implements Outlet {
  readonly #options: StreamOptions;
  #inspector: Pick<InspectorFeed, 'describeAll' | 'flush'> | undefined;
  #socket: WebSocket | undefined;
  #state: Outlet['state'] = 'shut';
  #isEnded = false;
  #isTold = false;
  #again: NodeJS.Timeout | undefined;

  constructor(options: StreamOptions) {
    this.#options = options;
    this.#connect();
  }

  get state(): Outlet['state'] {
    return this.#state;
  }

  /** Switches the stream to the feed of a new incarnation of the node. */
  show(inspector: Pick<InspectorFeed, 'describeAll' | 'flush'>): void {
    // Flush first, so that all events of the previous incarnation precede those of the new one.
    this.#inspector?.flush();
    this.#inspector = inspector;
  }

  send(messages: readonly string[]): void {
    const socket = this.#socket;
    if (!socket || this.#state !== 'open') return;
    const last = messages.length - 1;
    for (const [k, message] of messages.entries()) {
      socket.send(message, k === last ? () => this.#look() : undefined);
    }
    this.#look();
  }

  /** Flushes pending events and closes the connection, waiting at most `CLOSE_TIMEOUT_MS`. */
  async close(): Promise<void> {
    this.#inspector?.flush();
    this.#isEnded = true;
    clearTimeout(this.#again);
    const socket = this.#socket;
    this.#state = 'shut';
    if (!socket || socket.readyState === socket.CLOSED) return;
    await new Promise<void>((resolve) => {
      const limit = setTimeout(() => socket.terminate(), CLOSE_MS_MAX);
      socket.once('close', () => {
        clearTimeout(limit);
        resolve();
      });
      socket.close();
    });
  }

  #connect(): void {
    const { url, name } = this.#options;
    // Load `ws` lazily: it uses 5 MB of memory, and few nodes are inspected.
    const Socket = createRequire(import.meta.url)('ws') as typeof WebSocket;
    const socket = new Socket(url, {
      headers: { [NODE_HEADER]: encodeURIComponent(name) },
      handshakeTimeout: CONNECT_MS_MAX,
      perMessageDeflate: false,
    });
    this.#socket = socket;
    socket.on('open', () => {
      this.#isTold = false;
      this.#state = 'open';
      if (this.#inspector) this.send(this.#inspector.describeAll());
    });
    socket.on('error', ({ message }) => this.#miss(message));
    socket.on('close', () => {
      this.#state = 'shut';
      if (this.#isEnded) return;
      this.#miss('connection closed');
      this.#again = setTimeout(() => this.#connect(), AGAIN_MS).unref();
    });
  }

  /** Reports a lost connection once per outage rather than on every reconnection attempt. */
  #miss(why: string): void {
    if (this.#isTold || this.#isEnded) return;
    this.#isTold = true;
    const { url, trouble } = this.#options;
    const remedy = 'start one with: greenwave inspect';
    trouble(`cannot reach an inspector at ${url} (${why || 'no response'}); ${remedy}`);
  }

  #look(): void {
    const bytes = this.#socket?.bufferedAmount ?? 0;
    if (this.#state === 'open' && bytes > FULL_BYTES) this.#state = 'full';
    else if (this.#state === 'full' && bytes < ROOM_BYTES) this.#state = 'open';
  }
}
