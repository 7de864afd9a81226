/**
 * Recovers the geometry of an intersection from its movements: at which junction each one runs, and
 * at which bearing it enters and leaves. There are two sources.
 *
 * - Street names that contain the compass point of their arm, such as `a1.W`, `W-exit_0` or
 *   `north_1`. Text before a full stop names the junction.
 * - Otherwise, signal group ids that start with the compass point of their approach, as in SUMO
 *   imports. The bearing of an exit is then estimated from the directions that lead into it.
 *
 * What neither source places is left out, so that no conflict is invented.
 */

import { mod } from '../arithmetic.ts';
import { memoise } from '../memoise.ts';
import type { DrivingSide, Group, Intersection } from './district.ts';
import { streetOf } from './queries.ts';

export interface Route {
  readonly group: Group;
  readonly from: string;
  readonly to: string;
  readonly direction: string | undefined;
}

/** Bearings are in degrees clockwise from north, as seen from the centre of the junction. */
export interface PlacedRoute extends Route {
  readonly junction: string;
  readonly entryDeg: number;
  readonly exitDeg: number;
}

export interface PlacedCrossing {
  readonly group: Group;
  readonly junction: string;
  readonly armDeg: number;
  /** The traffic that is known to pass over it: all of the arm, its approach, or through traffic. */
  readonly passedBy: 'all' | 'approach' | 'through';
}

export interface Geometry {
  readonly routes: readonly PlacedRoute[];
  readonly crossings: readonly PlacedCrossing[];
  /** True if the bearings of the exits are estimates. */
  readonly isEstimated: boolean;
}

type Placement = Omit<Geometry, 'isEstimated'>;

const POINTS = ['n', 'ne', 'e', 'se', 's', 'sw', 'w', 'nw'];
const SECTOR_DEG = 360 / POINTS.length;
/** The clockwise angle from the approach to the exit, for each of SUMO's directions. */
const TURN_DEG = new Map(Object.entries({ t: 0, l: 90, L: 135, s: 180, R: 225, r: 270 }));
/** Names are not compass points if they contradict a direction by more than this. */
const DIRECTION_TOLERANCE_DEG = 90;
const ARM_NAME = /^(?:(.*)\.)?((?:north|south)-?(?:east|west)|[a-z]+)(?:[-_](.*))?$/i;

export const clockwiseDeg = (fromDeg: number, toDeg: number): number => mod(toDeg - fromDeg, 360);

export const angleDeg = (aDeg: number, bDeg: number): number =>
  Math.min(clockwiseDeg(aDeg, bDeg), clockwiseDeg(bDeg, aDeg));

const parseArm = (name: string) => {
  const [, junction = '', word = '', suffix = ''] = ARM_NAME.exec(streetOf(name)) ?? [];
  const point = word.toLowerCase().replace(/(north|south|east|west)-?/g, (full) => full.charAt(0));
  const index = POINTS.indexOf(point);
  return index < 0 ? undefined : { junction, bearingDeg: index * SECTOR_DEG, suffix };
};

export const listRoutes = (groups: readonly Group[]): Route[] =>
  groups.flatMap((group) =>
    (group.movements ?? []).map(({ from, to, direction }) => ({ group, from, to, direction })),
  );

const DIRECTION_WORDS = new Map(
  Object.entries({ left: 'l', straight: 's', through: 's', right: 'r' }),
);

/** Returns the routes of all traffic but pedestrians. Bearings replace a missing or unknown direction. */
export const listDirectedRoutes = ({ groups }: Pick<Intersection, 'groups'>): Route[] =>
  listRoutes(groups.filter(({ kind }) => kind !== 'pedestrian')).map((route) => {
    const { direction: stated = '' } = route;
    if (TURN_DEG.has(stated)) return route;
    const [entry, exit] = [parseArm(route.from), parseArm(route.to)];
    const turnDeg = entry && exit && clockwiseDeg(entry.bearingDeg, exit.bearingDeg);
    const measured = turnDeg === undefined ? undefined : 'tllLsRrr'.charAt(turnDeg / SECTOR_DEG);
    const direction = DIRECTION_WORDS.get(stated.toLowerCase()) ?? measured;
    return { ...route, direction };
  });

/** A signal with more approaches than this may join several junctions. */
const APPROACHES_MAX = 4;

/** Returns a test for whether two routes run at one junction, as far as the streets tell. */
export const createJunctionTest = (layout: Pick<Intersection, 'groups'>) => {
  const all = listDirectedRoutes(layout);
  const junctions = findJunctions(all);
  // An exit that is also an approach links two junctions, unless a name stands for both directions.
  const links = new Set(all.map(({ from, to }) => `${streetOf(from)} ${streetOf(to)}`));
  const isTwoWay = all.some(
    ({ from, to }) =>
      streetOf(from) !== streetOf(to) && links.has(`${streetOf(to)} ${streetOf(from)}`),
  );
  const isJoined =
    !isTwoWay &&
    (junctions.size > APPROACHES_MAX || all.some(({ to }) => junctions.has(streetOf(to))));
  const { routes, isEstimated } = recoverGeometry(layout);
  const named = new Map(isEstimated ? [] : routes.map((one) => [streetOf(one.from), one.junction]));
  return (...pair: [Route, Route]): boolean => {
    const [a, b] = pair.map(({ from }) => streetOf(from)) as [string, string];
    if (named.has(a) && named.has(b)) return named.get(a) === named.get(b);
    return !isJoined || junctions.get(a) === junctions.get(b);
  };
};

/** Two approaches are opposite if their bearings differ by more than this. */
const OPPOSITE_DEG = 135;

/** True if the names show that `through` comes from the opposite approach of `turn`. */
export const isOpposite = (layout: Pick<Intersection, 'groups'>, turn: Route, through: Route) => {
  const [a, b] = [turn, through].map(
    ({ from }) => recoverGeometry(layout).routes.find((one) => one.from === from)?.entryDeg,
  );
  const isPlaced = a !== undefined && b !== undefined;
  return (
    streetOf(through.to) === streetOf(turn.from) || (isPlaced && angleDeg(a, b) > OPPOSITE_DEG)
  );
};

export const recoverGeometry = ({ groups }: Pick<Intersection, 'groups'>): Geometry =>
  placeGroups(groups);

const placeGroups = memoise((groups: readonly Group[]): Geometry => {
  const routes = listRoutes(groups.filter(({ kind }) => kind !== 'pedestrian'));
  const walks = listRoutes(groups.filter(({ kind }) => kind === 'pedestrian'));
  const named = placeByStreetNames(routes, walks);
  if (!named) return { ...placeByGroupIds(routes, walks), isEstimated: true };
  const crossings = [...named.crossings, ...placeSynchroCrossings(groups, named.routes)];
  return { ...named, crossings, isEstimated: false };
});

const placeRoute = (
  { group, from, to, direction }: Route,
  { junction, entryDeg, exitDeg }: Omit<PlacedRoute, keyof Route>,
): PlacedRoute => ({ group, from, to, direction, junction, entryDeg, exitDeg });

const placeByStreetNames = (
  routes: readonly Route[],
  walks: readonly Route[],
): Placement | undefined => {
  const entries = routes.flatMap(({ from }) => parseArm(from) ?? []);
  const placed = routes.flatMap((route): PlacedRoute[] => {
    const [entry, exit] = [parseArm(route.from), parseArm(route.to)];
    if (!entry || !exit || entry.junction !== exit.junction) return [];
    // A Synchro import assumes right angles for an exit, but ends its name with the next node.
    const sameArm = entries.find(
      ({ junction, suffix }) =>
        junction === exit.junction && suffix === exit.suffix && /^\d+$/.test(suffix),
    );
    const { junction, bearingDeg: entryDeg } = entry;
    return [placeRoute(route, { junction, entryDeg, exitDeg: (sameArm ?? exit).bearingDeg })];
  });
  const plausible = placed.filter(({ entryDeg, exitDeg, direction = '' }) => {
    const turnDeg = TURN_DEG.get(direction) ?? exitDeg - entryDeg;
    return angleDeg(entryDeg + turnDeg, exitDeg) <= DIRECTION_TOLERANCE_DEG;
  });
  if (plausible.length <= routes.length / 2) return undefined;
  const crossings = walks.flatMap(({ group, from, to }): PlacedCrossing[] => {
    const [start, end] = [parseArm(from), parseArm(to)];
    if (!start || start.bearingDeg !== end?.bearingDeg) return [];
    return [{ group, junction: start.junction, armDeg: start.bearingDeg, passedBy: 'all' }];
  });
  return { routes: plausible, crossings };
};

/**
 * A crossing of a Synchro import has no movements, and is named after the parallel approaches. It
 * lies on one of the two arms at right angles to them.
 */
const placeSynchroCrossings = (groups: readonly Group[], routes: readonly PlacedRoute[]) => {
  const junction = routes[0]?.junction ?? '';
  const isSynchroLeg = ({ from }: Route) => /\.[NESW]+-\d+$/.test(streetOf(from));
  if (!routes.every((route) => route.junction === junction && isSynchroLeg(route))) return [];
  return groups.flatMap((group): PlacedCrossing[] => {
    const [, point = ''] = /^([NS][EW]|[NESW])[NESW]*-ped\d*$/.exec(group.id) ?? [];
    const parallel = group.movements ? undefined : parseArm(point);
    if (!parallel || group.kind !== 'pedestrian') return [];
    return [{ group, junction, armDeg: (parallel.bearingDeg + 90) % 360, passedBy: 'through' }];
  });
};

const placeByGroupIds = (routes: readonly Route[], walks: readonly Route[]): Placement => {
  const junctions = findJunctions(routes);
  const entered = routes.flatMap((route) => {
    const { group, from, direction = '' } = route;
    const isOneApproach = group.movements?.every((one) => streetOf(one.from) === streetOf(from));
    const entryDeg = isOneApproach ? parseArm(group.id)?.bearingDeg : undefined;
    const turnDeg = TURN_DEG.get(direction);
    if (entryDeg === undefined || turnDeg === undefined) return [];
    const junction = junctions.get(streetOf(from)) ?? from;
    return [placeRoute(route, { junction, entryDeg, exitDeg: entryDeg + turnDeg })];
  });
  const byExit = Map.groupBy(entered, ({ to }) => streetOf(to));
  const byApproach = Map.groupBy(entered, ({ from }) => streetOf(from));
  const streets = { all: entered, byExit, byApproach };
  const placed = entered.map((route) => ({ ...route, exitDeg: estimateExitDeg(route, streets) }));
  const [junction, ...others] = new Set(junctions.values());
  if (junction === undefined || others.length > 0) return { routes: placed, crossings: [] };
  // An import names a crossing after the approach that it crosses, and numbers its halves.
  const crossings = walks.flatMap(({ group }): PlacedCrossing[] => {
    const arm = parseArm(group.id);
    if (arm?.suffix !== 'ped') return [];
    return [{ group, junction, armDeg: arm.bearingDeg, passedBy: 'approach' }];
  });
  return { routes: placed, crossings };
};

/** Names the junction of each approach street. Approaches with a common exit share a junction. */
const findJunctions = (routes: readonly Route[]): Map<string, string> => {
  const junctions = new Map(routes.map(({ from }) => [streetOf(from), streetOf(from)]));
  const firstApproaches = new Map<string, string>();
  for (const { from, to } of routes) {
    const first = firstApproaches.get(streetOf(to)) ?? streetOf(from);
    firstApproaches.set(streetOf(to), first);
    const [kept, merged] = [junctions.get(first) ?? first, junctions.get(streetOf(from))];
    if (kept === merged) continue;
    for (const [street, junction] of junctions)
      if (junction === merged) junctions.set(street, kept);
  }
  return junctions;
};

/** The routes of an intersection, also by the street on which they leave and enter. */
interface RouteIndex {
  readonly all: readonly PlacedRoute[];
  readonly byExit: ReadonlyMap<string, readonly PlacedRoute[]>;
  readonly byApproach: ReadonlyMap<string, readonly PlacedRoute[]>;
}

/** Averages the estimates for an exit street. An approach at about that bearing is the same arm. */
const estimateExitDeg = (route: PlacedRoute, { all, byExit, byApproach }: RouteIndex): number => {
  const street = streetOf(route.to);
  const into = byExit.get(street) ?? [];
  // SUMO names the two directions of a street `id` and `-id`.
  const reverse = street.startsWith('-') ? street.slice(1) : `-${street}`;
  const sameArm =
    into.find(({ direction }) => direction === 't') ??
    byApproach.get(reverse)?.find(({ junction }) => junction === route.junction);
  if (sameArm) return sameArm.entryDeg;
  const sum = (part: (radians: number) => number) =>
    into.reduce((total, { exitDeg }) => total + part((exitDeg * Math.PI) / 180), 0);
  const meanDeg = Math.round((Math.atan2(sum(Math.sin), sum(Math.cos)) * 180) / Math.PI);
  const [nearest] = all
    .filter(({ junction }) => junction === route.junction)
    .map(({ entryDeg }) => entryDeg)
    .filter((armDeg) => into.every(({ entryDeg }) => entryDeg !== armDeg))
    .sort((a, b) => angleDeg(a, meanDeg) - angleDeg(b, meanDeg));
  const isSameArm = nearest !== undefined && angleDeg(nearest, meanDeg) <= SECTOR_DEG;
  return isSameArm ? nearest : clockwiseDeg(0, meanDeg);
};

/** Lanes are numbered from the kerb, so the turn from the lower lane is the near-side turn. */
export const inferSide = (routes: readonly Route[]): DrivingSide | undefined => {
  const laneOf = ({ from }: Route) => Number(/_(\d+)$/.exec(from)?.[1]);
  const turning = (letter: string) =>
    routes.filter(({ group, direction }) => group.kind === 'vehicle' && direction === letter);
  const balance = turning('l')
    .flatMap((left) => turning('r').map((right) => [left, right] as const))
    .filter(([left, right]) => streetOf(left.from) === streetOf(right.from))
    .reduce((sum, [left, right]) => sum + (Math.sign(laneOf(left) - laneOf(right)) || 0), 0);
  if (balance === 0) return undefined;
  return balance > 0 ? 'right' : 'left';
};
