/** A junction with a permissive left turn and a crossing, for tests of the signal timing rules. */
import type { Group, Intersection } from '../../../protocol/district/district.ts';

const vehicles = (id: string): Group => ({
  id,
  kind: 'vehicle',
  minGreenS: 5,
  maxGreenS: 40,
  amberS: 3,
  redClearanceS: 2,
});

const GROUPS: readonly Group[] = [
  vehicles('main'),
  vehicles('left'),
  vehicles('side'),
  { ...vehicles('walk'), kind: 'pedestrian', amberS: 8, redClearanceS: 3 },
];

export type GroupChanges = Readonly<Record<string, Partial<Group>>>;

/** `left` yields to the oncoming `main` and to the crossing `walk`. `side` conflicts with all. */
export const junction = (
  changes: Partial<Intersection> = {},
  groups: GroupChanges = {},
): Intersection => ({
  id: 'x',
  node: 'n1',
  position: [0, 0],
  groups: GROUPS.map((group) => ({ ...group, ...groups[group.id] })),
  conflicts: [
    ['main', 'side'],
    ['left', 'side'],
    ['walk', 'side'],
  ],
  yields: [
    ['left', 'main'],
    ['left', 'walk'],
  ],
  stages: [
    { id: 'A', green: ['main', 'walk'], permissive: ['left'] },
    { id: 'B', green: ['side'] },
  ],
  ...changes,
});
