/**
 * Builds the road network of the queue model from a district file: lanes that end at stop lines,
 * and the turns that each allows. Where the file describes no streets, they are plain ones on which
 * traffic keeps right and most of it drives straight on.
 */
import type { Intersection, Link } from '../../protocol/district/district.ts';
import {
  approachesOf,
  around,
  compass,
  direction,
  dot,
  placesOf,
  type Vector,
} from './approaches.ts';
import { type Exits, exitsOf } from './exits.ts';
import { type GroupMovements, type LaneDraft, lanesOf, movementsOn } from './lane-geometry.ts';

/** `s` straight on, `l` left, `r` right, `t` U-turn. */
export type Direction = 's' | 'l' | 'r' | 't';

/** One turn from a lane. */
export interface Turn {
  readonly group: string;
  readonly direction: Direction;
  readonly lane: Lane;
  readonly to: Road;
  /**
   * The file lists no movements, so it is unknown whether the lamps keep this turn apart from
   * oncoming traffic.
   */
  readonly isGuessed: boolean;
}

export interface Lane {
  readonly road: Road;
  /** The lane's number in the whole district. */
  readonly index: number;
  readonly name: string;
  /**
   * The direction from which its traffic comes; meaningless where the lane ends at no intersection.
   */
  readonly towards: Vector;
  /** Empty where the road leads out of the district. */
  readonly turns: readonly Turn[];
}

/** A turn that a vehicle may want at the end of a road, with the lanes that allow it. */
export interface Choice {
  readonly direction: Direction;
  readonly turns: readonly Turn[];
}

export interface Road {
  readonly id: string;
  /** The intersection where it begins; undefined where it leads into the district. */
  readonly from?: string;
  /** The intersection where it ends; undefined where it leads out of the district. */
  readonly to?: string;
  /** The direction of the road from its only intersection; for roads at the edge alone. */
  readonly towards?: Vector;
  readonly lengthM: number;
  readonly speedMps: number;
  /** From the middle of the street to the kerb. */
  readonly lanes: readonly Lane[];
  readonly choices: readonly Choice[];
}

export interface Roads {
  readonly all: readonly Road[];
  readonly lanes: readonly Lane[];
  /** Roads on which traffic enters the district. */
  readonly entries: readonly Road[];
  readonly intersections: readonly Intersection[];
  /** The lanes that end at each intersection. */
  readonly approaching: ReadonlyMap<string, readonly Lane[]>;
}

export interface Streets {
  readonly intersections: readonly Intersection[];
  readonly links: readonly Link[];
}

/**
 * Length and speed of roads that the file does not describe. In metres, and in metres a second (50
 * km/h).
 */
export const EDGE_M = 100;
const SPEED_MPS = 13.9;

type Draft = { -readonly [K in keyof Road]: Road[K] } & { lanes: Lane[]; choices: Choice[] };

export const roadsOf = ({ intersections, links }: Streets): Roads => {
  const places = placesOf(intersections);
  const known = links.filter(({ from, to }) => places.has(from) && places.has(to) && from !== to);
  const roads = known.map((link, k): Draft => roadOf(link, k));
  const lanes: Lane[] = [];
  const approaching = new Map<string, Lane[]>(intersections.map(({ id }) => [id, []]));
  const fill: (() => void)[] = [];
  for (const intersection of intersections) {
    const here = around(intersection, known, places);
    const { id } = intersection;
    const leave = (towards: Vector): Road => {
      const road = edge({ id: `${id}>${compass(towards)}`, from: id, towards });
      roads.push(road);
      return road;
    };
    const links = known.flatMap((link, k) => {
      const road = roads[k];
      return link.from === id && road ? [{ link, road }] : [];
    });
    const exits = exitsOf({ at: here.at, places, links, leave });
    const byGroup = intersection.groups
      .filter(({ kind }) => kind === 'vehicle')
      .map((group) => ({ group, approaches: approachesOf(group, here) }));
    for (const towards of approachesTo(byGroup)) {
      const into = known.findIndex(
        ({ from, to }) =>
          to === id && dot(direction(here.at, places.get(from) as Vector), towards) > 0.999,
      );
      const road = roads[into] ?? edge({ id: `${id}<${compass(towards)}`, to: id, towards });
      if (into < 0) roads.push(road);
      const movements = movementsOn(towards, byGroup);
      const drafts = lanesOf({ movements, link: known[into], name: road.id });
      fill.push(() => {
        const made = drafts.map((draft) => addLane(road, draft, lanes, { towards, exits }));
        road.choices = choicesOf(made);
        approaching.get(id)?.push(...made);
      });
    }
  }
  for (const one of fill) one();
  roads.forEach((road, k) => {
    if (road.lanes.length === 0) plainLanes(road, known[k]?.lanes ?? 1, lanes);
  });
  const entries = roads.filter(({ from, choices }) => from === undefined && choices.length > 0);
  return { all: roads, lanes, entries, intersections, approaching };
};

const roadOf = ({ from, to, lengthM, speedMps }: Link, place: number): Draft => ({
  id: `${from}>${to}#${place}`,
  from,
  to,
  lengthM,
  speedMps,
  lanes: [],
  choices: [],
});

const edge = (ends: Pick<Road, 'id' | 'from' | 'to' | 'towards'>): Draft => ({
  ...ends,
  lengthM: EDGE_M,
  speedMps: SPEED_MPS,
  lanes: [],
  choices: [],
});

const approachesTo = (byGroup: readonly GroupMovements[]): Vector[] => {
  const all = byGroup.flatMap(({ approaches }) => approaches);
  return all.filter((one, k) => all.findIndex((other) => dot(one, other) > 0.999) === k);
};

interface Leading {
  readonly towards: Vector;
  readonly exits: Exits;
}

const addLane = (road: Draft, draft: LaneDraft, lanes: Lane[], { towards, exits }: Leading) => {
  const turns: Turn[] = [];
  const lane: Lane = { road, index: lanes.length, name: draft.name, towards, turns };
  for (const { group, direction: turn, isGuessed } of draft.turns) {
    const to = exits(group, towards, turn);
    turns.push({ group, direction: turn, lane, to, isGuessed });
  }
  lanes.push(lane);
  road.lanes.push(lane);
  return lane;
};

const NOWHERE: Vector = { x: 0, y: 0 };

/**
 * Adds lanes without turns: they lead out of the district, or to an intersection without signals
 * for them.
 */
const plainLanes = (road: Draft, count: number, lanes: Lane[]): void => {
  for (let k = 0; k < count; k += 1) {
    const name = `${road.id}_${k}`;
    const lane = { road, index: lanes.length, name, towards: NOWHERE, turns: [] };
    lanes.push(lane);
    road.lanes.push(lane);
  }
};

const choicesOf = (lanes: readonly Lane[]): Choice[] => {
  const found = new Map<string, Turn[]>();
  for (const turn of lanes.flatMap(({ turns }) => turns)) {
    const key = `${turn.direction} ${turn.to.id}`;
    found.set(key, [...(found.get(key) ?? []), turn]);
  }
  return [...found.values()].flatMap((turns) => {
    const [first] = turns;
    return first ? [{ direction: first.direction, turns }] : [];
  });
};
