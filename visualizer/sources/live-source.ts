/**
 * A journal source for a live district, streamed by `greenwave up` or `greenwave watch`. It
 * reconnects when the connection is lost, and the server's new snapshot then replaces all earlier
 * data. The snapshot is passed on only with all retained lines, because a part of them would show
 * the past as the present.
 */

import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import type { Action, ActionKind } from '../model/actions.ts';
import type { JournalSnapshot } from '../model/snapshot.ts';
import {
  type ClientMessage,
  formatStreamUrl,
  type ServerMessage,
  STREAM_PATH,
} from '../model/stream-messages.ts';
import type { Source, SourceListener } from './source.ts';

/** Delay before reconnecting after the connection is lost. */
const RECONNECT_DELAY_MS = 1_000;
/** Minimum interval between two requests that read a node's machines. */
const READING_SPACING_MS = 200;
const NO_TOKEN_MESSAGE = 'open the URL printed by greenwave up, which contains the access token';

interface Reply {
  readonly problem?: string;
  readonly context?: unknown;
  readonly definitions?: Readonly<Record<string, string>>;
}

/** A history that has not arrived in full. */
interface Backlog {
  readonly opening: JournalSnapshot;
  readonly count: number;
  readonly lines: JournalLine[];
  readonly newLines: JournalLine[];
}

export class LiveSource implements Source {
  readonly kind = 'live';
  readonly #host: string;
  readonly #token: string | undefined;
  readonly #pendingRequests = new Map<number, (reply: Reply) => void>();
  #socket: WebSocket | undefined;
  #supportedActions: ReadonlySet<ActionKind> = new Set();
  #readOnly: string | undefined;
  #backlog: Backlog | undefined;
  #lastTicket = 0;
  #nextReadingMs = 0;
  #isClosed = false;

  constructor(host: string, token: string | undefined) {
    this.#host = host;
    this.#token = token;
  }

  get title(): string {
    return `live at ${this.#host}`;
  }

  get readOnly(): string | undefined {
    return this.#readOnly ?? (this.#token === undefined ? NO_TOKEN_MESSAGE : undefined);
  }

  open(listener: SourceListener): void {
    listener.onConnectionState({ state: 'connecting' });
    const socket = new WebSocket(formatStreamUrl(this.#host, STREAM_PATH, this.#token));
    this.#socket = socket;
    socket.addEventListener('message', ({ data }) =>
      this.#onMessage(JSON.parse(String(data)) as ServerMessage, listener),
    );
    socket.addEventListener('close', ({ code, reason }) => {
      for (const settle of this.#pendingRequests.values())
        settle({ problem: 'the connection was lost' });
      this.#pendingRequests.clear();
      if (this.#isClosed) return;
      const description =
        reason ||
        `No response from ${this.#host} (close code ${code}); if its command is running, open the address that it printed`;
      listener.onConnectionState({ state: 'lost', reason: description });
      setTimeout(() => this.#isClosed || this.open(listener), RECONNECT_DELAY_MS);
    });
  }

  close(): void {
    this.#isClosed = true;
    this.#socket?.close();
  }

  can(kind: ActionKind): boolean {
    return this.#supportedActions.has(kind);
  }

  async act(action: Action): Promise<void> {
    const { readOnly } = this;
    if (this.#readOnly !== undefined) throw new Error(readOnly);
    // Send the action even without a token, because authorisation is the server's responsibility.
    const token = this.#token ?? '';
    await this.#request({ kind: 'act', ticket: ++this.#lastTicket, token, action });
  }

  async contextOf(node: string, machine: string): Promise<unknown> {
    await this.#waitForReadingSlot();
    const ticket = ++this.#lastTicket;
    return (await this.#request({ kind: 'readContext', ticket, node, machine })).context;
  }

  async definitionsOf(node: string): Promise<Readonly<Record<string, string>>> {
    await this.#waitForReadingSlot();
    const ticket = ++this.#lastTicket;
    return (await this.#request({ kind: 'readDefinitions', ticket, node })).definitions ?? {};
  }

  /** The server disconnects a client that sends too much, as one would that browses the machines. */
  #waitForReadingSlot(): Promise<void> {
    const sendAtMs = Math.max(performance.now(), this.#nextReadingMs);
    this.#nextReadingMs = sendAtMs + READING_SPACING_MS;
    return new Promise((resolve) => setTimeout(resolve, sendAtMs - performance.now()));
  }

  #request(message: ClientMessage): Promise<Reply> {
    const socket = this.#socket;
    if (socket?.readyState !== WebSocket.OPEN) return Promise.reject(new Error('not connected'));
    socket.send(JSON.stringify(message));
    return new Promise((resolve, reject) => {
      this.#pendingRequests.set(message.ticket, (reply) => {
        if (reply.problem === undefined) resolve(reply);
        else reject(new Error(reply.problem));
      });
    });
  }

  #onBacklog(lines: readonly JournalLine[], listener: SourceListener): void {
    const backlog = this.#backlog;
    backlog?.lines.push(...lines);
    if (!backlog || backlog.lines.length < backlog.count) return;
    this.#backlog = undefined;
    listener.onSnapshot({ ...backlog.opening, lines: backlog.lines.concat(backlog.newLines) });
    listener.onConnectionState({ state: 'open' });
  }

  #onMessage(message: ServerMessage, listener: SourceListener): void {
    switch (message.kind) {
      case 'began':
        this.#supportedActions = new Set(message.can);
        this.#readOnly = message.readOnly;
        this.#backlog = {
          opening: message.opening,
          count: message.backlogCount,
          lines: [],
          newLines: [],
        };
        this.#onBacklog([], listener);
        return;
      case 'backlog':
        this.#onBacklog(message.lines, listener);
        return;
      case 'lines':
        if (this.#backlog) this.#backlog.newLines.push(...message.lines);
        else listener.onLines(message.lines);
        return;
      case 'acted':
      case 'context':
      case 'definitions':
        this.#pendingRequests.get(message.ticket)?.(message);
        this.#pendingRequests.delete(message.ticket);
        return;
    }
  }
}
