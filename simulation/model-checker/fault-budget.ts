/**
 * Tracks how many faults of each kind may still occur. The budget is encoded as a single
 * mixed-radix number, because it is part of every state vector.
 */

/**
 * Upper bounds on the number of faults and events of each kind in one execution. The field names
 * appear in the output of `greenwave check`.
 */
export interface Bounds {
  readonly crashes: number;
  /**
   * Maximum number of transitions that explicitly drop a message. A message that stays in flight
   * forever does not count.
   */
  readonly drops: number;
  /**
   * Maximum number of message duplications. A duplicated message is delivered and also stays in
   * flight.
   */
  readonly duplicates: number;
  /** Maximum number of timer expiries, excluding heartbeat timers. */
  readonly timeouts: number;
  /** Maximum number of periodic heartbeats. */
  readonly beats: number;
  /** Maximum number of client requests. */
  readonly requests: number;
  /** Maximum number of messages in flight at the same time. */
  readonly letters: number;
  /**
   * Maximum number of process stalls in a timed model. One stall is counted for each node that is
   * stalled during a tick. Defaults to 0.
   */
  readonly stalls?: number;
  /** Maximum number of ticks in a timed model. Unbounded by default. */
  readonly ticks?: number;
}

export const faultKinds = [
  'crashes',
  'drops',
  'duplicates',
  'timeouts',
  'beats',
  'requests',
  'stalls',
  'ticks',
] as const;
export type FaultKind = (typeof faultKinds)[number];

/**
 * Maximum number of distinct fault budgets. A budget is one combination of the remaining counts of
 * each fault type.
 */
const BUDGETS_MAX = 1 << 20;

export class FaultBudget {
  /** The initial budget, before any fault has occurred. */
  readonly initial: number;
  /**
   * Lookup table indexed by fault kind and budget. Each entry is the budget after one more fault,
   * or -1 if the budget allows no such fault.
   */
  readonly #after: readonly Int32Array[];

  constructor(bounds: Bounds) {
    const sizes = faultKinds.map((fault) => (bounds[fault] ?? 0) + 1);
    const combinationCount = sizes.reduce((product, size) => product * size, 1);
    if (combinationCount > BUDGETS_MAX)
      throw new Error(
        'the bounds allow too many combinations of faults to encode the fault budget',
      );
    this.initial = combinationCount - 1;
    let unit = 1;
    this.#after = sizes.map((size) => {
      const weight = unit;
      unit *= size;
      return Int32Array.from({ length: combinationCount }, (_, remaining) =>
        Math.floor(remaining / weight) % size === 0 ? -1 : remaining - weight,
      );
    });
  }

  /**
   * Returns the remaining fault budget after one more fault of this kind, or -1 if the budget
   * allows no more faults of this kind.
   */
  spend(remaining: number, fault: number): number {
    return this.#after[fault]?.[remaining] ?? -1;
  }

  /** Returns true if the budget allows another fault of this kind. */
  has(remaining: number, fault: number): boolean {
    return this.spend(remaining, fault) >= 0;
  }
}
