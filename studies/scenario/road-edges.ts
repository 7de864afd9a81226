/** Divides a road into SUMO edges. An edge ends wherever a turn bay begins or a lane is dropped. */
import { assert } from '../../protocol/assert.ts';
import {
  interpolate,
  type Layout,
  linkIdOf,
  type Position,
  type Road,
  type RoadLink,
} from './layout.ts';

export interface Edge extends RoadLink {
  readonly id: string;
  readonly start: Position;
  /** The number of lanes to the right of those that continue from the previous edge. */
  readonly rightLanes: number;
}

export interface RoadEdges {
  readonly all: readonly Edge[];
  readonly first: Edge;
  readonly last: Edge;
}

export type EdgesOf = (road: Road) => RoadEdges;

/** Synchro measures from centre to centre. About this much of a link lies inside an intersection. */
const SETBACK_M = 16;
const EDGE_M_MIN = 15;
/**
 * The length of the junction in which lanes shift sideways where a bay begins. Without that room,
 * vehicles turn across each other. It is taken from the edge before it.
 */
export const TAPER_M = 8;
/** The length of a lane that ends after an intersection. */
const MERGE_M = 100;

/** Returns a function that looks up the edges of each road of the layout. */
export const divideRoads = (layout: Layout): EdgesOf => {
  const entering = new Map<Road, number>();
  for (const { to, lanes } of layout.turns) {
    entering.set(to, Math.max(entering.get(to) ?? 0, lanes.length));
  }
  const edges = new Map(
    layout.roads.map((road) => [
      road,
      road.links.flatMap((link, k) =>
        divideLink(layout, link, {
          stopLine: k === road.links.length - 1 ? road.lanes : [],
          enteringLanes: k === 0 ? (entering.get(road) ?? 0) : 0,
        }),
      ),
    ]),
  );
  return (road) => {
    const all = edges.get(road) ?? [];
    const [first, last] = [all[0], all.at(-1)];
    assert(first !== undefined && last !== undefined, 'every road has an edge');
    return { all, first, last };
  };
};

interface LinkEnds {
  readonly stopLine: Road['lanes'];
  /** The lanes of the widest movement into the link. */
  readonly enteringLanes: number;
}

const measureSectionM = (startM: number, nextStartM: number | undefined): number =>
  nextStartM === undefined ? startM : Math.max(EDGE_M_MIN - TAPER_M, startM - nextStartM - TAPER_M);

const divideLink = ({ signals, positions }: Layout, link: RoadLink, ends: LinkEnds): Edge[] => {
  const setbackOf = (node: string) => (signals.has(node) ? SETBACK_M : 0);
  const setbacksM = setbackOf(link.from) + setbackOf(link.to);
  const lengthM = Math.max(EDGE_M_MIN, link.lengthM - setbacksM);
  const sections =
    ends.stopLine.length > 0
      ? listSections(lengthM, ends)
      : [{ startM: lengthM, lanes: Math.max(link.lanes, ends.enteringLanes), rightLanes: 0 }];
  const [from, to] = [positions.get(link.from), positions.get(link.to)];
  assert(from !== undefined && to !== undefined, 'every node has a position');
  const idOf = (k: number) => `${linkIdOf(link)}${k === 0 ? '' : `.${k}`}`;
  return sections.map(({ startM, lanes, rightLanes }, k) => ({
    ...link,
    id: idOf(k),
    from: k === 0 ? link.from : idOf(k),
    to: k === sections.length - 1 ? link.to : idOf(k + 1),
    start: k === 0 ? from : interpolate(to, from, (startM + SETBACK_M) / (lengthM + setbacksM)),
    lengthM: measureSectionM(startM, sections[k + 1]?.startM),
    lanes,
    rightLanes,
  }));
};

/** Lists the cross-sections of an approach, each with the distance from its start to the stop line. */
const listSections = (lengthM: number, { stopLine, enteringLanes }: LinkEnds) => {
  const through = stopLine.findIndex(({ movements }) => movements.some(({ turn }) => turn === 's'));
  const isFull = (lane: Road['lanes'][number] | undefined) => lane && lane.lengthM >= lengthM;
  const main = isFull(stopLine[through]) ? through : stopLine.findIndex(isFull);
  // Bays that begin close to each other begin together.
  const startsM = [lengthM];
  for (const bayM of stopLine.map((lane) => lane.lengthM).sort((a, b) => b - a)) {
    const startM = Math.max(EDGE_M_MIN, bayM);
    if (startM <= Math.min(...startsM) - EDGE_M_MIN) startsM.push(startM);
  }
  const sections = startsM.map((startM, k) => {
    const count = (lanes: Road['lanes']) =>
      lanes.filter((lane) => lane.lengthM > (startsM[k + 1] ?? 0)).length;
    return { startM, lanes: count(stopLine), rightLanes: count(stopLine.slice(0, main)) };
  });
  const [first, ...rest] = sections;
  const mergeM = Math.min(MERGE_M, (lengthM - (startsM[1] ?? 0)) / 2);
  if (!first || first.lanes >= enteringLanes) return sections;
  const rightLanes = first.rightLanes + enteringLanes - first.lanes;
  const wide = { ...first, lanes: enteringLanes, rightLanes };
  return [wide, { ...first, startM: lengthM - mergeM }, ...rest];
};
