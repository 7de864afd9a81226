/**
 * Lamp states, as used by plan validation and the machines. The lamp driver and the safety checker
 * have their own tables, because they must not share code with the components that they check.
 */
import { type Static, Type } from '../schema.ts';

export const lampSchema = Type.Enum(
  ['red', 'redAmber', 'green', 'greenPermissive', 'amber', 'flashingAmber', 'flashingRed', 'dark'],
  {
    title: 'Lamp',
    description:
      'Lamp state of a signal group. For pedestrians, green means walk and amber is the clearance interval.',
  },
);
/**
 * The lamp state of a signal group. For pedestrians, `green` means walk and `amber` is the
 * clearance interval.
 */
export type Lamp = Static<typeof lampSchema>;

/** Lamp states by signal group id. */
export type Lamps = Record<string, Lamp>;

/** Returns true for a protected or permissive green. */
export const isGreen = (lamp: Lamp | undefined): boolean =>
  lamp === 'green' || lamp === 'greenPermissive';

export const isLit = (lamp: Lamp): boolean =>
  lamp === 'green' ||
  lamp === 'greenPermissive' ||
  lamp === 'amber' ||
  lamp === 'redAmber' ||
  lamp === 'flashingAmber';

export const isFlashing = (lamp: Lamp | undefined): boolean =>
  lamp === 'flashingAmber' || lamp === 'flashingRed';
