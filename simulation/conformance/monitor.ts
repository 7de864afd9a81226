/**
 * Checks the invariants that every message from the node under test must satisfy, regardless of
 * which test is running.
 */
import type { Only } from '../../protocol/cluster/event.ts';
import type { Message } from '../../protocol/district/events/messages.ts';
import {
  isOfType,
  type NodeUnderTest,
  REORDER_WINDOW_MS,
  type ReceivedMessage,
} from './recorder.ts';
import type { ReferenceNode } from './reference-node.ts';
import type { RequirementResults } from './requirement-results.ts';
import type { RequirementId } from './requirements.ts';

/**
 * Maximum ratio of a message timestamp to the current Unix time. Timestamps are informational and a
 * host's clock may be wrong, so this limit only detects a wrong unit, such as milliseconds instead
 * of seconds.
 */
const TIMESTAMP_RATIO_MAX = 20;
/** Message types that carry the sender's current term. */
const TYPES_WITH_TERM: ReadonlySet<string> = new Set([
  'detector.beat',
  'election.vote',
  'replica.ack',
  'replica.nack',
  'lease.grant',
]);

export interface MonitorOptions {
  readonly results: RequirementResults;
  readonly wall: () => number;
}

interface NumberedMessage {
  readonly counter: number;
  readonly label: string;
  readonly receivedAtMs: number;
}

export class Monitor {
  readonly #options: MonitorOptions;
  readonly #counters = new Map<number, string>();
  /**
   * The message with the highest counter for each destination: the multicast group or a particular
   * peer.
   */
  readonly #highestByRoute = new Map<string, NumberedMessage>();
  /** The candidate that the node voted for, by term. */
  readonly #votes = new Map<number, string>();
  readonly #terms: { counter: number; term: number; label: string }[] = [];
  /** An upper bound on the Raft match index of the node under test. */
  #highestMatchIndex = 0;
  /** An acknowledgement may arrive after the next term has begun and reset the match index. */
  readonly #matchIndexByTerm = new Map<number, number>();

  constructor(options: MonitorOptions) {
    this.#options = options;
  }

  /**
   * Updates the upper bound on the node's Raft match index. Must be called after the reference node
   * receives a message.
   */
  updateMatchIndex({ status }: ReferenceNode): void {
    this.#highestMatchIndex = Math.max(this.#highestMatchIndex, status.index);
    const inTerm = this.#matchIndexByTerm.get(status.term) ?? 0;
    this.#matchIndexByTerm.set(status.term, Math.max(inTerm, status.index));
  }

  inspect(
    received: ReceivedMessage,
    target: NodeUnderTest,
    reference: ReferenceNode | undefined,
  ): void {
    this.#check('form', true, received);
    this.#checkHeader(received, target);
    this.#checkCounter(received);
    if (TYPES_WITH_TERM.has(received.message.type)) {
      const { term } = received.message as unknown as { term: number };
      this.#terms.push({ counter: received.counter, term, label: received.message.type });
    }
    if (reference) this.#checkLog(received, reference);
    this.#checkLeadership(received, target);
  }

  /**
   * Checks that the node's term never decreased. Runs at the end of the test, because messages to
   * different peers may arrive out of order.
   */
  finish(): void {
    const ordered = [...this.#terms].sort((a, b) => a.counter - b.counter);
    for (const [k, { term, label, counter }] of ordered.entries()) {
      const previous = ordered[k - 1];
      const hasDecreased = previous !== undefined && previous.term > term;
      this.#options.results.check(
        'terms',
        !hasDecreased,
        () =>
          `${label} with counter ${counter} has term ${term}, but an earlier message had term ${previous?.term}`,
      );
    }
  }

  #checkHeader({ message, timestamp }: ReceivedMessage, target: NodeUnderTest): void {
    const { results, wall } = this.#options;
    const { incarnation } = message;
    const store = 'store' in message ? (message as { store: string }).store : target.store;
    const limit = (wall() / 1000) * TIMESTAMP_RATIO_MAX;
    const isValid =
      incarnation === target.incarnation && store === target.store && timestamp <= limit;
    results.check(
      'header',
      isValid,
      () =>
        `${message.type}: incarnation ${incarnation} (announced ${target.incarnation}), store ${store} (announced ${target.store}), timestamp ${timestamp}`,
    );
  }

  #checkCounter({ message, counter, via, peer }: ReceivedMessage): void {
    const route = via === 'all' ? 'to all' : `to ${peer.id}`;
    const label = `${message.type} ${route}`;
    const duplicate = this.#counters.get(counter);
    const previous = this.#highestByRoute.get(route);
    const hasDecreased = previous !== undefined && counter <= previous.counter;
    const mayBeReordered =
      via === 'all' && hasDecreased && message.at - previous.receivedAtMs < REORDER_WINDOW_MS;
    const isValid = duplicate === undefined && (!hasDecreased || mayBeReordered);
    this.#options.results.check('counter', isValid, () =>
      duplicate === undefined
        ? `${label} has counter ${counter}, but the earlier ${previous?.label} had counter ${previous?.counter}`
        : `counter ${counter} was used twice: for ${duplicate} and for ${label}`,
    );
    this.#counters.set(counter, label);
    if (!hasDecreased)
      this.#highestByRoute.set(route, { counter, label, receivedAtMs: message.at });
  }

  #checkLog(received: ReceivedMessage, { status }: ReferenceNode): void {
    if (isOfType(received, 'replica.ack')) {
      const { index, term } = received.message;
      const maxIndex = this.#matchIndexByTerm.get(term) ?? status.index;
      this.#check(
        'honest',
        index <= maxIndex,
        received,
        `the node's log matches only up to index ${maxIndex}`,
      );
    }
    if (isOfType(received, 'detector.beat')) {
      const { index } = received.message;
      const maxIndex = this.#highestMatchIndex;
      this.#check(
        'honest',
        index <= maxIndex,
        received,
        `the node's log never matched beyond index ${maxIndex}`,
      );
    }
  }

  #checkLeadership(received: ReceivedMessage, { id }: NodeUnderTest): void {
    if (isOfType(received, 'election.vote') && received.message.granted) {
      const { term } = received.message;
      const first = this.#votes.getOrInsert(term, received.peer.id);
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

  #check(id: RequirementId, isSatisfied: boolean, { message }: ReceivedMessage, reason = ''): void {
    const { index } = message as unknown as Partial<Only<Message, 'replica.ack'>>;
    const indexSuffix = index === undefined ? '' : ` ${index}`;
    this.#options.results.check(id, isSatisfied, () => `${message.type}${indexSuffix}: ${reason}`);
  }
}
