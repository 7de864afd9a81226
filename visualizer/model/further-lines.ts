/**
 * Reads a sliding time window of a journal incrementally, for charts that scroll with time. Each
 * call returns the lines added since the previous call, or the whole window after a reset.
 */
import type { JournalLine } from '../../protocol/journal/journal.ts';
import type { History } from './history.ts';

interface Span {
  readonly fromMs: number;
  readonly toMs: number;
}

interface Further {
  /** True if the caller must discard the results of earlier reads. */
  readonly isAnew: boolean;
  readonly lines: readonly JournalLine[];
}

export class FurtherLines {
  #about: readonly unknown[] = [];
  #span: Span = { fromMs: 0, toMs: 0 };

  /**
   * Returns the new lines in the window. The reader resets if the history or any element of
   * `dependencies` has changed, or if the window has jumped in time.
   */
  read(history: History, about: readonly unknown[], wanted: Span): Further {
    // Clamp the window to the end of the journal, because later lines have not arrived yet.
    const span = { fromMs: wanted.fromMs, toMs: Math.min(wanted.toMs, history.lastMs) };
    const { fromMs, toMs } = this.#span;
    const all = [history, ...about];
    const isSame =
      all.length === this.#about.length && all.every((one, k) => one === this.#about[k]);
    const goesOn = isSame && span.fromMs >= fromMs && span.toMs >= toMs && span.fromMs <= toMs;
    this.#about = all;
    this.#span = span;
    return { isAnew: !goesOn, lines: history.between(goesOn ? toMs : span.fromMs, span.toMs) };
  }
}
