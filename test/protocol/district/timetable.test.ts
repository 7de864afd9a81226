/** Timetables that would cut a minimum, an amber or a clearance, or light foes, are found. */
import { describe, expect, test } from 'vitest';
import type { Group, Timetable } from '../../../protocol/district/district.ts';
import { runsOf, timetableProblems } from '../../../protocol/district/timetable.ts';

const group = (id: string, rest: Partial<Group> = {}): Group => ({
  id,
  kind: 'vehicle',
  minGreenS: 5,
  maxGreenS: 50,
  amberS: 3,
  redClearanceS: 2,
  ...rest,
});
/** A turn `left` that yields to `through`, and `side`, which conflicts with both. */
const crossing = (rest: Partial<Group> = {}) => ({
  groups: [group('through'), group('left', rest), group('side')],
  conflicts: [
    ['through', 'side'],
    ['left', 'side'],
    ['left', 'through'],
  ] as [string, string][],
  yields: [['left', 'through']] as [string, string][],
});
const problems = (greens: Timetable['greens'], rest: Partial<Group> = {}) =>
  timetableProblems(crossing(rest), { cycleS: 60, greens }).map(({ message }) => message);

const through = [{ fromS: 0, untilS: 20 }];
const side = [{ fromS: 35, untilS: 55 }];

describe('a timetable', () => {
  test('is sound if every green, amber and clearance has its time', () => {
    const left = [
      { fromS: 0, untilS: 20, permissive: true },
      { fromS: 20, untilS: 30 },
    ];
    // The protected green begins when the oncoming amber and clearance are over.
    expect(problems({ through: [{ fromS: 0, untilS: 15 }], left, side })).toEqual([]);
  });

  test.each<[string, Timetable['greens'], Partial<Group>]>([
    [
      'through is green for 4 s, less than its minimum of 5 s',
      { through: [{ fromS: 0, untilS: 4 }] },
      {},
    ],
    [
      'left has 1 s of amber, less than its 3 s',
      { left: [{ fromS: 0, untilS: 9, amberS: 1 }] },
      {},
    ],
    ['no group ghost', { ghost: through }, {}],
    [
      'through is lit or not clear at 24 s, when side is',
      { through, side: [{ fromS: 24, untilS: 40 }] },
      {},
    ],
    ['left is lit or not clear at 0 s, when through is', { through, left: through }, {}],
    [
      'left has no red between its amber and the green at 23 s',
      { left: [...through, { fromS: 23, untilS: 30 }] },
      {},
    ],
    [
      'left loses its protection without amber, when through starts',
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
      'side is lit or not clear at 58 s, when left is',
      { side, left: [{ fromS: 0, untilS: 20 }] },
      { redAmberS: 2 },
    ],
  ])('%s', (message, greens, rest) => {
    expect(problems(greens, rest)).toContain(message);
  });

  test('a green may go on over the end of the cycle, or never end', () => {
    const runs = (greens: Timetable['greens'][string]) =>
      runsOf({ cycleS: 60, greens: { a: greens } }, group('a'));
    expect(
      runs([
        { fromS: 0, untilS: 10 },
        { fromS: 50, untilS: 60 },
      ]),
    ).toMatchObject([{ fromS: 50, untilS: 70, isEndless: false }]);
    expect(runs([{ fromS: 0, untilS: 60 }])).toMatchObject([{ isEndless: true }]);
  });
});
