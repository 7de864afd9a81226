/** Applies `--main-street-priority` to a district, for `greenwave import` and `greenwave drive`. */
import type { DistrictFile } from '../../protocol/district/district.ts';
import { hasCoordinatedGroups } from '../../protocol/district/plan.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import type { Warning } from './imported-district.ts';

/**
 * Sets `mainStreetPriority` wherever a plan names coordinated groups, and warns of the other
 * intersections. Throws `OperatorError`, with the name of `source`, if no plan names any.
 */
export const addMainStreetPriority = (
  district: DistrictFile,
  source: string,
): { readonly district: DistrictFile; readonly warnings: readonly Warning[] } => {
  const { intersections, plans = [] } = district;
  const others = intersections.filter(({ id }) => !hasCoordinatedGroups(plans, id));
  if (others.length === intersections.length) {
    throw new OperatorError(
      `--main-street-priority favours the coordinated signal groups of a plan, but ${source} has none; ` +
        'omit the option, or list the main street’s groups under "coordinated" in a plan of a ' +
        'district file (see "Main-street priority" in docs/operate/priority.md)',
    );
  }
  const message = 'has no coordinated signal group in any plan, and gets no main-street priority';
  return {
    district: {
      ...district,
      intersections: intersections.map((one) =>
        others.includes(one) ? one : { ...one, mainStreetPriority: true },
      ),
    },
    warnings: others.map(({ id }) => ({ place: id, message })),
  };
};
