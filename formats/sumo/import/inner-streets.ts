/**
 * Proves that two signal groups at different junctions of one traffic light cannot meet, however
 * slowly their traffic moves. Without a proof, the time between their greens may be all that keeps
 * them apart, as at road works. Whatever the network does not show counts against a proof.
 *
 * Traffic can meet in three places:
 * - In either junction. Every road between the two must end at signals of this light, with room for
 *   a car before them. A late vehicle then waits there, under that junction's own conflicts.
 * - Head-on between the junctions. Either all roads lead the same way, or the street is two-way. A
 *   SUMO network usually draws a single-lane bridge as two ordinary edges, so only the program can
 *   prove that there is room: it must send cars in from both ends at once, with protected greens,
 *   in a phase that lasts at least a minimum green. A U-turn, a signal that is never red and a lane
 *   that is closed to cars do not count. Every road between the junctions must pass this test, and
 *   have no branch, no further signal, no bus or tram lane, and no edge that is `bidi` or drawn on
 *   top of the opposite one. The proof does not cover bicycles, buses and trams that have signals of
 *   their own.
 * - Further away. The other roads that leave the two junctions must not join or pass each other
 *   within about three times the distance between the junctions.
 */
import { sumOf } from '../../../protocol/arithmetic.ts';
import type { Point, SumoConnection, SumoEdge } from '../network/sumo-network.ts';
import { CAR_LENGTH_M, measureTravelS } from './clearing-time.ts';
import type { Light, Signal } from './lights.ts';
import { MIN_GREEN_S } from './phase-classes.ts';
import { computeShortestS } from './phase-minimums.ts';
import { type CheckedPhase, filterStagePhases } from './phases.ts';
import type { Road, RoadSearch } from './road-search.ts';
import type { SignalGroup } from './signal-groups.ts';

export interface InnerStreet {
  readonly isTwoWay: boolean;
  /** The shortest time to drive from one junction to the other at the speed limit. */
  readonly travelS: number;
  /** The length of the shortest road between the junctions, on which a queue can stand. */
  readonly storageM: number;
}

/** Returns the street between two signal groups, or undefined unless their traffic cannot meet. */
export type StreetProof = (a: SignalGroup, b: SignalGroup) => InnerStreet | undefined;

interface Site {
  readonly search: RoadSearch;
  readonly light: Light;
  readonly phases: readonly CheckedPhase[];
}

/** Opposite lanes whose centres are closer than the width of a lorry are one lane. */
const OVERLAP_M = 2.5;
/** Opposite edges whose outermost lanes are this close may be a drawing of one narrow road. */
const ALONGSIDE_M = 10;
/** The cosine of 135°. */
const OPPOSITE_COSINE = -0.7;

export const createStreetProof = (site: Site): StreetProof => {
  const cache = new Map<string, ReturnType<typeof findStreet>>();
  return (a, b) => {
    const [one, other] = [junctionOf(a), junctionOf(b)];
    if (one === undefined || other === undefined || one === other) return undefined;
    const key = `${one} ${other}`;
    if (!cache.has(key)) cache.set(key, findStreet(site, one, other));
    const street = cache.get(key);
    if (!street) return undefined;
    const { there, back } = street;
    const isTwoWay = there.length > 0 && back.length > 0;
    // Room for two cars proves nothing for trams, or for vehicles with signals of their own.
    const hasRoom = (signal: Signal) => signal.kind === 'pedestrian' || carriesCars(site, signal);
    if (isTwoWay && ![...a.signals, ...b.signals].every(hasRoom)) return undefined;
    if (!there.every((road) => isHeld(site, road, b))) return undefined;
    if (!back.every((road) => isHeld(site, road, a))) return undefined;
    const roads = [...there, ...back];
    const travelS = Math.min(...roads.map(({ steps }) => measureTravelS(steps)));
    return { isTwoWay, travelS, storageM: Math.min(...roads.map(measureStorageM)) };
  };
};

const measureStorageM = ({ steps }: Road): number =>
  sumOf(steps.map(({ edge }) => edge.lanes[0]?.lengthM ?? 0));

/** Returns undefined if the signal group controls several junctions. */
export const junctionOf = ({ signals }: SignalGroup): string | undefined => {
  const junctions = new Set(signals.flatMap((signal) => signal.junctions));
  return junctions.size === 1 ? [...junctions][0] : undefined;
};

const findStreet = (site: Site, one: string, other: string) => {
  const explore = (from: string, to: string) => {
    const roads = site.search.movementsAt(from).flatMap((it) => site.search.listRoads(it, to));
    const reached = [...new Set(roads.map(({ edge }) => edge))];
    return { reached, roads: roads.filter(({ edge }) => edge.end === to) };
  };
  const [forward, backward] = [explore(one, other), explore(other, one)];
  const [there, back] = [forward.roads, backward.roads];
  const roads = [...there, ...back];
  const inner = new Set(roads.flatMap(({ steps }) => steps.map(({ edge }) => edge)));
  const mayMeet = (a: SumoEdge, b: SumoEdge) =>
    !(inner.has(a) && inner.has(b)) &&
    ((a.end === b.end && !isControlled(site, a)) || areOpposite(a, b));
  const isProven =
    roads.length > 0 &&
    roads.every(({ edge }) => (edge.lanes[0]?.lengthM ?? 0) >= CAR_LENGTH_M) &&
    ![...inner].some(({ isBidirectional }) => isBidirectional) &&
    there.every((a) => back.every((b) => haveRoom(site, a, b))) &&
    !forward.reached.some((a) => backward.reached.some((b) => mayMeet(a, b)));
  return isProven ? { there, back } : undefined;
};

const isControlled = ({ search, light }: Site, edge: SumoEdge): boolean =>
  search.exitsOf(edge.id).some(({ signal }) => signal?.light === light.id);

const showsRed = ({ phases }: Site, link: number): boolean =>
  phases.some(({ phase }) => phase.state[link] === 'r');

/** True if a signal of the light stands between the traffic on a road and the group at its end. */
const isHeld = (site: Site, { edge }: Road, { signals }: SignalGroup): boolean =>
  listVehicleExits(site, edge).every(
    ({ signal }) =>
      signal?.light === site.light.id &&
      signals.every(({ link }) => {
        const { isFoe, isRegulated } = site.light.relation(signal.link, link);
        return !isFoe || (isRegulated && showsRed(site, signal.link));
      }),
  );

const listVehicleExits = ({ search }: Site, edge: SumoEdge): SumoConnection[] =>
  search.exitsOf(edge.id).filter(({ fromLane }) => edge.lanes[fromLane]?.kind !== 'pedestrian');

const carriesCars = ({ search }: Site, { movements }: Signal): boolean =>
  movements.every(
    ({ from, fromLane, to, toLane, excludesCars }) =>
      !excludesCars &&
      [search.edges.get(from)?.lanes[fromLane], search.edges.get(to)?.lanes[toLane]].every(
        (lane) => lane?.kind === 'vehicle' && !lane.excludesCars,
      ),
  );

/** True if the program shows that two opposite roads can be used at the same time. */
const haveRoom = (site: Site, there: Road, back: Road): boolean => {
  const [entries, opposite] = [listEntries(site, there), listEntries(site, back)];
  const isFed = ({ phase, lit }: CheckedPhase, links: readonly number[]) =>
    links.some((link) => phase.state[link] === 'G' && lit.get(link) === false);
  const together = filterStagePhases(site.phases).filter(
    (phase) => isFed(phase, entries) && isFed(phase, opposite),
  );
  return (
    [there, back].every(isPlain) &&
    !there.steps.some((a) => back.steps.some((b) => runAlongside(a.edge, b.edge, OVERLAP_M))) &&
    together.some(({ program, phase }) => computeShortestS(program, phase) >= MIN_GREEN_S)
  );
};

/** False if a branch, a further signal or a reserved lane could hide a single track. */
const isPlain = ({ steps, hasFork }: Road): boolean =>
  !hasFork &&
  steps.slice(1).every(({ entry }) => !entry.signal) &&
  steps.every(({ edge }) =>
    edge.lanes.every(({ kind, excludesCars }) => kind !== 'transit' && !excludesCars),
  );

/** Lists the links that admit cars to a road. A U-turn or a constant green is no decision to do so. */
const listEntries = (site: Site, { steps: [first] }: Road): number[] =>
  site.light.signals
    .filter(
      (signal) =>
        signal.movements.some(({ to, direction }) => to === first?.edge.id && direction !== 't') &&
        carriesCars(site, signal) &&
        showsRed(site, signal.link),
    )
    .map(({ link }) => link);

const areOpposite = (a: SumoEdge, b: SumoEdge): boolean =>
  (a.start === b.end && a.end === b.start) || runAlongside(a, b, ALONGSIDE_M);

/** True if two edges pass each other in opposite directions, at less than the given distance. */
const runAlongside = (a: SumoEdge, b: SumoEdge, distanceM: number): boolean =>
  listSegments(a).some((one) =>
    listSegments(b).some(
      (other) =>
        dot(one.heading, other.heading) < OPPOSITE_COSINE &&
        (isBeside(one, other, distanceM) || isBeside(other, one, distanceM)),
    ),
  );

type Segment = ReturnType<typeof listSegments>[number];

const listSegments = ({ lanes: [lane] }: SumoEdge) =>
  (lane?.shape ?? []).flatMap(([x, y], k, shape) => {
    const [endX, endY] = shape[k + 1] ?? [x, y];
    const lengthM = Math.hypot(endX - x, endY - y);
    const heading: Point = [(endX - x) / lengthM, (endY - y) / lengthM];
    const middle: Point = [(x + endX) / 2, (y + endY) / 2];
    return lengthM > 0 ? [{ middle, heading, lengthM }] : [];
  });

const dot = (a: Point, b: Point): number => a[0] * b[0] + a[1] * b[1];

/** True if the middle of one segment lies beside another segment. */
const isBeside = (one: Segment, { middle, heading, lengthM }: Segment, distanceM: number) => {
  const offset: Point = [one.middle[0] - middle[0], one.middle[1] - middle[1]];
  const acrossM = dot(offset, [-heading[1], heading[0]]);
  return Math.abs(dot(offset, heading)) <= lengthM / 2 && Math.abs(acrossM) < distanceM;
};
