/**
 * Warns of values that are probably typing errors, such as a slipped decimal point or a time in the
 * tenths of a second that controllers count. The ranges are wider than national guidelines.
 */
import type { Group, Intersection } from './district.ts';
import { greenGroupsOf } from './queries.ts';
import type { TimingWarning } from './timing-warning.ts';

type Field = 'minGreenS' | 'amberS' | 'permissiveAmberS' | 'redAmberS' | 'speedMps';
type Range = readonly [field: Field, min: number, max: number];

/** Returns the shortest plausible amber. A crossing with a length is also compared with the walking time. */
export const minAmberSOf = ({ kind, crossingLengthM }: Group): number => {
  if (kind === 'pedestrian') return crossingLengthM ? 1 : 3;
  return kind === 'vehicle' ? 3 : 2;
};

/** Returns the shortest plausible minimum green. For a walk, it is that of MUTCD 2009, 4E.06. */
export const minGreenSOf = ({ kind }: Group): number => (kind === 'pedestrian' ? 4 : 2);

const listRanges = (group: Group): Range[] => {
  const { kind, crossingLengthM } = group;
  if (kind === 'pedestrian') {
    return [
      ['minGreenS', minGreenSOf(group), 60],
      ['amberS', minAmberSOf(group), Math.max(60, crossingLengthM ?? 0)],
    ];
  }
  return [
    ['minGreenS', minGreenSOf(group), 60],
    ['amberS', minAmberSOf(group), 8],
    ['permissiveAmberS', 3, 8],
    ['redAmberS', 1, 4],
    ['speedMps', 2, 36],
  ];
};

export const findPlausibilityWarnings = (intersection: Intersection): TimingWarning[] =>
  intersection.groups.flatMap((group, g) => {
    const warnings = listRanges(group).flatMap(([field, min, max]): TimingWarning[] => {
      const value = group[field];
      if (!value || (value >= min && value <= max)) return [];
      const message = `${group.id} has ${field} ${value}, but ${min} to ${max} is plausible; check the unit and the decimal point`;
      return [{ code: 'implausibleValue', path: ['groups', g, field], message }];
    });
    if (!lacksConflicts(intersection, group)) return warnings;
    const message = `${group.id} conflicts with no traffic, so the lamp driver does not protect it; list the signal groups that cross it in conflicts`;
    return [...warnings, { code: 'noConflict', path: ['groups', g], message }];
  });

/** A vehicle group needs no conflict if its movements are checked, or no stage keeps it apart. */
export const lacksConflicts = (
  { groups, conflicts, yields, stages }: Intersection,
  group: Group,
): boolean => {
  const isCrossing = group.kind === 'pedestrian';
  const others = groups.filter(
    (one) => one !== group && !(isCrossing && one.kind === 'pedestrian'),
  );
  const isListedWith =
    (lists: readonly (readonly string[])[]) =>
    ({ id }: Group) =>
      lists.some((list) => list.includes(group.id) && list.includes(id));
  if (others.some(isListedWith([...conflicts, ...yields]))) return false;
  return isCrossing || (!group.movements && !others.every(isListedWith(stages.map(greenGroupsOf))));
};
