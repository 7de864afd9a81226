/**
 * Keeps unreviewed intersections away from real bulbs. All hardware counts as real, except the very
 * objects that `memoryHardware` returns: a copy of one may have been given real outputs.
 */
import type { Intersection } from '../../protocol/district/district.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { describeUnreviewed, isUnreviewed } from '../../protocol/district/review-mark.ts';
import { CabinetError } from '../host/address.ts';
import { isSimulated } from './simulated-hardware.ts';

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
  isUnreviewed(intersection) && !isSimulated(hardware)
    ? describeUnreviewed(intersection)
    : undefined;

/** Wraps a source of hardware, so that it throws instead of returning real unreviewed hardware. */
export const requireReview =
  <H extends object>(
    hardwareOf: (intersection: Intersection) => H | undefined,
    district: District,
  ) =>
  (intersection: Intersection): H | undefined => {
    const hardware = hardwareOf(intersection);
    if (hardware && !isSimulated(hardware)) assertReviewed(intersection, district);
    return hardware;
  };
