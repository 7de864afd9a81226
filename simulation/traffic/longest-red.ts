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
  readonly signal: Signal;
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
  isGreen: boolean;
  greens: number;
  /** How long at least one road user has been waiting during the current red interval. */
  waitedS: number;
}

export class RedWaitTracker {
  readonly #signals: Signal[] = [];
  readonly #byIntersection = new Map<string, Map<string, Signal>>();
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
    const occupied = new Set<Signal>();
    for (const roadUser of roadUsers) {
      const signal = this.#signalOf(roadUser);
      if (roadUser.isStopped) occupied.add(signal);
    }
    for (const signal of this.#signals) {
      const isLit = isGreen(lampsOf(signal.intersection)[signal.group]);
      if (isLit && !signal.isGreen) signal.greens += 1;
      signal.isGreen = isLit;
      signal.waitedS = !isLit && occupied.has(signal) ? signal.waitedS + stepS : 0;
      if (signal.waitedS <= this.longestS) continue;
      this.longestS = signal.waitedS;
      this.place = formatSignal(signal);
    }
    const waits = new Map<string, Wait>();
    for (const roadUser of roadUsers) {
      const wait = this.#updateWait(roadUser, stepS);
      if (wait) waits.set(roadUser.id, wait);
    }
    this.#waits = waits;
  }

  /** Returns a road user's signal, which is tracked from its first use. */
  #signalOf({ intersection, group }: RoadUser): Signal {
    const groups = this.#byIntersection.get(intersection) ?? new Map<string, Signal>();
    const known = groups.get(group);
    if (known) return known;
    const signal = { intersection, group, isGreen: false, greens: 0, waitedS: 0 };
    this.#byIntersection.set(intersection, groups.set(group, signal));
    this.#signals.push(signal);
    return signal;
  }

  /**
   * Updates the waiting time of a road user who is stopped at a red signal, or who already stopped
   * at the same signal in an earlier cycle.
   */
  #updateWait(roadUser: RoadUser, stepS: number): Wait | undefined {
    const signal = this.#signalOf(roadUser);
    const { greens } = signal;
    const previous = this.#waits.get(roadUser.id);
    const before = previous?.signal === signal ? previous : undefined;
    if (!roadUser.isStopped || signal.isGreen) return before;
    if (!before) return { signal, sinceS: this.#nowS - stepS, greens, reds: 1 };
    const reds = before.reds + (greens > before.greens ? 1 : 0);
    if (reds > 1) {
      if (before.reds === 1) this.inLine += 1;
      const waitedS = this.#nowS - before.sinceS;
      if (waitedS > this.longestInLineS) {
        this.longestInLineS = waitedS;
        this.longestInLineAt = formatSignal(signal);
      }
    }
    return { signal, sinceS: before.sinceS, greens, reds };
  }
}

const formatSignal = ({ intersection, group }: Signal): string => `${intersection} ${group}`;
