/**
 * Defines how a lamp driver reports a latched fault in the `refused` field of `lamps.answer`. An
 * error code field cannot be added to that message, because deployed nodes drop any message that
 * has an unknown field.
 */

/**
 * Prefix of the rejection reason that a latched driver sends, followed by the cause of the fault.
 * Protocol constant: do not reword.
 */
export const LATCHED_PREFIX = 'latched to flashing: ';

/**
 * Returns the error code `latched` if the rejection reason in a `lamps.answer` states that the lamp
 * driver is latched after a fault. Otherwise returns undefined.
 */
export const parseRefusalCode = (refused: string): 'latched' | undefined =>
  refused.startsWith(LATCHED_PREFIX) ? 'latched' : undefined;
