/**
 * What lamps showed over a part of the journal. Each call continues where the last one stopped, so
 * that a live diagram reads each line once. For another part of the journal, it starts again.
 */

import type { JournalLine } from '../../../protocol/journal/journal.ts';
import type { Change, Span } from '../../../simulation/traffic/lamp-strip.ts';
import type { History } from '../../model/history.ts';

/** Differences up to this between the time of day and the monotonic clock are corrections of the former. */
const CORRECTION_MS_MAX = 1_000;

type LampLine = Extract<JournalLine, { kind: 'lamps' }>;

export class LampRecording {
  #history: History | undefined;
  #span: Span = { fromMs: 0, toMs: 0 };
  #changes = new Map<string, Change[]>();
  /** The last instant of each intersection on the monotonic clock of its lamps. */
  #steadyMs = new Map<string, number | undefined>();

  /** The changes of each intersection. The first one is what the lamps showed at the beginning. */
  read(history: History, wanted: Span): ReadonlyMap<string, readonly Change[]> {
    // Beyond the end of the journal, lines are still to come, even if that time is shown.
    const span = { fromMs: wanted.fromMs, toMs: Math.min(wanted.toMs, history.lastMs) };
    const { fromMs, toMs } = this.#span;
    const isFurther = span.fromMs >= fromMs && span.toMs >= toMs && span.fromMs <= toMs;
    const goesOn = history === this.#history && isFurther;
    if (!goesOn) this.#begin(history, span);
    // Late lines count from the last instant, which may have been read already.
    this.#add(history, { fromMs: goesOn ? toMs - 1 : span.fromMs, toMs: span.toMs });
    for (const changes of this.#changes.values()) {
      const first = changes.findLastIndex(({ atMs }) => atMs <= span.fromMs);
      if (first > 0) changes.splice(0, first);
    }
    this.#span = span;
    return this.#changes;
  }

  #begin(history: History, { fromMs }: Span): void {
    this.#history = history;
    const { intersections } = history.at(fromMs);
    const atMs = Math.max(fromMs, history.firstMs);
    this.#steadyMs.clear();
    this.#changes = new Map([...intersections].map(([id, { lamps }]) => [id, [{ atMs, lamps }]]));
  }

  #add(history: History, { fromMs, toMs }: Span): void {
    for (const line of history.between(fromMs, toMs)) {
      if (line.kind !== 'lamps') continue;
      const changes = this.#changes.get(line.intersection) ?? [];
      const atMs = this.#instantOf(line, changes.at(-1));
      changes.push({ atMs, lamps: line.lamps });
      this.#changes.set(line.intersection, changes);
    }
  }

  /** So that an amber is as long as it was, though the clock was corrected while it was lit. */
  #instantOf({ intersection, t, nowMs }: LampLine, last: Change | undefined): number {
    const steadyMs = this.#steadyMs.get(intersection);
    this.#steadyMs.set(intersection, nowMs);
    if (!last) return t;
    const atMs = last.atMs + (nowMs ?? Number.NaN) - (steadyMs ?? Number.NaN);
    const isSteady = atMs >= last.atMs && Math.abs(atMs - t) <= CORRECTION_MS_MAX;
    return isSteady ? atMs : Math.max(t, last.atMs);
  }
}
