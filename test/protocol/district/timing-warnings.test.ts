/** Tests that each kind of doubtful timing causes one warning, and that sound timing causes none. */
import { expect, test } from 'vitest';
import { formatProblemPath } from '../../../protocol/assert.ts';
import { checkIntersection } from '../../../protocol/district/check-intersection.ts';
import type { CycleGreens, Intersection } from '../../../protocol/district/district.ts';
import type { IntersectionPlan } from '../../../protocol/district/plan.ts';
import { findTimingWarnings } from '../../../protocol/district/timing-warnings.ts';
import { type GroupChanges, junction } from './junction.ts';

const opposing: [string, string][] = [['left', 'main']];

/** The junction with all the rules stated that apply to it. */
const stated = (changes: Partial<Intersection> = {}, groups: GroupChanges = {}) =>
  junction(
    { opposing, ...changes },
    { ...groups, walk: { leadingIntervalS: 0, flash: 'dark', ...groups['walk'] } },
  );

const warningsOf = (
  intersection: Intersection,
  planned?: Omit<IntersectionPlan, 'id' | 'offsetS'>,
) => {
  expect(checkIntersection(intersection)).toEqual([]);
  const intersections = planned ? [{ id: 'x', offsetS: 0, ...planned }] : [];
  return findTimingWarnings(intersection, [{ id: 'p', cycleS: 60, intersections }]).map(
    ({ code, path }) => `${code} ${formatProblemPath(path)}`,
  );
};

const A = { id: 'A', green: ['main', 'walk'], permissive: ['left'] };
const B = { id: 'B', green: ['side'] };
const mainOnly = { id: 'M', green: ['main'] };
const leftOnly = { id: 'L', green: [], permissive: ['left'] };
const noWalk = { id: 'N', green: ['main'], permissive: ['left'] };

const program = (greens: CycleGreens['greens'], cycleS = 60) => ({
  programs: [
    {
      id: '0',
      offsetS: 0,
      steps: [{ stage: 'A', greenS: 20 }],
      timetable: {
        cycleS,
        greens: {
          main: [{ fromS: 0, untilS: 20 }],
          left: [{ fromS: 0, untilS: 20, permissive: true }],
          walk: [{ fromS: 0, untilS: 10 }],
          side: [{ fromS: 30, untilS: 50 }],
          ...greens,
        },
      },
    },
  ],
});
const movement = (from: string, direction: string) => ({
  movements: [{ link: 0, from, to: 'out', direction }],
});
const oneApproach = { main: movement('in_0', 's'), left: movement('in_1', 'l') };
const lanes = ['in_0', 'in_1'].map((id) => ({ id, speedMps: 70 / 3.6 }));
const splits = (splitsS: Record<string, number>) =>
  Object.entries(splitsS).map(([stage, splitS]) => ({ stage, splitS }));

test.each<[string, Intersection]>([
  ['stated rules', stated()],
  ['a timetable', stated(program({}))],
  ['3 s of amber at 50 km/h', stated({}, { main: { speedMps: 50 / 3.6 } })],
  ['11 s to cross 13 m', stated({}, { walk: { crossingLengthM: 13 } })],
  [
    'a flashing yellow arrow beside a red through signal',
    stated(
      { stages: [A, leftOnly, B] },
      { ...oneApproach, left: { ...oneApproach.left, head: 'flashingYellowArrow' } },
    ),
  ],
])('no warning for %s', (_, intersection) => {
  expect(warningsOf(intersection)).toEqual([]);
});

test.each<[string, Intersection]>([
  ['shortBuffer groups[3].redClearanceS', stated({}, { walk: { redClearanceS: 2.9 } })],
  ['shortBuffer intergreensS.walk.side', stated({ intergreensS: { walk: { side: 10 } } })],
  ['shortPedestrianClearance groups[3].amberS', stated({}, { walk: { crossingLengthM: 14 } })],
  ['shortAmber groups[2].amberS', stated({}, { side: { speedMps: 60 / 3.6 } })],
  ['shortAmber groups[0].amberS', stated({ lanes }, oneApproach)],
  ['yellowTrap stages', stated({ stages: [A, mainOnly, B], yellowTraps: opposing })],
  [
    'yellowTrap programs[0].timetable.greens.left',
    stated({ ...program({ main: [{ fromS: 0, untilS: 25 }] }), yellowTraps: opposing }),
  ],
  ['avoidedYellowTrap stages', stated({ stages: [A, mainOnly, B] })],
  ['turnBesideRed groups[1]', stated({ stages: [A, leftOnly, B] }, oneApproach)],
  ['lateWalk stages', stated({ stages: [noWalk, A, B] })],
  ['waitingLimit groups[2]', stated({ stages: [A] })],
  ['waitingLimit maxWaitS', stated({ maxWaitS: 20 })],
  ['waitingLimit programs[0]', stated(program({}, 200))],
])('warns: %s', (expected, intersection) => {
  expect(warningsOf(intersection)).toEqual([expected]);
});

test('a called crossing without green intervals is served if it has a parallel green', () => {
  const { programs } = program({});
  for (const { timetable } of programs) Reflect.deleteProperty(timetable.greens, 'walk');
  const onCall = { walk: { onCall: true } };
  const stages = [noWalk, A, B].map((one) => (one === A ? { id: 'A', green: ['walk'] } : one));
  expect(warningsOf(stated({ programs }, onCall))).toEqual([]);
  expect(warningsOf(stated({ programs, stages }, onCall))).toContain('waitingLimit programs[0]');
});

test('warns of one long intergreen that the other groups of a cycle would hide', () => {
  const ids = ['main', 'left', 'side'];
  const intersection = stated({
    conflicts: [
      ['main', 'side'],
      ['left', 'side'],
      ['main', 'left'],
      ['walk', 'side'],
    ],
    yields: [],
    opposing: [],
    stages: [...ids, 'walk'].map((id) => ({ id, green: [id] })),
    intergreensS: { main: { left: 100 } },
    maxWaitS: 90,
  });
  expect(warningsOf(intersection)).toContain('waitingLimit maxWaitS');
});

test('a file of an earlier release is warned of its traps and late walks', () => {
  const late = program({ walk: [{ fromS: 5, untilS: 10 }] });
  expect(warningsOf(junction({ ...late, stages: [A, mainOnly, B] }))).toEqual([
    'avoidedYellowTrap stages',
    'lateWalk programs[0].timetable.greens.walk',
  ]);
});

test.each<[string, Omit<IntersectionPlan, 'id' | 'offsetS'>]>([
  ['avoidedYellowTrap', { splits: splits({ A: 20, M: 20, B: 20 }) }],
  ['waitingLimit', { splits: splits({ A: 60 }) }],
  ['waitingLimit', { cycleS: 201, splits: splits({ A: 181, B: 20 }) }],
  ['shortSplit', { coordinated: ['main'], splits: splits({ A: 55, B: 5 }) }],
])('warns of a plan: %s', (code, planned) => {
  expect(warningsOf(stated({ stages: [A, B, mainOnly] }), planned)).toEqual([
    expect.stringContaining(`${code} plans[0].intersections[0].splits`),
  ]);
});
