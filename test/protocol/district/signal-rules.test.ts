/** Tests the validation of the optional timing rules in intersections, timetables and plans. */
import { describe, expect, test } from 'vitest';
import { formatProblemPath, type Problem } from '../../../protocol/assert.ts';
import {
  checkIntersection,
  checkPlan,
  stageSecondsMin,
} from '../../../protocol/district/check-intersection.ts';
import { checkCycleGreens } from '../../../protocol/district/cycle-greens.ts';
import type { CycleGreens, Intersection } from '../../../protocol/district/district.ts';
import type { IntersectionPlan } from '../../../protocol/district/plan.ts';
import { type GroupChanges, junction } from './junction.ts';

const format = (problems: readonly Problem[]) =>
  problems.map(({ path, message }) => `${formatProblemPath(path)}: ${message}`);
const opposing: [string, string][] = [['left', 'main']];

describe('an intersection', () => {
  test('may state every timing rule', () => {
    const intersection = junction(
      { intergreensS: { main: { side: 3, left: 4 } }, opposing, yellowTraps: opposing },
      {
        main: { flashingGreenS: 4, minRedS: 2, passageS: 1, speedMps: 14, recall: 'minimum' },
        left: { head: 'flashingYellowArrow', skipWhenEmpty: true },
        walk: { head: 'steadyRed', leadingIntervalS: 3, restInWalk: true, crossingLengthM: 9 },
      },
    );
    expect(checkIntersection(intersection)).toEqual([]);
  });

  test.each<[string, Partial<Intersection>, GroupChanges]>([
    ['intergreensS.ghost: no group ghost', { intergreensS: { ghost: { side: 5 } } }, {}],
    ['intergreensS.main.ghost: no group ghost', { intergreensS: { main: { ghost: 5 } } }, {}],
    ['main and walk do not conflict', { intergreensS: { main: { walk: 5 } } }, {}],
    ['less than the amber of main (3 s)', { intergreensS: { main: { side: 2.9 } } }, {}],
    ['less than the pedestrian clearance of walk', { intergreensS: { walk: { side: 7 } } }, {}],
    [
      'less than the red-amber of side (4 s)',
      { intergreensS: { main: { side: 3 } } },
      { side: { redAmberS: 4 } },
    ],
    ['opposing[0]: [main, left] is not listed in yields', { opposing: [['main', 'left']] }, {}],
    ['yellowTraps[0]: [left, main] is not listed in opposing', { yellowTraps: opposing }, {}],
    ['groups[0].head: steadyRed is a head for a pedestrian', {}, { main: { head: 'steadyRed' } }],
    ['is a head for a vehicle group', {}, { walk: { head: 'flashingYellowArrow' } }],
    ['leadingIntervalS: does not apply to a vehicle', {}, { main: { leadingIntervalS: 3 } }],
    ['flashingGreenS: does not apply to a pedestrian', {}, { walk: { flashingGreenS: 3 } }],
    ['5 s leaves no steady green', {}, { main: { flashingGreenS: 5 } }],
    ['conflicts with recall', {}, { main: { skipWhenEmpty: true, recall: 'minimum' } }],
  ])('is rejected: %s', (message, changes, groups) => {
    expect(format(checkIntersection(junction(changes, groups)))).toEqual([
      expect.stringContaining(message),
    ]);
  });
});

describe('a timetable', () => {
  const green = (fromS: number, untilS: number) => [{ fromS, untilS }];
  const permissive = (fromS: number, untilS: number) => [{ fromS, untilS, permissive: true }];
  const problems = (greens: CycleGreens['greens'], intersection: Intersection) =>
    format(checkCycleGreens(intersection, { cycleS: 60, greens }));

  test.each([3, 9])('keeps a matrix entry of %d s instead of the default of 7 s', (entryS) => {
    const intersection = junction(
      { intergreensS: { main: { side: entryS } } },
      { side: { redAmberS: 2 } },
    );
    const withGap = (gapS: number) =>
      problems({ main: green(0, 20), side: green(20 + gapS, 50) }, intersection);
    expect(withGap(entryS)).toEqual([]);
    expect(withGap(entryS - 0.1)).toContainEqual(expect.stringContaining('has not cleared'));
  });

  test('keeps a stated minimum red', () => {
    const greens = { main: [...green(0, 20), ...green(25, 40)] };
    expect(problems(greens, junction({}, { main: { minRedS: 2 } }))).toEqual([]);
    expect(problems(greens, junction({}, { main: { minRedS: 3 } }))).toEqual([
      'greens.main: main is red for 2 s, less than its minimum of 3 s',
    ]);
  });

  test('has a yellow trap only if the pair is accepted or not stated', () => {
    const greens = { main: green(0, 30), left: permissive(0, 20) };
    expect(problems(greens, junction())).toEqual([]);
    expect(problems(greens, junction({ opposing, yellowTraps: opposing }))).toEqual([]);
    expect(problems(greens, junction({ opposing }))).toEqual([
      expect.stringContaining('left ends its permissive green while main stays green'),
    ]);
  });

  test.each([
    { leadS: undefined, walkS: 15, isValid: true },
    { leadS: 0, walkS: 10, isValid: true },
    { leadS: 0, walkS: 10.1, isValid: false },
    { leadS: 3, walkS: 7, isValid: true },
    { leadS: 3, walkS: 7.1, isValid: false },
    { leadS: 3, walkS: 29, isValid: false },
    { leadS: 3, walkS: 35, isValid: true },
  ])(
    'with a turn from 10 s to 30 s, a lead of $leadS s and walk at $walkS s is valid: $isValid',
    ({ leadS, walkS, isValid }) => {
      const walk = leadS === undefined ? {} : { leadingIntervalS: leadS };
      const greens = { left: permissive(10, 30), walk: green(walkS, walkS + 5) };
      expect(problems(greens, junction({}, { walk }))).toEqual(
        isValid ? [] : [expect.stringContaining('walk must start at least')],
      );
    },
  );
});

describe('a plan', () => {
  const stages = [
    { id: 'A', green: ['main', 'walk'], permissive: ['left'] },
    { id: 'M', green: ['main'], permissive: ['left'] },
    { id: 'B', green: ['side'] },
  ];
  const problems = (
    splitsS: Record<string, number>,
    intersection = junction({ stages }),
    changes: Partial<IntersectionPlan> = {},
  ) => {
    const splits = Object.entries(splitsS).map(([stage, splitS]) => ({ stage, splitS }));
    const intersections = [{ id: 'x', offsetS: 0, splits, ...changes }];
    return format(checkPlan({ id: 'p', cycleS: 60, intersections }, [intersection]));
  };
  const onCall = junction({ stages }, { walk: { onCall: true } });

  test('may have a split shorter than an amber if its groups are already green', () => {
    expect(problems({ A: 30, M: 0.5, B: 29.5 })).toEqual([]);
  });

  test('must cover the minimum of a group with its consecutive stages, also across the cycle end', () => {
    expect(problems({ M: 5, B: 50, A: 5 }, onCall)).toEqual([]);
    expect(problems({ M: 4, B: 51, A: 5 }, onCall)).toEqual([
      expect.stringMatching(/splits\[2\].splitS: 9 s for the stages A, M is less than .* \(10 s\)/),
    ]);
  });

  test('must cover a crossing unless it runs on call', () => {
    expect(problems({ A: 15, B: 45 }, onCall)).toEqual([]);
    expect(problems({ A: 15, B: 45 })).toEqual([expect.stringContaining('of walk (16 s)')]);
  });

  test('must cover the matrix entry to the next stage and the leading interval', () => {
    const matrix = junction({ intergreensS: { side: { walk: 9 } } });
    expect(problems({ A: 47, B: 13 }, matrix)).toEqual([expect.stringContaining('side (14 s)')]);
    const leading = junction({}, { walk: { leadingIntervalS: 7 } });
    expect(problems({ A: 16, B: 44 }, leading)).toEqual([expect.stringContaining('left (17 s)')]);
    expect(matrix.stages.map((stage) => stageSecondsMin(matrix, stage))).toEqual([16, 14]);
    expect(leading.stages.map((stage) => stageSecondsMin(leading, stage))).toEqual([23, 10]);
  });

  test('need not cover red-amber', () => {
    expect(problems({ A: 50, B: 10 }, junction({}, { main: { redAmberS: 2 } }))).toEqual([]);
  });

  test('may have a split that is too short under actuated coordination', () => {
    expect(problems({ A: 55, B: 5 }, junction(), { coordinated: ['main'] })).toEqual([]);
  });

  test('may give an intersection its own cycle, which bounds its splits and its offset', () => {
    expect(problems({ A: 20, B: 10 }, junction(), { cycleS: 30, offsetS: 29 })).toEqual([]);
    expect(problems({ A: 40, B: 20 }, junction(), { cycleS: 30, offsetS: 30 })).toEqual([
      expect.stringContaining('add up to 60 s, but the cycle is 30 s'),
      expect.stringContaining('not within the cycle of 30 s'),
    ]);
  });

  test('names only coordinated groups and force-offs that it serves', () => {
    const changes = { coordinated: ['ghost'], fixedForceOffs: ['side'] };
    expect(problems({ A: 60 }, junction(), changes)).toEqual([
      'intersections[0].coordinated[0]: no group ghost',
      'intersections[0].fixedForceOffs[0]: side is not green in any stage of the plan',
    ]);
  });
});
