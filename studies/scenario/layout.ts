/**
 * Cuts the roads around some signals out of a Synchro network. A road leads in one direction from
 * one signal to the next, across bends and unsignalised nodes, whose side streets are omitted. Every
 * other leg of a signal ends at the boundary of the scenario.
 */

import { findUpstreamApproach } from '../../formats/synchro/import/links.ts';
import { type ApproachLane, listApproachLanes } from '../../formats/synchro/utdf/approach-lanes.ts';
import type { Warn } from '../../formats/synchro/utdf/cells.ts';
import type { Controller } from '../../formats/synchro/utdf/controller.ts';
import type { LaneColumn } from '../../formats/synchro/utdf/lane-column.ts';
import { readLaneColumns, readThroughLanes } from '../../formats/synchro/utdf/lanes.ts';
import { ALL_HEADINGS } from '../../formats/synchro/utdf/movements.ts';
import { type Approach, readStreets, type Streets } from '../../formats/synchro/utdf/streets.ts';
import { SynchroError, type Tables } from '../../formats/synchro/utdf/tables.ts';

/** One direction of the street between two neighbouring Synchro nodes. */
export interface RoadLink {
  readonly from: string;
  readonly to: string;
  readonly name: string | undefined;
  readonly lengthM: number;
  readonly speedMps: number;
  /** The lanes that continue along the road. */
  readonly lanes: number;
}

export interface Road {
  /** In the direction of travel. */
  readonly links: readonly [RoadLink, ...RoadLink[]];
  /** The lanes at the stop line. Empty for a road that leaves the scenario. */
  readonly lanes: readonly ApproachLane[];
}

export interface RoadTurn {
  readonly column: LaneColumn;
  readonly from: Road;
  readonly to: Road;
  /** The indices of the lanes of `from` that serve the turn. */
  readonly lanes: readonly number[];
}

export type Position = readonly [x: number, y: number];

export interface Layout {
  /** The id of the controller, by signalised node. */
  readonly signals: ReadonlyMap<string, string>;
  readonly positions: ReadonlyMap<string, Position>;
  readonly roads: readonly Road[];
  readonly turns: readonly RoadTurn[];
}

/** The length of a leg at the boundary. Files often draw it too short to hold a queue. */
const LEG_M = 250;

/** Throws `SynchroError` if a cell is damaged or a street cannot be drawn. */
export const buildLayout = (
  tables: Tables,
  { selected, all }: Readonly<Record<'selected' | 'all', readonly Controller[]>>,
  warn: Warn,
): Layout => {
  const streets = readStreets(tables, warn);
  const signals = new Map(selected.flatMap(({ id, nodes }) => nodes.map((node) => [node, id])));
  const signalised = new Set(all.flatMap(({ nodes }) => nodes));
  const roadsByLink = new Map<string, Road>();
  const add = (road: Road) => {
    for (const link of road.links) roadsByLink.set(linkIdOf(link), road);
    return road;
  };
  const approaches = [...signals.keys()].flatMap((node) => {
    const columns = readLaneColumns(tables, node, warn);
    return ALL_HEADINGS.flatMap((heading) => {
      const own = columns.filter((column) => column.heading === heading);
      const lanes = listUsableLanes(streets, own, warn);
      if (lanes.length === 0) return [];
      const last = readLink(streets, { node, heading });
      const links = traceRoad(streets, last, signalised);
      // Where a road forks, only the first branch is connected to the signal upstream.
      const isInner =
        signals.has(links[0].from) && !links.some((link) => roadsByLink.has(linkIdOf(link)));
      return add({ lanes, links: isInner ? links : [{ ...last, lengthM: LEG_M }] });
    });
  });
  const turns = approaches.flatMap((from) =>
    [...new Set(from.lanes.flatMap(({ movements }) => movements))].map((column) => ({
      column,
      from,
      to:
        roadsByLink.get(linkIdOf({ from: column.node, to: column.to })) ??
        add({ lanes: [], links: [{ ...readExit(streets, column), lengthM: LEG_M }] }),
      lanes: from.lanes.flatMap(({ movements }, k) => (movements.includes(column) ? k : [])),
    })),
  );
  const roads = [...new Set(roadsByLink.values())];
  return { signals, roads, turns, positions: placeNodes(streets, roads, signals) };
};

export const linkIdOf = ({ from, to }: Pick<RoadLink, 'from' | 'to'>): string => `${from}-${to}`;

const findApproach = ({ tables }: Streets, from: string, node: string): Approach | undefined => {
  const heading = ALL_HEADINGS.find(
    (key) => tables.links.get(node)?.get('upid')?.get(key) === from,
  );
  return heading && { node, heading };
};

/** Omits the movements that lead nowhere, such as those against a one-way street. */
const listUsableLanes = (streets: Streets, columns: readonly LaneColumn[], warn: Warn) => {
  const usable = columns.filter(({ node, to, lanes, volumeVph }) => {
    const exit = findApproach(streets, node, to);
    return to !== '' && (lanes > 0 || volumeVph || !exit || streets.readLaneCount(exit) !== 0);
  });
  const lanes = listApproachLanes(usable, ({ volumeVph }) => Boolean(volumeVph));
  for (const column of columns) {
    const { node, key, to, volumeVph } = column;
    if (!volumeVph || lanes.some(({ movements }) => movements.includes(column))) continue;
    const missing = to === '' ? 'Dest Node' : 'lane';
    const message = `${key.toUpperCase()} has a volume but no ${missing}; its traffic is omitted`;
    warn({ place: node, message });
  }
  return lanes;
};

const readLink = (streets: Streets, approach: Approach): RoadLink => {
  const { node, heading } = approach;
  const from = streets.readUpstreamNode(approach);
  const [lengthM, speedMps] = [streets.readLengthM(approach), streets.readSpeedMps(approach)];
  if (!from || !lengthM || !speedMps) {
    throw new SynchroError(
      `${heading.toUpperCase()} of node ${node} needs Up ID, Distance and Speed in [Links]; ` +
        'correct the file, or export it again',
    );
  }
  const lanes =
    readThroughLanes(streets.tables, node, heading) || streets.readLaneCount(approach) || 1;
  const name = streets.tables.links.get(node)?.get('name')?.get(heading);
  return { from, to: node, name, lengthM, speedMps, lanes };
};

/** An exit that the file does not describe is like the opposite direction, or like the approach. */
const readExit = (streets: Streets, column: LaneColumn): RoadLink => {
  const { node, to } = column;
  const model = findApproach(streets, node, to) ?? findApproach(streets, to, node) ?? column;
  return { ...readLink(streets, model), from: node, to };
};

/** Follows the through movement upstream until it meets a signal, ends or loops. */
const traceRoad = (streets: Streets, last: RoadLink, signalised: ReadonlySet<string>) => {
  const links: [RoadLink, ...RoadLink[]] = [last];
  while (!signalised.has(links[0].from) && !links.some(({ to }) => to === links[0].from)) {
    const approach = findUpstreamApproach(streets.tables, links[0].from, links[0].to);
    if (!approach || streets.readLaneCount(approach) === 0) break;
    links.unshift(readLink(streets, approach));
  }
  return links;
};

/** Returns the file's positions, except that the end of a single leg is moved to fit its length. */
const placeNodes = (streets: Streets, roads: readonly Road[], signals: Layout['signals']) => {
  const neighbours = new Map<string, Set<string>>();
  for (const { from, to } of roads.flatMap(({ links }) => links)) {
    if (`${streets.readCentroid([from])}` === `${streets.readCentroid([to])}`) {
      throw new SynchroError(
        `nodes ${from} and ${to} have the same position in [Nodes]; correct their X and Y`,
      );
    }
    neighbours.set(from, (neighbours.get(from) ?? new Set<string>()).add(to));
    neighbours.set(to, (neighbours.get(to) ?? new Set<string>()).add(from));
  }
  return new Map(
    [...neighbours].map(([node, others]): [string, Position] => {
      const own = streets.readCentroid([node]);
      if (others.size > 1 || signals.has(node)) return [node, own];
      const signal = streets.readCentroid([...others]);
      const distanceM = Math.hypot(own[0] - signal[0], own[1] - signal[1]);
      return [node, interpolate(signal, own, LEG_M / distanceM)];
    }),
  );
};

export const interpolate = (a: Position, b: Position, fraction: number): Position => [
  a[0] + (b[0] - a[0]) * fraction,
  a[1] + (b[1] - a[1]) * fraction,
];
