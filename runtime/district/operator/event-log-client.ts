/**
 * Fetches excerpts of the cabinets' event logs. One part is under way at a time, and its size follows
 * the speed of the link, so a heartbeat never waits behind more than one short part.
 */

import { type Clock, realClock } from '../../../actors/bus/clock.ts';
import type { GreenwaveNode } from '../../../actors/district/node/node.ts';
import type { BusEvent, InboundMessageOf } from '../../../protocol/district/events/event.ts';
import {
  EXCERPT_CHARS_MAX,
  type ExcerptProblem,
  type ExcerptRequest,
  PART_CHARS_MAX,
  PART_WAIT_MS_MAX,
} from '../../../protocol/district/events/event-log-messages.ts';
import { OperatorError } from '../../files/operator-error.ts';

/** The first and smallest part. With its headers, it occupies a link of 96 kbit/s for 0.2 s. */
export const PART_CHARS_MIN = 1_536;
/** Parts grow while they occupy the link for less than this, and shrink while it is more. */
const PART_TARGET_MS = 100;
const RESPONSE_TIMEOUT_MS = PART_WAIT_MS_MAX + 1_500;
/** A node counts as unreachable after this many requests in a row without a response. */
const ATTEMPTS_MAX = 3;
/** Limits the wait for a node that responds, but does not finish reading, as with a hung disk. */
const PREPARATION_MS_MAX = 120_000;

const PROBLEMS: Readonly<Record<ExcerptProblem, string>> = {
  noLog: 'has no event log; check that its directory is writable',
  unreadable: 'cannot read its event log; check its disk',
  tooLarge: 'has too many events in this period; choose a shorter one',
  busy: 'is sending its event log to too many clients; try again',
  expired: 'has restarted or dropped the transfer of its event log; try again',
};
const isKnownProblem = (code: string): code is ExcerptProblem => Object.hasOwn(PROBLEMS, code);

type Part = InboundMessageOf<'node.logPart'>;

interface Connection {
  readonly node: Pick<GreenwaveNode, 'watch' | 'askForEventLog'>;
  readonly reports: { readonly byNode: ReadonlyMap<string, { servesEventLog?: boolean }> };
}

/**
 * A slow round trip can mean a narrow link or a long one. A part of one character tells them apart:
 * only the time beyond the shortest round trip is that for which a part occupies the link.
 */
class PartSizer {
  charsMax = PART_CHARS_MIN;
  #shortestMs = Number.POSITIVE_INFINITY;
  #hasProbed = false;

  record(elapsedMs: number): void {
    this.#shortestMs = Math.min(this.#shortestMs, elapsedMs);
    if (!this.#hasProbed && this.#shortestMs > PART_TARGET_MS) {
      [this.charsMax, this.#hasProbed] = [1, true];
      return;
    }
    const occupiedMs = elapsedMs - (this.#hasProbed ? this.#shortestMs : 0);
    const scaled = this.charsMax * Math.min(2, PART_TARGET_MS / Math.max(1, occupiedMs));
    this.charsMax = Math.max(PART_CHARS_MIN, Math.min(PART_CHARS_MAX, Math.round(scaled)));
  }
}

export class EventLogClient {
  readonly #connection: Connection;
  readonly #clock: Clock;
  readonly #listeners = new Map<number, (part: Part) => void>();
  #lastTicket = 0;
  /** All cabinets share the link of this host, so their parts take turns. */
  #turn: Promise<unknown> = Promise.resolve();

  constructor(connection: Connection, clock: Clock = realClock) {
    this.#connection = connection;
    this.#clock = clock;
    connection.node.watch((emitted: { readonly type: string }) => {
      // The bus also carries messages from other nodes.
      const event = emitted as BusEvent;
      if (event.type === 'node.logPart') this.#listeners.get(event.ticket)?.(event);
    });
  }

  /** Returns the excerpt as the node has encoded it. Throws `OperatorError`. */
  async fetch(node: string, request: ExcerptRequest, signal?: AbortSignal): Promise<string> {
    const report = this.#connection.reports.byNode.get(node);
    if (report && !report.servesEventLog) {
      throw new OperatorError(
        `${node} does not serve its event log; upgrade it if it runs 0.11.0 or earlier, or run greenwave event-log at the cabinet`,
      );
    }
    const { now } = this.#clock;
    const ticket = ++this.#lastTicket;
    const startMs = now();
    const sizer = new PartSizer();
    let [text, failures] = ['', 0];
    while (failures < ATTEMPTS_MAX) {
      signal?.throwIfAborted();
      const ask = { ...request, ticket, offset: text.length, charsMax: sizer.charsMax };
      const { part, elapsedMs } = await this.#takeTurn(() => this.#ask(node, ask));
      failures = part ? 0 : failures + 1;
      if (part?.problem !== undefined) {
        const { problem } = part;
        const cause = isKnownProblem(problem) ? PROBLEMS[problem] : 'refuses to send its event log';
        throw new OperatorError(`${node} ${cause}`);
      }
      text += part?.data ?? '';
      if (text.length >= (part?.total ?? EXCERPT_CHARS_MAX)) return text;
      if (!part?.data && now() - startMs > PREPARATION_MS_MAX)
        throw new OperatorError(`${node} ${PROBLEMS.unreadable}`);
      if (part?.data !== '') sizer.record(elapsedMs);
    }
    throw new OperatorError(
      `${node} does not respond, so its event log is not available; check its cabinet and its link`,
    );
  }

  /** A silent node keeps the turn only briefly, so that it does not hold up the others. */
  #takeTurn<T>(exchange: () => Promise<T>): Promise<T> {
    const started = this.#turn.then(() => ({ result: exchange() }));
    this.#turn = started.then(
      ({ result }) =>
        new Promise<void>((resolve) => {
          const timer = this.#clock.setTimeout(resolve, PART_WAIT_MS_MAX);
          void result.then(() => {
            this.#clock.clearTimeout(timer);
            resolve();
          });
        }),
    );
    return started.then(({ result }) => result);
  }

  #ask(
    node: string,
    ask: Parameters<GreenwaveNode['askForEventLog']>[1],
  ): Promise<{ part: Part | undefined; elapsedMs: number }> {
    const clock = this.#clock;
    const startMs = clock.now();
    return new Promise((resolve) => {
      const finish = (part?: Part) => {
        clock.clearTimeout(timer);
        this.#listeners.delete(ask.ticket);
        resolve({ part, elapsedMs: clock.now() - startMs });
      };
      const timer = clock.setTimeout(finish, RESPONSE_TIMEOUT_MS);
      this.#listeners.set(ask.ticket, (part) => {
        if (part.from === node && part.offset === ask.offset) finish(part);
      });
      this.#connection.node.askForEventLog(node, ask);
    });
  }
}
