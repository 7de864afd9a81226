/**
 * Tests that validation rejects timetables that shorten a minimum green, an amber or a red
 * clearance, or that show conflicting greens.
 */
import { describe, expect, test } from 'vitest';
import { checkCycleGreens, computeGreenRuns } from '../../../protocol/district/cycle-greens.ts';
import type { CycleGreens, Group } from '../../../protocol/district/district.ts';

const group = (id: string, rest: Partial<Group> = {}): Group => ({
  id,
  kind: 'vehicle',
  minGreenS: 5,
  maxGreenS: 50,
  amberS: 3,
  redClearanceS: 2,
  ...rest,
});
/** An intersection where the turn `left` yields to `through`, and `side` conflicts with both. */
const crossing = (rest: Partial<Group> = {}) => ({
  groups: [group('through'), group('left', rest), group('side')],
  conflicts: [
    ['through', 'side'],
    ['left', 'side'],
    ['left', 'through'],
  ] as [string, string][],
  yields: [['left', 'through']] as [string, string][],
});
const problems = (greens: CycleGreens['greens'], rest: Partial<Group> = {}) =>
  checkCycleGreens(crossing(rest), { cycleS: 60, greens }).map(({ message }) => message);

const through = [{ fromS: 0, untilS: 20 }];
const side = [{ fromS: 35, untilS: 55 }];

describe('timetable validation', () => {
  test('accepts a timetable in which every green, amber and red clearance has its full duration', () => {
    const left = [
      { fromS: 0, untilS: 20, permissive: true },
      { fromS: 20, untilS: 30 },
    ];
    // The protected green starts after the amber and red clearance of the oncoming traffic have
    // ended.
    expect(problems({ through: [{ fromS: 0, untilS: 15 }], left, side })).toEqual([]);
  });

  test.each<[string, CycleGreens['greens'], Partial<Group>]>([
    [
      'through is green for 4 s, less than its minimum of 5 s',
      { through: [{ fromS: 0, untilS: 4 }] },
      {},
    ],
    [
      'left has 1 s of amber, less than its required 3 s',
      { left: [{ fromS: 0, untilS: 9, amberS: 1 }] },
      {},
    ],
    ['no group ghost', { ghost: through }, {}],
    [
      'through is lit or has not cleared at 24 s, when the conflicting group side is lit',
      { through, side: [{ fromS: 24, untilS: 40 }] },
      {},
    ],
    [
      'left is lit or has not cleared at 0 s, when the conflicting group through is lit',
      { through, left: through },
      {},
    ],
    [
      'left has no red between its amber and the green at 23 s',
      { left: [...through, { fromS: 23, untilS: 30 }] },
      {},
    ],
    [
      'left changes from protected to permissive without amber when through starts',
      {
        through: [{ fromS: 20, untilS: 30 }],
        left: [
          { fromS: 0, untilS: 20 },
          { fromS: 20, untilS: 30, permissive: true },
        ],
      },
      {},
    ],
    [
      'side is lit or has not cleared at 58 s, when the conflicting group left is lit',
      { side, left: [{ fromS: 0, untilS: 20 }] },
      { redAmberS: 2 },
    ],
  ])('reports: %s', (message, greens, rest) => {
    expect(problems(greens, rest)).toContain(message);
  });

  test('allows a green that wraps around the end of the cycle or never ends', () => {
    const runs = (greens: CycleGreens['greens'][string]) =>
      computeGreenRuns({ cycleS: 60, greens: { a: greens } }, group('a'));
    expect(
      runs([
        { fromS: 0, untilS: 10 },
        { fromS: 50, untilS: 60 },
      ]),
    ).toMatchObject([{ fromS: 50, untilS: 70, isEndless: false }]);
    expect(runs([{ fromS: 0, untilS: 60 }])).toMatchObject([{ isEndless: true }]);
  });
});
