/**
 * The hardware interface for bulbs, and an in-memory implementation that never fails. The interface
 * switches bulbs and reads back which ones are actually lit. The driver never assumes that a bulb
 * is lit just because it was switched on.
 */
import type { Group, Intersection } from '../../protocol/district/district.ts';
import { type Bulbs, EXTRA_BULBS, type ExtraBulb, extraBulbsOf, switchesFor } from './bulbs.ts';
import { markSimulated } from './simulated-hardware.ts';

/**
 * The bulbs of one intersection. Implement this interface to connect your own hardware, and verify
 * it with `checkHardware`. Hardware with flashing yellow arrows implements
 * `Hardware<'yellowArrow'>` and declares `extraBulbs`.
 */
export interface Hardware<Extra extends ExtraBulb = never> {
  /**
   * Switches all bulbs, in the order returned by `switchesFor`.
   *
   * @param requested - The bulbs to light, keyed by signal group id.
   * @throws If a switch operation fails. Before throwing, the implementation must attempt every
   * operation that stops traffic, and must not light any further bulb that lets traffic proceed.
   */
  light(requested: Bulbs<Extra>): void;
  /**
   * Reads back the state of the bulbs.
   *
   * @returns The bulbs that are actually lit.
   * @throws If the state cannot be read.
   */
  sense(): Bulbs<Extra>;
  /**
   * Sets the output that feeds a hardware watchdog. The driver inverts it every 25 ms, after it has
   * switched the bulbs and read them back. It stops, and latches the intersection, after a failed
   * write or read, a gap of more than 200 ms, or a green or amber that stays lit.
   *
   * @param isHigh - The new level of the output.
   * @throws If the output cannot be switched.
   */
  setWatchdog?(isHigh: boolean): void;
  /**
   * The bulbs beyond red, amber and green that this hardware can switch and read back. A driver
   * does not start if a signal head needs a bulb that is not declared here.
   */
  readonly extraBulbs?: readonly ExtraBulb[];
  /**
   * Paths of existing files that control the outputs, such as the device file of a relay board. A
   * running lamp driver keeps these files open and locked, so that no other driver on this host can
   * switch the same outputs. They also identify the bulbs, whatever the district file calls them.
   */
  readonly files?: readonly string[];
  /**
   * A directory on disk that belongs to these bulbs, whichever user runs the driver. The driver keeps
   * a copy of their latch and their record of orders there. Default: the directory of the program, unless
   * `runLamps` has the option `latch`.
   */
  readonly folder?: string;
}

/** Hardware with or without extra bulbs. */
export type AnyHardware = Hardware<ExtraBulb>;

/** Returns a message for the operator if a signal head needs a bulb that the hardware lacks. */
export const describeMissingBulbs = (
  groups: readonly Group[],
  { extraBulbs = [] }: AnyHardware,
): string | undefined => {
  const first = groups.find((group) =>
    extraBulbsOf(group).some((bulb) => !extraBulbs.includes(bulb)),
  );
  if (!first) return undefined;
  const ids = groups.filter(({ head }) => head === first.head).map(({ id }) => id);
  const name =
    first.head === 'fiveSection'
      ? 'an arrow of the five-section head'
      : 'the flashing yellow arrow';
  return (
    `the hardware has no bulb for ${name} of ${ids.join(', ')}; ` +
    `wire it and declare \`extraBulbs: ['${extraBulbsOf(first).join("', '")}']\``
  );
};

/**
 * Creates an in-memory `Hardware` whose output feedback always matches the commanded state.
 *
 * @param intersection - The intersection whose bulbs to simulate.
 * @returns Hardware that reads back the bulbs that were last switched on.
 */
export function memoryHardware(intersection: Intersection): Hardware;
/** The same hardware, typed with its extra bulbs. */
export function memoryHardware<Extra extends ExtraBulb>(
  intersection: Intersection,
): Hardware<Extra>;
export function memoryHardware({ groups }: Intersection): AnyHardware {
  let lit: Bulbs<ExtraBulb> = {};
  return markSimulated<AnyHardware>({
    extraBulbs: EXTRA_BULBS,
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
  });
}
