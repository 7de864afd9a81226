/**
 * The static geometry of the map, computed once per district: the plan of each intersection, the
 * streets between them, and the distances that limit how large an intersection may be drawn.
 */
import type { Intersection } from '../../../protocol/district/district.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import { memoise } from '../../../protocol/memoise.ts';
import { findSurroundings, indexPositions } from '../../../simulation/traffic/approaches.ts';
import type { Streets } from '../../model/district-view.ts';
import type { Vector } from '../../model/geometry.ts';
import type { Arm } from './arm.ts';
import { distance } from './curve.ts';
import { type JunctionPlan, planJunction } from './junction-plan.ts';
import { findSharedName, nameArms } from './street-names.ts';

/** An intersection on the map. */
export interface Site extends JunctionPlan {
  readonly id: string;
  readonly name: string | undefined;
  readonly intersection: Intersection;
  readonly at: Vector;
  /** Distance to the nearest other intersection, in metres. Infinite if there is none. */
  readonly nearestM: number;
}

export interface Street {
  readonly from: Site;
  readonly to: Site;
  readonly fromArm: Arm;
  readonly toArm: Arm;
  readonly name: string | undefined;
  /**
   * True if a shorter street uses one of the same arms, so this one is a route through side
   * streets.
   */
  readonly isIndirect: boolean;
}

export interface MapScene {
  readonly source: Streets;
  readonly layouts: readonly Site[];
  readonly byId: ReadonlyMap<string, Site>;
  readonly streets: readonly Street[];
  /** The street name of each arm, where it is known. */
  readonly armNames: ReadonlyMap<Arm, string>;
  /** The node ids of each intersection, keyed by intersection id. */
  readonly nodes: ReadonlyMap<string, readonly string[]>;
  /** The intersection that each node controls, keyed by node id. */
  readonly layoutByNode: ReadonlyMap<string, Site>;
  /** Typical distance from an intersection to its nearest neighbour, in metres. */
  readonly blockM: number;
}

/** Spacing of intersections that have the same position, or of a district that has only one. */
const DEFAULT_BLOCK_LENGTH_M = 300;

/** Returns the scene of a district. It is built on first use. */
export const sceneOf = memoise((streets: Streets): MapScene => buildMapScene(streets));

export const buildMapScene = (source: Streets): MapScene => {
  const layouts = buildSites(source);
  const byId = new Map(layouts.map((site) => [site.id, site]));
  const nodes = new Map(layouts.map(({ id, intersection }) => [id, nodesOf(intersection)]));
  const layoutByNode = new Map(
    layouts.flatMap((site) => nodesOf(site.intersection).map((node) => [node, site] as const)),
  );
  const streets: Street[] = [];
  const usedArms = new Set<Arm>();
  for (const link of source.links.toSorted((a, b) => a.lengthM - b.lengthM)) {
    const [from, to] = [byId.get(link.from), byId.get(link.to)];
    const [fromArm, toArm] = [from?.armByLink.get(link), to?.armByLink.get(link)];
    if (!from || !to || !fromArm || !toArm) continue;
    if (streets.some((other) => other.fromArm === toArm && other.toArm === fromArm)) continue;
    const isIndirect = usedArms.has(fromArm) || usedArms.has(toArm);
    if (!isIndirect) usedArms.add(fromArm).add(toArm);
    streets.push({ from, to, fromArm, toArm, name: findSharedName(from, to), isIndirect });
  }
  // The lower quartile is robust against a few remote intersections.
  const distances = layouts.map(({ nearestM }) => nearestM).filter(Number.isFinite);
  const blockM =
    distances.sort((a, b) => a - b)[Math.floor(distances.length / 4)] ?? DEFAULT_BLOCK_LENGTH_M;
  const armNames = nameArms(layouts, streets);
  return { source, layouts, byId, streets, armNames, nodes, layoutByNode, blockM };
};

const buildSites = (source: Streets): Site[] => {
  const { names = {}, leftHand = [] } = source;
  const intersections = separatePositions(source.intersections);
  const positions = indexPositions(intersections);
  const links = source.links.filter(
    ({ from, to }) => from !== to && positions.has(from) && positions.has(to),
  );
  return intersections.map((intersection) => {
    const { id } = intersection;
    const ownLinks = links.filter(({ from, to }) => from === id || to === id);
    const surroundings = findSurroundings(intersection, ownLinks, positions);
    const at = surroundings.centre;
    const others = [...positions.values()].filter((other) => other !== at);
    return {
      ...planJunction(surroundings, { isLeftHand: leftHand.includes(id) }),
      id,
      name: Object.hasOwn(names, id) ? names[id] : undefined,
      intersection,
      at,
      nearestM: Math.min(...others.map((other) => distance(at, other))),
    };
  });
};

/** Spreads intersections that share a position over a grid, as in a file without coordinates. */
const separatePositions = (intersections: readonly Intersection[]): Intersection[] =>
  intersections.map((intersection) => {
    const [x, y] = intersection.position;
    const same = intersections.filter(({ position }) => position[0] === x && position[1] === y);
    const [index, columns] = [same.indexOf(intersection), Math.ceil(Math.sqrt(same.length))];
    const position: [number, number] = [
      x + (index % columns) * DEFAULT_BLOCK_LENGTH_M,
      y - Math.floor(index / columns) * DEFAULT_BLOCK_LENGTH_M,
    ];
    return index === 0 ? intersection : { ...intersection, position };
  });
