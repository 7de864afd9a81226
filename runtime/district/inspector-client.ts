/**
 * A node's connection to an inspector. It reconnects automatically, and limits the data buffered
 * for an inspector that is not reading. The stream is one-way: messages from the inspector are
 * ignored. A server gets nothing unless it identifies itself as the inspector, and on this host as
 * the inspector of the same user.
 */
import { createRequire } from 'node:module';
import type WebSocket from 'ws';
import type {
  InspectorFeed,
  InspectorOutput,
} from '../../actors/district/observability/inspector-feed.ts';
import { ServerCheck } from '../http/local-user.ts';

/**
 * The default port of `@statelyai/inspect`. Using it lets that library's WebSocket receivers
 * connect without configuration.
 */
export const INSPECTOR_PORT = 8080;
export const INSPECTOR_URL = `ws://127.0.0.1:${INSPECTOR_PORT}`;
/**
 * The HTTP header that identifies a node. Browsers cannot set it on a WebSocket, so a web page
 * cannot impersonate a node.
 */
export const NODE_HEADER = 'greenwave-node';
/** The header of the handshake's response that identifies the inspector, and proves its user. */
export const INSPECTOR_HEADER = 'greenwave-inspector';

/** The delay before reconnecting, and the timeouts for connecting and closing. */
const RECONNECT_DELAY_MS = 2000;
const CONNECT_TIMEOUT_MS = 5000;
const CLOSE_TIMEOUT_MS = 500;
/**
 * Backpressure thresholds: sending pauses when the send buffer exceeds the high-water mark, and
 * resumes when it falls below the low-water mark.
 */
const HIGH_WATER_BYTES = 2 ** 20;
const LOW_WATER_BYTES = 2 ** 18;

export interface StreamOptions {
  readonly url: string;
  /** The district name and node id, as they appear in the node's actor ids. */
  readonly name: string;
  /** If true, the inspector may be another user's. */
  readonly insecure?: boolean | undefined;
  readonly report: (message: string) => void;
}

export class InspectorStream implements InspectorOutput {
  readonly #options: StreamOptions;
  #inspector: Pick<InspectorFeed, 'describeAll' | 'flush'> | undefined;
  #socket: WebSocket | undefined;
  #state: InspectorOutput['state'] = 'shut';
  #isClosed = false;
  #hasReportedLoss = false;
  #reconnectTimer: NodeJS.Timeout | undefined;

  constructor(options: StreamOptions) {
    this.#options = options;
    this.#connect();
  }

  get state(): InspectorOutput['state'] {
    return this.#state;
  }

  /** Starts streaming the inspection events of a new incarnation of the node. */
  attach(inspector: Pick<InspectorFeed, 'describeAll' | 'flush'>): void {
    // Flush first, so that all events of the previous incarnation precede those of the new one.
    this.#inspector?.flush();
    this.#inspector = inspector;
  }

  send(messages: readonly string[]): void {
    const socket = this.#socket;
    if (!socket || this.#state !== 'open') return;
    const last = messages.length - 1;
    for (const [k, message] of messages.entries()) {
      socket.send(message, k === last ? () => this.#updateBackpressure() : undefined);
    }
    this.#updateBackpressure();
  }

  /** Flushes pending events and closes the connection, waiting at most `CLOSE_TIMEOUT_MS`. */
  async close(): Promise<void> {
    this.#inspector?.flush();
    this.#isClosed = true;
    clearTimeout(this.#reconnectTimer);
    const socket = this.#socket;
    this.#state = 'shut';
    if (!socket || socket.readyState === socket.CLOSED) return;
    await new Promise<void>((resolve) => {
      const timer = setTimeout(() => socket.terminate(), CLOSE_TIMEOUT_MS);
      socket.once('close', () => {
        clearTimeout(timer);
        resolve();
      });
      socket.close();
    });
  }

  #connect(): void {
    const { url, name, insecure } = this.#options;
    const check = new ServerCheck(url);
    // Load `ws` lazily: it uses 5 MB of memory, and few nodes are inspected.
    const Socket = createRequire(import.meta.url)('ws') as typeof WebSocket;
    const socket = new Socket(check.url, {
      headers: { ...check.headers, [NODE_HEADER]: encodeURIComponent(name) },
      handshakeTimeout: CONNECT_TIMEOUT_MS,
      perMessageDeflate: false,
    });
    this.#socket = socket;
    let refusal: string | undefined;
    socket.on('upgrade', ({ headers: { [INSPECTOR_HEADER]: proof } }) => {
      if (proof === undefined) refusal = 'the server there is not the inspector of this release';
      else if (!insecure && !check.isTrusted(String(proof)))
        refusal = 'the server there may belong to another user';
    });
    socket.on('open', () => {
      if (refusal !== undefined) {
        this.#reportLoss(refusal);
        return socket.terminate();
      }
      this.#hasReportedLoss = false;
      this.#state = 'open';
      if (this.#inspector) this.send(this.#inspector.describeAll());
    });
    socket.on('error', ({ message }) => this.#reportLoss(message));
    socket.on('close', () => {
      this.#state = 'shut';
      if (this.#isClosed) return;
      this.#reportLoss('connection closed');
      this.#reconnectTimer = setTimeout(() => this.#connect(), RECONNECT_DELAY_MS).unref();
    });
  }

  /** Reports a lost connection once per outage rather than on every reconnection attempt. */
  #reportLoss(reason: string): void {
    if (this.#hasReportedLoss || this.#isClosed) return;
    this.#hasReportedLoss = true;
    const { url, report } = this.#options;
    const remedy = 'start one with: greenwave inspect';
    report(`cannot reach an inspector at ${url} (${reason || 'no response'}); ${remedy}`);
  }

  #updateBackpressure(): void {
    const bytes = this.#socket?.bufferedAmount ?? 0;
    if (this.#state === 'open' && bytes > HIGH_WATER_BYTES) this.#state = 'full';
    else if (this.#state === 'full' && bytes < LOW_WATER_BYTES) this.#state = 'open';
  }
}
