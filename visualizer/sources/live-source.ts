/**
 * A journal source for a live district, streamed by `greenwave up` or `greenwave watch`. It
 * reconnects when the connection is lost, and the server's new snapshot then replaces all earlier
 * data. The snapshot is passed on only with all retained lines, because a part of them would show
 * the past as the present.
 */

import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import type { Action, ActionKind } from '../model/actions.ts';
import {
  DISCONNECTED_OUTCOME,
  hasEnded,
  type Operation,
  type OperationOptions,
  type Operator,
  type Outcome,
} from '../model/operations.ts';
import type { Query, QueryAnswers, QueryKind } from '../model/queries.ts';
import type { JournalSnapshot } from '../model/snapshot.ts';
import {
  type ClientMessage,
  formatStreamUrl,
  OMITS_BACKLOG,
  OPEN_QUERIES_MAX,
  type ServerMessage,
  STREAM_PATH,
} from '../model/stream-messages.ts';
import type { ServiceClient, Source, SourceListener } from './source.ts';

/** Delay before reconnecting after the connection is lost. */
const RECONNECT_DELAY_MS = 1_000;
/** Minimum interval between two requests that read a node's machines. */
const READING_SPACING_MS = 200;
const NO_TOKEN_MESSAGE = 'open the URL that the command printed, which contains the access token';
const CONNECTION_LOST = 'the connection was lost';

interface Reply {
  readonly problem?: string;
  readonly answer?: unknown;
  readonly outcome?: Outcome;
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

export class LiveSource implements Source, ServiceClient {
  readonly kind = 'live';
  readonly service: ServiceClient = this;
  isAvailable = false;
  operator: Operator | undefined;
  readonly #host: string;
  readonly #omitsBacklog: boolean;
  readonly #token: string | undefined;
  readonly #pendingRequests = new Map<number, (reply: Reply) => void>();
  /** The queries that wait until fewer are unanswered. */
  readonly #queuedQueries: (() => void)[] = [];
  #openQueries = 0;
  #socket: WebSocket | undefined;
  #supportedActions: ReadonlySet<ActionKind> = new Set();
  #readOnly: string | undefined;
  #backlog: Backlog | undefined;
  #contactProblem: string | undefined;
  #lastTicket = 0;
  #nextReadingMs = 0;
  #isClosed = false;

  constructor(host: string, token: string | undefined, { omitsBacklog = false } = {}) {
    this.#omitsBacklog = omitsBacklog;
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
    this.#connect(listener);
  }

  /** A retry reports no state of its own, so that the page says steadily that it is disconnected. */
  #connect(listener: SourceListener): void {
    const url = new URL(formatStreamUrl(this.#host, STREAM_PATH, this.#token));
    if (this.#omitsBacklog) url.searchParams.set(OMITS_BACKLOG, '');
    const socket = new WebSocket(url);
    this.#socket = socket;
    socket.addEventListener('message', ({ data }) =>
      this.#onMessage(JSON.parse(String(data)) as ServerMessage, listener),
    );
    socket.addEventListener('close', ({ code, reason }) => {
      for (const settle of this.#pendingRequests.values()) settle({ problem: CONNECTION_LOST });
      this.#pendingRequests.clear();
      if (this.#isClosed) return;
      const description =
        reason ||
        `No response from ${this.#host} (close code ${code}); if its command is running, open the address that it printed`;
      listener.onConnectionState({ state: 'lost', reason: description });
      setTimeout(() => this.#isClosed || this.#connect(listener), RECONNECT_DELAY_MS);
    });
  }

  close(): void {
    this.#isClosed = true;
    this.#socket?.close();
  }

  can(kind: ActionKind): boolean {
    return this.readOnly === undefined && this.#supportedActions.has(kind);
  }

  async act(action: Action): Promise<void> {
    const { readOnly } = this;
    if (readOnly !== undefined) throw new Error(readOnly);
    const token = this.#token ?? '';
    await this.#request({ kind: 'act', ticket: ++this.#lastTicket, token, action });
  }

  async query<K extends QueryKind>(
    query: Query<K>,
    signal?: AbortSignal,
  ): Promise<QueryAnswers[K]> {
    if (this.#openQueries < OPEN_QUERIES_MAX) this.#openQueries += 1;
    else await new Promise<void>((resolve) => this.#queuedQueries.push(resolve));
    try {
      signal?.throwIfAborted();
      const ticket = ++this.#lastTicket;
      // The server's table of handlers pairs each kind with this type of answer.
      const reply = await this.#request({ kind: 'query', ticket, query: query as Query });
      return reply.answer as QueryAnswers[K];
    } finally {
      const next = this.#queuedQueries.shift();
      if (next) next();
      else this.#openQueries -= 1;
    }
  }

  operate(operation: Operation, { onProgress, ...fields }: OperationOptions): Promise<Outcome> {
    const socket = this.#socket;
    if (socket?.readyState !== WebSocket.OPEN) {
      const text = 'the page is disconnected, so nothing was sent';
      return Promise.resolve({ status: 'refused', text, obstacles: [] });
    }
    const [ticket, token] = [++this.#lastTicket, this.#token ?? ''];
    const message: ClientMessage = { kind: 'operate', ticket, token, operation, ...fields };
    socket.send(JSON.stringify(message));
    return new Promise((resolve) => {
      this.#pendingRequests.set(ticket, ({ outcome }) => {
        if (outcome && !hasEnded(outcome)) onProgress(outcome);
        else resolve(outcome ?? DISCONNECTED_OUTCOME);
      });
    });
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
    this.#reportContact(listener);
  }

  /** A server that has lost the district has nothing current to show, as if it were lost itself. */
  #reportContact(listener: SourceListener): void {
    const reason = this.#contactProblem;
    listener.onConnectionState(
      reason === undefined ? { state: 'open' } : { state: 'lost', reason },
    );
  }

  #onMessage(message: ServerMessage, listener: SourceListener): void {
    switch (message.kind) {
      case 'began':
        this.#supportedActions = new Set(message.can);
        this.#readOnly = message.readOnly;
        this.#contactProblem = undefined;
        this.isAvailable = message.hasService === true;
        this.operator = this.#token === undefined ? undefined : message.operator;
        this.#backlog = {
          opening: message.opening,
          count: message.backlogCount,
          lines: [],
          newLines: [],
        };
        this.#onBacklog([], listener);
        return;
      case 'contact':
        this.#contactProblem = message.problem;
        if (!this.#backlog) this.#reportContact(listener);
        return;
      case 'backlog':
        this.#onBacklog(message.lines, listener);
        return;
      case 'lines':
        if (this.#backlog) this.#backlog.newLines.push(...message.lines);
        else listener.onLines(message.lines);
        return;
      case 'outcome':
        this.#pendingRequests.get(message.ticket)?.(message);
        if (hasEnded(message.outcome)) this.#pendingRequests.delete(message.ticket);
        return;
      case 'listed':
        listener.onOutcome?.(message.outcome);
        return;
      case 'acted':
      case 'answer':
      case 'context':
      case 'definitions':
        this.#pendingRequests.get(message.ticket)?.(message);
        this.#pendingRequests.delete(message.ticket);
        return;
    }
  }
}
