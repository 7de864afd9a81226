/**
 * Warns of ambers and intergreens that no street has. They usually come from a program that only
 * lists the states from which a script chooses, and they dominate the delay of a run.
 */

import type { Warning } from '../../formats/import/imported-district.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import { findPlausibilityWarnings } from '../../protocol/district/plausibility-warnings.ts';
import { intergreenS } from '../../protocol/district/signal-rules.ts';
import { formatList } from '../../protocol/list-text.ts';
import { formatSeconds } from '../../protocol/time-span.ts';

/** The time in which a bicycle clears 60 m. */
const CLEARANCE_S_MAX = 15;

interface Finding {
  readonly id: string;
  readonly seconds: number;
}

/**
 * Returns at most one warning for ambers, and one for intergreens. `importWithoutClearance` shows
 * which intergreens are clearances. The others are assumed travel times between two junctions.
 */
export const findImplausibleTimes = (
  intersections: readonly Intersection[],
  importWithoutClearance: () => readonly Intersection[],
): Warning[] => {
  const long = intersections.flatMap(listLongIntergreens);
  const travelTimes = long.length > 0 ? importWithoutClearance().flatMap(listLongIntergreens) : [];
  const assumed = new Set(travelTimes.map(({ key }) => key));
  return [
    ...summarise(intersections.flatMap(listImplausibleAmbers), 'amber', 'try --amber 3'),
    ...summarise(
      long.filter(({ key }) => !assumed.has(key)),
      'intergreen',
      'unless it protects a crossing that the network lacks, shorten it in the program or try --red-clearance 2',
    ),
  ];
};

const listImplausibleAmbers = (intersection: Intersection): Finding[] =>
  findPlausibilityWarnings(intersection).flatMap(({ path: [, index, field] }) => {
    const group = intersection.groups[Number(index)];
    return group && group.kind !== 'pedestrian' && field === 'amberS'
      ? { id: intersection.id, seconds: group.amberS }
      : [];
  });

const listLongIntergreens = (intersection: Intersection) => {
  const { id, groups, conflicts } = intersection;
  const groupsById = new Map(groups.map((group) => [group.id, group]));
  return conflicts
    .flatMap((pair) => [pair, pair.toReversed()])
    .flatMap((pair) => {
      const [ending, starting] = pair.map((group) => groupsById.get(group));
      if (!ending || !starting || ending.kind === 'pedestrian') return [];
      const seconds = intergreenS(intersection, ending, starting);
      return seconds - ending.amberS > CLEARANCE_S_MAX ? { id, seconds, key: `${id} ${pair}` } : [];
    });
};

const summarise = (findings: readonly Finding[], noun: string, remedy: string): Warning[] => {
  if (findings.length === 0) return [];
  const timesS = findings.map(({ seconds }) => seconds).sort((a, b) => a - b);
  // The extremes are not a range, because plausible ambers may lie between them.
  const limits = [...timesS.slice(0, 1), ...timesS.slice(-1)].map((one) => formatSeconds(one));
  return [
    {
      place: formatList([...new Set(findings.map(({ id }) => id))]),
      message: `an ${noun} of ${[...new Set(limits)].join(' or ')} is implausible, and distorts the delay; ${remedy}`,
    },
  ];
};
