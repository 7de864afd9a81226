/**
 * The lamps of one traffic light in SUMO. It takes the lamps that a lamp driver shows, and reports
 * what SUMO does not show of them.
 *
 * It handles lamps and not the bulbs of `cabinet/hardware.ts`: SUMO has its own states for a
 * permissive green and for flashing, and reads them once a step. Bulbs that are switched on and off
 * in between would seem to be always on or always off.
 */
import type { Lamps } from '../../protocol/cabinet/lamp.ts';
import { type MatchedLight, stateOf } from './signal-heads.ts';
import { type Command, setTrafficLight } from './traci/commands.ts';

export class Lantern {
  readonly light: string;
  readonly #heads: MatchedLight['heads'];
  /** The state to show; undefined while SUMO’s own program runs. */
  #wanted: string | undefined;
  /** The state that was last sent to SUMO. */
  #told: string | undefined;
  #fault: string | undefined;

  constructor({ light, heads }: MatchedLight) {
    this.light = light;
    this.#heads = heads;
  }

  /** Shows these lamps from the next step on. A group that is left out shows red. */
  show(lamps: Lamps): void {
    this.#wanted = stateOf(this.#heads, lamps);
  }

  /** What was wrong after the last step. */
  get fault(): string | undefined {
    return this.#fault;
  }

  /** The commands for SUMO before the next step. */
  commands(): Command<undefined>[] {
    if (this.#wanted === undefined || this.#wanted === this.#told) return [];
    this.#told = this.#wanted;
    return [setTrafficLight(this.light, 'state', this.#wanted)];
  }

  /** Takes the state that SUMO shows after a step. A state that differs is sent again. */
  see(state: string | undefined): void {
    this.#fault = undefined;
    if (this.#told === undefined || state === this.#told) return;
    this.#fault = `SUMO shows ${state ?? 'nothing'} at ${this.light}, but was told ${this.#told}`;
    this.#told = undefined;
  }
}
