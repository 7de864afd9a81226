/**
 * Keeps unreviewed intersections away from real bulbs. All hardware counts as real, except the very
 * objects that `memoryHardware` returns: a copy of one may have been given real outputs.
 */
import type { Intersection } from '../../protocol/district/district.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { describeUnreviewed, isUnreviewed } from '../../protocol/district/review-mark.ts';
import { CabinetError } from '../host/address.ts';
import { isReal } from './simulated-hardware.ts';

/** Throws a `CabinetError` if the intersection is unreviewed. */
export const assertReviewed = (intersection: Intersection, district?: District): void => {
  if (isUnreviewed(intersection, district))
    throw new CabinetError(describeUnreviewed(intersection));
};

/** Returns why the hardware may not show the signals of the intersection, if it may not. */
export const findReviewProblem = (
  intersection: Pick<Intersection, 'groups'> & { readonly id?: string },
  hardware: object,
): string | undefined =>
  isUnreviewed(intersection) && isReal(hardware) ? describeUnreviewed(intersection) : undefined;
