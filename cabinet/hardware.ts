/**
 * The hardware interface for bulbs, and an in-memory implementation that never fails. The interface
 * switches bulbs and reads back which ones are actually lit. The driver never assumes that a bulb
 * is lit just because it was switched on.
 */
import type { Intersection } from '../protocol/district/district.ts';
import { type Bulbs, switchesFor } from './bulbs.ts';

/**
 * The bulbs of one intersection. Implement this interface to connect your own hardware, and verify
 * it with `checkHardware`.
 */
export interface Hardware {
  /**
   * Switches all bulbs, in the order returned by `switchesFor`.
   *
   * @param requested - The bulbs to light, keyed by signal group id.
   * @throws If a switch operation fails. Before throwing, the implementation must attempt every
   * operation that stops traffic, and must not light any further bulb that lets traffic proceed.
   */
  light(requested: Bulbs): void;
  /**
   * Reads back the state of the bulbs.
   *
   * @returns The bulbs that are actually lit.
   * @throws If the state cannot be read.
   */
  sense(): Bulbs;
  /**
   * Paths of existing files that control the outputs, such as the device file of a relay board. A
   * running lamp driver keeps these files open and locked, so that no other driver on this host can
   * switch the same outputs.
   */
  readonly files?: readonly string[];
}

/**
 * Creates an in-memory `Hardware` whose output feedback always matches the commanded state.
 *
 * @param intersection - The intersection whose bulbs to simulate.
 * @returns Hardware that reads back the bulbs that were last switched on.
 */
export const memoryHardware = ({ groups }: Intersection): Hardware => {
  let lit: Bulbs = {};
  return {
    light: (requested) => {
      const on = switchesFor(groups, requested).filter(({ isOn }) => isOn);
      lit = Object.fromEntries(
        groups.map(({ id }) => [
          id,
          on.filter(({ group }) => group === id).map(({ bulb }) => bulb),
        ]),
      );
    },
    sense: () => lit,
  };
};
