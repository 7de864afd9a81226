/**
 * Counts rejected messages by reason and source, and logs each reason at most once per second.
 * Otherwise an attacker could flood the log and hide important entries, and logging would cost more
 * than rejecting.
 */

import type { Fault } from '../../protocol/cluster/codec.ts';

/**
 * The reason why a message was rejected. The list is fixed, so that the number of counters is
 * bounded. The values are protocol constants (metric labels and journal codes): do not reword them.
 */
export type RejectionReason =
  | 'too long'
  | 'unsealed'
  | 'sealed'
  | 'unknown key'
  | 'forged'
  | Fault
  | 'another district'
  | 'said before'
  | 'unproven'
  | 'too many'
  | 'term ahead'
  | 'entry ahead'
  | 'no operator';

const LOG_MS_MIN = 1000;
/**
 * Maximum number of sources that are counted separately per reason. Further sources share one
 * counter.
 */
const SOURCES_MAX = 100;
const OTHERS = 'others';

export interface Rejection {
  readonly why: RejectionReason;
  /**
   * The sender: a node id if the message passed authentication and decoding, otherwise a host
   * address.
   */
  readonly source: string;
  /** Returns a human-readable explanation. Only called if the rejection is logged. */
  readonly detail: () => string;
}

export interface RejectionLogOptions {
  readonly now: () => number;
  readonly report: (reason: string, source: string, code: RejectionReason) => void;
}

interface Logged {
  atMs: number;
  untold: number;
}

export class RejectionLog {
  readonly #options: RejectionLogOptions;
  readonly #counts = new Map<RejectionReason, Map<string, number>>();
  readonly #logged = new Map<RejectionReason, Logged>();

  constructor(options: RejectionLogOptions) {
    this.#options = options;
  }

  add({ why, source, detail }: Rejection): void {
    this.#count(why, source);
    const { now, report } = this.#options;
    const nowMs = now();
    const told = this.#logged.get(why);
    if (told && nowMs - told.atMs < LOG_MS_MIN) {
      told.untold += 1;
      return;
    }
    const more = told?.untold ?? 0;
    this.#logged.set(why, { atMs: nowMs, untold: 0 });
    report(
      more > 0 ? `${detail()} (and ${more} similar since the last report)` : detail(),
      source,
      why,
    );
  }

  /** Returns the total number of rejected messages by reason and source. */
  counts(): { readonly why: RejectionReason; readonly source: string; readonly count: number }[] {
    return [...this.#counts].flatMap(([why, sources]) =>
      [...sources].map(([source, count]) => ({ why, source, count })),
    );
  }

  #count(why: RejectionReason, source: string): void {
    let sources = this.#counts.get(why);
    if (!sources) {
      sources = new Map();
      this.#counts.set(why, sources);
    }
    const known = sources.has(source) || sources.size < SOURCES_MAX ? source : OTHERS;
    sources.set(known, (sources.get(known) ?? 0) + 1);
  }
}

/**
 * Maximum number of duplicate messages to journal per second, so that a sender cannot flood the
 * journal.
 */
const REPORTS_MAX = 20;
const WITHIN_MS = 1000;

export class ReportLimit {
  #sinceMs = Number.NEGATIVE_INFINITY;
  #count = 0;
  #omitted = 0;

  /** Counts a report and returns true if it is within the current second's limit. */
  isDue(nowMs: number): boolean {
    if (nowMs - this.#sinceMs >= WITHIN_MS) {
      this.#omitted = Math.max(0, this.#count - REPORTS_MAX);
      this.#sinceMs = nowMs;
      this.#count = 0;
    }
    this.#count += 1;
    return this.#count <= REPORTS_MAX;
  }

  /** Returns and resets the number of reports that were suppressed in the previous interval. */
  takeOmitted(): number {
    const untold = this.#omitted;
    this.#omitted = 0;
    return untold;
  }
}
