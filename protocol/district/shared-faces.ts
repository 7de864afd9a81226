/**
 * Decides which five-section heads repeat the circular bulbs of their through signal, as a shared
 * signal face must (MUTCD 4F.07 and 4F.14). That circular green is a permissive turn, even while the
 * turn's own signal group is red.
 *
 * A head qualifies only if the rules of the through signal imply the turn's conflicts, intergreens
 * and leading intervals. Whatever enforces those rules for the through signal then enforces them for
 * the circular green. Only the yellow trap needs a rule of its own: the through green must not end
 * while the turn's oncoming green continues. The controller, the lamp driver and the safety checker
 * share this choice of heads, and each keeps that rule with its own code.
 */

import { conflictsOf } from './check-intersection.ts';
import type { Group, Intersection } from './district.ts';
import { greenGroupsOf, isShared, streetOf } from './queries.ts';
import {
  findCycleGreenTraps,
  type GroupPair,
  hasPair,
  opposingPairsOf,
  statedIntergreenS,
} from './signal-rules.ts';

/** The through signal that a five-section head repeats, or the reason why it repeats none. */
export type FiveSectionHead = { readonly turn: string } & (
  | { readonly through: string }
  | { readonly obstacle: string }
);

export const classifyFiveSectionHeads = (intersection: Intersection): FiveSectionHead[] =>
  intersection.groups
    .filter(({ head }) => head === 'fiveSection')
    .map((turn) => {
      const [through, ...others] = findThroughGroups(intersection.groups, turn);
      if (!through || others.length > 0 || through.head !== undefined)
        return {
          turn: turn.id,
          obstacle: 'its movements have no single through group beside them',
        };
      const obstacle = findObstacle(intersection, turn, through);
      return {
        turn: turn.id,
        ...(obstacle === undefined ? { through: through.id } : { obstacle }),
      };
    });

/** Returns the pairs [turn, through] in which the turn's head repeats the through signal. */
export const sharedFacesOf = (intersection: Intersection): GroupPair[] =>
  classifyFiveSectionHeads(intersection).flatMap((head): GroupPair[] =>
    'through' in head ? [[head.turn, head.through]] : [],
  );

/** Returns a pair [through, oncoming] for each pair [turn, oncoming] whose turn has a shared face. */
export const circularPairsOf = (
  intersection: Intersection,
  opposing: readonly GroupPair[],
): GroupPair[] =>
  sharedFacesOf(intersection).flatMap(([turn, through]) =>
    opposing.flatMap(([id, oncoming]): GroupPair[] =>
      id === turn && oncoming !== through ? [[through, oncoming]] : [],
    ),
  );

/** Returns the vehicle groups that go straight on from the streets on which `turn` starts. */
export const findThroughGroups = (groups: readonly Group[], { movements = [] }: Group): Group[] => {
  const streets = movements.map(({ from }) => streetOf(from));
  return groups.filter(
    (one) =>
      one.kind === 'vehicle' &&
      one.movements?.some(
        ({ from, direction }) => direction === 's' && streets.includes(streetOf(from)),
      ),
  );
};

const findObstacle = (intersection: Intersection, turn: Group, through: Group) => {
  if (isShared(intersection)) return 'the intersection is shared';
  if ((turn.permissiveAmberS ?? 0) > through.amberS)
    return `the amber of ${through.id} is shorter than its permissiveAmberS`;
  if (conflictsOf(intersection).forbids(turn.id, through.id))
    return `it conflicts with ${through.id}`;
  const [obstacle] = intersection.groups
    .filter((other) => other !== turn && other !== through)
    .flatMap((other) => findUnimpliedRule(intersection, [turn, through], other) ?? []);
  return obstacle ?? findSequenceObstacle(intersection, turn.id, through.id);
};

/** Describes a rule between the turn and `other` that the through signal does not keep. */
const findUnimpliedRule = (
  intersection: Intersection,
  [turn, through]: readonly [Group, Group],
  other: Group,
): string | undefined => {
  const { allows, yields } = conflictsOf(intersection);
  if (yields(turn.id, other.id)) {
    const isLed = other.leadingIntervalS === undefined || yields(through.id, other.id);
    return isLed
      ? undefined
      : `${through.id} does not wait for the leadingIntervalS of ${other.id}`;
  }
  if (allows(turn.id, true, other.id, false)) return undefined;
  const flashesWith = ({ id }: Group) =>
    intersection.flashYields?.some((pair) => pair.includes(id) && pair.includes(other.id));
  const mayMeet = [false, true].some(
    (isPermissive) =>
      allows(through.id, true, other.id, isPermissive) &&
      !allows(turn.id, true, other.id, isPermissive),
  );
  if (mayMeet || (flashesWith(through) && !flashesWith(turn) && !yields(other.id, turn.id)))
    return `it conflicts with ${other.id}, which may run beside ${through.id}`;
  const gapMs = (ending: Group, { id }: Group, amberS = ending.amberS) =>
    Math.round(
      1000 * (statedIntergreenS(intersection, ending.id, id) ?? amberS + ending.redClearanceS),
    );
  const isShorter =
    gapMs(through, other) < gapMs(turn, other, turn.permissiveAmberS) ||
    gapMs(other, through) < gapMs(other, turn);
  return isShorter
    ? `${through.id} has a shorter intergreen with ${other.id} than it has`
    : undefined;
};

/** Describes a configured green that the shared face would remove or turn into a yellow trap. */
const findSequenceObstacle = (intersection: Intersection, turn: string, through: string) => {
  const stages = [...intersection.stages, ...(intersection.adaptiveStages ?? [])].map((stage) => ({
    ...stage,
    lit: greenGroupsOf(stage),
  }));
  const alone = stages.find((one) => one.permissive?.includes(turn) && !one.lit.includes(through));
  if (alone) return `stage ${alone.id} gives it a permissive green without ${through}`;
  const timetable = intersection.programs?.[0]?.timetable;
  const throughGreens = timetable?.greens[through]?.map((one) => ({ ...one, permissive: true }));
  const asTurn = timetable && {
    ...timetable,
    greens: { ...timetable.greens, [through]: throughGreens ?? [] },
  };
  const accepted = intersection.yellowTraps ?? [];
  const trapped = opposingPairsOf(intersection).find(([id, oncoming]) => {
    if (id !== turn || hasPair(accepted, id, oncoming)) return false;
    const beside = stages.filter(({ lit }) => lit.includes(oncoming));
    // Where the turn is permissive beside both, the controller already ends all three together.
    const canTrap =
      beside.some(({ lit }) => lit.includes(through) && !lit.includes(turn)) &&
      beside.some(({ lit }) => !lit.includes(through));
    return canTrap || (asTurn && findCycleGreenTraps([[through, oncoming]], asTurn).length > 0);
  });
  return trapped && `${through} can end while ${trapped[1]} stays green (yellow trap)`;
};
