/**
 * The district of ad hoc nodes, which run without a district file. Node `nK` controls the crossroads
 * `xK` on a straight road. The district has its own name and discovery port, from which the
 * addresses of lamp drivers are derived too, so it never meets a configured district.
 */

import { discoveryDefault, lan } from '../../../protocol/cluster/timing.ts';
import type { Intersection, Link } from '../../../protocol/district/district.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { OperatorError } from '../../files/operator-error.ts';

const NAME = 'greenwave-ad-hoc';
const NODES_MAX = 32;
const DISCOVERY_PORT = 5107;
const FIRST_TCP_PORT = 7100;
const PORT_VARIABLE = 'GREENWAVE_AD_HOC_PORT';
const BLOCK_M = 300;
const SPEED_MPS = 14;

/** All node ids, in the order of their intersections. */
export const AD_HOC_IDS = Array.from({ length: NODES_MAX }, (_, index) => `n${index + 1}`);

export const intersectionIdOf = (node: string): string => `x${node.slice(1)}`;

const createCrossroads = (node: string): Intersection => ({
  id: intersectionIdOf(node),
  node,
  position: [AD_HOC_IDS.indexOf(node) * BLOCK_M, 0],
  groups: ['EW', 'NS'].map((id, index) => ({
    id,
    kind: 'vehicle',
    minGreenS: 4,
    maxGreenS: 20,
    amberS: 3,
    redClearanceS: 1,
    // The letters of a group's id are the two approaches that it serves.
    movements: [0, 1].map((side) => ({
      link: 2 * index + side,
      from: `${intersectionIdOf(node)}.${id[side]}`,
      to: `${intersectionIdOf(node)}.${id[1 - side]}`,
      direction: 's',
    })),
  })),
  conflicts: [['EW', 'NS']],
  yields: [],
  stages: [
    { id: 'ew', green: ['EW'] },
    { id: 'ns', green: ['NS'] },
  ],
  programs: [
    {
      id: '0',
      offsetS: 0,
      steps: [
        { stage: 'ew', greenS: 10 },
        { stage: 'ns', greenS: 7 },
      ],
    },
  ],
});

const createLinks = (): Link[] =>
  AD_HOC_IDS.map(intersectionIdOf).flatMap((west, index, all) => {
    const east = all[index + 1];
    if (east === undefined) return [];
    const road = { lengthM: BLOCK_M, speedMps: SPEED_MPS, fromGroups: ['EW'], toGroups: ['EW'] };
    return [
      { from: west, to: east, ...road },
      { from: east, to: west, ...road },
    ];
  });

const readDiscoveryPort = (): number => {
  const text = process.env[PORT_VARIABLE];
  const port = text ? Number(text) : DISCOVERY_PORT;
  if (Number.isInteger(port) && port >= 1 && port <= 65_535) return port;
  throw new OperatorError(`${PORT_VARIABLE} is "${text}"; set it to a port between 1 and 65535`);
};

/** Describes the district with the intersections of `nodes`. The log supplies all others. */
export const createAdHocDistrict = (nodes: readonly string[] = []): District => ({
  name: NAME,
  intersections: AD_HOC_IDS.filter((id) => nodes.includes(id)).map(createCrossroads),
  links: createLinks(),
  plans: [],
  // Users kill the leader as soon as they see a third node, so new nodes must get their votes at
  // once. The shorter announcement interval speeds up the merge after a simultaneous start.
  timing: { ...lan(), discoveryMs: 600, settleMs: 50, retryMs: 300, announceMs: 2000 },
  discovery: { ...discoveryDefault, port: readDiscoveryPort(), tcpPort: FIRST_TCP_PORT },
});

export const isAdHoc = ({ name }: Pick<District, 'name'>): boolean => name === NAME;

/** Adds the ad hoc nodes that are down or have yet to start. Returns any other district unchanged. */
export const withAllAdHocNodes = (district: District): District =>
  isAdHoc(district) ? createAdHocDistrict(AD_HOC_IDS) : district;
