/**
 * Counts rejected messages by reason and source, and logs each reason at most once per second.
 * Otherwise an attacker could flood the log and hide important entries, and logging would cost more
 * than rejecting.
 */

import type { DecodeFault } from '../../protocol/cluster/codec.ts';
import type { AuthenticationFault } from '../../protocol/cluster/message-authentication.ts';

/**
 * The reason why a message was rejected. The list is fixed, so that the number of counters is
 * bounded. The values are protocol constants (metric labels and journal codes): do not reword them.
 */
export type RejectionReason =
  | 'too long'
  | 'sealed'
  | AuthenticationFault
  | DecodeFault
  | 'another district'
  | 'said before'
  | 'unproven'
  | 'too many'
  | 'term ahead'
  | 'entry ahead'
  | 'no operator'
  | 'wrong sender';

const LOG_INTERVAL_MS = 1000;
/**
 * Maximum number of sources that are counted separately per reason. Further sources share one
 * counter.
 */
const SOURCES_MAX = 100;
const OTHER_SOURCES = 'others';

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

interface LastReport {
  atMs: number;
  suppressed: number;
}

export class RejectionLog {
  readonly #options: RejectionLogOptions;
  readonly #counts = new Map<RejectionReason, Map<string, number>>();
  readonly #lastReports = new Map<RejectionReason, LastReport>();

  constructor(options: RejectionLogOptions) {
    this.#options = options;
  }

  add({ why: reason, source, detail }: Rejection): void {
    this.#count(reason, source);
    const { now, report } = this.#options;
    const nowMs = now();
    const lastReport = this.#lastReports.get(reason);
    if (lastReport && nowMs - lastReport.atMs < LOG_INTERVAL_MS) {
      lastReport.suppressed += 1;
      return;
    }
    const suppressed = lastReport?.suppressed ?? 0;
    this.#lastReports.set(reason, { atMs: nowMs, suppressed: 0 });
    report(
      suppressed > 0 ? `${detail()} (and ${suppressed} similar since the last report)` : detail(),
      source,
      reason,
    );
  }

  /** Returns the total number of rejected messages by reason and source. */
  counts(): { readonly why: RejectionReason; readonly source: string; readonly count: number }[] {
    return [...this.#counts].flatMap(([reason, sources]) =>
      [...sources].map(([source, count]) => ({ why: reason, source, count })),
    );
  }

  #count(reason: RejectionReason, source: string): void {
    let sources = this.#counts.get(reason);
    if (!sources) {
      sources = new Map();
      this.#counts.set(reason, sources);
    }
    const key = sources.has(source) || sources.size < SOURCES_MAX ? source : OTHER_SOURCES;
    sources.set(key, (sources.get(key) ?? 0) + 1);
  }
}

/**
 * Maximum number of duplicate messages that are written to the journal per second, so that a sender
 * cannot flood the journal.
 */
const REPORTS_MAX = 20;
const REPORT_WINDOW_MS = 1000;

export class ReportLimit {
  #sinceMs = Number.NEGATIVE_INFINITY;
  #count = 0;

  /** Counts one occurrence, and returns true if it may be logged within the per-second limit. */
  isDue(nowMs: number): boolean {
    if (nowMs - this.#sinceMs >= REPORT_WINDOW_MS) {
      this.#sinceMs = nowMs;
      this.#count = 0;
    }
    this.#count += 1;
    return this.#count <= REPORTS_MAX;
  }
}
