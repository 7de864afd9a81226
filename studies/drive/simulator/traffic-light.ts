/**
 * Controls one traffic light in SUMO. It applies the lamp states from a lamp driver and reports a
 * fault if SUMO shows a different state.
 *
 * It works with lamp states rather than the individual bulbs of `cabinet/hardware/hardware.ts`,
 * because SUMO has its own states for permissive green and flashing, and samples them once per
 * step. A bulb that flashes between steps would appear to be always on or always off.
 */

import { type MatchedLight, toStateString } from '../../../formats/sumo/signal-heads.ts';
import { type Command, setTrafficLight } from '../../../formats/sumo/traci/commands.ts';
import type { Lamps } from '../../../protocol/cabinet/lamp.ts';

export class SumoTrafficLight {
  readonly light: string;
  readonly #heads: MatchedLight['heads'];
  readonly #completeState: MatchedLight['completeState'];
  /** The desired state string. Undefined while SUMO's own program is running. */
  #desiredState: string | undefined;
  /** The state string that was last sent to SUMO. */
  #sentState: string | undefined;
  #fault: string | undefined;

  constructor({ light, heads, completeState }: MatchedLight) {
    this.light = light;
    this.#heads = heads;
    this.#completeState = completeState;
  }

  /** Sets the lamp states for the next step. Omitted signal groups are red. */
  show(lamps: Lamps): void {
    const state = toStateString(this.#heads, lamps, this.#desiredState);
    this.#desiredState = this.#completeState?.(state) ?? state;
  }

  /** Describes the state mismatch found after the last step, if any. */
  get fault(): string | undefined {
    return this.#fault;
  }

  /** Returns the TraCI commands to send before the next step. */
  commands(): Command<undefined>[] {
    if (this.#desiredState === undefined || this.#desiredState === this.#sentState) return [];
    this.#sentState = this.#desiredState;
    return [setTrafficLight(this.light, 'state', this.#desiredState)];
  }

  /**
   * Checks the state that SUMO reports after a step. On a mismatch, the desired state is sent
   * again.
   */
  checkState(state: string | undefined): void {
    this.#fault = undefined;
    if (this.#sentState === undefined || state === this.#sentState) return;
    this.#fault = `SUMO shows ${state ?? 'no state'} at ${this.light}, but was set to ${this.#sentState}`;
    this.#sentState = undefined;
  }
}
