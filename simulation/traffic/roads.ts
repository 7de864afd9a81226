/**
 * Builds the road network of the queue model from a district file: lanes that end at stop lines,
 * and the turns that each lane allows. Streets that the file does not describe default to
 * right-hand traffic in which most vehicles go straight.
 */
import type { Intersection, Link } from '../../protocol/district/district.ts';
import {
  direction,
  dot,
  findApproaches,
  findSurroundings,
  formatBearing,
  indexPositions,
  type Vector,
} from './approaches.ts';
import { createExitFinder, type FindExit } from './exits.ts';
import { buildLanes, findMovements, type GroupMovements, type LaneDraft } from './lane-geometry.ts';
import type { Lane, Road, RoadNetwork, Turn, TurnChoice } from './road-network.ts';

export interface StreetLayout {
  readonly intersections: readonly Intersection[];
  readonly links: readonly Link[];
}

/**
 * Length and speed (50 km/h) of the roads that enter or leave the district, which the district file
 * does not describe.
 */
export const BOUNDARY_ROAD_LENGTH_M = 100;
const BOUNDARY_ROAD_SPEED_MPS = 13.9;

type RoadDraft = { -readonly [K in keyof Road]: Road[K] } & {
  lanes: Lane[];
  choices: TurnChoice[];
};

export const buildRoadNetwork = ({ intersections, links }: StreetLayout): RoadNetwork => {
  const positions = indexPositions(intersections);
  const validLinks = links.filter(
    ({ from, to }) => positions.has(from) && positions.has(to) && from !== to,
  );
  const roads = validLinks.map((link, k): RoadDraft => createLinkRoad(link, k));
  const lanes: Lane[] = [];
  const approaching = new Map<string, Lane[]>(intersections.map(({ id }) => [id, []]));
  const laneBuilders: (() => void)[] = [];
  for (const intersection of intersections) {
    const surroundings = findSurroundings(intersection, validLinks, positions);
    const { id } = intersection;
    const createExitRoad = (towards: Vector): Road => {
      const road = createBoundaryRoad({ id: `${id}>${formatBearing(towards)}`, from: id, towards });
      roads.push(road);
      return road;
    };
    const links = validLinks.flatMap((link, k) => {
      const road = roads[k];
      return link.from === id && road ? [{ link, road }] : [];
    });
    const findExit = createExitFinder({
      centre: surroundings.centre,
      positions,
      links,
      createExitRoad,
    });
    const byGroup = intersection.groups
      .filter(({ kind }) => kind === 'vehicle')
      .map((group) => ({ group, approaches: findApproaches(group, surroundings) }));
    for (const towards of distinctApproaches(byGroup)) {
      const linkIndex = validLinks.findIndex(
        ({ from, to }) =>
          to === id &&
          dot(direction(surroundings.centre, positions.get(from) as Vector), towards) > 0.999,
      );
      const road =
        roads[linkIndex] ??
        createBoundaryRoad({ id: `${id}<${formatBearing(towards)}`, to: id, towards });
      if (linkIndex < 0) roads.push(road);
      const movements = findMovements(towards, byGroup);
      const drafts = buildLanes({ movements, link: validLinks[linkIndex], name: road.id });
      laneBuilders.push(() => {
        const newLanes = drafts.map((draft) => addLane(road, draft, lanes, { towards, findExit }));
        road.choices = groupTurnChoices(newLanes);
        approaching.get(id)?.push(...newLanes);
      });
    }
  }
  for (const buildLane of laneBuilders) buildLane();
  roads.forEach((road, k) => {
    if (road.lanes.length === 0) addPlainLanes(road, validLinks[k]?.lanes ?? 1, lanes);
  });
  const entries = roads.filter(({ from, choices }) => from === undefined && choices.length > 0);
  return { all: roads, lanes, entries, intersections, approaching };
};

const createLinkRoad = ({ from, to, lengthM, speedMps }: Link, index: number): RoadDraft => ({
  id: `${from}>${to}#${index}`,
  from,
  to,
  lengthM,
  speedMps,
  lanes: [],
  choices: [],
});

const createBoundaryRoad = (ends: Pick<Road, 'id' | 'from' | 'to' | 'towards'>): RoadDraft => ({
  ...ends,
  lengthM: BOUNDARY_ROAD_LENGTH_M,
  speedMps: BOUNDARY_ROAD_SPEED_MPS,
  lanes: [],
  choices: [],
});

const distinctApproaches = (byGroup: readonly GroupMovements[]): Vector[] => {
  const all = byGroup.flatMap(({ approaches }) => approaches);
  return all.filter((approach, k) => all.findIndex((other) => dot(approach, other) > 0.999) === k);
};

interface LaneContext {
  readonly towards: Vector;
  readonly findExit: FindExit;
}

const addLane = (
  road: RoadDraft,
  draft: LaneDraft,
  lanes: Lane[],
  { towards, findExit }: LaneContext,
) => {
  const turns: Turn[] = [];
  const lane: Lane = { road, index: lanes.length, name: draft.name, towards, turns };
  for (const { group, direction: turn, isGuessed } of draft.turns) {
    const to = findExit(group, towards, turn);
    turns.push({ group, direction: turn, lane, to, isGuessed });
  }
  lanes.push(lane);
  road.lanes.push(lane);
  return lane;
};

const ZERO_VECTOR: Vector = { x: 0, y: 0 };

/**
 * Adds lanes that allow no turns. Used for a road that leaves the district, or that ends at an
 * intersection where no signal group controls it.
 */
const addPlainLanes = (road: RoadDraft, count: number, lanes: Lane[]): void => {
  for (let k = 0; k < count; k += 1) {
    const name = `${road.id}_${k}`;
    const lane = { road, index: lanes.length, name, towards: ZERO_VECTOR, turns: [] };
    lanes.push(lane);
    road.lanes.push(lane);
  }
};

const groupTurnChoices = (lanes: readonly Lane[]): TurnChoice[] => {
  const byDestination = Map.groupBy(
    lanes.flatMap(({ turns }) => turns),
    ({ direction, to }) => `${direction} ${to.id}`,
  );
  return [...byDestination.values()].flatMap((turns) => {
    const [first] = turns;
    return first ? [{ direction: first.direction, turns }] : [];
  });
};
