/**
 * Finds conflicting movements that have protected greens at the same time. Compatible phases are
 * derived from rings and barriers, so without this check a wrong number in the file would leave a
 * conflict out of the conflict matrix.
 */

import { COMPASS } from '../../runtime/import/group-names.ts';
import { type Controller, HEADINGS, type Movement } from './controllers.ts';
import { exitOf, runTogether } from './signal-groups.ts';

const POINTS: readonly string[] = COMPASS;

export interface Crossing {
  readonly movements: readonly [Movement, Movement];
  /**
   * True if one movement turns on the circular green of its through traffic, and so must yield by
   * law.
   */
  readonly isSettled: boolean;
}

/**
 * Returns the pairs of movements whose paths cross and whose protected greens can be concurrent.
 */
export const crossingGreens = ({ movements, phases }: Controller): Crossing[] => {
  const running = ({ protectedBy }: Movement) =>
    phases.filter(({ number }) => protectedBy.includes(number));
  const hasRoundGreen = ({ node, heading, turn, protectedBy }: Movement) =>
    turn !== 's' &&
    movements.some(
      (ahead) =>
        ahead.turn === 's' &&
        ahead.node === node &&
        ahead.heading === heading &&
        `${ahead.protectedBy}` === `${protectedBy}`,
    );
  return movements.flatMap((one, k) =>
    movements.slice(k + 1).flatMap((other): Crossing[] => {
      const isTogether = running(one).some((a) => running(other).some((b) => runTogether(a, b)));
      if (!isTogether || !doCross(one, other)) return [];
      return [{ movements: [one, other], isSettled: hasRoundGreen(one) || hasRoundGreen(other) }];
    }),
  );
};

/**
 * True if the paths of two movements cross. Assumes right-hand traffic: going clockwise around the
 * node, each leg's entry comes before its exit.
 */
const doCross = (one: Movement, other: Movement): boolean => {
  if (one.node !== other.node || one.heading === other.heading) return false;
  const [from, to, otherFrom, otherTo] = [one, other].flatMap((movement) => [
    3 * POINTS.indexOf(HEADINGS[movement.heading]) - 1,
    3 * POINTS.indexOf(movement.exit ?? exitOf(movement)) + 1,
  ]) as [number, number, number, number];
  const around = 3 * POINTS.length;
  const after = (place: number) => (place - from + around) % around;
  const isBefore = (place: number) => after(place) < after(to);
  return otherTo !== to && isBefore(otherFrom) !== isBefore(otherTo);
};
