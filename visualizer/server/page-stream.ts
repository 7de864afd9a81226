/**
 * Streams the journal of a live district to pages. `greenwave up` reads its nodes' journals from
 * their standard output anyway, so a page costs the nodes nothing. A bounded part of the journal is
 * kept for pages that connect late. Lines are sent in batches, and a page that does not keep up is
 * disconnected.
 *
 * Not taken: a port at each node, which every node would have to protect; journals that are
 * switched on when a page opens, which would lack everything before.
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
 * How many lines are kept for pages that connect late: about 15 MB, some minutes of a small
 * district.
 */
const LINES_MAX = 60_000;
/** The shortest time between two batches. In milliseconds. */
const BATCH_MS = 40;
/** Lines of one message. */
const BATCH_LINES = 2_000;
/** How many actions a page may send a second. */
const ACTIONS_PER_SECOND_MAX = 10;

export interface Doing {
  readonly token: string;
  readonly can: readonly ActionKind[];
  /** Performs an action, or throws an error that says why not. */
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

  /** `doing`: what pages may do, or the reason why they may do nothing. */
  constructor(district: District, doing: Doing | string) {
    const opening = { name: district.name, streets: streetsOf(district) };
    this.#history = new History(opening, { linesMax: LINES_MAX });
    this.#doing = doing;
  }

  /** How many pages are connected. */
  get pages(): number {
    return this.#pages.size;
  }

  tell(line: JournalLine): void {
    this.#history.append([line]);
    if (this.#pages.size === 0) return;
    this.#waiting.push(line);
    this.#timer ??= setTimeout(this.#flush, BATCH_MS);
  }

  /** Sends a page everything that is kept, and from then on every new line. */
  join(page: WebSocket): void {
    if (!this.#pages.admits(page)) return;
    // Lines that wait for the other pages are in the history already.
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
      page.close(BROKEN_RULE, 'not a action');
      return;
    }
    const problem = await this.#problemOf(word);
    const { ticket } = word;
    this.#send(page, { kind: 'acted', ticket, ...(problem !== undefined && { problem }) });
  }

  /** Performs the action that a page asked for. Returns why not, if it was not performed. */
  async #problemOf({ token, action }: PageMessage): Promise<string | undefined> {
    const doing = this.#doing;
    if (typeof doing === 'string') return doing;
    if (!isToken(token, doing.token)) return 'the token that greenwave up printed is missing';
    if (!doing.can.includes(action.kind)) return `${action.kind} cannot be done to real processes`;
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
