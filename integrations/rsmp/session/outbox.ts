/**
 * A FIFO buffer for messages that could not be sent while the supervisor was disconnected. After
 * reconnection, the messages are sent in small batches. The oldest messages are dropped on
 * overflow; the RSMP core specification requires a capacity of 10,000.
 */

export const BUFFER_CAPACITY = 10_000;
/**
 * Maximum number of unacknowledged messages. Buffered messages are held back while this limit is
 * reached.
 */
const SEND_WINDOW = 50;

type Message = { readonly type: string } & Readonly<Record<string, unknown>>;

/** Returns a deduplication key: two messages about the same alarm event have the same key. */
const alarmEventKey = ({ cId, aCId, aSp, aTs }: Readonly<Record<string, unknown>>): string =>
  JSON.stringify([cId, aCId, aSp, aTs]);

export class Outbox {
  #messages: Message[] = [];
  /** Change counter, incremented on every modification. */
  changes = 0;

  enqueue(message: Message): void {
    this.changes += 1;
    this.#messages.push(message);
    // Drop old messages in batches, because each removal copies the whole array.
    if (this.#messages.length > BUFFER_CAPACITY * 1.1)
      this.#messages = this.#messages.slice(-BUFFER_CAPACITY);
  }

  /** The buffered messages, oldest first. */
  get all(): readonly Message[] {
    return this.#messages.slice(-BUFFER_CAPACITY);
  }

  /** Removes buffered alarm messages that duplicate the alarm states that were just sent. */
  removeDuplicates(reports: readonly Readonly<Record<string, unknown>>[]): void {
    const sent = new Set(reports.map(alarmEventKey));
    this.changes += 1;
    this.#messages = this.#messages.filter(
      (one) => one.type !== 'Alarm' || !sent.has(alarmEventKey(one)),
    );
  }

  /**
   * Removes and returns as many messages as fit into the send window, given the number of
   * unacknowledged messages.
   */
  take(unacknowledged: number): Message[] {
    const available = SEND_WINDOW - unacknowledged;
    if (available <= 0 || this.#messages.length === 0) return [];
    this.changes += 1;
    return this.#messages.splice(0, available);
  }
}
