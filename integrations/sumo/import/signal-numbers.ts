/**
 * Numbers of signal groups by the rules of the network: in a NEMA program that of the phase, elsewhere
 * the place of the group's first signal in the state of the light, counted from 1.
 */
import { NUMBER_MAX } from '../../../protocol/district/numbers.ts';
import type { Light } from './lights.ts';
import type { SignalGroup } from './signal-groups.ts';

/** One for each group; undefined where the network has none, or where another group has it. */
export const signalNumbers = (
  { programs }: Light,
  groups: readonly SignalGroup[],
): (number | undefined)[] => {
  const rings = programs.findLast(({ ringPhases }) => ringPhases)?.ringPhases;
  const taken = new Set<string>();
  return groups.map(({ kind, signals: [first] }) => {
    const link = first?.link ?? 0;
    const phase = rings?.find(({ state }) => state[link]?.toUpperCase() === 'G');
    const number = rings ? Number(phase?.nema?.name) : link + 1;
    // Walkers often have the number of the vehicles beside them.
    const owner = `${kind === 'pedestrian'} ${number}`;
    if (!Number.isInteger(number) || number < 1 || number > NUMBER_MAX) return undefined;
    if (taken.has(owner)) return undefined;
    taken.add(owner);
    return number;
  });
};
