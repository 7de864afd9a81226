/** Resolves the intersection ids given on the command line. */
import type { District } from '../../../protocol/district/resolved-district.ts';
import { OperatorError } from '../../files/operator-error.ts';

/**
 * Returns the intersections with the given ids, or all intersections if `ids` is empty. For an
 * unknown id, throws an `OperatorError` that lists the valid ids.
 */
export const selectIntersections = (
  file: string,
  { intersections }: District,
  ids: readonly string[],
) => {
  if (ids.length === 0) return intersections;
  return [...new Set(ids)].map((id) => {
    const found = intersections.find((intersection) => intersection.id === id);
    if (found) return found;
    const known = intersections.map((intersection) => intersection.id).join(', ');
    throw new OperatorError(`${file} has no intersection ${id}; available intersections: ${known}`);
  });
};
