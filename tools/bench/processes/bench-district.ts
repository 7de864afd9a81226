/** Generates a minimal district for which the benchmark nodes can commit a plan. */
import type { DistrictFile } from '../../../protocol/district/district.ts';

const createGroup = (id: string) => ({
  id,
  kind: 'vehicle' as const,
  minGreenS: 5,
  maxGreenS: 20,
  amberS: 3,
  redClearanceS: 1,
});

/** Creates a district of `count` nodes with one intersection each. `port` is the discovery port. */
export const createBenchDistrict = (count: number, port: number): DistrictFile => ({
  name: 'bench',
  expect: count,
  intersections: Array.from({ length: count }, (_, k) => ({
    id: `x${k + 1}`,
    node: `n${k + 1}`,
    position: [k * 300, 0] as [number, number],
    groups: [createGroup('a'), createGroup('b')],
    conflicts: [['a', 'b'] as [string, string]],
    yields: [],
    stages: [
      { id: 's', green: ['a'] },
      { id: 't', green: ['b'] },
    ],
  })),
  discovery: { port },
});
