/**
 * The mark `unreviewed`, which keeps an intersection away from real lamps until an engineer has
 * removed it. It is a field of the district file, because programs ignore comments.
 *
 * Removing the mark must not change the digest of the intersection. The description therefore
 * carries it under a symbol, which survives object spread but is neither serialised nor sent.
 */
import type { DistrictFile, Intersection, Numbered } from './district.ts';

const UNREVIEWED = Symbol.for('greenwave.unreviewed');

export const withReviewMark = (intersection: Intersection): Intersection =>
  Object.assign({ [UNREVIEWED]: true }, intersection);

/** Marks every intersection of a generated district file. The mark is its first field. */
export const markUnreviewed = (file: DistrictFile): DistrictFile => ({
  ...file,
  intersections: file.intersections.map(({ unreviewed: _, ...intersection }) => ({
    unreviewed: true,
    ...intersection,
  })),
});

const hasMark = (item: object): boolean =>
  UNREVIEWED in item || ('unreviewed' in item && item.unreviewed !== false);

/**
 * Returns true if the intersection is marked as unreviewed.
 *
 * @param district - If given, the mark is also found after the description has been serialised.
 */
export const isUnreviewed = (
  intersection: Partial<Pick<Intersection, 'id'>>,
  district: { readonly numbered?: Numbered } = {},
): boolean =>
  hasMark(intersection) ||
  (district.numbered?.intersections.some((one) => one.id === intersection.id && hasMark(one)) ??
    false);

/** Returns the message with which a driver of real lamps refuses an unreviewed intersection. */
export const describeUnreviewed = ({ id = 'the intersection' }: { readonly id?: string }): string =>
  `${id} is marked as unreviewed, so it may not switch real lamps. Have a traffic engineer check ` +
  'its conflicts and times, and then delete "unreviewed": true from the district file. Until ' +
  'then, use simulated lamps (terminal or memory)';
