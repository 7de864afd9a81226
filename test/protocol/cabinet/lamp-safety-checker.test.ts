/** Tests that the safety checker reports every kind of violation and has no false positives. */
import { describe, expect, test } from 'vitest';
import type { Lamp } from '../../../protocol/cabinet/lamp.ts';
import { createSafetyChecker } from '../../../protocol/cabinet/lamp-safety-checker.ts';
import type { Group, Intersection } from '../../../protocol/district/district.ts';

const group = (id: string): Group => ({
  id,
  kind: 'vehicle',
  minGreenS: 5,
  maxGreenS: 60,
  amberS: 3,
  redClearanceS: 2,
});

/** `turn` yields to `main`; `side` crosses both. */
const junction: Intersection = {
  id: 'j',
  node: 'n1',
  position: [0, 0],
  groups: [group('main'), group('turn'), group('side')],
  conflicts: [
    ['main', 'side'],
    ['side', 'turn'],
    ['turn', 'main'],
  ],
  yields: [['turn', 'main']],
  stages: [{ id: 'a', green: ['main'] }],
};

/** One observation: `[second, main, turn, side]`. */
type Line = readonly [number, Lamp, Lamp, Lamp];

const findViolations = (lines: readonly Line[]) => {
  const checker = createSafetyChecker([junction]);
  for (const [second, main, turn, side] of lines) {
    checker.see({ t: second * 1000, intersection: 'j', lamps: { main, turn, side } });
  }
  return checker.verdict().unsafe.map(({ t, message }) => `${t / 1000}: ${message}`);
};

const allRed: Line = [0, 'red', 'red', 'red'];

describe('the safety checker accepts', () => {
  test.each<[string, readonly Line[]]>([
    [
      'a full cycle',
      [
        allRed,
        [5, 'green', 'greenPermissive', 'red'],
        [15, 'amber', 'amber', 'red'],
        [18, 'red', 'red', 'red'],
        [20, 'red', 'red', 'green'],
        [30, 'red', 'red', 'amber'],
        [33, 'red', 'red', 'red'],
        [35, 'red', 'red', 'flashingRed'],
      ],
    ],
    [
      'a turn that becomes protected after oncoming traffic has cleared',
      [
        allRed,
        [5, 'green', 'greenPermissive', 'red'],
        [15, 'amber', 'greenPermissive', 'red'],
        [18, 'red', 'greenPermissive', 'red'],
        [20, 'red', 'green', 'red'],
        [22, 'red', 'amber', 'red'],
        [25, 'red', 'red', 'red'],
      ],
    ],
    [
      'a protected turn that shows amber and red before oncoming traffic starts',
      [
        allRed,
        [5, 'red', 'green', 'red'],
        [15, 'red', 'amber', 'red'],
        [18, 'red', 'red', 'red'],
        [20, 'green', 'greenPermissive', 'red'],
      ],
    ],
    [
      'a turn that became permissive long enough before oncoming traffic starts',
      [
        allRed,
        [5, 'red', 'green', 'red'],
        [10, 'red', 'greenPermissive', 'red'],
        [15, 'green', 'greenPermissive', 'red'],
      ],
    ],
    [
      'red-amber for two groups that start together',
      [allRed, [5, 'redAmber', 'redAmber', 'red'], [6, 'green', 'greenPermissive', 'red']],
    ],
    [
      'a journal that starts during an amber',
      [
        [0, 'amber', 'red', 'red'],
        [1, 'red', 'red', 'red'],
        [4, 'red', 'red', 'green'],
      ],
    ],
    [
      'flashing amber on one street only',
      [allRed, [5, 'flashingAmber', 'flashingRed', 'dark'], [60, 'red', 'red', 'red']],
    ],
    [
      'slightly inaccurate timestamps',
      [
        allRed,
        [5, 'green', 'red', 'red'],
        [9.8, 'amber', 'red', 'red'],
        [12.76, 'red', 'red', 'red'],
        [14.72, 'red', 'red', 'green'],
      ],
    ],
  ])('%s', (_, lines) => {
    expect(findViolations(lines)).toEqual([]);
  });
});

describe('the safety checker reports', () => {
  test.each<[string, readonly Line[], string]>([
    [
      'conflicting greens',
      [allRed, [5, 'green', 'red', 'green']],
      '5: main shows green while side shows green',
    ],
    [
      'a green during a conflicting amber',
      [
        allRed,
        [5, 'green', 'red', 'red'],
        [15, 'amber', 'red', 'red'],
        [16, 'amber', 'red', 'green'],
      ],
      '16: main shows amber while side shows green',
    ],
    [
      'a protected turn against oncoming traffic',
      [allRed, [5, 'green', 'greenPermissive', 'red'], [7, 'green', 'green', 'red']],
      '7: turn shows green while main shows green',
    ],
    [
      'oncoming traffic that starts during the amber of a protected turn',
      [
        allRed,
        [5, 'red', 'green', 'red'],
        [10, 'red', 'amber', 'red'],
        [11, 'green', 'amber', 'red'],
      ],
      '11: turn shows amber while main shows green',
    ],
    [
      'a protected turn that becomes permissive as oncoming traffic starts',
      [allRed, [5, 'red', 'green', 'red'], [15, 'green', 'greenPermissive', 'red']],
      '15: main shows green 0 ms after the green of turn became permissive without amber, ' +
        'less than the required 5 s',
    ],
    [
      'a protected turn that becomes permissive shortly before oncoming traffic starts',
      [
        allRed,
        [5, 'red', 'green', 'red'],
        [15, 'red', 'greenPermissive', 'red'],
        [17, 'green', 'greenPermissive', 'red'],
      ],
      '17: main shows green 2000 ms after the green of turn became permissive without amber, ' +
        'less than the required 5 s',
    ],
    [
      'a permissive green against a group that it does not yield to',
      [allRed, [5, 'red', 'greenPermissive', 'green']],
      '5: side shows green while turn shows greenPermissive',
    ],
    [
      'flashing amber on conflicting groups',
      [allRed, [5, 'flashingAmber', 'red', 'flashingAmber']],
      '5: main shows flashingAmber while side shows flashingAmber',
    ],
    [
      'a change from green to red',
      [allRed, [5, 'green', 'red', 'red'], [15, 'red', 'red', 'red']],
      '15: main: changed from green to red without amber',
    ],
    [
      'a change from green to flashing',
      [allRed, [5, 'green', 'red', 'red'], [15, 'flashingRed', 'red', 'red']],
      '15: main: changed from green to flashingRed without amber',
    ],
    [
      'a short amber',
      [
        allRed,
        [5, 'green', 'red', 'red'],
        [15, 'amber', 'red', 'red'],
        [17.9, 'red', 'red', 'red'],
      ],
      '17.9: main: amber lasted 2900 ms, less than the minimum of 3 s',
    ],
    [
      'a change from amber to green',
      [
        allRed,
        [5, 'green', 'red', 'red'],
        [15, 'amber', 'red', 'red'],
        [19, 'green', 'red', 'red'],
      ],
      '19: main: changed from amber to green without red',
    ],
    [
      'a green that is shorter than its minimum',
      [allRed, [5, 'green', 'red', 'red'], [9, 'amber', 'red', 'red']],
      '9: main: green lasted 4000 ms, less than the minimum of 5 s',
    ],
    [
      'a short red clearance',
      [
        allRed,
        [5, 'green', 'red', 'red'],
        [15, 'amber', 'red', 'red'],
        [18, 'red', 'red', 'red'],
        [19, 'red', 'red', 'green'],
      ],
      '19: side shows green 1000 ms after main ended, less than the red clearance of 2 s',
    ],
    [
      'a change from flashing to green',
      [allRed, [5, 'flashingAmber', 'red', 'red'], [15, 'green', 'red', 'red']],
      '15: main: changed from flashingAmber to green without steady red',
    ],
  ])('%s', (_, lines, message) => {
    expect(findViolations(lines)).toEqual([message]);
  });

  test('unknown groups, unknown intersections and groups without a lamp state', () => {
    const checker = createSafetyChecker([junction]);
    checker.see({ t: 0, intersection: 'j', lamps: { main: 'red', turn: 'red', other: 'green' } });
    checker.see({ t: 1, intersection: 'k', lamps: {} });
    expect(checker.verdict()).toEqual({
      lines: 2,
      unlisted: 0,
      unsafe: [
        { t: 0, intersection: 'j', message: 'unknown signal group other shows green' },
        { t: 0, intersection: 'j', message: 'no lamp state for side' },
        { t: 1, intersection: 'k', message: 'unknown intersection k' },
      ],
    });
  });
});

describe('durations', () => {
  /**
   * Checks observations of the form `[t, nowMs, lamp state of main]` and returns the violations.
   */
  const checkDurations = (lines: readonly (readonly [number, number | undefined, Lamp])[]) => {
    const checker = createSafetyChecker([junction]);
    for (const [t, nowMs, main] of lines) {
      const lamps = { main, turn: 'red', side: 'red' } as const;
      checker.see({ t, intersection: 'j', lamps, ...(nowMs !== undefined && { nowMs }) });
    }
    return checker.verdict().unsafe.map(({ message }) => message);
  };

  test('are not affected by corrections of the wall clock', () => {
    expect(
      checkDurations([
        [0, 1_000, 'red'],
        [5_000, 6_000, 'green'],
        [10_000, 11_000, 'amber'],
        [12_800, 14_000, 'red'],
      ]),
    ).toEqual([]);
  });

  test('that are too short on the monotonic clock are reported, regardless of the wall clock', () => {
    expect(
      checkDurations([
        [0, 1_000, 'red'],
        [5_000, 6_000, 'green'],
        [10_000, 11_000, 'amber'],
        [13_000, 13_800, 'red'],
      ]),
    ).toEqual(['main: amber lasted 2800 ms, less than the minimum of 3 s']);
  });

  test.each([
    ['from an older driver', undefined, undefined],
    ['from a restarted host', 900_000, 50],
  ])('fall back to the wall clock for lines %s', (_, before, after) => {
    const lines = (amberMs: number) =>
      [
        [0, before, 'green'],
        [10_000, before === undefined ? undefined : before + 10_000, 'amber'],
        [10_000 + amberMs, after, 'red'],
      ] as const;
    expect(checkDurations(lines(3_000))).toEqual([]);
    expect(checkDurations(lines(2_500))).toEqual([
      'main: amber lasted 2500 ms, less than the minimum of 3 s',
    ]);
  });
});
