/**
 * The districts used for fault injection. In one, five nodes control one intersection each. In the
 * others, five or four nodes share one intersection, and each approach has its own node, host and
 * cabinet. The same scenarios run in all of them.
 */
import type { DistrictFile, Intersection } from '../../protocol/district/district.ts';
import { crossroads } from '../e2e/crossroads.ts';

/** Each network is isolated, so all districts can use the same port. */
const PORT = 5007;
const NODES = ['n1', 'n2', 'n3', 'n4', 'n5'];

export interface DistrictVariant {
  readonly name: string;
  readonly district: DistrictFile;
  readonly nodes: readonly string[];
  /** If set, the network drops multicast, and this node's host is the only working seed peer. */
  readonly seedNode?: string;
  /** True if a node may show green only after the leader has granted it the right of way. */
  readonly isShared: boolean;
  /**
   * Returns the nodes whose signals must keep cycling during a network partition. `sides` lists the
   * nodes in each partition.
   */
  readonly nodesInService: (sides: readonly (readonly string[])[]) => string[];
}

/** Creates a district with short greens, so that a missing green is detected quickly. */
const createShortGreenDistrict = (): DistrictFile => {
  const district = crossroads(NODES.length, PORT, 'own');
  return {
    ...district,
    expect: NODES.length,
    intersections: district.intersections.map((intersection) => ({
      ...intersection,
      groups: intersection.groups.map((group) => ({ ...group, maxGreenS: 5 })),
    })),
  };
};

/** Each node controls a whole intersection, so its lamps do not depend on other nodes. */
export const ownIntersections: DistrictVariant = {
  name: 'five nodes with one intersection each',
  district: createShortGreenDistrict(),
  nodes: NODES,
  isShared: false,
  nodesInService: (sides) => sides.flat(),
};

const approach = (id: string) => ({
  id,
  kind: 'vehicle' as const,
  minGreenS: 2,
  maxGreenS: 5,
  amberS: 1,
  redClearanceS: 0.5,
});

/**
 * A five-leg intersection with two stages. The first serves north, south and the fifth leg, and the
 * second serves east and west.
 */
const fiveRoads: Intersection = {
  id: 'five-roads',
  nodes: { N: 'n1', S: 'n2', E: 'n3', W: 'n4', F: 'n5' },
  position: [0, 0],
  groups: ['N', 'S', 'E', 'W', 'F'].map(approach),
  conflicts: ['N', 'S', 'F'].flatMap((a) => ['E', 'W'].map((b): [string, string] => [a, b])),
  yields: [],
  stages: [
    { id: 'nsf', green: ['N', 'S', 'F'] },
    { id: 'ew', green: ['E', 'W'] },
  ],
  programs: [
    {
      id: '0',
      offsetS: 0,
      steps: [
        { stage: 'nsf', greenS: 3 },
        { stage: 'ew', greenS: 3 },
      ],
    },
  ],
};

const contract = {
  discovery: { port: PORT },
  // Use the lowest timing values that the cluster configuration allows. This shortens the tests,
  // because a node that has lost its disk must wait for `rightHorizonMs` before it shows a green.
  timing: { electionTimeoutMs: 2500, rightHorizonMs: 16_000 },
};

/** Five nodes share one intersection. Granting a right of way requires a majority of them. */
export const sharedIntersection: DistrictVariant = {
  name: 'five nodes that share one intersection',
  district: {
    name: 'shared',
    expect: NODES.length,
    intersections: [fiveRoads],
    ...contract,
  },
  nodes: NODES,
  isShared: true,
  nodesInService: (sides) => [...(sides.find((side) => side.length > NODES.length / 2) ?? [])],
};

const { F: _, ...fourNodes } = fiveRoads.nodes ?? {};
const isFourWayGroup = (group: string): boolean => Object.hasOwn(fourNodes, group);

/**
 * Four nodes share an intersection with a north-south and an east-west stage. If one node fails, a
 * majority requires all three remaining nodes.
 */
export const fourApproaches: DistrictVariant = {
  name: 'four nodes that share one intersection',
  district: {
    name: 'crossing',
    expect: 4,
    intersections: [
      {
        ...fiveRoads,
        id: 'four-roads',
        nodes: fourNodes,
        groups: fiveRoads.groups.filter(({ id }) => isFourWayGroup(id)),
        conflicts: fiveRoads.conflicts.filter((pair) => pair.every(isFourWayGroup)),
        stages: fiveRoads.stages.map((stage) => ({
          ...stage,
          green: stage.green.filter(isFourWayGroup),
        })),
      },
    ],
    ...contract,
  },
  nodes: NODES.slice(0, 4),
  isShared: true,
  nodesInService: (sides) => [...(sides.find((side) => side.length > 2) ?? [])],
};

/** The district variants, keyed by the names used in test files and in `rounds.ts`. */
export const districtVariants: Readonly<Record<string, DistrictVariant>> = {
  own: ownIntersections,
  shared: sharedIntersection,
  four: fourApproaches,
};
