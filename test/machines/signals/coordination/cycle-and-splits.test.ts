/** Compares cycle lengths and splits with Webster's formulas where they apply. */
import { describe, expect, test } from 'vitest';
import {
  computeWebsterCycle,
  computeWebsterSplits,
} from '../../../../machines/signals/coordination/cycle-and-splits.ts';
import { estimateDelayS } from '../../../../machines/signals/coordination/delay-estimate.ts';
import { selectNeededStages } from '../../../../machines/signals/coordination/plan-builder.ts';
import type { Group, Intersection } from '../../../../protocol/district/district.ts';
import type { State } from '../../../../protocol/district/log/log-commands.ts';

const group = (id: string, lanes: readonly string[], rest: Partial<Group> = {}): Group => ({
  id,
  kind: 'vehicle',
  minGreenS: 5,
  maxGreenS: 50,
  amberS: 3,
  redClearanceS: 2,
  movements: lanes.map((from, link) => ({ link, from, to: 'away' })),
  ...rest,
});

/** Two crossing streets: signal group `a` has two lanes, and `b` has one. */
const crossing: Intersection = {
  id: 'x',
  node: 'n',
  position: [0, 0],
  conflicts: [['a', 'b']],
  yields: [],
  groups: [group('a', ['a1', 'a2']), group('b', ['b1'])],
  stages: [
    { id: 'A', green: ['a'] },
    { id: 'B', green: ['b'] },
  ],
};
const flow = (perHour: number, used = 0) => ({ perHour, used });
const flows = (of: Record<string, number>) =>
  new Map(Object.entries(of).map(([id, perHour]) => [id, flow(perHour)]));
const splitsOf = (intersection: Intersection, of: Record<string, number>, cycleS: number) =>
  Object.fromEntries(
    computeWebsterSplits(intersection, intersection.stages, { flows: flows(of), cycleS }).map(
      ({ stage, splitS }) => [stage, splitS],
    ),
  );

describe('the cycle length', () => {
  test('is (1.5 L + 5) / (1 − Y) for 12 s of lost time and flow ratios of 0.3 and 0.25', () => {
    const cycleS = computeWebsterCycle(crossing, crossing.stages, flows({ a: 1080, b: 450 }));
    expect(cycleS).toBeCloseTo((1.5 * 12 + 5) / (1 - 0.3 - 0.25), 6);
  });

  test('stays within its bounds for any traffic volume', () => {
    expect(computeWebsterCycle(crossing, crossing.stages, flows({}))).toBe(40);
    expect(computeWebsterCycle(crossing, crossing.stages, flows({ a: 3600, b: 1800 }))).toBe(120);
  });
});

describe('the splits', () => {
  test('are proportional to the flow ratios, excluding intergreen times and start-up lost time', () => {
    const { A, B } = splitsOf(crossing, { a: 1080, b: 450 }, 65);
    expect(A).toBeCloseTo(6 + (53 * 0.3) / 0.55, 2);
    expect(B).toBeCloseTo(6 + (53 * 0.25) / 0.55, 2);
  });

  test('give a stage its minimum green when it has almost no traffic', () => {
    expect(splitsOf(crossing, { a: 1080, b: 5 }, 65)['B']).toBe(10);
  });

  test('follow the measured green utilisation if a lane discharges fewer vehicles than configured', () => {
    const of = new Map([
      ['a', flow(1080, 0.1)],
      ['b', flow(225, 0.25)],
    ]);
    const splits = computeWebsterSplits(crossing, crossing.stages, { flows: of, cycleS: 65 });
    expect(splits.map(({ splitS }) => splitS)).toEqual(
      computeWebsterSplits(crossing, crossing.stages, {
        flows: flows({ a: 1080, b: 450 }),
        cycleS: 65,
      }).map(({ splitS }) => splitS),
    );
  });

  test('count a lane once if it is shared by signal groups that are green together', () => {
    const shared = { ...crossing, groups: [...crossing.groups, group('a-right', ['a2'])] };
    const stages = [
      { id: 'A', green: ['a', 'a-right'] },
      { id: 'B', green: ['b'] },
    ];
    const one = splitsOf({ ...shared, stages }, { a: 700, 'a-right': 380, b: 450 }, 65);
    expect(one).toEqual(splitsOf(crossing, { a: 1080, b: 450 }, 65));
  });

  test('give a turning movement the protected green that it needs in addition to its permissive green', () => {
    const turning: Intersection = {
      ...crossing,
      groups: [...crossing.groups, group('turn', ['a3'])],
      yields: [['turn', 'a']],
      stages: [
        { id: 'A', green: ['a'], permissive: ['turn'] },
        { id: 'T', green: ['turn'] },
        { id: 'B', green: ['b'] },
      ],
    };
    const calm = splitsOf(turning, { a: 1080, turn: 60, b: 450 }, 80);
    const busy = splitsOf(turning, { a: 1080, turn: 400, b: 450 }, 80);
    expect(calm['T']).toBe(10);
    expect(busy['T']).toBeGreaterThan(12);
    expect(busy['A']).toBeLessThan(calm['A'] ?? 0);
  });
});

describe('stage selection', () => {
  const both: Intersection = {
    ...crossing,
    groups: [group('e', ['e1']), group('w', ['w1']), group('left', ['w2']), group('b', ['b1'])],
    conflicts: [
      ['e', 'left'],
      ['b', 'e'],
      ['b', 'w'],
      ['b', 'left'],
    ],
    stages: [
      { id: 'both', green: ['e', 'w'] },
      { id: 'west', green: ['w', 'left'] },
      { id: 'cross', green: ['b'] },
      { id: 'east', green: ['e'] },
    ],
  };
  const needed = (of: Record<string, number>) =>
    selectNeededStages(both, flows(of)).map(({ id }) => id);

  test('omits a stage whose signal groups are served by other stages, if that saves green time', () => {
    expect(needed({ e: 500, w: 500, left: 100, b: 500 })).toEqual(['both', 'west', 'cross']);
  });

  test('keeps a stage that its signal groups need', () => {
    expect(needed({ e: 900, w: 100, left: 20, b: 300 })).toContain('both');
  });
});

describe('the expected delay of a plan', () => {
  const state: State = {
    voters: [],
    members: [{ node: 'n', store: 's', intersection: crossing, links: [] }],
  };
  const planOf = (splitS: number, cycleS = 60) => ({
    id: 'p',
    cycleS,
    intersections: [
      {
        id: 'x',
        offsetS: 0,
        splits: [
          { stage: 'A', splitS },
          { stage: 'B', splitS: cycleS - splitS },
        ],
      },
    ],
  });
  const costOf = (plan: ReturnType<typeof planOf>, of: Record<string, number>) =>
    estimateDelayS(state, plan, new Map([['x', flows(of)]])) ?? Number.NaN;

  test('equals Webster’s uniform delay when there is almost no traffic', () => {
    expect(costOf(planOf(36), { a: 1 })).toBeCloseTo((0.5 * 60 * 0.5 ** 2) / 1, 1);
  });

  test('is very high when demand exceeds capacity', () => {
    expect(costOf(planOf(35), { a: 2160 })).toBeGreaterThan(90);
  });

  test('is null when there is no traffic', () => {
    expect(estimateDelayS(state, planOf(35), new Map())).toBeNull();
  });
});
