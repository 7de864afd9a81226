/**
 * Defines how a lamp driver reports a latch in the `refused` field of `lamps.answer`. The line
 * cannot carry an error code, because its schema is closed: deployed nodes drop any line that has
 * an unknown field.
 */

/** Protocol constant: do not reword. The cause of the latch follows this prefix. */
export const LATCHED_PREFIX = 'latched to flashing: ';

/**
 * Returns the error code `latched` if the rejection reason in a `lamps.answer` reports a latch,
 * otherwise undefined.
 */
export const parseRefusalCode = (refused: string): 'latched' | undefined =>
  refused.startsWith(LATCHED_PREFIX) ? 'latched' : undefined;
