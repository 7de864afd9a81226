/**
 * The connection of a program to `greenwave inspect`. It works on any platform that can open a
 * WebSocket.
 *
 * Messages are queued during the first attempt to connect, so that a program's first events arrive,
 * even if it exits before that attempt is complete. After that, a program without an inspector
 * serialises nothing. Whenever messages were dropped, the inspector gets the current state of the
 * affected actors instead.
 */
import type { InspectionEvent } from 'xstate';
import { ActorReporter } from './actor-reporter.ts';
import { CLIENT_PATH, HEARTBEAT, HEARTBEAT_INTERVAL_MS } from './messages.ts';

const DEFAULT_URL = 'ws://127.0.0.1:8080';
const RETRY_DELAY_MS = { first: 250, max: 4_000 };
/** Above this amount of unsent data, messages are dropped. */
const BACKLOG_BYTES_MAX = 8 * 2 ** 20;
/** The current actors are sent in slices of this duration, so that the program stays responsive. */
const CATCH_UP_SLICE_MS = 10;
const CATCH_UP_INTERVAL_MS = 20;

export interface InspectorOptions {
  /** The address that `greenwave inspect` prints. The default is `ws://127.0.0.1:8080`. */
  readonly url?: string | undefined;
  /**
   * The names of fields whose values must not leave the program, such as `['token', 'password']`.
   * They apply in any letter case and at any depth of a context, an event, an input, an output or an
   * error, and to all actors that are sent to the same `url`.
   */
  readonly redact?: readonly string[] | undefined;
  /** Also sends to an inspector on this host that another user runs. A browser always does. */
  readonly insecure?: boolean | undefined;
}

/** A value for the `inspect` option of `createActor`. */
export type Inspect = (event: InspectionEvent) => void;

/** A WebSocket that only sends. */
export interface Socket {
  readonly bufferedAmount: number;
  send(text: string): void;
}

export interface Platform {
  /**
   * Calls `onOpen` once the server has sent `GREETING`, and closes the connection if it sends anything
   * else. Calls `onClose` once, also if the connection fails.
   */
  connect(url: URL, listeners: { onOpen(): void; onClose(): void }): Socket;
  /**
   * Calls `finish` when the process exits, and delivers the messages that it returns on a new
   * connection. A page has no such moment, and survives its errors.
   */
  sendAtExit?(url: URL, finish: () => readonly string[]): void;
  /** Starts a timer that does not keep the program alive. */
  schedule(callback: () => void, delayMs: number): void;
  /** False in a browser, which delays the timers of a hidden page by up to a minute. */
  readonly sendsHeartbeats: boolean;
}

class Client {
  readonly #url: URL;
  readonly #platform: Platform;
  readonly reporter = new ActorReporter({
    hasRoom: () => this.#hasRoom(),
    send: (text) => this.#send(text),
  });
  /** Undefined unless it is open. */
  #socket: Socket | undefined;
  /** The messages during the first attempt to connect. */
  #early: { texts: string[]; chars: number } | undefined = { texts: [], chars: 0 };
  #retryDelayMs = RETRY_DELAY_MS.first;
  #isCatchingUp = false;
  #isExiting = false;

  constructor(url: URL, platform: Platform) {
    this.#url = url;
    this.#platform = platform;
    platform.sendAtExit?.(url, () => this.#finish());
    this.#connect();
  }

  /** Reports the final states, and returns the messages that still wait for a connection. */
  #finish(): readonly string[] {
    this.#isExiting = true;
    this.reporter.reportFailures();
    while (this.reporter.catchUp());
    return this.#early?.texts ?? [];
  }

  #connect(): void {
    const socket = this.#platform.connect(this.#url, {
      onOpen: () => {
        this.#socket = socket;
        this.#retryDelayMs = RETRY_DELAY_MS.first;
        if (!this.#early) this.reporter.reset();
        for (const text of this.#early?.texts ?? []) socket.send(text);
        this.#early = undefined;
        this.#catchUp();
        if (this.#platform.sendsHeartbeats) this.#sendHeartbeats(socket);
      },
      onClose: () => {
        this.#socket = undefined;
        this.#early = undefined;
        this.#platform.schedule(() => this.#connect(), this.#retryDelayMs);
        this.#retryDelayMs = Math.min(2 * this.#retryDelayMs, RETRY_DELAY_MS.max);
      },
    });
  }

  #sendHeartbeats(socket: Socket): void {
    if (socket !== this.#socket) return;
    // Behind unsent data, a heartbeat would only prolong the life of a program that is ending.
    if (socket.bufferedAmount === 0) socket.send(HEARTBEAT);
    this.#platform.schedule(() => this.#sendHeartbeats(socket), HEARTBEAT_INTERVAL_MS);
  }

  #hasRoom(): boolean {
    const backlog = this.#socket?.bufferedAmount ?? this.#early?.chars;
    if (backlog !== undefined && (backlog < BACKLOG_BYTES_MAX || this.#isExiting)) return true;
    this.#scheduleCatchUp();
    return false;
  }

  #send(text: string): void {
    this.#socket?.send(text);
    if (!this.#early) return;
    this.#early.texts.push(text);
    this.#early.chars += text.length;
  }

  #catchUp(): void {
    const endMs = performance.now() + CATCH_UP_SLICE_MS;
    while (performance.now() < endMs) if (!this.reporter.catchUp()) return;
    this.#scheduleCatchUp();
  }

  #scheduleCatchUp(): void {
    if (this.#isCatchingUp || !this.#socket) return;
    this.#isCatchingUp = true;
    this.#platform.schedule(() => {
      this.#isCatchingUp = false;
      this.#catchUp();
    }, CATCH_UP_INTERVAL_MS);
  }
}

/** A hot reload or a component may ask for a client again and again, so each address has one. */
const clients = new Map<string, { readonly reporter: ActorReporter; readonly inspect: Inspect }>();

export const connectInspector = (options: InspectorOptions, platform: Platform): Inspect => {
  const url = parseAddress(options.url ?? DEFAULT_URL);
  const { redact = [] } = options;
  if (!Array.isArray(redact) || redact.some((name) => typeof name !== 'string'))
    throw new TypeError("the inspector's redact is no list of names; give one such as ['token']");
  const client = clients.getOrInsertComputed(url.href, () => openClient(url, platform));
  client.reporter.redact(redact);
  return client.inspect;
};

const openClient = (url: URL, platform: Platform) => {
  const { reporter } = new Client(url, platform);
  const inspect: Inspect = (event) => reporter.report(event);
  return { reporter, inspect };
};

const parseAddress = (text: string): URL => {
  if (/^ws:\/\/[^/]/.test(text) && URL.canParse(text)) return new URL(CLIENT_PATH, text);
  throw new TypeError(`the inspector's url is "${text}"; give an address such as ${DEFAULT_URL}`);
};
