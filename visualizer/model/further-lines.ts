/**
 * Reads a moving part of a journal line by line, for drawings that go on with time. Each call gives
 * the lines since the last one, or all of the part when it begins anew.
 */
import type { JournalLine } from '../../protocol/journal/journal.ts';
import type { History } from './history.ts';

interface Span {
  readonly fromMs: number;
  readonly toMs: number;
}

interface Further {
  /** What was read before does not count any more. */
  readonly isAnew: boolean;
  readonly lines: readonly JournalLine[];
}

export class FurtherLines {
  #about: readonly unknown[] = [];
  #span: Span = { fromMs: 0, toMs: 0 };

  /** Begins anew for another history, when anything in `about` is another, and after a jump in time. */
  read(history: History, about: readonly unknown[], wanted: Span): Further {
    // Beyond the end of the journal, lines are still to come.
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
