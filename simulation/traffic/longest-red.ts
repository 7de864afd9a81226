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
export interface RoadUser {
  /** Id of the road user, which is stable across steps. */
  readonly id: string;
  readonly intersection: string;
  readonly group: string;
  readonly isStopped: boolean;
}

interface Wait {
  readonly signalKey: string;
  readonly sinceS: number;
  /**
   * The number of greens that the signal group had shown when this road user last waited at red. A
   * higher count later means that the road user has missed a green.
   */
  readonly greens: number;
  readonly reds: number;
}

interface Signal {
  readonly intersection: string;
  readonly group: string;
  readonly isGreen: boolean;
  readonly greens: number;
  /** How long at least one road user has been waiting during the current red interval. */
  readonly waitedS: number;
}

export class RedWaitTracker {
  readonly #signals = new Map<string, Signal>();
  #waits: ReadonlyMap<string, Wait> = new Map();
  #nowS = 0;
  longestS = 0;
  /** The intersection and signal group at which the longest red occurred. */
  place = '';
  /**
   * The number of road users who had to wait through more than one red interval (a cycle failure),
   * with the duration and location of the longest such delay.
   */
  inLine = 0;
  longestInLineS = 0;
  longestInLineAt = '';

  /**
   * Records one simulation step, given the lamp states during the step and the road users who are
   * near a signal at its end.
   */
  observe(
    roadUsers: readonly RoadUser[],
    lampsOf: (intersection: string) => Lamps,
    stepS: number,
  ): void {
    this.#nowS += stepS;
    const occupiedSignals = new Set<string>();
    for (const { intersection, group, isStopped } of roadUsers) {
      const signalKey = `${intersection} ${group}`;
      if (isStopped) occupiedSignals.add(signalKey);
      if (this.#signals.has(signalKey)) continue;
      this.#signals.set(signalKey, { intersection, group, isGreen: false, greens: 0, waitedS: 0 });
    }
    for (const [signalKey, before] of this.#signals) {
      const isLit = isGreen(lampsOf(before.intersection)[before.group]);
      const greens = before.greens + (isLit && !before.isGreen ? 1 : 0);
      const waitedS = !isLit && occupiedSignals.has(signalKey) ? before.waitedS + stepS : 0;
      this.#signals.set(signalKey, { ...before, isGreen: isLit, greens, waitedS });
      if (waitedS <= this.longestS) continue;
      this.longestS = waitedS;
      this.place = signalKey;
    }
    this.#waits = new Map(roadUsers.flatMap((roadUser) => this.#updateWait(roadUser, stepS)));
  }

  /**
   * Updates the waiting time of a road user who is stopped at a red signal, or who already stopped
   * at the same signal in an earlier cycle.
   */
  #updateWait({ id, intersection, group, isStopped }: RoadUser, stepS: number): [string, Wait][] {
    const signalKey = `${intersection} ${group}`;
    const { isGreen: isLit, greens } = this.#signals.get(signalKey) as Signal;
    const previous = this.#waits.get(id);
    const before = previous?.signalKey === signalKey ? previous : undefined;
    if (!isStopped || isLit) return before ? [[id, before]] : [];
    if (!before) return [[id, { signalKey, sinceS: this.#nowS - stepS, greens, reds: 1 }]];
    const reds = before.reds + (greens > before.greens ? 1 : 0);
    if (reds > 1) {
      if (before.reds === 1) this.inLine += 1;
      const waitedS = this.#nowS - before.sinceS;
      if (waitedS > this.longestInLineS) {
        this.longestInLineS = waitedS;
        this.longestInLineAt = signalKey;
      }
    }
    return [[id, { ...before, greens, reds }]];
  }
}
