/** A shared intersection that states every timing rule, for tests of right-of-way leases. */
import type { Group, Intersection } from '../../../../protocol/district/district.ts';

const vehicles = (id: string, more: Partial<Group> = {}): Group => ({
  id,
  kind: 'vehicle',
  minGreenS: 5,
  maxGreenS: 40,
  amberS: 3,
  redClearanceS: 1,
  ...more,
});

/**
 * The turn `left` yields to the oncoming `S` and to the crossing `walk`. Stage `lead` gives it a
 * protected green. The two side approaches have nodes of their own.
 */
export const timed: Intersection = {
  id: 'x1',
  position: [0, 0],
  nodes: { N: 'main', S: 'main', left: 'main', walk: 'main', E: 'east', W: 'west' },
  groups: [
    vehicles('N', { flashingGreenS: 3 }),
    vehicles('S', { minGreenS: 10, flashingGreenS: 3 }),
    vehicles('left', { minGreenS: 4, minRedS: 4 }),
    vehicles('walk', { kind: 'pedestrian', amberS: 8, redClearanceS: 3, leadingIntervalS: 3 }),
    vehicles('E', { redAmberS: 1 }),
    vehicles('W', { redAmberS: 1 }),
  ],
  conflicts: ['N', 'S', 'left', 'walk'].flatMap((a) =>
    ['E', 'W'].map((b): [string, string] => [a, b]),
  ),
  yields: [
    ['left', 'S'],
    ['left', 'walk'],
  ],
  opposing: [['left', 'S']],
  intergreensS: {
    N: { E: 8, W: 6 },
    S: { E: 3, W: 7 },
    E: { N: 9, left: 6 },
    W: { left: 7, walk: 6 },
    walk: { E: 13 },
  },
  stages: [
    { id: 'lead', green: ['N', 'left'] },
    { id: 'ns', green: ['N', 'S', 'walk'], permissive: ['left'] },
    { id: 'ew', green: ['E', 'W'] },
  ],
};
