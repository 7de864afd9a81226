/**
 * The static geometry of the map, computed once per district: intersections, streets, nodes, and
 * the block length that limits the size of signals so that neighbours do not overlap.
 */

import type { Intersection } from '../../../protocol/district/district.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import type { Streets } from '../../model/district-view.ts';
import { type Crossing, crossingsOf } from '../../model/geometry.ts';

export interface Street {
  readonly from: Crossing;
  readonly to: Crossing;
  readonly lanes: number;
}

export interface Scene {
  readonly crossings: readonly Crossing[];
  readonly byId: ReadonlyMap<string, Crossing>;
  readonly streets: readonly Street[];
  /** The definition of each intersection from the district file, keyed by id. */
  readonly intersections: ReadonlyMap<string, Intersection>;
  /** The node ids of each intersection, keyed by intersection id. */
  readonly nodes: ReadonlyMap<string, readonly string[]>;
  /** The intersection that each node controls, keyed by node id. */
  readonly crossingOf: ReadonlyMap<string, Crossing>;
  /** Typical distance from an intersection to its nearest neighbour, in metres. */
  readonly blockM: number;
}

/** Block length to assume if the district has only one intersection. */
const ALONE_M = 160;

export const sceneOf = ({ intersections, links }: Streets): Scene => {
  const crossings = crossingsOf(intersections, links);
  const byId = new Map(crossings.map((crossing) => [crossing.id, crossing]));
  const nodes = new Map(intersections.map((one) => [one.id, nodesOf(one)]));
  const crossingOf = new Map(
    crossings.flatMap((crossing) =>
      (nodes.get(crossing.id) ?? []).map((node): [string, Crossing] => [node, crossing]),
    ),
  );
  const streets = new Map<string, Street>();
  for (const { from, to, lanes = 1 } of links) {
    const [a, b] = [byId.get(from), byId.get(to)];
    if (!a || !b) continue;
    const key = from < to ? `${from} ${to}` : `${to} ${from}`;
    const known = streets.get(key);
    streets.set(key, { from: a, to: b, lanes: Math.max(lanes, known?.lanes ?? 1) });
  }
  return {
    crossings,
    byId,
    streets: [...streets.values()],
    intersections: new Map(intersections.map((one) => [one.id, one])),
    nodes,
    crossingOf,
    blockM: blockOf(crossings),
  };
};

/**
 * Returns the lower quartile of the nearest-neighbour distances, so that a few remote intersections
 * do not enlarge all signals.
 */
const blockOf = (crossings: readonly Crossing[]): number => {
  const distances = crossings
    .map((one) =>
      crossings.reduce(
        (least, other) =>
          other === one
            ? least
            : Math.min(least, Math.hypot(one.at.x - other.at.x, one.at.y - other.at.y)),
        Number.POSITIVE_INFINITY,
      ),
    )
    .filter(Number.isFinite)
    .sort((a, b) => a - b);
  return distances[Math.floor(distances.length / 4)] ?? ALONE_M;
};
