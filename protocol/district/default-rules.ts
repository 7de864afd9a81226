/**
 * The rules for permissive turns that a district file does not state. A lamp driver enforces them
 * with their defaults. At a shared intersection, a failing node can break them, so there each is a
 * hazard until the file states it or accepts its absence.
 */
import { findLateWalks } from './cycle-greens.ts';
import type { Intersection } from './district.ts';
import { listPermittedTurns } from './permitted-turns.ts';
import { greenGroupsOf, isShared } from './queries.ts';
import { sharedFacesOf } from './shared-faces.ts';
import { type GroupPair, hasPair, opposingPairsOf } from './signal-rules.ts';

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
    yellowTraps: intersection.yellowTraps ?? [],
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
  const { groups, nodes = {}, opposing = [], stages, adaptiveStages = [] } = intersection;
  const all = [...stages, ...adaptiveStages];
  const permissive = new Set(all.flatMap((one) => one.permissive ?? []));
  const traps = listPermittedTurns(intersection)
    .filter(({ turn, oncoming, isCircular }) => {
      if (hasPair(opposing, turn, oncoming)) return false;
      if (!isCircular) return permissive.has(turn);
      const runsBeside = (lit: string[]) => lit.includes(turn) && lit.includes(oncoming);
      return nodes[turn] !== nodes[oncoming] && all.map(greenGroupsOf).some(runsBeside);
    })
    .map(({ turn, oncoming, isCircular }): UnenforcedRule => {
      const remedy = isCircular
        ? 'give both to one node'
        : `list ${JSON.stringify([turn, oncoming])} in opposing and give both to one node, or list it also in yellowTraps to accept the trap`;
      const message = `a failing node can end the permissive green of ${turn} while ${oncoming} stays green (yellow trap); ${remedy}`;
      return { code: 'unstatedOpposing', pair: [turn, oncoming], path: ['yields'], message };
    });
  const walks = listCrossingPairs(intersection).flatMap((pair): UnenforcedRule[] => {
    const g = groups.findIndex(({ id }) => id === pair[1]);
    if (groups[g]?.leadingIntervalS !== undefined) return [];
    const message = `a failing node can start the walk of ${pair[1]} after the green of ${pair[0]}; set leadingIntervalS (0 or more) and give both to one node, or accept it with "acceptsLateWalk": true`;
    return [{ code: 'unstatedLeadingInterval', pair, path: ['groups', g], message }];
  });
  return [...traps, ...walks.filter(({ pair: [turn] }) => permissive.has(turn))];
};
