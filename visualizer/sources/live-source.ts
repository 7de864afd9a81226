/**
 * A journal source for a live district, streamed by `greenwave up` or `greenwave watch`. It
 * reconnects when the connection is lost, and the server's new snapshot then replaces all earlier
 * data.
 */
import type { Action, ActionKind } from '../model/actions.ts';
import { type PageMessage, type ServerMessage, STREAM_PATH } from '../model/stream-messages.ts';
import type { Source, SourceListener } from './source.ts';

/** Delay before reconnecting after the connection is lost. */
const AGAIN_MS = 1_000;
const NO_TOKEN = 'open the URL printed by greenwave up, which contains the access token';

export class LiveSource implements Source {
  readonly kind = 'live';
  readonly #host: string;
  readonly #token: string | undefined;
  readonly #waiting = new Map<number, (problem: string | undefined) => void>();
  #socket: WebSocket | undefined;
  #can: ReadonlySet<ActionKind> = new Set();
  #readOnly: string | undefined;
  #tickets = 0;
  #isClosed = false;

  constructor(host: string, token: string | undefined) {
    this.#host = host;
    this.#token = token;
  }

  get title(): string {
    return `live at ${this.#host}`;
  }

  get readOnly(): string | undefined {
    return this.#readOnly ?? (this.#token === undefined ? NO_TOKEN : undefined);
  }

  open(sink: SourceListener): void {
    sink.link({ state: 'connecting' });
    const socket = new WebSocket(`ws://${this.#host}${STREAM_PATH}`);
    this.#socket = socket;
    socket.addEventListener('message', ({ data }: MessageEvent<string>) =>
      this.#hear(JSON.parse(data) as ServerMessage, sink),
    );
    socket.addEventListener('close', ({ code, reason }) => {
      for (const answer of this.#waiting.values()) answer('the connection was lost');
      this.#waiting.clear();
      if (this.#isClosed) return;
      const why = reason === '' ? `No response from ${this.#host} (close code ${code})` : reason;
      sink.link({ state: 'lost', why });
      setTimeout(() => this.#isClosed || this.open(sink), AGAIN_MS);
    });
  }

  close(): void {
    this.#isClosed = true;
    this.#socket?.close();
  }

  can(kind: ActionKind): boolean {
    return this.#can.has(kind);
  }

  act(action: Action): Promise<void> {
    const { readOnly } = this;
    if (this.#readOnly !== undefined) return Promise.reject(new Error(readOnly));
    const socket = this.#socket;
    if (socket?.readyState !== WebSocket.OPEN) return Promise.reject(new Error('not connected'));
    const ticket = ++this.#tickets;
    // Send the action even without a token, because authorisation is the server's responsibility.
    const word: PageMessage = { kind: 'act', ticket, token: this.#token ?? '', action };
    socket.send(JSON.stringify(word));
    return new Promise((resolve, reject) => {
      this.#waiting.set(ticket, (problem) => {
        if (problem === undefined) resolve();
        else reject(new Error(problem));
      });
    });
  }

  #hear(word: ServerMessage, sink: SourceListener): void {
    switch (word.kind) {
      case 'began':
        this.#can = new Set(word.can);
        this.#readOnly = word.readOnly;
        sink.began(word.opening);
        sink.link({ state: 'open' });
        return;
      case 'lines':
        sink.lines(word.lines);
        return;
      case 'acted':
        this.#waiting.get(word.ticket)?.(word.problem);
        this.#waiting.delete(word.ticket);
        return;
    }
  }
}
