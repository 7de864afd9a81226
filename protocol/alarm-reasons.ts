/**
 * Compares the reasons of alarms that have no code for their cause: those in old journals, and
 * those that an application raises through `node.alarms`.
 */

/** A number with its optional unit of time. Digits in an id or an address are not matched. */
const FIGURE = /(?<![\w.:-])\d+(?:\.\d+)?(?![\w-]|[.:]\d)(?: (?:ms|s|min|h|d)\b)?/g;

export const differOnlyInFigures = (reason = '', other = ''): boolean =>
  reason.replace(FIGURE, '') === other.replace(FIGURE, '');
