/**
 * A FIFO buffer for messages that could not be sent while the supervisor was disconnected. After
 * reconnection, the messages are sent in small batches. The oldest messages are dropped on
 * overflow; the RSMP core specification requires a capacity of 10,000.
 */

export const KEPT_MAX = 10_000;
/**
 * Maximum number of unacknowledged messages. Buffered messages are held back while this limit is
 * reached.
 */
const WINDOW = 50;

type Message = { readonly type: string } & Readonly<Record<string, unknown>>;

/** Returns a key that is equal for two messages about the same alarm event. */
const eventOf = ({ cId, aCId, aSp, aTs }: Readonly<Record<string, unknown>>): string =>
  JSON.stringify([cId, aCId, aSp, aTs]);

export class Outbox {
  #kept: Message[] = [];
  /** Change counter, incremented on every modification. */
  changes = 0;

  keep(message: Message): void {
    this.changes += 1;
    this.#kept.push(message);
    // Trim in batches, because each trim copies the whole array.
    if (this.#kept.length > KEPT_MAX * 1.1) this.#kept = this.#kept.slice(-KEPT_MAX);
  }

  /** The buffered messages, oldest first. */
  get all(): readonly Message[] {
    return this.#kept.slice(-KEPT_MAX);
  }

  /** Removes buffered alarm messages that duplicate the alarm states that were just sent. */
  leaveOut(reports: readonly Readonly<Record<string, unknown>>[]): void {
    const sent = new Set(reports.map(eventOf));
    this.changes += 1;
    this.#kept = this.#kept.filter((one) => one.type !== 'Alarm' || !sent.has(eventOf(one)));
  }

  /**
   * Removes and returns as many messages as fit into the send window, given the number of
   * unacknowledged messages.
   */
  take(waiting: number): Message[] {
    const room = WINDOW - waiting;
    if (room <= 0 || this.#kept.length === 0) return [];
    this.changes += 1;
    return this.#kept.splice(0, room);
  }
}
