/**
 * Measures how long road users wait at red: drivers, cyclists and those who want to cross on foot.
 * It is given what really stands on the street, and not what the sensors tell the nodes, so that
 * runs can be compared however much their nodes know.
 *
 * - The longest red: for each signal group the longest uninterrupted time without green while
 *   somebody who needs it stood there.
 * - Waiting in line: whoever stood there at red, saw green come and go, and stands at red again.
 */

import { isGreen, type Lamps } from '../../protocol/cabinet/lamp.ts';

/** Somebody who comes to a signal next. */
export interface Approaching {
  /** The same id in all steps. */
  readonly who: string;
  readonly intersection: string;
  readonly group: string;
  readonly stands: boolean;
}

interface Wait {
  readonly place: string;
  readonly sinceS: number;
  /** How many greens the group had had when its last red was noticed. */
  readonly greens: number;
  readonly reds: number;
}

interface Signal {
  readonly intersection: string;
  readonly group: string;
  readonly isGreen: boolean;
  readonly greens: number;
  /** How long somebody has stood there at red. */
  readonly waitedS: number;
}

export class LongestRed {
  readonly #signals = new Map<string, Signal>();
  #waits: ReadonlyMap<string, Wait> = new Map();
  #nowS = 0;
  longestS = 0;
  /** The signal group with the longest red. */
  place = '';
  /** How many waited in line for longer than one red, and the longest of them. */
  inLine = 0;
  longestInLineS = 0;
  inLinePlace = '';

  /** Takes one step: the lamps shown in it, and everybody near a signal after it. */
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

  /** The wait of somebody who has stood at this red, or at an earlier one of the same signal. */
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
