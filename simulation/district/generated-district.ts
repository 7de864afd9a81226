/**
 * Generates a district of any size for simulations: simple crossroads on a grid or along a line,
 * with a pedestrian crossing at every third one. Green times are short, so that stages change
 * often.
 */

import { discoveryDefault, lan } from '../../protocol/cluster/timing.ts';
import type { Group, Intersection, Link } from '../../protocol/district/district.ts';
import type { District } from '../../protocol/district/resolved-district.ts';

const BLOCK_M = 300;
const SPEED_MPS = 14;

/** Options for {@link createDistrict}. */
export interface DistrictOptions {
  /** The layout of the intersections. Defaults to `grid`. */
  readonly shape?: 'grid' | 'line';
  /** The district's name. Defaults to `town`. */
  readonly name?: string;
}

/**
 * Generates a district of simple crossroads, each controlled by its own node. Intersections are
 * named `x1`, `x2`, … and nodes `n1`, `n2`, …. The numbers are zero-padded to equal length, so that
 * the ids sort numerically.
 *
 * @param count The number of intersections.
 * @returns A district that can be passed to `createSimulation` or `createNode`.
 * @example
 * const district = createDistrict(5, { shape: 'line', name: 'main-street' });
 * const simulation = createSimulation({ seed: 1, district });
 */
export const createDistrict = (
  count: number,
  { shape = 'grid', name = 'town' }: DistrictOptions = {},
) => {
  const width = shape === 'line' ? count : Math.ceil(Math.sqrt(count));
  const digits = String(count).length;
  const indices = Array.from({ length: count }, (_, k) => k);
  const label = (index: number) => String(index + 1).padStart(digits, '0');
  const district: District = {
    name,
    expect: count,
    intersections: indices.map((index) => createCrossroads(label(index), index, width)),
    links: indices.flatMap((index) => createLinks(index, { width, count, label })),
    plans: [],
    timing: lan(),
    discovery: discoveryDefault,
  };
  return district;
};

/** Creates a signal group with short green times. */
export const createSignalGroup = (id: string, kind: Group['kind'] = 'vehicle'): Group => ({
  id,
  kind,
  minGreenS: 4,
  maxGreenS: 20,
  amberS: kind === 'pedestrian' ? 4 : 3,
  redClearanceS: 1,
});

/** Creates a simple crossroads of two streets. */
export const createCrossroads = (label: string, index: number, width: number): Intersection => {
  const hasWalk = index % 3 === 0;
  const walk = hasWalk ? ['walk'] : [];
  return {
    id: `x${label}`,
    node: `n${label}`,
    position: [(index % width) * BLOCK_M, Math.floor(index / width) * BLOCK_M],
    groups: [
      createSignalGroup('NS'),
      createSignalGroup('EW'),
      ...walk.map((id) => createSignalGroup(id, 'pedestrian')),
    ],
    conflicts: [['NS', 'EW'], ...walk.map((id): [string, string] => [id, 'EW'])],
    yields: [],
    stages: [
      { id: 'ns', green: ['NS', ...walk] },
      { id: 'ew', green: ['EW'] },
    ],
    programs: [
      {
        id: '0',
        offsetS: 0,
        steps: [
          { stage: 'ns', greenS: 8 + (index % 4) },
          { stage: 'ew', greenS: 7 + (index % 3) },
        ],
      },
    ],
  };
};

interface GridLayout {
  readonly width: number;
  readonly count: number;
  readonly label: (index: number) => string;
}

/**
 * Creates the links in both directions between an intersection and its neighbours in the next
 * column and the next row.
 */
export const createLinks = (index: number, { width, count, label }: GridLayout): Link[] => {
  const right = (index + 1) % width === 0 ? [] : [index + 1];
  return [...right, index + width]
    .filter((other) => other < count)
    .flatMap((other) => {
      const [ownId, neighbourId] = [`x${label(index)}`, `x${label(other)}`];
      const street = { lengthM: BLOCK_M, speedMps: SPEED_MPS };
      return [
        { from: ownId, to: neighbourId, ...street },
        { from: neighbourId, to: ownId, ...street },
      ];
    });
};
