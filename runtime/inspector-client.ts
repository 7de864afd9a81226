/**
 * A node's connection to an inspector. It reconnects, and keeps a bounded number of bytes for an
 * inspector that does not read. Whatever the inspector sends is ignored: events only flow out.
 */
import { createRequire } from 'node:module';
import type WebSocket from 'ws';
import type { InspectorFeed, Outlet } from '../actors/observability/inspector-feed.ts';

/**
 * The default port of `@statelyai/inspect`, so its receivers find this one without configuration.
 */
export const INSPECTOR_PORT = 8080;
export const INSPECTOR_URL = `ws://127.0.0.1:${INSPECTOR_PORT}`;
/**
 * The header by which a node identifies itself. A browser cannot set it, so no web page can pose as
 * a node.
 */
export const NODE_HEADER = 'greenwave-node';

/**
 * In milliseconds: the pause before another attempt, and the longest time that connecting and
 * closing may take.
 */
const AGAIN_MS = 2000;
const CONNECT_MS_MAX = 5000;
const CLOSE_MS_MAX = 500;
/**
 * Unread bytes: above the first limit nothing more is sent, until there are fewer than the second.
 */
const FULL_BYTES = 2 ** 20;
const ROOM_BYTES = 2 ** 18;

export interface StreamOptions {
  readonly url: string;
  /** District and node, as in the ids of its actors. */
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

  /** From now on, streams this incarnation of the node. */
  show(inspector: Pick<InspectorFeed, 'describeAll' | 'flush'>): void {
    // The last events of the previous incarnation come before the first of this one.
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

  /** Sends what is pending, closes the connection, and waits only briefly. */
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
    // Loaded only now: it takes 5 MB, and few nodes are inspected.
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
      this.#miss('it went away');
      this.#again = setTimeout(() => this.#connect(), AGAIN_MS).unref();
    });
  }

  /** Reports each loss of the inspector once, not each attempt. */
  #miss(why: string): void {
    if (this.#isTold || this.#isEnded) return;
    this.#isTold = true;
    const { url, trouble } = this.#options;
    const remedy = 'start one with: greenwave inspect';
    trouble(`no inspector at ${url} (${why || 'it does not answer'}); ${remedy}`);
  }

  #look(): void {
    const bytes = this.#socket?.bufferedAmount ?? 0;
    if (this.#state === 'open' && bytes > FULL_BYTES) this.#state = 'full';
    else if (this.#state === 'full' && bytes < ROOM_BYTES) this.#state = 'open';
  }
}
