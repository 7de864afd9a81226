/**
 * Collects the lamp changes in a time range of the journal. Each call resumes where the previous
 * one stopped, so a live diagram reads each line only once. A request for a different range starts
 * from scratch.
 */

import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import type { LampChange, TimeRange } from '../../../simulation/traffic/lamp-strip.ts';
import type { History } from '../../model/history.ts';

/**
 * The time of a lamp change is computed from the monotonic clock, so that small wall clock
 * adjustments do not distort durations. If the result differs from the change's wall clock
 * timestamp by more than this limit, the wall clock timestamp is used instead.
 */
const MAX_CLOCK_CORRECTION_MS = 1_000;

type LampLine = Extract<JournalLine, { kind: 'lamps' }>;

export class LampRecording {
  #history: History | undefined;
  #span: TimeRange = { fromMs: 0, toMs: 0 };
  #changes = new Map<string, LampChange[]>();
  /** The monotonic timestamp of the last lamp change at each intersection. */
  #monotonicMs = new Map<string, number | undefined>();

  /**
   * Returns the lamp changes by intersection. The first entry is the state at the start of the
   * range.
   */
  read(history: History, requested: TimeRange): ReadonlyMap<string, readonly LampChange[]> {
    // Clamp the range to the end of the journal, because lines for later times may still arrive.
    const span = { fromMs: requested.fromMs, toMs: Math.min(requested.toMs, history.lastMs) };
    const { fromMs, toMs } = this.#span;
    const extendsPrevious = span.fromMs >= fromMs && span.toMs >= toMs && span.fromMs <= toMs;
    const canResume = history === this.#history && extendsPrevious;
    if (!canResume) this.#reset(history, span);
    // Re-read the journal lines that have the last timestamp. Lines that have arrived out of order
    // since the previous call were assigned that same timestamp.
    this.#add(history, { fromMs: canResume ? toMs - 1 : span.fromMs, toMs: span.toMs });
    for (const changes of this.#changes.values()) {
      const first = changes.findLastIndex(({ atMs }) => atMs <= span.fromMs);
      if (first > 0) changes.splice(0, first);
    }
    this.#span = span;
    return this.#changes;
  }

  #reset(history: History, { fromMs }: TimeRange): void {
    this.#history = history;
    const { intersections } = history.at(fromMs);
    const atMs = Math.max(fromMs, history.firstMs);
    this.#monotonicMs.clear();
    this.#changes = new Map([...intersections].map(([id, { lamps }]) => [id, [{ atMs, lamps }]]));
  }

  #add(history: History, { fromMs, toMs }: TimeRange): void {
    for (const line of history.between(fromMs, toMs)) {
      if (line.kind !== 'lamps') continue;
      const changes = this.#changes.get(line.intersection) ?? [];
      const atMs = this.#computeChangeTime(line, changes.at(-1));
      changes.push({ atMs, lamps: line.lamps });
      this.#changes.set(line.intersection, changes);
    }
  }

  /**
   * Returns the time of a lamp change, based on the monotonic clock where possible. An amber
   * interval then keeps its true duration even if the wall clock was corrected during it.
   */
  #computeChangeTime({ intersection, t, nowMs }: LampLine, last: LampChange | undefined): number {
    const previousMonotonicMs = this.#monotonicMs.get(intersection);
    this.#monotonicMs.set(intersection, nowMs);
    if (!last) return t;
    const atMs = last.atMs + (nowMs ?? Number.NaN) - (previousMonotonicMs ?? Number.NaN);
    const isConsistent = atMs >= last.atMs && Math.abs(atMs - t) <= MAX_CLOCK_CORRECTION_MS;
    return isConsistent ? atMs : Math.max(t, last.atMs);
  }
}
