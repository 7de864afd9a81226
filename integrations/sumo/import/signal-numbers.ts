/**
 * Numbers signal groups as the network does: by phase number in a NEMA program, and otherwise by
 * the signal group's first link index, counted from 1.
 */
import { NUMBER_MAX } from '../../../protocol/district/numbers.ts';
import type { Light } from './lights.ts';
import type { SignalGroup } from './signal-groups.ts';

/**
 * Returns one number per signal group. An entry is undefined if the network provides no number, or
 * if the number is already in use.
 */
export const assignSignalNumbers = (
  { programs }: Light,
  groups: readonly SignalGroup[],
): (number | undefined)[] => {
  const rings = programs.findLast(({ ringPhases }) => ringPhases)?.ringPhases;
  const taken = new Set<string>();
  return groups.map(({ kind, signals: [first] }) => {
    const link = first?.link ?? 0;
    const phase = rings?.find(({ state }) => state[link]?.toUpperCase() === 'G');
    const number = rings ? Number(phase?.nema?.name) : link + 1;
    // A pedestrian signal group often shares its number with the parallel vehicle signal group.
    const key = `${kind === 'pedestrian'} ${number}`;
    if (!Number.isInteger(number) || number < 1 || number > NUMBER_MAX) return undefined;
    if (taken.has(key)) return undefined;
    taken.add(key);
    return number;
  });
};
