/**
 * The layout of a crossroads or T-junction. A turn with a lane of its own gets its own signal group
 * if it must be held while the through traffic runs. A turn yields only where the description
 * permits it, and only to the oncoming approach or to the crossing on its exit.
 */
import { findConflicts, findMeetings, findPassing, type JunctionGroup } from './conflicts.ts';
import type { Crossing, Layout, Pair } from './layout.ts';
import { drawMovements, type JunctionMovement } from './paths.ts';
import { type Arm, type Direction, farTurnOf, nearTurnOf, type Site } from './site.ts';
import { buildStages } from './stages.ts';

export const layOutJunction = (site: Site): Layout => {
  const movements = drawMovements(site);
  const roads = listRoads(site);
  const groupsByRoad = roads.map((road, k) =>
    road.map((arm) => buildGroups({ arm, isMain: k === 0 }, movements, site)),
  );
  const groups = groupsByRoad.flat(2);
  const crossings = site.arms.flatMap((arm) =>
    arm.hasCrossing ? [{ id: `${arm.id}-ped`, arm }] : [],
  );
  const { conflicts, points } = findConflicts(groups, crossings, site);
  const toOncoming = groups.flatMap((turn) =>
    groups.flatMap((other): Pair[] => (mayFilter(turn, other, site) ? [[turn.id, other.id]] : [])),
  );
  const toPedestrians = groups.flatMap((turn) =>
    crossings.flatMap((one): Pair[] => (mayCross(turn, one, site) ? [[turn.id, one.id]] : [])),
  );
  const { stages, yields } = buildStages({
    roads: groupsByRoad,
    crossings: crossings.map(({ id }) => id),
    conflicts: conflicts.map(({ pair }) => pair),
    permitted: [...toOncoming, ...toPedestrians],
  });
  const opposing = yields.filter((pair) => toOncoming.includes(pair));
  return { groups, crossings, conflicts, points, yields, opposing, stages };
};

/** Returns the arms of each road, the main road first. */
const listRoads = ({ arms }: Site): Arm[][] =>
  arms
    .filter(({ opposite }, k) => !arms.slice(0, k).some(({ id }) => id === opposite))
    .map((arm) => [arm, ...arms.filter(({ id }) => id === arm.opposite)])
    .sort((a, b) => b.length - a.length);

const hasOncoming = ({ opposite }: Arm, { arms }: Site): boolean =>
  arms.some(({ id, lanes }) => id === opposite && lanes.length > 0);

const buildGroups = (
  { arm, isMain }: { readonly arm: Arm; readonly isMain: boolean },
  all: readonly JunctionMovement[],
  site: Site,
): JunctionGroup[] => {
  const own = all.filter((movement) => movement.arm === arm);
  const hasOwnLanes = (turn: Direction) =>
    arm.lanes.every((lane) => !lane.includes(turn) || lane.length === 1);
  // A signal of its own would be an arrow, which must not be green beside that permissive turn.
  const isFilteredInto = (exit: Arm) =>
    all.some(
      (one) =>
        one.exit === exit &&
        one.arm.id === arm.opposite &&
        one.arm.permissions.includes('oncoming'),
    );
  const isHeld = ({ direction, exit }: JunctionMovement) =>
    direction === farTurnOf(site.side)
      ? hasOncoming(arm, site) && !arm.permissions.includes('oncoming')
      : direction === nearTurnOf(site.side) &&
        exit.hasCrossing &&
        arm.targets.s !== undefined &&
        !arm.permissions.includes('pedestrians') &&
        !isFilteredInto(exit);
  const keyOf = (one: JunctionMovement) =>
    hasOwnLanes(one.direction) && isHeld(one) ? one.direction : 's';
  return [...'slr'].flatMap((key) => {
    const movements = own.filter((movement) => keyOf(movement) === key);
    const turns = [...'srl'].filter((turn) => movements.some((one) => one.direction === turn));
    const id = `${arm.id}-${turns.join('')}`;
    return movements.length > 0
      ? [{ id, movements, isMain: isMain && turns.includes('s'), isOnSideRoad: !isMain }]
      : [];
  });
};

/** True if the far-side turn of `turn` may yield to `other`, and resolves a conflict by that. */
const mayFilter = (turn: JunctionGroup, other: JunctionGroup, site: Site): boolean => {
  const isFiltering = ({ arm, direction }: JunctionMovement) =>
    direction === farTurnOf(site.side) && arm.permissions.includes('oncoming');
  if (turn.movements[0]?.arm.opposite !== other.movements[0]?.arm.id) return false;
  const meetings = findMeetings(turn, other, site);
  // A protected turn never meets a filtering one, because its driver expects a clear path.
  const isResolved = meetings.every(({ first, second }) =>
    [first, second].every(({ direction }) => direction === farTurnOf(site.side))
      ? isFiltering(first) && isFiltering(second)
      : isFiltering(first) || isFiltering(second),
  );
  return isResolved && meetings.some(({ first }) => isFiltering(first));
};

/** True if all traffic of `turn` that passes over the crossing turns into it, and may yield. */
const mayCross = (turn: JunctionGroup, crossing: Crossing, site: Site): boolean => {
  const passing = findPassing(turn, crossing);
  const mayYield = ({ arm, exit, direction }: JunctionMovement) =>
    arm.permissions.includes('pedestrians') &&
    exit === crossing.arm &&
    (direction === nearTurnOf(site.side) ||
      (direction === farTurnOf(site.side) &&
        (arm.permissions.includes('oncoming') || !hasOncoming(arm, site))));
  return passing.length > 0 && passing.every(mayYield);
};
