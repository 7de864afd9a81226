/**
 * Fits the lamps of an intersection to SUMO's steps. SUMO's own controllers round an amber or an
 * intergreen up to whole steps. Sampling alone would round half of them down, and a study would then
 * count the turns that this catches against the control. Such a change therefore waits for one step.
 */
import {
  type GroupTiming,
  timingAfter,
  timingTableOf,
} from '../../../machines/signals/intersection-model/timing-table.ts';
import { isGreen, type Lamp, type Lamps } from '../../../protocol/cabinet/lamp.ts';
import type { Intersection } from '../../../protocol/district/district.ts';

export class StepLamps {
  readonly #timings: ReadonlyMap<string, GroupTiming>;
  /** The last green of each vehicle group that is not green now. */
  readonly #ends = new Map<string, { readonly atMs: number; readonly timing: GroupTiming }>();
  #sampled: Lamps = {};
  #shown: Lamps = {};

  constructor(intersection: Intersection) {
    this.#timings = timingTableOf(intersection).groups;
  }

  /** Returns the lamps for the step that begins at `atMs`. Unchanged lamps keep their identity. */
  show(sampled: Lamps, atMs: number): Lamps {
    if (sampled === this.#shown) return sampled;
    const waiting = Object.entries(sampled).flatMap(([id, lamp]): [string, Lamp][] => {
      const shown = this.#shown[id];
      const isNew = lamp !== this.#sampled[id];
      return shown && isNew && this.#isEarly(id, [shown, lamp], atMs) ? [[id, shown]] : [];
    });
    const lamps = waiting.length > 0 ? { ...sampled, ...Object.fromEntries(waiting) } : sampled;
    for (const [id, timing] of this.#timings) {
      const lamp = this.#shown[id];
      if (isGreen(lamps[id])) this.#ends.delete(id);
      else if (lamp && isGreen(lamp) && !timing.isCrossing)
        this.#ends.set(id, { atMs, timing: timingAfter(timing, { lamp }) });
    }
    [this.#sampled, this.#shown] = [sampled, lamps];
    return lamps;
  }

  #isEarly(id: string, [shown, lamp]: readonly [Lamp, Lamp], atMs: number): boolean {
    const own = this.#ends.get(id);
    if (shown === 'amber' && own && atMs < own.atMs + own.timing.amberMs) return true;
    return (
      isGreen(lamp) &&
      this.#ends.values().some((end) => atMs < end.atMs + (end.timing.intergreensMs.get(id) ?? 0))
    );
  }
}
