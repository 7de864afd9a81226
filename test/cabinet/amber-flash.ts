/** A stated flash display, for tests that must tell an order from a fault. */
import type { Intersection } from '../../protocol/district/district.ts';

/** Lets the first signal group of each intersection flash amber under an order, but not after a fault. */
export const withAmberFlash = <T extends { readonly intersections: readonly Intersection[] }>(
  district: T,
): T => ({
  ...district,
  intersections: district.intersections.map((intersection) => ({
    ...intersection,
    groups: intersection.groups.map((group, g) =>
      g === 0 ? { ...group, flash: 'amber', faultDisplay: 'red' } : group,
    ),
  })),
});
