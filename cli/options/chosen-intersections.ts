/** The intersections that a command line names. */
import type { District } from '../../protocol/district/whole-district.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';

/**
 * The intersections with these ids, or all if none is named. Throws an `OperatorError` that lists
 * the existing ones.
 */
export const chosenIntersections = (
  file: string,
  { intersections }: District,
  ids: readonly string[],
) => {
  if (ids.length === 0) return intersections;
  return [...new Set(ids)].map((id) => {
    const found = intersections.find((intersection) => intersection.id === id);
    if (found) return found;
    const known = intersections.map((intersection) => intersection.id).join(', ');
    throw new OperatorError(`${file} has no intersection ${id}; it has ${known}`);
  });
};
