/**
 * The inputs of one cabinet: preemption contacts (such as a fire station's) and pedestrian push
 * buttons. They work without the rest of the district: the driver reports them directly to the
 * nodes that serve the intersection, and repeats active preemptions when a node connects. An input
 * can have an expiry time, in case it is never cleared.
 */

import type { LampsInput } from '../protocol/cabinet/lamp-driver-lines.ts';
import type { Intersection } from '../protocol/district/district.ts';
import type { DriverClock } from './host/driver-timer.ts';

type InputChange = Omit<LampsInput, 'forMs'>;

export interface CabinetInputsOptions {
  readonly intersection: Intersection;
  readonly clock: DriverClock;
  /** Sends an input change to every connected node. */
  readonly onChange: (input: InputChange) => void;
}

export class CabinetInputs {
  readonly #options: CabinetInputsOptions;
  /** The expiry timers of the active preemptions, keyed by signal group id. */
  readonly #activePreemptions = new Map<string, unknown>();

  constructor(options: CabinetInputsOptions) {
    this.#options = options;
  }

  /** Sets or clears an input. Returns an error message if the signal group is unknown. */
  set({ input, group, active, forMs }: LampsInput): string | undefined {
    const { intersection, clock, onChange } = this.#options;
    const groups = intersection.groups.map(({ id }) => id);
    if (!groups.includes(group)) {
      return `unknown signal group ${group} at ${intersection.id}; valid groups: ${groups.join(', ')}`;
    }
    const change = { type: 'lamps.input' as const, intersection: intersection.id, input, group };
    if (input === 'preempt') {
      clock.clearTimeout(this.#activePreemptions.get(group));
      this.#activePreemptions.delete(group);
      const expire = () => void this.set({ ...change, active: false });
      if (active) {
        this.#activePreemptions.set(
          group,
          forMs === undefined ? undefined : clock.setTimeout(expire, forMs),
        );
      }
    }
    onChange({ ...change, active });
    return undefined;
  }

  /**
   * Returns the active preemptions, to be sent to a node that has just connected. Earlier
   * pedestrian calls are not replayed, so pedestrians have to press the button again.
   */
  listActive(): InputChange[] {
    const { intersection } = this.#options;
    return [...this.#activePreemptions.keys()].map((group) => ({
      type: 'lamps.input',
      intersection: intersection.id,
      input: 'preempt',
      group,
      active: true,
    }));
  }
}
