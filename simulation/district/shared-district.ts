/**
 * Generates a district of shared intersections for simulations: a line of crossroads, each
 * controlled by two, three or four nodes.
 * With two nodes, each controls one street. This is the smallest layout in which nodes can
 * disagree. It also has the lowest availability, because both nodes must be running. With three
 * nodes, one controls one street and two share the other. With four, each controls one approach.
 * Four nodes take twice as long to simulate as two, and retain a majority when one fails.
 */

import { discoveryDefault, lan } from '../../protocol/cluster/timing.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import type { District } from '../../protocol/district/resolved-district.ts';
import { createCrossroads, createLinks, createSignalGroup } from './generated-district.ts';
import { createRandom } from './random.ts';

/** The approaches of a shared crossroads, by compass direction. */
const APPROACHES = ['N', 'E', 'S', 'W'] as const;
type Approach = (typeof APPROACHES)[number];

export const nodesPerIntersectionChoices = [2, 3, 4] as const;
/** The number of nodes that control a shared intersection. */
export type NodesPerIntersection = (typeof nodesPerIntersectionChoices)[number];

/**
 * Maps each approach to the id suffix of the node that controls it. For example, a node with the
 * suffix `ns` controls the north and south approaches.
 */
const NODE_OF_APPROACH: Readonly<Record<NodesPerIntersection, Readonly<Record<Approach, string>>>> =
  {
    2: { N: 'ns', E: 'ew', S: 'ns', W: 'ew' },
    3: { N: 'ns', E: 'e', S: 'ns', W: 'w' },
    4: { N: 'n', E: 'e', S: 's', W: 'w' },
  };

/**
 * Returns a list of node counts, one per intersection, each equal to `nodeCount`. The list is long
 * enough for the counts to total at least `nodes`.
 */
export const createUniformNodeCounts = (
  nodes: number,
  nodeCount: NodesPerIntersection,
): NodesPerIntersection[] => Array.from({ length: Math.ceil(nodes / nodeCount) }, () => nodeCount);

/**
 * The possible numbers of nodes per intersection, for random selection. The value 2 is listed
 * twice, because two nodes take half as long to simulate as four.
 */
const WEIGHTED_COUNTS: readonly NodesPerIntersection[] = [2, 2, 3, 4];

/**
 * Generates a random node count for each intersection. Each count is at least 2, and the counts sum
 * to `nodes`.
 */
export const generateNodeCounts = (seed: number, nodes: number): NodesPerIntersection[] => {
  const rng = createRandom(seed, 'sharers');
  const nodeCounts: NodesPerIntersection[] = [];
  for (let remaining = Math.max(2, nodes); remaining > 0;) {
    // Never leave a single node for the last intersection, because a shared intersection needs at
    // least two.
    const picked = rng.pick(
      WEIGHTED_COUNTS.filter((count) => count === remaining || count < remaining - 1),
    );
    nodeCounts.push(picked);
    remaining -= picked;
  }
  return nodeCounts;
};

/**
 * Generates a district, given the number of nodes at each intersection. At every third
 * intersection, the node for the north approach also controls a pedestrian crossing.
 */
export const createSharedDistrict = (nodeCounts: readonly NodesPerIntersection[]): District => {
  const count = nodeCounts.length;
  const label = (index: number) => String(index + 1).padStart(String(count).length, '0');
  return {
    name: 'shared',
    expect: nodeCounts.reduce<number>((sum, nodeCount) => sum + nodeCount, 0),
    intersections: nodeCounts.map((nodeCount, index) =>
      createSharedCrossroads(label(index), index, nodeCount),
    ),
    links: nodeCounts.flatMap((_, index) => createLinks(index, { width: count, count, label })),
    plans: [],
    timing: lan(),
    discovery: discoveryDefault,
  };
};

const createSharedCrossroads = (
  label: string,
  index: number,
  nodeCount: NodesPerIntersection,
): Intersection => {
  const walk = index % 3 === 0 ? ['walk'] : [];
  const { node: _, ...crossing } = createCrossroads(label, index, index + 1);
  const nodeIdOf = (approach: Approach) => `n${label}${NODE_OF_APPROACH[nodeCount][approach]}`;
  return {
    ...crossing,
    nodes: {
      ...Object.fromEntries(APPROACHES.map((approach) => [approach, nodeIdOf(approach)])),
      ...Object.fromEntries(walk.map((id) => [id, nodeIdOf('N')])),
    },
    groups: [
      ...APPROACHES.map((approach) => createSignalGroup(approach)),
      ...walk.map((id) => createSignalGroup(id, 'pedestrian')),
    ],
    conflicts: [
      ...['N', 'S'].flatMap((a) => ['E', 'W'].map((b): [string, string] => [a, b])),
      ...walk.flatMap((id) => ['E', 'W'].map((b): [string, string] => [id, b])),
    ],
    stages: [
      { id: 'ns', green: ['N', 'S', ...walk] },
      { id: 'ew', green: ['E', 'W'] },
    ],
  };
};
