/** Checks, without a cabinet or a running district, whether a file may be put on real lamps. */
import type { Intersection } from '../../../protocol/district/district.ts';
import {
  describeHazards,
  type ListProblems,
  listHazards,
} from '../../../protocol/district/hazard-text.ts';
import { findHazards, stopsSignals } from '../../../protocol/district/hazards.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { describeUnreviewed, isUnreviewed } from '../../../protocol/district/review-mark.ts';

interface ReadFile {
  readonly district: District;
  readonly list: ListProblems;
}

/** Returns why a change to this description is refused, if it is. */
export const findChangeRefusal = (
  intersection: Intersection,
  { district, list }: ReadFile,
): string | undefined =>
  isUnreviewed(intersection, district)
    ? describeUnreviewed(intersection)
    : describeHazards(findHazards(intersection, district), { id: intersection.id, district, list });

/** Lists everything that keeps an intersection from real lamps, by its effect on a running cabinet. */
export const listObjections = (intersection: Intersection, file: ReadFile): string[] => {
  const { id } = intersection;
  const hazards = findHazards(intersection, file.district);
  const listUnder = (heading: string, selected: typeof hazards) =>
    selected.length > 0 ? [`${id}: ${heading}`, ...listHazards(selected, { id, ...file })] : [];
  return [
    ...(isUnreviewed(intersection, file.district) ? [describeUnreviewed(intersection)] : []),
    ...listUnder('every driver of real lamps refuses this:', hazards.filter(stopsSignals)),
    ...listUnder(
      'a first installation refuses this, and a cabinet that runs it raises an alarm:',
      hazards.filter((hazard) => !stopsSignals(hazard)),
    ),
  ];
};
