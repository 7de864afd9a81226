/**
 * Checks the invariants that every message from the node under test must satisfy, regardless of
 * which test is running.
 */
import type { Message, Only } from '../../protocol/cluster/event.ts';
import { isOfType, type ReceivedMessage, type Subject } from './recorder.ts';
import type { ReferenceNode } from './reference-node.ts';
import type { RequirementId } from './requirements.ts';
import type { Verdicts } from './verdicts.ts';

/**
 * Maximum ratio of a message timestamp to the current Unix time. Timestamps are informational and a
 * host's clock may be wrong, so this limit only detects a wrong unit.
 */
const TIMESTAMP_FACTOR = 20;
/** Message types that carry the sender's current term. */
const WITH_TERM: ReadonlySet<string> = new Set([
  'detector.beat',
  'election.vote',
  'replica.ack',
  'replica.nack',
  'lease.grant',
]);

export interface MonitorOptions {
  readonly verdicts: Verdicts;
  readonly wall: () => number;
}

interface NumberedMessage {
  readonly counter: number;
  readonly what: string;
}

export class Monitor {
  readonly #options: MonitorOptions;
  readonly #counters = new Map<number, string>();
  /** The last counter value received on each route: multicast, or unicast to a particular peer. */
  readonly #last = new Map<string, NumberedMessage>();
  /** The candidate that the node voted for, by term. */
  readonly #votes = new Map<number, string>();
  readonly #terms: { counter: number; term: number; what: string }[] = [];
  /** The highest match index that the node's log can have reached so far. */
  #matched = 0;

  constructor(options: MonitorOptions) {
    this.#options = options;
  }

  /**
   * Updates the highest match index. Must be called after the reference node receives a message.
   */
  noteReference({ status }: ReferenceNode): void {
    this.#matched = Math.max(this.#matched, status.index);
  }

  inspect(received: ReceivedMessage, subject: Subject, reference: ReferenceNode | undefined): void {
    this.#check('form', true, received);
    this.#checkHeader(received, subject);
    this.#checkCounter(received);
    if (WITH_TERM.has(received.message.type)) {
      const { term } = received.message as unknown as { term: number };
      this.#terms.push({ counter: received.counter, term, what: received.message.type });
    }
    if (reference) this.#checkLog(received, reference);
    this.#checkLeadership(received, subject);
  }

  /**
   * Checks that the node's term never decreased. Runs at the end of the test, because messages to
   * different peers may arrive out of order.
   */
  finish(): void {
    const ordered = [...this.#terms].sort((a, b) => a.counter - b.counter);
    for (const [k, { term, what, counter }] of ordered.entries()) {
      const before = ordered[k - 1];
      const isBack = before !== undefined && before.term > term;
      this.#options.verdicts.check(
        'terms',
        !isBack,
        () =>
          `${what} with counter ${counter} has term ${term}, but an earlier message had term ${before?.term}`,
      );
    }
  }

  #checkHeader({ message, timestamp }: ReceivedMessage, subject: Subject): void {
    const { verdicts, wall } = this.#options;
    const { incarnation } = message;
    const store = 'store' in message ? (message as { store: string }).store : subject.store;
    const limit = (wall() / 1000) * TIMESTAMP_FACTOR;
    const isRight =
      incarnation === subject.incarnation && store === subject.store && timestamp <= limit;
    verdicts.check(
      'header',
      isRight,
      () =>
        `${message.type}: incarnation ${incarnation} (announced ${subject.incarnation}), store ${store} (announced ${subject.store}), timestamp ${timestamp}`,
    );
  }

  #checkCounter({ message, counter, via, peer }: ReceivedMessage): void {
    const way = via === 'all' ? 'to all' : `to ${peer.id}`;
    const what = `${message.type} ${way}`;
    const same = this.#counters.get(counter);
    const before = this.#last.get(way);
    const isBack = before !== undefined && counter <= before.counter;
    this.#options.verdicts.check('counter', same === undefined && !isBack, () =>
      same === undefined
        ? `${what} has counter ${counter}, but the earlier ${before?.what} had counter ${before?.counter}`
        : `counter ${counter} was used twice: for ${same} and for ${what}`,
    );
    this.#counters.set(counter, what);
    this.#last.set(way, { counter, what });
  }

  #checkLog(received: ReceivedMessage, { status }: ReferenceNode): void {
    if (isOfType(received, 'replica.ack')) {
      const { index } = received.message;
      const most = status.index;
      this.#check(
        'honest',
        index <= most,
        received,
        `the node's log matches only up to index ${most}`,
      );
    }
    if (isOfType(received, 'detector.beat')) {
      const { index } = received.message;
      const most = this.#matched;
      this.#check(
        'honest',
        index <= most,
        received,
        `the node's log never matched beyond index ${most}`,
      );
    }
  }

  #checkLeadership(received: ReceivedMessage, { id }: Subject): void {
    if (isOfType(received, 'election.vote') && received.message.granted) {
      const { term } = received.message;
      const first = this.#votes.get(term) ?? received.peer.id;
      this.#votes.set(term, first);
      const detail = `the node voted for both ${first} and ${received.peer.id} in term ${term}`;
      this.#check('once', first === received.peer.id, received, detail);
    }
    const isLeading =
      (isOfType(received, 'detector.beat') && received.message.leader === id) ||
      isOfType(received, 'replica.prepare') ||
      isOfType(received, 'lease.renew');
    this.#check(
      'alone',
      !isLeading,
      received,
      'the node acts as leader although no peer voted for it',
    );
  }

  #check(id: RequirementId, held: boolean, { message }: ReceivedMessage, why = ''): void {
    const { index } = message as unknown as Partial<Only<Message, 'replica.ack'>>;
    const where = index === undefined ? '' : ` ${index}`;
    this.#options.verdicts.check(id, held, () => `${message.type}${where}: ${why}`);
  }
}
