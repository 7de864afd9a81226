/**
 * Compares cycle lengths and splits with Webster's formulas where they apply, and validates the
 * plans of random districts.
 */
import { describe, expect, test } from 'vitest';
import {
  computeWebsterCycle,
  computeWebsterSplits,
} from '../../../machines/coordination/cycle-and-splits.ts';
import { estimateDelayS } from '../../../machines/coordination/delay-estimate.ts';
import {
  buildPlan,
  selectNeededStages,
  stagesOf,
} from '../../../machines/coordination/plan-builder.ts';
import type { State } from '../../../protocol/cluster/log-commands.ts';
import { checkPlan, stageSecondsMin } from '../../../protocol/district/check-intersection.ts';
import type { Group, Intersection, Stage } from '../../../protocol/district/district.ts';
import { greenGroupsOf } from '../../../protocol/district/queries.ts';
import { seeded } from '../../transport/seeded-random.ts';
import { anyIntersection, anyMembers } from '../any-intersection.ts';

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

  test('serves every signal group that belongs to a stage', () => {
    for (let seed = 0; seed < 300; seed += 1) {
      const random = seeded(seed);
      const intersection = anyIntersection(random);
      const of = Object.fromEntries(intersection.groups.map(({ id }) => [id, 1500 * random()]));
      const lit = (stages: readonly Stage[]) => new Set(stages.flatMap(greenGroupsOf));
      const green = (stages: readonly Stage[]) => new Set(stages.flatMap((one) => one.green));
      const [all, some] = [stagesOf(intersection), selectNeededStages(intersection, flows(of))];
      expect(lit(some)).toEqual(lit(all));
      expect(green(some)).toEqual(green(all));
    }
  });
});

describe('a random district with random flows', () => {
  const cases = Array.from({ length: 200 }, (_, seed) => {
    const random = seeded(seed);
    const members = anyMembers(random);
    const state: State = { voters: [], members };
    const measured = new Map(
      members.flatMap(({ intersection }) =>
        intersection && random() < 0.8
          ? [
              [
                intersection.id,
                new Map(
                  intersection.groups.map(({ id }) => [
                    id,
                    flow(random() ** 3 * 3000, random() ** 3),
                  ]),
                ),
              ] as const,
            ]
          : [],
      ),
    );
    return { seed, members, state, measured, plan: buildPlan(state, 'p', measured) };
  });

  test('gets a valid plan that respects all minimum greens and intergreen times', () => {
    for (const { seed, members, plan } of cases) {
      const intersections = members.flatMap(({ intersection }) => intersection ?? []);
      expect({ seed, problems: checkPlan(plan, intersections) }).toEqual({ seed, problems: [] });
      for (const { id, splits } of plan.intersections) {
        const intersection = intersections.find((one) => one.id === id);
        for (const { stage, splitS } of splits) {
          const found = intersection?.stages.find((one) => one.id === stage);
          const leastS = intersection && found ? stageSecondsMin(intersection, found) : Infinity;
          expect(splitS).toBeGreaterThan(leastS - 1e-6);
        }
      }
    }
  });

  test('gets the same plan regardless of the order of its members', () => {
    for (const { members, measured, plan } of cases.slice(0, 50)) {
      const state = { voters: [], members: [...members].reverse() };
      expect(buildPlan(state, 'p', measured)).toEqual(plan);
    }
  });

  test('gets a plan with less expected delay than a plan without flows, summed over all districts', () => {
    let [before, after] = [0, 0];
    for (const { state, measured, plan } of cases) {
      before += estimateDelayS(state, buildPlan(state, 'q'), measured) ?? 0;
      after += estimateDelayS(state, plan, measured) ?? 0;
    }
    expect(after).toBeLessThan(before);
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
