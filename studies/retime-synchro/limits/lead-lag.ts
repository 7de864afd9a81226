/**
 * Finds the left turns that may lead or lag.
 *
 * A yellow trap needs a permitted left turn whose green ends while the oncoming traffic keeps its
 * own. The order may therefore change only on a side of the barrier where no left turn is permitted,
 * which also holds if an actuated controller skips phases.
 */
import type { Controller } from '../../../formats/synchro/utdf/controller.ts';
import { isLeftTurn, isOncoming } from '../../../formats/synchro/utdf/movements.ts';
import type { Phase } from '../../../machines/signals/timing-search/model/search-input.ts';
import type { PhasePair, Rings } from '../../../machines/signals/timing-search/search/rings.ts';

/** Returns each such left turn's phase with the other phase of its ring, grouped by barrier. */
export const findSwappablePairs = (
  { nodes, movements, referencePhases }: Controller,
  { phases, barriers }: Rings,
): PhasePair[][] => {
  // At an interchange, the order of the phases clears the street between the nodes.
  if (nodes.length > 1) return [];
  const lefts = movements.filter(isLeftTurn);
  const isArrow = ({ number, walkS }: Phase) => {
    const own = movements.filter(({ protectedBy }) => protectedBy.includes(number));
    const isTurnOnly = own.some(isLeftTurn) && own.every(({ turn }) => turn !== 's');
    return isTurnOnly && walkS === 0 && !referencePhases.includes(number);
  };
  const permitsLeft = ({ number }: Phase) =>
    lefts.some(
      (left) =>
        left.permittedBy.includes(number) ||
        // Some files list the permitted turn from a shared lane as protected.
        (left.protectedBy.includes(number) &&
          movements.some((one) => one.turn === 's' && one.protectedBy.includes(number)) &&
          movements.some((one) => isOncoming(left, one))),
    );
  const select = (indices: readonly number[]) => indices.flatMap((k) => phases[k] ?? []);
  const isProtectedOnly = ({ number }: Phase) =>
    lefts.every((left) => !left.protectedBy.includes(number) || left.permittedBy.length === 0);
  return barriers
    .filter((rings) =>
      select(rings.flat()).every((one) => !permitsLeft(one) && isProtectedOnly(one)),
    )
    .map((rings) =>
      rings.flatMap((ring): PhasePair[] => {
        const [a = 0, b = 0] = ring;
        return ring.length === 2 && select(ring).filter(isArrow).length === 1 ? [[a, b]] : [];
      }),
    )
    .filter(({ length }) => length > 0);
};
