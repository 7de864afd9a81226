/**
 * Generates the district for the lamp latency benchmark, with single-node intersections and
 * intersections shared by three nodes. Green times and cluster timeouts are short, so that the
 * district starts quickly and an unresponsive node's right-of-way lease expires sooner.
 */

import { lan, type Timing } from '../../protocol/cluster/timing.ts';
import type { DistrictFile, Intersection } from '../../protocol/district/district.ts';

/**
 * Cluster timing parameters for running all nodes on one host. The timeouts are as short as
 * possible while still tolerating the scheduling delays on that host.
 */
export const fastTiming: Timing = {
  ...lan(),
  acceptablePauseMs: 800,
  leaderSilenceMs: 1_500,
  placeSpacingMs: 70,
  electionTimeoutMs: 2_000,
  rightHorizonMs: 15_000,
};

const createGroup = (id: string) => ({
  id,
  kind: 'vehicle' as const,
  minGreenS: 2,
  maxGreenS: 8,
  amberS: 1,
  redClearanceS: 0.5,
});

/** Signal groups a and b conflict. Signal group c is green together with a. */
const createLayout = (groups: readonly string[]): Omit<Intersection, 'id' | 'position'> => ({
  groups: groups.map(createGroup),
  conflicts: groups.filter((id) => id !== 'b').map((id) => [id, 'b']),
  yields: [],
  stages: [
    { id: 'across', green: groups.filter((id) => id !== 'b') },
    { id: 'along', green: ['b'] },
  ],
});

/** Creates a shared intersection with one node per signal group, such as `s1a`, `s1b` and `s1c`. */
const createSharedIntersection = (index: number): Intersection => ({
  ...createLayout(['a', 'b', 'c']),
  id: `s${index}`,
  position: [index * 300, 0],
  nodes: Object.fromEntries(['a', 'b', 'c'].map((id) => [id, `s${index}${id}`])),
});

const createSingleNodeIntersection = (index: number): Intersection => ({
  ...createLayout(['a', 'b']),
  id: `w${index}`,
  position: [index * 300, 300],
  node: `w${index}`,
});

const range = (count: number) => Array.from({ length: count }, (_, k) => k + 1);

interface LampDistrictOptions {
  readonly name: string;
  readonly port: number;
  readonly shared: number;
  readonly singleNode: number;
}

export const createLampDistrict = ({
  name,
  port,
  ...count
}: LampDistrictOptions): DistrictFile => ({
  name,
  expect: count.shared * 3 + count.singleNode,
  intersections: [
    ...range(count.shared).map(createSharedIntersection),
    ...range(count.singleNode).map(createSingleNodeIntersection),
  ],
  timing: fastTiming,
  discovery: { port },
});
