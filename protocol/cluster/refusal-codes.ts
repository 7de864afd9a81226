/** The codes with which a leader refuses a command, in `replica.answer`. */

/** The overrides that a conditional order displaces have changed, so its client sends it again. */
export const ORDERS_CHANGED = 'ordersChanged';

/** The node that asks for admission lacks a required feature (`features.ts`). */
export const NODE_OUTDATED = 'nodeOutdated';

/**
 * The node that asks for admission is retired, or the district describes its intersection otherwise.
 * It keeps following the log, from which it learns what the district has agreed on.
 */
export const ROSTER_DIFFERS = 'rosterDiffers';
