/** The codes with which a leader refuses a command, in `replica.answer`. */

/** The node that asks for admission lacks a required feature (`required-features.ts`). */
export const NODE_OUTDATED = 'nodeOutdated';

/**
 * The node that asks for admission is retired, or its registration contradicts the roster. It keeps
 * following the log, from which it learns what the cluster has agreed on.
 */
export const ROSTER_DIFFERS = 'rosterDiffers';
