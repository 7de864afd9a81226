/**
 * Tests that a district gets a valid plan: splits add up to the cycle length, and offsets
 * follow the travel times of the links.
 */
import { describe, expect, test } from 'vitest';
import { buildPlan } from '../../../../machines/signals/coordination/plan-builder.ts';
import type { Group, Intersection, Link } from '../../../../protocol/district/district.ts';
import type { Member, State } from '../../../../protocol/district/log/log-commands.ts';

const stateOf = (members: Member[]): State => ({ voters: [], members });

const group = (id: string, rest: Partial<Group> = {}): Group => ({
  id,
  kind: 'vehicle',
  minGreenS: 5,
  maxGreenS: 30,
  amberS: 3,
  redClearanceS: 2,
  ...rest,
});

const crossroads = (id: string, greens?: readonly [number, number]): Intersection => ({
  id,
  node: id,
  position: [0, 0],
  groups: [group('a'), group('b')],
  conflicts: [['a', 'b']],
  yields: [],
  stages: [
    { id: 'A', green: ['a'] },
    { id: 'B', green: ['b'] },
  ],
  ...(greens && {
    programs: [
      {
        id: 'p',
        offsetS: 0,
        steps: [
          { stage: 'A', greenS: greens[0] },
          { stage: 'B', greenS: greens[1] },
        ],
      },
    ],
  }),
});

const member = (intersection: Intersection, links: Link[] = []): Member => ({
  node: intersection.id,
  store: intersection.id,
  intersection,
  links,
});

const link = (from: string, to: string, seconds: number): Link => ({
  from,
  to,
  lengthM: seconds * 10,
  speedMps: 10,
});

test('splits are proportional to the greens of the intersection’s own program', () => {
  const plan = buildPlan(stateOf([member(crossroads('x', [30, 10]))]), 'p');
  expect(plan).toMatchObject({
    cycleS: 50,
    intersections: [
      {
        splits: [
          { stage: 'A', splitS: 35 },
          { stage: 'B', splitS: 15 },
        ],
      },
    ],
  });
});

test('the busiest intersection determines the cycle length, and greens elsewhere are extended to fill it', () => {
  const state = stateOf([member(crossroads('x', [30, 10])), member(crossroads('y', [5, 5]))]);
  const [, y] = buildPlan(state, 'p').intersections;
  expect(y?.splits.map(({ splitS }) => splitS)).toEqual([25, 25]);
});

describe('offsets', () => {
  test('equal the travel times from the first intersection, so that a platoon arrives on green', () => {
    const state = stateOf([
      member(crossroads('x'), [link('x', 'y', 12), link('y', 'x', 12)]),
      member(crossroads('y'), [link('y', 'z', 10)]),
      member(crossroads('z')),
    ]);
    expect(buildPlan(state, 'p').intersections.map(({ offsetS }) => offsetS)).toEqual([0, 12, 22]);
  });

  test('wrap around after a full cycle', () => {
    const state = stateOf([
      member(crossroads('x', [15, 15]), [link('x', 'y', 95)]),
      member(crossroads('y', [15, 15])),
    ]);
    const plan = buildPlan(state, 'p');
    expect(plan.cycleS).toBe(40);
    expect(plan.intersections[1]?.offsetS).toBe(15);
  });

  test('ignore links to intersections that no node serves', () => {
    const state = stateOf([member(crossroads('x'), [link('x', 'nowhere', 12)])]);
    expect(buildPlan(state, 'p').intersections).toMatchObject([{ id: 'x', offsetS: 0 }]);
  });
});

test('a district without intersections gets an empty plan', () => {
  expect(buildPlan(stateOf([]), 'p').intersections).toEqual([]);
});
