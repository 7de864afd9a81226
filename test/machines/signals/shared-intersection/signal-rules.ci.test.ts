/** Tests that a shared intersection keeps the timing rules of its signal groups. */
import { describe, expect, test } from 'vitest';
import { checkIntersection } from '../../../../protocol/district/check-intersection.ts';
import type { Group, Intersection } from '../../../../protocol/district/district.ts';
import type { IntersectionPlan, Plan } from '../../../../protocol/district/plan.ts';
import { ScheduledLamps } from './scheduled-lamps.ts';
import { timed } from './timed-intersection.ts';

/** The margin of every change: twice the clock error bound, and the allowance for a late lamp. */
const MARGIN_S = 0.65;

const planOf = (splits: Record<string, number>, more: Partial<IntersectionPlan> = {}): Plan => {
  const cycleS = Object.values(splits).reduce((sum, splitS) => sum + splitS, 0);
  const planned = Object.entries(splits).map(([stage, splitS]) => ({ stage, splitS }));
  return { id: 'p', cycleS, intersections: [{ id: 'x1', offsetS: 0, splits: planned, ...more }] };
};
const plan = planOf({ lead: 15, ns: 40, ew: 25 });

const withGroup = (intersection: Intersection, id: string, more: Partial<Group>): Intersection => ({
  ...intersection,
  groups: intersection.groups.map((group) => (group.id === id ? { ...group, ...more } : group)),
});

/** Returns the green of a signal group that ends in the cycle from 240 s to 320 s. */
const steadyGreen = (lamps: ScheduledLamps, group: string) =>
  lamps.greensOf(group).findLast(({ untilS }) => untilS < 320) ?? { fromS: 0, untilS: 0 };

const longestRedS = (lamps: ScheduledLamps, group: string) => {
  const greens = lamps.greensOf(group);
  expect(greens.length).toBeGreaterThan(2);
  return Math.max(...greens.slice(1).map(({ fromS }, k) => fromS - (greens[k]?.untilS ?? 0)));
};

describe('under a plan', () => {
  const lamps = new ScheduledLamps(timed, plan).run(330);
  const green = (group: string) => steadyGreen(lamps, group);

  test('no rule is broken', () => {
    expect(checkIntersection(timed)).toEqual([]);
    expect(lamps.problems()).toEqual([]);
  });

  test('each green ends its own intergreen before the next stage', () => {
    expect(green('N').untilS).toBe(295 - 8);
    expect(green('E').untilS).toBe(320 - 9);
    expect(green('W').untilS).toBe(320 - 7);
    expect(green('E').fromS).toBeCloseTo(295 + MARGIN_S);
  });

  test('the pedestrian clearance runs during the parallel green', () => {
    expect(green('walk').untilS).toBe(295 - 13);
    expect(green('S').untilS).toBe(295 - 7);
  });

  test('the walk leads the turn, which ends with the oncoming green', () => {
    expect(green('left').fromS - green('walk').fromS).toBeGreaterThanOrEqual(3);
    expect(green('left').untilS).toBe(green('S').untilS);
  });
});

test('an intersection runs its own cycle', () => {
  const own = { ...planOf({ lead: 15, ns: 40, ew: 25 }, { cycleS: 80 }), cycleS: 200 };
  const ends = new ScheduledLamps(timed, own).run(330).greensOf('E');
  expect(ends.slice(-2).map(({ untilS }) => untilS)).toEqual([231, 311]);
});

test('a split that is shorter than an amber costs no minimum green', () => {
  const stages = [...timed.stages, { id: 'early', green: ['E'] }];
  const short = planOf({ lead: 15, ns: 40, early: 2, ew: 23 });
  const lamps = new ScheduledLamps({ ...timed, stages }, short).run(330);
  expect(lamps.problems()).toEqual([]);
  expect(steadyGreen(lamps, 'W').fromS).toBeLessThan(299);
  expect(steadyGreen(lamps, 'W').untilS).toBe(313);
});

test('an oncoming green that the next stage wants is restarted when the turn ends', () => {
  const stages = [...timed.stages, { id: 'through', green: ['N', 'S'] }];
  const trapping = planOf({ ns: 35, through: 25, ew: 20 });
  const lamps = new ScheduledLamps({ ...timed, stages }, trapping).run(200);
  expect(lamps.problems()).toEqual([]);
  expect(lamps.greensOf('S').length).toBeGreaterThanOrEqual(2 * lamps.greensOf('left').length - 1);
});

describe('at any point of the cycle', () => {
  const startsS = [20, 31, 42, 47, 53, 64, 75];

  test.each(['S', 'N', 'E'])('a preemption for %s gets its green and breaks no rule', (group) => {
    for (const startS of startsS) {
      const lamps = new ScheduledLamps(timed, plan).run(startS);
      lamps.preempted = group;
      lamps.run(32);
      const lamp = lamps.lampOf(group);
      lamps.preempted = undefined;
      const problems = lamps.run(30).problems();
      expect({ startS, lamp, problems }).toEqual({ startS, lamp: 'green', problems: [] });
    }
  });

  test('a node that loses and regains cluster time breaks no rule', () => {
    for (const startS of startsS) {
      const lamps = new ScheduledLamps(timed, plan).run(startS);
      lamps.unsynchronised = ['main'];
      lamps.run(5 + (startS % 7));
      lamps.unsynchronised = [];
      expect({ startS, problems: lamps.run(40).problems() }).toEqual({ startS, problems: [] });
    }
  });
});

describe('the waiting limit', () => {
  const limited = { ...timed, maxWaitS: 90 };

  test('shortens the greens of the other stages', () => {
    expect(longestRedS(new ScheduledLamps(timed).run(280), 'E')).toBeGreaterThan(55);
    const lamps = new ScheduledLamps({ ...timed, maxWaitS: 55 }).run(250);
    expect(longestRedS(lamps, 'E')).toBeLessThanOrEqual(55);
    expect(lamps.problems()).toEqual([]);
  });

  test('adds a stage for a signal group that the plan omits', () => {
    const lamps = new ScheduledLamps(limited, planOf({ lead: 15, ns: 35 })).run(400);
    expect(longestRedS(lamps, 'E')).toBeLessThanOrEqual(90);
    expect(lamps.problems()).toEqual([]);
  });
});

test('a crossing that is called during the green of a yielding turn waits for the next cycle', () => {
  const lamps = new ScheduledLamps(withGroup(timed, 'walk', { onCall: true }), plan).run(175);
  lamps.walks = ['walk'];
  expect(lamps.run(120).problems()).toEqual([]);
  expect(lamps.greensOf('walk').map(({ fromS }) => Math.floor(fromS / 80))).toEqual([3]);
});

test.each([
  ['S', ['opposing', 0]],
  ['walk', ['groups', 3, 'leadingIntervalS']],
])('a file is refused if %s and the turn that yields to it have different nodes', (group, path) => {
  const split = { ...timed, nodes: { ...timed.nodes, [group]: 'east' } };
  expect(checkIntersection(split)).toEqual([
    { path, message: expect.stringContaining('assign both to one node') },
  ]);
});
