/**
 * Reads a sliding time window of a journal incrementally, for charts that scroll with time. Each
 * call returns the lines added since the previous call, or the whole window after a reset.
 */
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import type { History } from './history.ts';

interface Span {
  readonly fromMs: number;
  readonly toMs: number;
}

interface ReadResult {
  /** True if the caller must discard the results of earlier reads. */
  readonly isReset: boolean;
  readonly lines: readonly JournalLine[];
}

export class IncrementalReader {
  #dependencies: readonly unknown[] = [];
  #span: Span = { fromMs: 0, toMs: 0 };
  /** The number of lines read from the last millisecond of the window, to which more can be added. */
  #lastCount = 0;

  /**
   * Returns the journal lines that have entered the time window since the previous call. The whole
   * window is read again if the history object or any element of `dependencies` has changed, or
   * after a seek.
   */
  read(history: History, dependencies: readonly unknown[], requested: Span): ReadResult {
    // Clamp the window to the end of the journal, because later lines have not arrived yet.
    const span = { fromMs: requested.fromMs, toMs: Math.min(requested.toMs, history.lastMs) };
    const { fromMs, toMs } = this.#span;
    const keys = [history, ...dependencies];
    const isSame =
      keys.length === this.#dependencies.length &&
      keys.every((key, k) => key === this.#dependencies[k]);
    const isContinuation =
      isSame && span.fromMs >= fromMs && span.toMs >= toMs && span.fromMs <= toMs;
    this.#dependencies = keys;
    this.#span = span;
    const lines = isContinuation
      ? history.between(toMs - 1, span.toMs).slice(this.#lastCount)
      : history.between(span.fromMs, span.toMs);
    this.#lastCount = history.between(span.toMs - 1, span.toMs).length;
    return { isReset: !isContinuation, lines };
  }
}
