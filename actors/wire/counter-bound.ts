/**
 * Limits how far ahead the terms and log indices in received messages may be. Both counters only
 * increase: each election uses one term, and each log entry uses one index. A value far ahead
 * indicates a fault or an attack, and accepting it would soon exhaust the counter's range.
 * A node that was offline may legitimately be far behind. A value above the limit is therefore
 * rejected, but it also raises the limit by a fixed increment, at most once per second. A returning
 * node catches up quickly, while years of bogus values cannot exhaust the range. After a restart,
 * the limit is computed from the stored term or index. A restart therefore loses no progress and
 * raises the limit by at most one increment.
 */
import type { InboundMessage, InboundMessageOf } from '../../protocol/cluster/event.ts';
import type { AnyMessage } from '../../protocol/cluster/messages.ts';

/**
 * Maximum amount by which a received term may exceed the node's own term. The accepted range can
 * also grow by this amount once per second. Real elections never use this many terms, and an
 * attacker who forges terms would need four thousand years to exhaust the integer range.
 */
export const TERM_STEP_MAX = 65_536;
/**
 * Maximum amount by which a received log index may exceed the node's last log index. The accepted
 * range can also grow by this amount once per second. No real log grows this fast, and an attacker
 * who forges indices would need seventeen years to exhaust the integer range.
 */
export const INDEX_STEP_MAX = 16_777_216;
/** Minimum interval between two increases of the upper bound on accepted terms or log indices. */
const STEP_INTERVAL_MS = 1_000;

export class CounterBound {
  readonly #now: () => number;
  readonly #step: number;
  #bound: number;
  #raisedAtMs = Number.NEGATIVE_INFINITY;
  #isInitialised = false;

  constructor(now: () => number, step: number) {
    this.#now = now;
    this.#step = step;
    this.#bound = step;
  }

  /**
   * Records a term or log index that this node has reached. The first call passes the value
   * recovered from the store.
   */
  advanceTo(value: number): void {
    if (!this.#isInitialised) {
      this.#isInitialised = true;
      this.#bound = Math.max(this.#bound, value + this.#step);
      this.#raisedAtMs = this.#now();
    }
    // Raise the upper limit on accepted terms or log indices before the node's own value reaches
    // the limit. Otherwise the next legitimate message would be rejected.
    if (value > this.#bound - this.#step / 2) this.#raise();
  }

  /**
   * Returns true if a received term or log index is within the current upper limit. Otherwise
   * returns false and raises the limit, at most once per second.
   */
  allows(value: number): boolean {
    if (value <= this.#bound) return true;
    this.#raise();
    return false;
  }

  #raise(): void {
    const nowMs = this.#now();
    if (nowMs - this.#raisedAtMs < STEP_INTERVAL_MS) return;
    this.#bound += this.#step;
    this.#raisedAtMs = nowMs;
  }
}

type ReceivedMessage = Omit<InboundMessage<AnyMessage>, 'at' | 'counter'>;

/** The message fields that refer to the log. */
interface LogFields {
  readonly lastTerm?: number;
  readonly prevTerm?: number;
  readonly prevIndex?: number;
  readonly indexTerm?: number;
  readonly index?: number;
  readonly entries?: InboundMessageOf<'replica.prepare'>['entries'];
}

/**
 * Returns the highest term of any log entry that a message refers to. A correct sender's current
 * term is never lower, because a node enters a term before it stores an entry of that term.
 */
export const latestTermOf = (message: ReceivedMessage): number => {
  const { lastTerm = 0, prevTerm = 0, indexTerm = 0, entries = [] } = message as LogFields;
  const highestFieldTerm = Math.max(lastTerm, prevTerm, indexTerm);
  return entries.reduce((latest, { term }) => Math.max(latest, term), highestFieldTerm);
};

/**
 * Returns the log index that the receiver would reach by applying a message, or 0 if the message
 * contains no log index.
 */
export const logIndexOf = (message: ReceivedMessage): number => {
  const { index = 0, prevIndex = 0 } = message as LogFields;
  return message.type === 'replica.chunk' ? index : prevIndex;
};
