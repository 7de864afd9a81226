/**
 * Times the command M0001 `NormalControl` with a timeout, after which the previous flash or dark
 * override returns. The nodes time only overrides, and normal control is the absence of one.
 */
import type { Order } from '../../../protocol/district/log/operator-orders.ts';

interface Scheduled {
  readonly order: Order;
  readonly supervisor: string;
  readonly dueMs: number;
}

export class PositionReturn {
  readonly #now: () => number;
  #scheduled: Scheduled | undefined;

  /** `now` returns monotonic time in milliseconds. */
  constructor(now: () => number) {
    this.#now = now;
  }

  /** If no override was ended, the command is a repetition, and postpones the earlier return. */
  schedule(
    ended: Order | undefined,
    { afterMs, supervisor }: { afterMs: number; supervisor: string },
  ): void {
    const order = ended ?? this.#scheduled?.order;
    this.#scheduled = order && { order, supervisor, dueMs: this.#now() + afterMs };
  }

  cancel(): void {
    this.#scheduled = undefined;
  }

  /** Returns the scheduled return once, when it is due. */
  takeDue(): Scheduled | undefined {
    const scheduled = this.#scheduled;
    if (!scheduled || this.#now() < scheduled.dueMs) return undefined;
    this.#scheduled = undefined;
    return scheduled;
  }
}
