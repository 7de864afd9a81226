/**
 * Reads one intersection from a district file, for a lamp driver that is running. The code runs in
 * the driver's I/O process, because parsing a large file would delay the lamps.
 */
import { statSync } from 'node:fs';
import { checkDistrict } from '../../../protocol/district/check-district.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import {
  findHazards,
  findRefusedHazards,
  stopsSignals,
} from '../../../protocol/district/hazards.ts';
import { describeUnreviewed, isUnreviewed } from '../../../protocol/district/review-mark.ts';
import { OperatorError } from '../../files/operator-error.ts';
import { parseFile } from './district-file.ts';

/**
 * Validates only the requested intersection. Throws an `OperatorError` if it cannot be used.
 *
 * @param installed - The description that the lamps ran last, if they are real.
 */
export const readIntersection = (
  file: string,
  id: string,
  installed?: Intersection,
): Intersection => {
  // Reading a pipe a second time would block.
  if (statSync(file, { throwIfNoEntry: false })?.isFile() === false)
    throw new OperatorError(`${file} is not a regular file`);
  const { value } = parseFile(file, 'district');
  const { name, timing, intersections } = (value ?? {}) as Record<string, unknown>;
  const own = Array.isArray(intersections) ? intersections.filter((one) => one?.id === id) : [];
  if (own.length === 0) throw new OperatorError(`${file} has no intersection ${id}`);
  const result = checkDistrict({
    name,
    intersections: own,
    ...(timing !== undefined && { timing }),
  });
  const intersection = 'district' in result ? result.district.intersections[0] : undefined;
  if (!('district' in result) || !intersection) {
    const [problem] = 'problems' in result ? result.problems : [];
    throw new OperatorError(`${file}: ${id} is invalid: ${problem?.message}`);
  }
  if (isUnreviewed(intersection)) throw new OperatorError(describeUnreviewed(intersection));
  // A node with an empty store asks for its own file, and a stored log may hold any.
  const [hazard] = installed
    ? findRefusedHazards(intersection, result.district, () => installed)
    : findHazards(intersection, result.district).filter(stopsSignals);
  if (hazard) throw new OperatorError(`${file}: at ${id}, ${hazard.message}`);
  return intersection;
};
