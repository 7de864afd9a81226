/**
 * Lists the turns that run on a circular green and meet traffic of a concurrent phase. The
 * controller does not separate them, so they are no conflict, but the file must say so.
 */
import type { NumberedIntersection } from '../../../protocol/district/district.ts';
import { type GroupPair, hasPair } from '../../../protocol/district/signal-rules.ts';
import { pathsCross } from '../utdf/green-conflicts.ts';
import { isLeftTurn, type Movement } from '../utdf/movements.ts';
import type { PhasedGroup } from './signal-groups.ts';

/** A left turn has an arrow if it is protected and its signal group has no other movement. */
const yieldsTo = (turn: Movement, { movements }: PhasedGroup, other: Movement): boolean => {
  const isMerge =
    turn.node === other.node && turn.heading !== other.heading && turn.to === other.to;
  if (!isLeftTurn(turn)) return turn.turn === 'r' && isMerge && isLeftTurn(other);
  const hasArrow = turn.protectedBy.length > 0 && movements.every(isLeftTurn);
  return !hasArrow && (isMerge || pathsCross(turn, other));
};

export const findYieldsByLaw = (
  lamps: readonly PhasedGroup[],
  conflicts: readonly GroupPair[],
): Pick<NumberedIntersection, 'yieldsByLaw'> => {
  const yieldsByLaw = lamps.flatMap((turn) =>
    lamps.flatMap((other): [string, string][] => {
      const [a, b] = [turn.group.id, other.group.id];
      if (hasPair(conflicts, a, b) || hasPair(conflicts, b, a)) return [];
      const yields = turn.movements.some((one) =>
        other.movements.some((to) => yieldsTo(one, turn, to)),
      );
      return yields ? [[a, b]] : [];
    }),
  );
  return yieldsByLaw.length > 0 ? { yieldsByLaw } : {};
};
