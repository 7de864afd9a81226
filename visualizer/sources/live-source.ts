/**
 * A journal source for a live district, streamed by `greenwave up` or `greenwave watch`. It
 * reconnects when the connection is lost, and the server's new snapshot then replaces all earlier
 * data.
 */
import type { Action, ActionKind } from '../model/actions.ts';
import { type ClientMessage, type ServerMessage, STREAM_PATH } from '../model/stream-messages.ts';
import type { Source, SourceListener } from './source.ts';

/** Delay before reconnecting after the connection is lost. */
const RECONNECT_DELAY_MS = 1_000;
const NO_TOKEN_MESSAGE = 'open the URL printed by greenwave up, which contains the access token';

export class LiveSource implements Source {
  readonly kind = 'live';
  readonly #host: string;
  readonly #token: string | undefined;
  readonly #pendingActions = new Map<number, (problem: string | undefined) => void>();
  #socket: WebSocket | undefined;
  #supportedActions: ReadonlySet<ActionKind> = new Set();
  #readOnly: string | undefined;
  #lastTicket = 0;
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
    const socket = new WebSocket(`ws://${this.#host}${STREAM_PATH}`);
    this.#socket = socket;
    socket.addEventListener('message', ({ data }: MessageEvent<string>) =>
      this.#onMessage(JSON.parse(data) as ServerMessage, listener),
    );
    socket.addEventListener('close', ({ code, reason }) => {
      for (const settle of this.#pendingActions.values()) settle('the connection was lost');
      this.#pendingActions.clear();
      if (this.#isClosed) return;
      const description =
        reason === '' ? `No response from ${this.#host} (close code ${code})` : reason;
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

  act(action: Action): Promise<void> {
    const { readOnly } = this;
    if (this.#readOnly !== undefined) return Promise.reject(new Error(readOnly));
    const socket = this.#socket;
    if (socket?.readyState !== WebSocket.OPEN) return Promise.reject(new Error('not connected'));
    const ticket = ++this.#lastTicket;
    // Send the action even without a token, because authorisation is the server's responsibility.
    const message: ClientMessage = { kind: 'act', ticket, token: this.#token ?? '', action };
    socket.send(JSON.stringify(message));
    return new Promise((resolve, reject) => {
      this.#pendingActions.set(ticket, (problem) => {
        if (problem === undefined) resolve();
        else reject(new Error(problem));
      });
    });
  }

  #onMessage(message: ServerMessage, listener: SourceListener): void {
    switch (message.kind) {
      case 'began':
        this.#supportedActions = new Set(message.can);
        this.#readOnly = message.readOnly;
        listener.onSnapshot(message.opening);
        listener.onConnectionState({ state: 'open' });
        return;
      case 'lines':
        listener.onLines(message.lines);
        return;
      case 'acted':
        this.#pendingActions.get(message.ticket)?.(message.problem);
        this.#pendingActions.delete(message.ticket);
        return;
    }
  }
}
