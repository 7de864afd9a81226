/**
 * Streams the journal of a live district to web UI clients. `greenwave up` already reads the nodes'
 * journals from their standard output, so a client adds no load to the nodes. A bounded history is
 * retained for clients that connect later. Lines are sent in batches, and slow clients are
 * disconnected.
 *
 * Rejected alternatives: a port on each node, which every node would have to secure; and enabling
 * the journals only when a client connects, which would omit all earlier history.
 */
import { timingSafeEqual } from 'node:crypto';
import type { RawData, WebSocket } from 'ws';
import type { District } from '../../protocol/district/whole-district.ts';
import type { JournalLine } from '../../protocol/journal/journal.ts';
import { Type } from '../../protocol/schema.ts';
import { schemaCheck } from '../../protocol/schema-check.ts';
import { BROKEN_RULE, ConnectedPages } from '../../runtime/http/connected-pages.ts';
import { type Action, type ActionKind, actionSchema } from '../model/actions.ts';
import { streetsOf } from '../model/district-view.ts';
import { History } from '../model/history.ts';
import type { PageMessage, ServerMessage } from '../model/stream-messages.ts';

/**
 * Number of lines retained for clients that connect later: about 15 MB, or a few minutes of a small
 * district.
 */
const LINES_MAX = 60_000;
/** Minimum interval between two batches. */
const BATCH_MS = 40;
/** Maximum number of journal lines per message. */
const BATCH_LINES = 2_000;
/** Maximum number of actions that a client may send per second. */
const ACTIONS_PER_SECOND_MAX = 10;

export interface Doing {
  readonly token: string;
  readonly can: readonly ActionKind[];
  /** Performs an action. Throws an error with the reason if the action fails. */
  readonly act: (action: Action) => void | Promise<void>;
}

const isPageMessage = schemaCheck(
  Type.Unsafe<PageMessage>(
    Type.Object(
      {
        kind: Type.Literal('act'),
        ticket: Type.Integer({ minimum: 0 }),
        token: Type.String({ maxLength: 200 }),
        action: actionSchema,
      },
      { additionalProperties: false },
    ),
  ),
);

export class PageStream {
  readonly #history: History;
  readonly #doing: Doing | string;
  readonly #pages = new ConnectedPages();
  #waiting: JournalLine[] = [];
  #timer: NodeJS.Timeout | undefined;

  /**
   * `control` specifies the actions that clients may perform, or the reason why the stream is
   * read-only.
   */
  constructor(district: District, doing: Doing | string) {
    const opening = { name: district.name, streets: streetsOf(district) };
    this.#history = new History(opening, { linesMax: LINES_MAX });
    this.#doing = doing;
  }

  /** Number of connected clients. */
  get pages(): number {
    return this.#pages.size;
  }

  tell(line: JournalLine): void {
    this.#history.append([line]);
    if (this.#pages.size === 0) return;
    this.#waiting.push(line);
    this.#timer ??= setTimeout(this.#flush, BATCH_MS);
  }

  /** Adds a client. Sends it the retained history, and then every new line. */
  join(page: WebSocket): void {
    if (!this.#pages.admits(page)) return;
    // Flush first: the history already includes the lines queued for the other clients.
    this.#flush();
    const { lines = [], ...opening } = this.#history.opening();
    const doing = this.#doing;
    const may = typeof doing === 'string' ? { can: [], readOnly: doing } : { can: doing.can };
    this.#send(page, { kind: 'began', opening, ...may });
    for (let from = 0; from < lines.length; from += BATCH_LINES) {
      this.#send(page, { kind: 'lines', lines: lines.slice(from, from + BATCH_LINES) });
    }
    this.#pages.add(page);
    let actions = 0;
    let second = 0;
    page.on('message', (data, isBinary) => {
      const now = Math.floor(performance.now() / 1000);
      actions = now === second ? actions + 1 : 1;
      second = now;
      if (actions > ACTIONS_PER_SECOND_MAX) page.close(BROKEN_RULE, 'too many messages');
      else void this.#hear(page, data, isBinary);
    });
  }

  close(): void {
    clearTimeout(this.#timer);
    this.#pages.close();
  }

  #flush = (): void => {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    const lines = this.#waiting;
    this.#waiting = [];
    for (let from = 0; from < lines.length; from += BATCH_LINES) {
      const word: ServerMessage = { kind: 'lines', lines: lines.slice(from, from + BATCH_LINES) };
      this.#pages.sendAll(JSON.stringify(word));
    }
  };

  #send(page: WebSocket, word: ServerMessage): void {
    this.#pages.send(page, JSON.stringify(word));
  }

  async #hear(page: WebSocket, data: RawData, isBinary: boolean): Promise<void> {
    const word = isBinary ? undefined : readPageMessage(String(data));
    if (!word) {
      page.close(BROKEN_RULE, 'not a valid action');
      return;
    }
    const problem = await this.#problemOf(word);
    const { ticket } = word;
    this.#send(page, { kind: 'acted', ticket, ...(problem !== undefined && { problem }) });
  }

  /**
   * Performs the action that a client requested. Returns an error message if it was not performed.
   */
  async #problemOf({ token, action }: PageMessage): Promise<string | undefined> {
    const doing = this.#doing;
    if (typeof doing === 'string') return doing;
    if (!isToken(token, doing.token))
      return 'missing or invalid token: open the URL that greenwave up printed';
    if (!doing.can.includes(action.kind))
      return `${action.kind} is not supported for real processes`;
    try {
      await doing.act(action);
      return undefined;
    } catch (error) {
      return (error as Error).message;
    }
  }
}

const readPageMessage = (text: string): PageMessage | undefined => {
  try {
    const value: unknown = JSON.parse(text);
    return isPageMessage.isValid(value) ? value : undefined;
  } catch {
    return undefined;
  }
};

const isToken = (given: string, token: string): boolean => {
  const [a, b] = [Buffer.from(given), Buffer.from(token)];
  return a.length === b.length && timingSafeEqual(a, b);
};
