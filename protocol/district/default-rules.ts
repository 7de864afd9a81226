/**
 * The rules for permissive turns that a district file does not state. A lamp driver enforces them
 * with their defaults. At a shared intersection, a failing node can break them, so there each is a
 * hazard until the file states it or accepts its absence.
 */
import { findLateWalks } from './cycle-greens.ts';
import type { Intersection } from './district.ts';
import { isShared } from './queries.ts';
import { sharedFacesOf } from './shared-faces.ts';
import { acceptedTrapsOf, type GroupPair, opposingPairsOf } from './signal-rules.ts';

/** Returns the pairs [turn, crossing] in which a turn yields to pedestrians. */
export const listCrossingPairs = ({ groups, yields }: Intersection): GroupPair[] => {
  const crossings = groups.filter(({ kind }) => kind === 'pedestrian').map(({ id }) => id);
  return yields.filter(([turn, other]) => crossings.includes(other) && !crossings.includes(turn));
};

/**
 * States the defaults that the controller keeps. A crossing gets none if the program starts its walk
 * after a turn, or if a turn has a shared face, whose circular green cannot wait for a walk.
 */
export const withDefaultRules = (
  intersection: Intersection,
): Pick<Intersection, 'groups' | 'opposing' | 'yellowTraps'> => {
  if (isShared(intersection)) return intersection;
  const timetable = intersection.programs?.[0]?.timetable;
  const pairs = listCrossingPairs(intersection);
  const faces = sharedFacesOf(intersection).map(([turn]) => turn);
  const late = [
    ...(timetable ? findLateWalks(intersection, timetable) : []),
    ...pairs.filter(([turn]) => faces.includes(turn)),
  ];
  const has = (list: readonly GroupPair[], id: string) => list.some(([, other]) => other === id);
  const copy = (list: readonly GroupPair[]) => list.map(([a, b]): [string, string] => [a, b]);
  return {
    opposing: copy(opposingPairsOf(intersection)),
    yellowTraps: copy(acceptedTrapsOf(intersection)),
    groups: intersection.groups.map((group) =>
      has(pairs, group.id) && !has(late, group.id) ? { leadingIntervalS: 0, ...group } : group,
    ),
  };
};

/** A rule of a shared intersection that no lamp driver enforces. */
export interface UnenforcedRule {
  readonly code: 'unstatedOpposing' | 'unstatedLeadingInterval';
  readonly pair: GroupPair;
  readonly path: (string | number)[];
  readonly message: string;
}

export const findUnenforcedRules = (intersection: Intersection): UnenforcedRule[] => {
  if (!isShared(intersection)) return [];
  const { groups, opposing, stages, adaptiveStages = [] } = intersection;
  const permissive = new Set([...stages, ...adaptiveStages].flatMap((one) => one.permissive ?? []));
  const traps = (opposing ? [] : opposingPairsOf(intersection)).map(
    (pair): UnenforcedRule => ({
      code: 'unstatedOpposing',
      pair,
      path: ['yields'],
      message: `a failing node can end the permissive green of ${pair[0]} while ${pair[1]} stays green (yellow trap); list ${JSON.stringify(pair)} in opposing and give both to one node, or list it also in yellowTraps to accept the trap`,
    }),
  );
  const walks = listCrossingPairs(intersection).flatMap((pair): UnenforcedRule[] => {
    const g = groups.findIndex(({ id }) => id === pair[1]);
    if (groups[g]?.leadingIntervalS !== undefined) return [];
    const message = `a failing node can start the walk of ${pair[1]} after the green of ${pair[0]}; set leadingIntervalS (0 or more) and give both to one node, or accept it with "acceptsLateWalk": true`;
    return [{ code: 'unstatedLeadingInterval', pair, path: ['groups', g], message }];
  });
  return [...traps, ...walks].filter(({ pair: [turn] }) => permissive.has(turn));
};
