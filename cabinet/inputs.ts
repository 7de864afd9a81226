/**
 * The inputs of one cabinet: preemption contacts (railway, fire station) and pedestrian push
 * buttons. They work without the rest of the district: the driver reports them directly to the
 * nodes that serve the intersection, and repeats active preemptions when a node connects. An input
 * can have an expiry time, in case it is never cleared.
 */

import type { LampsInput } from '../protocol/cabinet/lamp-driver-lines.ts';
import type { Intersection } from '../protocol/district/district.ts';
import type { DriverClock } from './alarm.ts';

type Told = Omit<LampsInput, 'forMs'>;

export interface InputsOptions {
  readonly intersection: Intersection;
  readonly clock: DriverClock;
  /** Sends an input change to every connected node. */
  readonly tell: (input: Told) => void;
}

export class Inputs {
  readonly #options: InputsOptions;
  /** The expiry timers of the active preemptions, keyed by signal group id. */
  readonly #standing = new Map<string, unknown>();

  constructor(options: InputsOptions) {
    this.#options = options;
  }

  /** Sets or clears an input. Returns an error message if the signal group is unknown. */
  set({ input, group, active, forMs }: LampsInput): string | undefined {
    const { intersection, clock, tell } = this.#options;
    const groups = intersection.groups.map(({ id }) => id);
    if (!groups.includes(group)) {
      return `unknown signal group ${group} at ${intersection.id}; valid groups: ${groups.join(', ')}`;
    }
    const told = { type: 'lamps.input' as const, intersection: intersection.id, input, group };
    if (input === 'preempt') {
      clock.clearTimeout(this.#standing.get(group));
      this.#standing.delete(group);
      const end = () => void this.set({ ...told, active: false });
      if (active) {
        this.#standing.set(group, forMs === undefined ? undefined : clock.setTimeout(end, forMs));
      }
    }
    tell({ ...told, active });
    return undefined;
  }

  /**
   * Returns the active preemptions, for a node that has just connected. Earlier pedestrian calls
   * are not replayed, so pedestrians have to press the button again.
   */
  standing(): Told[] {
    const { intersection } = this.#options;
    return [...this.#standing.keys()].map((group) => ({
      type: 'lamps.input',
      intersection: intersection.id,
      input: 'preempt',
      group,
      active: true,
    }));
  }
}
