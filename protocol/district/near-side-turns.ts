/**
 * A permissive far-side turn waits for the oncoming near-side turn into the same street, even if the
 * two end in different lanes. That turn is therefore opposing traffic, as the oncoming through
 * movement is. The imports state these pairs, and the controller derives those that a file lacks.
 *
 * Only the controller uses a derived pair. Validation, the lamp driver and the safety checker do
 * not, so they enforce only what the file states.
 */
import type { DrivingSide, Group, Intersection, NumberedIntersection } from './district.ts';
import { inferSide, listRoutes } from './movement-geometry.ts';
import { greenGroupsOf, streetOf } from './queries.ts';
import { type GroupPair, hasPair, opposingPairsOf } from './signal-rules.ts';

export type TurnLayout = Pick<
  Intersection,
  'groups' | 'yields' | 'opposing' | 'stages' | 'adaptiveStages'
> &
  Pick<NumberedIntersection, 'drivingSide'>;

const listTurns = ({ movements = [] }: Group, side: DrivingSide) =>
  movements.filter(({ direction }) => direction?.toLowerCase() === side.charAt(0));

/** `drivingSide` is not part of the description that nodes get, so the opposing turns tell it. */
export const findDrivingSide = (layout: TurnLayout): DrivingSide => {
  const { groups, drivingSide } = layout;
  const turns = groups.filter(({ id }) => opposingPairsOf(layout).some(([turn]) => turn === id));
  const count = (side: DrivingSide) =>
    turns.filter((one) => listTurns(one, side).length > 0).length;
  const balance = count('left') - count('right');
  if (balance === 0) return drivingSide ?? inferSide(listRoutes(groups)) ?? 'right';
  return drivingSide ?? (balance > 0 ? 'right' : 'left');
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

/**
 * Returns the pairs [through, oncoming] in which a far-side turn shares the circular green of its
 * through traffic, and gives way by law to a near-side turn that has a signal of its own.
 */
export const findSharedGreenPairs = (layout: TurnLayout): GroupPair[] => {
  const { groups, stages, adaptiveStages = [] } = layout;
  const hasThrough = (id: string) =>
    groups.some(
      (one) => one.id === id && one.movements?.some(({ direction }) => direction === 's'),
    );
  return listMergingTurns(layout).filter(
    ([turn, other]) =>
      hasThrough(turn) &&
      !hasThrough(other) &&
      [...stages, ...adaptiveStages].some(
        ({ green, permissive }) => green.includes(turn) && permissive?.includes(other),
      ),
  );
};

/** Returns the near-side pairs that are missing from the opposing pairs of a file. */
export const findUnstatedNearSidePairs = (layout: TurnLayout): GroupPair[] => {
  const stated = opposingPairsOf(layout);
  return findNearSidePairs(layout).filter(([turn, other]) => !hasPair(stated, turn, other));
};
