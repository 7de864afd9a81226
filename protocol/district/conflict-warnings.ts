/**
 * Warns of signal groups whose movements meet, but which the file lists neither as a conflict nor
 * as a yield. The approaches and exits of a junction lie on a circle, and two paths must cross if
 * their ends alternate on it. This needs only the order of the arms, so it holds at any angle.
 *
 * The check finds only what the movements prove. Opposing far-side turns, for example, may or may
 * not have room to pass each other, and are not reported.
 */
import type { DrivingSide, Group, NumberedIntersection } from './district.ts';
import { DISPLAY_FIELDS, type DisplayField } from './flash-displays.ts';
import {
  angleDeg,
  clockwiseDeg,
  type Geometry,
  inferSide,
  listDirectedRoutes,
  listRoutes,
  type PlacedCrossing,
  type PlacedRoute,
  type Route,
  recoverGeometry,
} from './movement-geometry.ts';
import { streetOf } from './queries.ts';
import type { GroupPair } from './signal-rules.ts';
import type { TimingWarning } from './timing-warning.ts';

/** Separates the approach of an arm from its exit on the circle. */
const LANE_OFFSET_DEG = 0.25;

const toKey = (pair: readonly string[]): string => pair.toSorted().join(' ');

export const findConflictWarnings = (intersection: NumberedIntersection): TimingWarning[] =>
  findUnlistedConflicts(intersection).map(({ pair, reason }) => ({
    code: 'unlistedConflict',
    path: ['conflicts'],
    message: `${reason}, but the pair is in neither conflicts nor yields; add ${JSON.stringify(pair)} to conflicts`,
  }));

/** Returns each unlisted pair whose movements meet, and where they do. */
export const findUnlistedConflicts = (
  intersection: NumberedIntersection,
): { pair: GroupPair; reason: string }[] => {
  const { groups, conflicts, yields, yieldsByLaw = [] } = intersection;
  const listed = new Set([...conflicts, ...yields, ...yieldsByLaw].map(toKey));
  const unlisted = groups.flatMap((a, k) =>
    groups.slice(k + 1).flatMap((b) => (listed.has(toKey([a.id, b.id])) ? [] : [[a, b] as const])),
  );
  const geometry = recoverGeometry(intersection);
  const findPairs = (side: DrivingSide) =>
    unlisted.flatMap(([a, b]) =>
      describeMeetings([a, b], geometry, side)
        .slice(0, 1)
        .map((reason) => ({ pair: [a.id, b.id] as const, reason })),
    );
  const side = intersection.drivingSide ?? inferSide(geometry.routes);
  if (side) return findPairs(side);
  // If the side is unknown, the one that explains more of the file is taken.
  const [right, left] = [findPairs('right'), findPairs('left')];
  return left.length < right.length ? left : right;
};

/** Warns of signal groups that may flash amber together, although their roads cross. */
export const findConflictingFlashes = (
  intersection: NumberedIntersection,
): (TimingWarning & { readonly pair: GroupPair })[] => {
  const { groups, flashYields = [], drivingSide = 'right' } = intersection;
  const ambers = groups.filter((group) => DISPLAY_FIELDS.some((field) => group[field] === 'amber'));
  if (flashYields.length === 0 && ambers.length < 2) return [];
  const { routes, isEstimated } = recoverGeometry(intersection);
  const directed = listDirectedRoutes(intersection);
  const isThrough = ({ direction = '' }: Route) => ['s', 'L', 'R'].includes(direction);
  const throughsOf = (id: string) =>
    routes.filter((route) =>
      directed.some(
        (one) =>
          one.group.id === id && one.from === route.from && one.to === route.to && isThrough(one),
      ),
    );
  const isCrossing = ([a, b]: [PlacedRoute, PlacedRoute]) =>
    cross(a, b, drivingSide) &&
    !(isEstimated && isDoubtful(a, b, drivingSide)) &&
    angleDeg(a.entryDeg, b.entryDeg) < 180;
  // A road also crosses one that its traffic turns into. A slip lane only joins that road.
  const turnsInto = (id: string, other: string) => {
    const own = directed.filter(({ group }) => group.id === id);
    return (
      new Set(own.map(({ direction }) => direction)).size > 1 &&
      combine(own, directed).some(
        ([turn, through]) =>
          through.group.id === other &&
          through.direction === 's' &&
          ['l', 'r'].includes(turn.direction ?? '') &&
          streetOf(turn.to) === streetOf(through.to) &&
          streetOf(turn.from) !== streetOf(through.from),
      )
    );
  };
  const showsAmber = (group: Group, field: DisplayField) =>
    (field === 'faultDisplay' ? (group.faultDisplay ?? group.flash) : group[field]) === 'amber';
  const listed = flashYields.map((pair, p) => ({
    pair,
    path: ['flashYields', p],
    remedy: 'remove the pair, and ',
  }));
  const shown = combine(ambers, ambers)
    .filter(([a, b]) => groups.indexOf(a) < groups.indexOf(b))
    .filter(([a, b]) => !flashYields.some((pair) => toKey(pair) === toKey([a.id, b.id])))
    .filter((pair) => DISPLAY_FIELDS.some((field) => pair.every((one) => showsAmber(one, field))))
    .map(([a, b]) => ({
      pair: [a.id, b.id] as const,
      path: ['groups', groups.indexOf(b)],
      remedy: '',
    }));
  return [...listed, ...shown]
    .filter(
      ({ pair: [a, b] }) =>
        combine(throughsOf(a), throughsOf(b)).some(isCrossing) ||
        turnsInto(a, b) ||
        turnsInto(b, a),
    )
    .map(({ pair, path, remedy }) => ({
      code: 'conflictingFlash',
      pair,
      path,
      message: `${pair.join(' and ')} may both flash amber, but their roads cross; ${remedy}let one road flash red`,
    }));
};

const describeMeetings = (
  [a, b]: readonly [Group, Group],
  { routes, crossings, isEstimated }: Geometry,
  side: DrivingSide,
): string[] => {
  const routesOf = (group: Group) => routes.filter((route) => route.group === group);
  const describeWalks = (traffic: Group, walk: Group) =>
    combine(
      routesOf(traffic),
      crossings.filter(({ group }) => group === walk),
    )
      .filter(([route, crossing]) => passesOver(route, crossing))
      .map(([route]) => `${describe(route)} passes over the crossing ${walk.id}`);
  return [
    ...combine(routesOf(a), routesOf(b))
      .filter(
        ([one, other]) => cross(one, other, side) && !(isEstimated && isDoubtful(one, other, side)),
      )
      .map(([one, other]) => `${describe(one)} crosses ${describe(other)}`),
    ...combine(listRoutes([a]), listRoutes([b]))
      .filter(([one, other]) => merge(one, other))
      .map(([one, other]) => `${describe(one)} merges with ${describe(other)}`),
    ...describeWalks(a, b),
    ...describeWalks(b, a),
  ];
};

const passesOver = (
  route: PlacedRoute,
  { junction, armDeg, passedBy }: PlacedCrossing,
): boolean => {
  if (route.junction !== junction) return false;
  if (passedBy === 'through')
    return route.direction === 's' && route.entryDeg % 180 === armDeg % 180;
  return route.entryDeg === armDeg || (passedBy === 'all' && route.exitDeg === armDeg);
};

const combine = <A, B>(first: readonly A[], second: readonly B[]): [A, B][] =>
  first.flatMap((one) => second.map((other): [A, B] => [one, other]));

const describe = ({ group, from, to }: Route): string => `${group.id} (${from} to ${to})`;

const cross = (a: PlacedRoute, b: PlacedRoute, side: DrivingSide): boolean => {
  if (a.junction !== b.junction || a.entryDeg === b.entryDeg || a.exitDeg === b.exitDeg)
    return false;
  const offsetDeg = side === 'right' ? LANE_OFFSET_DEG : -LANE_OFFSET_DEG;
  const startDeg = a.entryDeg - offsetDeg;
  const spanDeg = clockwiseDeg(startDeg, a.exitDeg + offsetDeg);
  const isWithin = (endDeg: number) => clockwiseDeg(startDeg, endDeg) < spanDeg;
  return isWithin(b.entryDeg - offsetDeg) !== isWithin(b.exitDeg + offsetDeg);
};

/** True for movements that cross only if an exit was estimated one arm too far. */
const isDoubtful = (a: PlacedRoute, b: PlacedRoute, side: DrivingSide): boolean =>
  [a, b].some(({ direction }) => direction?.toLowerCase() === side.charAt(0)) ||
  (a.direction === 's' && b.direction === 's' && angleDeg(a.entryDeg, b.entryDeg) > 90);

/** True if traffic from two streets enters the same lane, or the same street without lanes. */
const merge = (a: Route, b: Route): boolean =>
  a.to === b.to &&
  streetOf(a.from) !== streetOf(b.from) &&
  [a, b].every(({ group }) => group.kind !== 'pedestrian');
