/**
 * The static geometry of the map, computed once per district: intersections, streets, nodes and the
 * typical distance between intersections. That distance limits the drawn size of signals, so that
 * neighbouring intersections do not overlap.
 */

import type { Intersection } from '../../../protocol/district/district.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import type { Streets } from '../../model/district-view.ts';
import { type IntersectionLayout, layOutIntersections } from '../../model/geometry.ts';

export interface Street {
  readonly from: IntersectionLayout;
  readonly to: IntersectionLayout;
  readonly lanes: number;
}

export interface MapScene {
  readonly layouts: readonly IntersectionLayout[];
  readonly byId: ReadonlyMap<string, IntersectionLayout>;
  readonly streets: readonly Street[];
  /** The definition of each intersection from the district file, keyed by id. */
  readonly intersections: ReadonlyMap<string, Intersection>;
  /** The node ids of each intersection, keyed by intersection id. */
  readonly nodes: ReadonlyMap<string, readonly string[]>;
  /** The intersection that each node controls, keyed by node id. */
  readonly layoutByNode: ReadonlyMap<string, IntersectionLayout>;
  /** Typical distance from an intersection to its nearest neighbour, in metres. */
  readonly blockM: number;
}

/**
 * Default intersection spacing, used to scale the map if the district has only one intersection.
 */
const DEFAULT_BLOCK_LENGTH_M = 160;

export const buildMapScene = ({ intersections, links }: Streets): MapScene => {
  const layouts = layOutIntersections(intersections, links);
  const byId = new Map(layouts.map((layout) => [layout.id, layout]));
  const nodes = new Map(
    intersections.map((intersection) => [intersection.id, nodesOf(intersection)]),
  );
  const layoutByNode = new Map(
    layouts.flatMap((layout) =>
      (nodes.get(layout.id) ?? []).map((node): [string, IntersectionLayout] => [node, layout]),
    ),
  );
  const streets = new Map<string, Street>();
  for (const { from, to, lanes = 1 } of links) {
    const [a, b] = [byId.get(from), byId.get(to)];
    if (!a || !b) continue;
    const key = from < to ? `${from} ${to}` : `${to} ${from}`;
    const existing = streets.get(key);
    streets.set(key, { from: a, to: b, lanes: Math.max(lanes, existing?.lanes ?? 1) });
  }
  return {
    layouts,
    byId,
    streets: [...streets.values()],
    intersections: new Map(intersections.map((intersection) => [intersection.id, intersection])),
    nodes,
    layoutByNode,
    blockM: estimateBlockLengthM(layouts),
  };
};

/**
 * Returns the lower quartile of the distances between neighbouring intersections. This value
 * determines the drawn size of signals, so it must be robust against a few remote intersections.
 */
const estimateBlockLengthM = (layouts: readonly IntersectionLayout[]): number => {
  const distances = layouts
    .map((layout) =>
      layouts.reduce(
        (nearestM, other) =>
          other === layout
            ? nearestM
            : Math.min(nearestM, Math.hypot(layout.at.x - other.at.x, layout.at.y - other.at.y)),
        Number.POSITIVE_INFINITY,
      ),
    )
    .filter(Number.isFinite)
    .sort((a, b) => a - b);
  return distances[Math.floor(distances.length / 4)] ?? DEFAULT_BLOCK_LENGTH_M;
};
