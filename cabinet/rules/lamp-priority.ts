/** Maps each lamp state to the priority that it gives to road users, for `conflict-table.ts`. */
import type { Lamp } from '../../protocol/cabinet/lamp.ts';

/**
 * The traffic priority that a lamp state gives to road users: `none` (stop), `protected` (exclusive
 * use of the road) or `yielding` (proceed after giving way). The value `cautious` means that road
 * signs determine priority. It applies while a signal flashes amber or is dark, and during the
 * steady amber that follows.
 */
export type Priority = 'none' | 'cautious' | 'yielding' | 'protected';

/**
 * Maps each lamp state to the priority that it gives to road users. Flashing green and amber are
 * special cases: after a permissive green, traffic must still yield, so the priority also depends
 * on the previous lamp state.
 */
const PRIORITIES: Record<Lamp, Priority> = {
  red: 'none',
  // Traffic is about to start on red-amber, so red-amber is treated like a permissive green in
  // conflict checks.
  redAmber: 'yielding',
  green: 'protected',
  greenPermissive: 'yielding',
  flashingGreen: 'protected',
  amber: 'protected',
  flashingAmber: 'protected',
  flashingRed: 'none',
  dark: 'none',
};

/**
 * Returns the priority (stop, yield or protected) that a lamp state gives to road users. The result
 * can depend on the priority of the preceding lamp state.
 */
export const priorityOf = (lamp: Lamp, previous: Priority = 'none'): Priority =>
  (lamp === 'amber' || lamp === 'flashingGreen') && previous === 'yielding'
    ? 'yielding'
    : PRIORITIES[lamp];
