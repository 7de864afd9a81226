/**
 * Finds conflicting movements that have protected greens at the same time. Compatible phases are
 * derived from rings and barriers, so without this check a wrong number in the file would leave a
 * conflict out of the conflict matrix.
 */

import { COMPASS } from '../../import/group-names.ts';
import type { Controller } from './controller.ts';
import { defaultExitOf, HEADINGS, type Movement } from './movements.ts';
import { canOverlap } from './phases.ts';

const POINTS: readonly string[] = COMPASS;

type Path = Pick<Movement, 'node' | 'heading' | 'turn' | 'exit'>;

export interface GreenConflict {
  readonly movements: readonly [Movement, Movement];
  /**
   * Those of the two movements that are turns on the circular green of the through movement. Such a
   * turn has no arrow and must yield by law, which resolves the conflict.
   */
  readonly yielding: readonly Movement[];
}

/**
 * Returns the pairs of movements whose paths cross and whose protected greens can be concurrent.
 */
export const findGreenConflicts = ({ movements, phases }: Controller): GreenConflict[] => {
  const hasCircularGreen = ({ node, heading, turn, protectedBy }: Movement) =>
    turn !== 's' &&
    movements.some(
      (through) =>
        through.turn === 's' &&
        through.node === node &&
        through.heading === heading &&
        `${through.protectedBy}` === `${protectedBy}`,
    );
  return movements.flatMap((one, k) =>
    movements.slice(k + 1).flatMap((other): GreenConflict[] => {
      if (!canOverlap(phases, one.protectedBy, other.protectedBy) || !pathsCross(one, other))
        return [];
      return [{ movements: [one, other], yielding: [one, other].filter(hasCircularGreen) }];
    }),
  );
};

/**
 * True if the paths of two movements cross. Assumes right-hand traffic: going clockwise around the
 * node, each leg's entry comes before its exit.
 */
export const pathsCross = (one: Path, other: Path): boolean => {
  if (one.node !== other.node || one.heading === other.heading) return false;
  const entryOf = ({ heading }: Path) => 3 * POINTS.indexOf(HEADINGS[heading]) - 1;
  const exitOf = (path: Path) => 3 * POINTS.indexOf(path.exit ?? defaultExitOf(path)) + 1;
  const [from, to, otherFrom, otherTo] = [entryOf(one), exitOf(one), entryOf(other), exitOf(other)];
  const positionCount = 3 * POINTS.length;
  const clockwiseDistance = (position: number) => (position - from + positionCount) % positionCount;
  const isBefore = (position: number) => clockwiseDistance(position) < clockwiseDistance(to);
  return otherTo !== to && isBefore(otherFrom) !== isBefore(otherTo);
};
