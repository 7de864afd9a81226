/** Tests that a longer clearance takes one value in an imported file, and that the green gives up the time. */
import { expect, test } from 'vitest';
import { checkDistrict } from '../../../protocol/district/check-district.ts';
import { checkIntersection } from '../../../protocol/district/check-intersection.ts';
import type { CycleGreens, Group, Intersection } from '../../../protocol/district/district.ts';

type Edits = Readonly<Record<string, Partial<Group>>>;

const GREENS: CycleGreens['greens'] = {
  north: [{ fromS: 0, untilS: 25 }],
  left: [{ fromS: 0, untilS: 25, permissive: true, amberS: 3.5 }],
  side: [{ fromS: 30, untilS: 55 }],
  walk: [{ fromS: 30, untilS: 40 }],
};

const describeSignal = (edits: Edits, greens = GREENS): Intersection => {
  const times = { minGreenS: 7, maxGreenS: 50, amberS: 3, redClearanceS: 2 };
  const groups: Group[] = [
    { id: 'north', kind: 'vehicle', ...times },
    { id: 'left', kind: 'vehicle', ...times, redClearanceS: 1.5 },
    { id: 'side', kind: 'vehicle', ...times },
    { id: 'walk', kind: 'pedestrian', ...times, amberS: 15, redClearanceS: 5 },
  ];
  const steps = ['main', 'cross'].map((stage) => ({ stage, greenS: 25, splitS: 30 }));
  return {
    id: 'x1',
    node: 'n1',
    position: [0, 0],
    groups: groups.map((group) => ({ ...group, ...edits[group.id] })),
    conflicts: [
      ['north', 'side'],
      ['left', 'side'],
      ['north', 'walk'],
      ['left', 'walk'],
    ],
    yields: [['left', 'north']],
    opposing: [['left', 'north']],
    stages: [
      { id: 'main', green: ['north'], permissive: ['left'] },
      { id: 'cross', green: ['side', 'walk'] },
    ],
    programs: [{ id: 'day', offsetS: 0, steps, timetable: { cycleS: 60, greens } }],
  };
};

const read = (intersection: Intersection) => {
  const result = checkDistrict({ name: 'town', intersections: [intersection] });
  return 'problems' in result ? result.problems : result.district.intersections[0];
};

test('a valid description is not changed, so that it keeps its digest', () => {
  const stated = describeSignal({});
  expect(read(stated)).toBe(stated);
});

const { walk: _, ...WITHOUT_WALK } = GREENS;
const bothEnding = (untilS: number, amber = {}) => ({
  ...GREENS,
  north: [{ fromS: 0, untilS }],
  left: [{ fromS: 0, untilS, permissive: true, ...amber }],
});

test.for<[string, Edits, CycleGreens['greens']]>([
  ['amber', { side: { amberS: 3.5 } }, { ...GREENS, side: [{ fromS: 30, untilS: 54.5 }] }],
  ['all-red', { side: { redClearanceS: 3 } }, { ...GREENS, side: [{ fromS: 30, untilS: 54 }] }],
  [
    'pedestrian clearance',
    { walk: { amberS: 17 } },
    { ...GREENS, walk: [{ fromS: 30, untilS: 38 }] },
  ],
  ['amber of a permitted turn', { left: { amberS: 4.5 } }, bothEnding(24)],
  ['amber of its oncoming traffic', { north: { amberS: 4 } }, bothEnding(24, { amberS: 3.5 })],
  [
    'clearance than a called walk has room for',
    { walk: { amberS: 20, onCall: true } },
    WITHOUT_WALK,
  ],
])('with a longer %s, every green starts as before', ([, edits, greens]) => {
  const fitted = describeSignal(edits, greens);
  expect(read(describeSignal(edits))).toEqual(fitted);
  expect(checkIntersection(fitted)).toEqual([]);
});

test('a green never falls below its minimum, and the refusal names the green and a remedy', () => {
  expect(read(describeSignal({ side: { minGreenS: 25, amberS: 4 } }))).toEqual([
    {
      path: ['intersections', 0, 'programs', 0, 'timetable', 'greens', 'side'],
      message: expect.stringMatching(
        /leave side 24 s .* minimum of 25 s; start the following greens 1 s later/,
      ),
    },
  ]);
});

test('a green that overlaps a conflicting green stays an error', () => {
  const greens = { ...GREENS, side: [{ fromS: 30, untilS: 61 }] };
  expect(read(describeSignal({}, greens))).toContainEqual(
    expect.objectContaining({ message: expect.stringContaining('side is lit or has not cleared') }),
  );
});
