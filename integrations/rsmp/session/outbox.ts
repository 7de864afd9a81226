/**
 * Messages that a supervisor has missed, in their order. When it is there again it gets a few at a
 * time. The oldest are lost when there are too many: the core protocol asks for room for 10,000.
 */

export const KEPT_MAX = 10_000;
/** Messages that may wait for an acknowledgement before the next of these is sent. */
const WINDOW = 50;

type Message = { readonly type: string } & Readonly<Record<string, unknown>>;

/** What makes two reports of an alarm the same event. */
const eventOf = ({ cId, aCId, aSp, aTs }: Readonly<Record<string, unknown>>): string =>
  JSON.stringify([cId, aCId, aSp, aTs]);

export class Outbox {
  #kept: Message[] = [];
  /** Grows with every change. */
  changes = 0;

  keep(message: Message): void {
    this.changes += 1;
    this.#kept.push(message);
    // Cut in blocks, because every cut moves all others.
    if (this.#kept.length > KEPT_MAX * 1.1) this.#kept = this.#kept.slice(-KEPT_MAX);
  }

  /** What waits, oldest first. */
  get all(): readonly Message[] {
    return this.#kept.slice(-KEPT_MAX);
  }

  /** Removes reports of alarms that were just sent with the present state. */
  leaveOut(reports: readonly Readonly<Record<string, unknown>>[]): void {
    const sent = new Set(reports.map(eventOf));
    this.changes += 1;
    this.#kept = this.#kept.filter((one) => one.type !== 'Alarm' || !sent.has(eventOf(one)));
  }

  /** The next messages, while so many others wait for their acknowledgement. */
  take(waiting: number): Message[] {
    const room = WINDOW - waiting;
    if (room <= 0 || this.#kept.length === 0) return [];
    this.changes += 1;
    return this.#kept.splice(0, room);
  }
}
