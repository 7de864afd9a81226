/** Lets real lamps and `greenwave change` take the short times of tests that run in real time. */
import type { DistrictFile, NumberedIntersection } from '../../protocol/district/district.ts';

export const acceptTimes = (intersection: NumberedIntersection): NumberedIntersection => ({
  ...intersection,
  groups: intersection.groups.map((group) => ({
    ...group,
    acceptedMinGreenS: group.minGreenS,
    ...(group.kind === 'pedestrian'
      ? { acceptedClearanceS: group.amberS + group.redClearanceS }
      : { acceptedAmberS: group.amberS }),
  })),
});

export const acceptAllTimes = (district: DistrictFile): DistrictFile => ({
  ...district,
  intersections: district.intersections.map(acceptTimes),
});
