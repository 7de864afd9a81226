/** Lists what an engineer must look at before the mark `unreviewed` is deleted. */
import { formatList } from '../list-text.ts';
import type { DistrictFile, NumberedIntersection } from './district.ts';
import { findHazards, type Hazard } from './hazards.ts';
import { findPlausibilityWarnings } from './plausibility-warnings.ts';
import { intergreenS } from './signal-rules.ts';
import { findSharedGreens } from './turn-warnings.ts';

/** Returns short phrases, such as `short amber: W-s (1 s)`. The first applies to every intersection. */
export const listReviewPoints = (
  intersection: NumberedIntersection,
  { plans = [] }: Pick<DistrictFile, 'plans'>,
): string[] => {
  const { groups, yellowTraps = [], yieldsByLaw = [] } = intersection;
  const hazards = findHazards(intersection, { plans });
  const subjectsOf = (code: Hazard['code']) =>
    hazards.filter((hazard) => hazard.code === code).map(({ subject }) => subject);
  const formatPair = (pair: Hazard['subject']) => pair.join(' with ');
  const formatTime = ([id, seconds]: Hazard['subject']) => `${id} (${seconds} s)`;
  const implausible = findPlausibilityWarnings(intersection).flatMap(({ path: [, g, field] }) =>
    field === undefined ? [] : `${groups[Number(g)]?.id}.${field}`,
  );
  const heads = [
    ...groups.filter(({ head }) => head === 'fiveSection'),
    ...findSharedGreens(intersection),
  ];
  const points: [string, string[]][] = [
    ['unlisted conflict', subjectsOf('conflict').map(formatPair)],
    ['yellow trap', [...yellowTraps, ...subjectsOf('yellowTrap')].map(formatPair)],
    ['crossing roads flash amber', subjectsOf('conflictingFlash').map(formatPair)],
    ['short amber', subjectsOf('shortAmber').map(formatTime)],
    ['short pedestrian clearance', subjectsOf('shortClearance').map(formatTime)],
    ['short walk or minimum green', subjectsOf('shortGreen').map(formatTime)],
    ['no conflict', subjectsOf('noConflict').map(([id]) => `${id}`)],
    ['no red clearance', listWithoutRedClearance(intersection)],
    ['implausible value', implausible],
    ['assumed head', heads.map(({ id }) => id)],
    ['green together by the rules of the road', yieldsByLaw.map(formatPair)],
  ];
  return [
    'conflicts, times and flash displays',
    ...points.flatMap(([label, items]) =>
      items.length > 0 ? `${label}: ${formatList(items)}` : [],
    ),
  ];
};

/** Returns the signal groups at the end of whose amber a conflicting green may start. */
const listWithoutRedClearance = (intersection: NumberedIntersection): string[] => {
  const { groups, conflicts } = intersection;
  return groups
    .filter((ending) =>
      conflicts
        .filter((pair) => pair.includes(ending.id))
        .flatMap((pair) => groups.filter((one) => one !== ending && pair.includes(one.id)))
        .some((starting) => intergreenS(intersection, ending, starting) <= ending.amberS),
    )
    .map(({ id }) => id);
};
