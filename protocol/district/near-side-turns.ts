/**
 * A permissive far-side turn waits for the oncoming near-side turn into the same street, even if the
 * two end in different lanes. That turn is therefore opposing traffic, as the oncoming through
 * movement is. The imports state these pairs, so that the lamp driver enforces them too.
 */
import type { DrivingSide, Group, Intersection, NumberedIntersection } from './district.ts';
import { inferSide, listRoutes } from './movement-geometry.ts';
import { greenGroupsOf, streetOf } from './queries.ts';
import { findThroughGroups } from './shared-faces.ts';
import { type GroupPair, hasPair, opposingPairsOf } from './signal-rules.ts';

export type TurnLayout = Pick<
  Intersection,
  'groups' | 'conflicts' | 'yields' | 'opposing' | 'stages' | 'adaptiveStages'
> &
  Pick<NumberedIntersection, 'drivingSide' | 'yieldsByLaw'>;

const listTurns = ({ movements = [] }: Group, side: DrivingSide) =>
  movements.filter(({ direction }) => direction?.toLowerCase() === side.charAt(0));

/** Returns the side that a file states or shows. A turn that yields by law is the last evidence. */
export const findDrivingSide = (layout: TurnLayout): DrivingSide => {
  const { groups, yieldsByLaw: yields = [] } = layout;
  const opposing = [...opposingPairsOf({ groups, yields })].map(([a, b]): [string, string] => [
    a,
    b,
  ]);
  return (
    layout.drivingSide ??
    inferDrivingSide(layout) ??
    inferDrivingSide({ ...layout, opposing }) ??
    'right'
  );
};

/**
 * `drivingSide` is not part of the description that nodes get. The turns that wait for oncoming
 * traffic tell it, or else the order of the lanes, or else the turns that have a protected green.
 */
export const inferDrivingSide = (layout: TurnLayout): DrivingSide | undefined => {
  const { groups } = layout;
  const opposing = opposingPairsOf(layout);
  const tellSide = (turns: readonly Group[]): DrivingSide | undefined => {
    const count = (side: DrivingSide) =>
      turns.filter((one) => listTurns(one, side).length > 0).length;
    const balance = count('left') - count('right');
    if (balance === 0) return undefined;
    return balance > 0 ? 'right' : 'left';
  };
  return (
    tellSide(groups.filter(({ id }) => opposing.some(([turn]) => turn === id))) ??
    inferSide(listRoutes(groups)) ??
    tellSide(groups.filter((turn) => isProtectedTurn(layout, turn)))
  );
};

/** True if a turn conflicts with a through group that runs beside the through group of its approach. */
const isProtectedTurn = ({ groups, conflicts, stages }: TurnLayout, turn: Group): boolean => {
  const isThrough = ({ kind, movements = [] }: Group) =>
    kind === 'vehicle' && movements.some(({ direction }) => direction === 's');
  const adjacent = findThroughGroups(groups, turn);
  const lit = stages
    .map(greenGroupsOf)
    .filter((ids) => adjacent.some(({ id }) => ids.includes(id)))
    .flat();
  return groups.some(
    (other) =>
      isThrough(other) &&
      lit.includes(other.id) &&
      (hasPair(conflicts, turn.id, other.id) || hasPair(conflicts, other.id, turn.id)),
  );
};

/**
 * True if the permissive green of `turn` waits for `other`. If the file does not relate the two, its
 * stages decide: a green beside the turn's protected green shows that their paths do not meet.
 */
const waitsFor = (layout: TurnLayout, turn: string, other: string): boolean => {
  const { yields, stages, adaptiveStages = [] } = layout;
  if (hasPair(yields, turn, other)) return true;
  if (hasPair(yields, other, turn)) return false;
  const beside = [...stages, ...adaptiveStages].filter((one) => greenGroupsOf(one).includes(other));
  return (
    beside.some(({ permissive }) => permissive?.includes(turn)) &&
    !beside.some((stage) => stages.includes(stage) && stage.green.includes(turn))
  );
};

/** Returns the pairs [turn, oncoming] of a far-side and a near-side turn into the same street. */
const listMergingTurns = (layout: TurnLayout): GroupPair[] => {
  const nearSide = findDrivingSide(layout);
  const farSide = nearSide === 'right' ? 'left' : 'right';
  const entersSameStreet = (turn: Group, other: Group) =>
    listTurns(turn, farSide).some((own) =>
      listTurns(other, nearSide).some(
        ({ from, to }) =>
          streetOf(to) === streetOf(own.to) && streetOf(from) !== streetOf(own.from),
      ),
    );
  const vehicles = layout.groups.filter(({ kind }) => kind === 'vehicle');
  return vehicles.flatMap((turn) =>
    vehicles
      .filter((other) => other !== turn && entersSameStreet(turn, other))
      .map((other): GroupPair => [turn.id, other.id]),
  );
};

/** Returns the pairs [turn, oncoming] in which a far-side turn waits for a near-side turn. */
export const findNearSidePairs = (layout: TurnLayout): GroupPair[] =>
  listMergingTurns(layout).filter(([turn, other]) => waitsFor(layout, turn, other));

/** Returns the near-side pairs that are missing from the opposing pairs of a file. */
export const findUnstatedNearSidePairs = (layout: TurnLayout): GroupPair[] => {
  const stated = opposingPairsOf(layout);
  return findNearSidePairs(layout).filter(([turn, other]) => !hasPair(stated, turn, other));
};
