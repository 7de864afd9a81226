/**
 * Recognises intersections with slow stage changes, as when one traffic light controls several
 * junctions and its intergreens include the travel time between them.
 */
import type { Intersection } from '../../protocol/district/district.ts';

/**
 * True if an entry of the intergreen matrix exceeds `limitS`. An intersection with crossings never
 * counts, because there a long intergreen may just span a pedestrian phase.
 */
export const hasSlowChanges = (
  { groups, intergreensS = {} }: Intersection,
  limitS: number,
): boolean =>
  groups.every(({ kind }) => kind !== 'pedestrian') &&
  Object.values(intergreensS).some((row) => Object.values(row).some((seconds) => seconds > limitS));
