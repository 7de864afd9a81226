/**
 * Measures how long drivers, cyclists and pedestrians wait at red. The input is the simulator's
 * ground truth, not the nodes' sensor readings, so runs with different sensors are comparable.
 *
 * - Longest red: the longest uninterrupted time for which a signal group was not green while a road
 *   user was waiting at it.
 * - Waiting in line (cycle failure): a road user waits at red, does not get through on the next
 *   green, and waits at red again.
 */

import { isGreen, type Lamps } from '../../protocol/cabinet/lamp.ts';

/** A road user and the next signal group on their route. */
export interface Approaching {
  /** Id of the road user, which is stable across steps. */
  readonly who: string;
  readonly intersection: string;
  readonly group: string;
  readonly stands: boolean;
}

interface Wait {
  readonly place: string;
  readonly sinceS: number;
  /** Number of greens that the signal group had shown when the road user last waited at its red. */
  readonly greens: number;
  readonly reds: number;
}

interface Signal {
  readonly intersection: string;
  readonly group: string;
  readonly isGreen: boolean;
  readonly greens: number;
  /** Duration of the current red for which at least one road user has been waiting. */
  readonly waitedS: number;
}

export class LongestRed {
  readonly #signals = new Map<string, Signal>();
  #waits: ReadonlyMap<string, Wait> = new Map();
  #nowS = 0;
  longestS = 0;
  /** The intersection and signal group at which the longest red occurred. */
  place = '';
  /**
   * Number of road users who waited through more than one red, with the duration and location of
   * the longest such wait.
   */
  inLine = 0;
  longestInLineS = 0;
  inLinePlace = '';

  /**
   * Records one simulation step, given the lamp states during the step and the road users near a
   * signal after it.
   */
  observe(
    present: readonly Approaching[],
    lampsOf: (intersection: string) => Lamps,
    stepS: number,
  ): void {
    this.#nowS += stepS;
    const stood = new Set<string>();
    for (const { intersection, group, stands } of present) {
      const place = `${intersection} ${group}`;
      if (stands) stood.add(place);
      if (this.#signals.has(place)) continue;
      this.#signals.set(place, { intersection, group, isGreen: false, greens: 0, waitedS: 0 });
    }
    for (const [place, before] of this.#signals) {
      const isLit = isGreen(lampsOf(before.intersection)[before.group]);
      const greens = before.greens + (isLit && !before.isGreen ? 1 : 0);
      const waitedS = !isLit && stood.has(place) ? before.waitedS + stepS : 0;
      this.#signals.set(place, { ...before, isGreen: isLit, greens, waitedS });
      if (waitedS <= this.longestS) continue;
      this.longestS = waitedS;
      this.place = place;
    }
    this.#waits = new Map(present.flatMap((one) => this.#waitOf(one, stepS)));
  }

  /**
   * Updates the wait of a road user who is stopped at red, or who stopped at an earlier red of the
   * same signal group.
   */
  #waitOf({ who, intersection, group, stands }: Approaching, stepS: number): [string, Wait][] {
    const place = `${intersection} ${group}`;
    const { isGreen: isLit, greens } = this.#signals.get(place) as Signal;
    const known = this.#waits.get(who);
    const before = known?.place === place ? known : undefined;
    if (!stands || isLit) return before ? [[who, before]] : [];
    if (!before) return [[who, { place, sinceS: this.#nowS - stepS, greens, reds: 1 }]];
    const reds = before.reds + (greens > before.greens ? 1 : 0);
    if (reds > 1) {
      if (before.reds === 1) this.inLine += 1;
      const waitedS = this.#nowS - before.sinceS;
      if (waitedS > this.longestInLineS) {
        this.longestInLineS = waitedS;
        this.inLinePlace = place;
      }
    }
    return [[who, { ...before, greens, reds }]];
  }
}
