/**
 * The outgoing communication buffer (RSMP core, "Communication disruption"): a FIFO queue of alarms,
 * aggregated statuses and the updates of buffered statuses. A message leaves the queue only when the
 * supervisor has acknowledged it, because a link can be dead long before a timeout reveals it. A
 * message whose acknowledgement is lost is therefore delivered twice, with the same timestamp.
 */
import { type Message, mapStatusItems } from '../messages/outgoing-messages.ts';

/** The capacity that the RSMP core specification requires. */
const BUFFER_CAPACITY = 10_000;
/** Number of messages dropped at once on overflow, because each removal copies the queue. */
const DROP_BATCH = 1_000;
/** Maximum number of unacknowledged messages, so that a backlog does not delay responses. */
const SEND_WINDOW = 50;
/** A message that is still unacknowledged after this time counts as delayed. */
const DELAYED_AFTER_MS = 2_000;

interface Entry {
  readonly message: Message;
  readonly queuedMs: number;
  /** True if the values of a status update are no longer up to date. */
  isDelayed: boolean;
  /** The message id under which the message was sent on the current connection. */
  sentAs: string | undefined;
}

/** Returns a key that is equal for two messages about the same alarm event. */
const alarmEventKey = ({ cId, aCId, aSp, aS, aTs }: Message): string =>
  JSON.stringify([cId, aCId, aSp, aS, aTs]);

/** Status updates that are acknowledged promptly are not persisted, to limit wear of the disk. */
const isPersisted = ({ message, isDelayed }: Entry): boolean =>
  isDelayed || message.type !== 'StatusUpdate';

const toMessage = ({ message, isDelayed }: Entry): Message =>
  isDelayed
    ? mapStatusItems(message, (item) => (item.q === 'recent' ? { ...item, q: 'old' } : item))
    : message;

export class Outbox {
  readonly #now: () => number;
  readonly #onOverflow: (dropped: number) => void;
  #entries: Entry[] = [];
  readonly #inFlight = new Map<string, Entry>();
  /** A counter that increases whenever the result of `toPersisted` changes. */
  changes = 0;

  constructor(now: () => number, onOverflow: (dropped: number) => void) {
    this.#now = now;
    this.#onOverflow = onOverflow;
  }

  enqueue(message: Message, { isDelayed }: { readonly isDelayed: boolean }): void {
    const entry = { message, queuedMs: this.#now(), isDelayed, sentAs: undefined };
    this.#entries.push(entry);
    if (isPersisted(entry)) this.changes += 1;
    if (this.#entries.length >= BUFFER_CAPACITY + DROP_BATCH) this.#dropOldest();
  }

  /** Sends as many messages as fit into the send window. `send` returns the message id. */
  flush(send: (message: Message) => string): void {
    for (const entry of this.#entries) {
      if (this.#inFlight.size >= SEND_WINDOW) return;
      if (entry.sentAs === undefined) this.#recordSent(entry, send(toMessage(entry)));
    }
  }

  /**
   * Records the alarm states that were sent during the handshake, keyed by message id. Buffered
   * messages about the same events are not sent again, unless the connection fails first.
   */
  recordSentAlarms(sent: ReadonlyMap<string, Message>): void {
    const ids = new Map([...sent].map(([id, message]) => [alarmEventKey(message), id]));
    for (const entry of this.#entries) {
      const key = alarmEventKey(entry.message);
      const id = ids.get(key);
      if (id !== undefined) this.#recordSent(entry, id);
      ids.delete(key);
    }
  }

  /** Removes the message that the supervisor has acknowledged or rejected. */
  acknowledge(id: string): void {
    const entry = this.#inFlight.get(id);
    if (!entry) return;
    this.#inFlight.delete(id);
    this.#entries.splice(this.#entries.indexOf(entry), 1);
    if (isPersisted(entry)) this.changes += 1;
  }

  /** Marks the messages that have waited too long as delayed. Call this periodically. */
  poll(): void {
    this.#markDelayed(this.#now() - DELAYED_AFTER_MS);
  }

  /** Returns all unacknowledged messages to the queue, to be sent on the next connection. */
  handleDisconnect(): void {
    for (const entry of this.#inFlight.values()) entry.sentAs = undefined;
    this.#inFlight.clear();
    this.#markDelayed(Number.POSITIVE_INFINITY);
  }

  /** Returns the messages that must survive a restart, oldest first. */
  toPersisted(): Message[] {
    return this.#entries.filter(isPersisted).map(toMessage);
  }

  #recordSent(entry: Entry, id: string): void {
    entry.sentAs = id;
    this.#inFlight.set(id, entry);
  }

  #markDelayed(untilMs: number): void {
    // Delayed entries precede all others, so only the end of the queue is examined.
    const from = this.#entries.findLastIndex(({ isDelayed }) => isDelayed) + 1;
    for (const entry of this.#entries.slice(from)) {
      if (entry.queuedMs > untilMs) return;
      if (!isPersisted(entry)) this.changes += 1;
      entry.isDelayed = true;
    }
  }

  /** Drops status updates first, so that frequent updates do not displace alarms. */
  #dropOldest(): void {
    const waiting = this.#entries.filter(({ sentAs }) => sentAs === undefined);
    const isUpdate = ({ message }: Entry) => message.type === 'StatusUpdate';
    const candidates = [...waiting.filter(isUpdate), ...waiting.filter((one) => !isUpdate(one))];
    const dropped = new Set(candidates.slice(0, DROP_BATCH));
    this.#entries = this.#entries.filter((entry) => !dropped.has(entry));
    this.changes += 1;
    this.#onOverflow(dropped.size);
  }
}
