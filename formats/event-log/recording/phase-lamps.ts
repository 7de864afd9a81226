/**
 * Converts the lamp states of signal groups to those of their phases. The phase of a
 * protected-permissive turn is its arrow, as in a NEMA controller: the permissive green belongs to
 * the phase of a through movement. A group without an arrow is logged with all of its greens.
 */
import type { Lamps } from '../../../protocol/cabinet/lamp.ts';
import type { Intersection } from '../../../protocol/district/district.ts';

export type Phasing = Pick<Intersection, 'groups' | 'stages' | 'adaptiveStages'>;

/** True if a signal group carries no through traffic, and some stage protects it. */
export const isProtectedTurn = (
  { groups, stages, adaptiveStages = [] }: Phasing,
  id: string,
): boolean => {
  const { kind, movements = [] } = groups.find((group) => group.id === id) ?? {};
  return (
    kind !== 'pedestrian' &&
    movements.every(({ direction }) => direction !== 's') &&
    [...stages, ...adaptiveStages].some(({ green }) => green.includes(id))
  );
};

/**
 * Creates a function that must be called with every change of the lamps. It replaces the permissive
 * green of a turn with an arrow, and the flashing green and amber that end it, by red.
 */
export const createPhaseLamps = (phasing: Phasing): ((lamps: Lamps) => Lamps) => {
  let permissive: readonly string[] = [];
  return (lamps) => {
    permissive = Object.entries(lamps).flatMap(([id, lamp]) => {
      const isEnding = (lamp === 'flashingGreen' || lamp === 'amber') && permissive.includes(id);
      return isEnding || (lamp === 'greenPermissive' && isProtectedTurn(phasing, id)) ? id : [];
    });
    return { ...lamps, ...Object.fromEntries(permissive.map((id) => [id, 'red' as const])) };
  };
};
