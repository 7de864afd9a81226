/** Tests what the adaptive planner knows of intergreens, waiting limits, storage and capacity. */
import { describe, expect, test } from 'vitest';
import {
  planAhead,
  planNextStage,
} from '../../../../machines/signals/signal-control/planner/adaptive-planner.ts';
import type { TrafficView } from '../../../../machines/signals/signal-control/planner/planner-input.ts';
import type { TrafficEstimate } from '../../../../machines/signals/vehicle-detection/lanes/traffic-estimate.ts';
import type { Group, Intersection, Stage } from '../../../../protocol/district/district.ts';
import { junction, traffic } from './traffic-estimates.ts';

const group = (id: string, rest: Partial<Group> = {}): Group => ({
  ...(junction.groups[0] as Group),
  id,
  ...rest,
});
const stage = (id: string): Stage => ({ id, green: [...id] });

const threeStages: Intersection = {
  ...junction,
  groups: [group('a'), group('b'), group('c')],
  conflicts: [
    ['a', 'b'],
    ['a', 'c'],
    ['b', 'c'],
  ],
  stages: ['a', 'b', 'c'].map(stage),
  intergreensS: {},
};
const withCrossing: Intersection = {
  ...threeStages,
  groups: [...threeStages.groups, group('p', { kind: 'pedestrian' })],
  conflicts: [...threeStages.conflicts, ['p', 'b'], ['p', 'c']],
  stages: ['ap', 'b', 'c'].map(stage),
};

/** The first stage is green, and each signal group has one lane with a queue of the given length. */
const createView = (
  intersection: Intersection,
  queues: Record<string, number>,
  rest: Partial<TrafficEstimate> = {},
): TrafficView => {
  const lanes = Object.entries(queues).map(([id, length]) => ({
    lane: `${id}_0`,
    vehicles: Array.from({ length }, () => ({ groups: [id], etaS: 0, waitedS: 0 })),
  }));
  const expected = traffic([], [], { lanes, ...rest });
  return { intersection, stage: intersection.stages[0] as Stage, expected, walks: [] };
};

describe.each([
  ['without crossings', threeStages],
  ['with a crossing', withCrossing],
])('at an intersection %s', (_, plain) => {
  const slow = { ...plain, intergreensS: { c: { b: 60 } } };
  /** The green of `c` ended 10 s ago, so `b` cannot start for 50 s. */
  const green = { lamp: 'green', fromMs: 0, sinceMs: 0, untilMs: 10_000 } as const;
  const history = { atMs: 20_000, times: { c: [green] } };

  test('the longest queue is next, unless that order has a long intergreen', () => {
    expect(planNextStage(createView(plain, { b: 2, c: 8 }))?.id).toBe('c');
    expect(planNextStage(createView(slow, { b: 2, c: 8 }))?.id).toBe('b');
  });

  test('a plan waits for the intergreen of an earlier stage', () => {
    const greens = planAhead({ ...createView(slow, { b: 8 }), history });
    expect(greens.find((one) => one.stage.id === 'b')?.fromS).toBe(50);
  });

  test('no stage runs that would delay an overdue signal group', () => {
    const view = createView(slow, { b: 1, c: 20 }, { overdue: ['b'] });
    expect(planNextStage({ ...view, history })?.id).toBe('b');
  });

  test('another stage uses the intergreen before an overdue signal group', () => {
    const intersection = { ...plain, intergreensS: { a: { b: 60 } } };
    expect(planNextStage(createView(intersection, { b: 1, c: 8 }, { overdue: ['b'] }))?.id).toBe(
      'c',
    );
  });

  test('a stage is not started if a waiting limit would end it at once', () => {
    const due = [{ group: 'b', inS: 2 }];
    expect(planNextStage(createView(plain, { b: 2, c: 20 }))?.id).toBe('c');
    expect(planNextStage(createView(plain, { b: 2, c: 20 }, { due }))?.id).toBe('b');
  });
});

test.each([
  ['ends when the link is full', 30, 'b'],
  ['continues while the link has room', 300, undefined],
])('a green into a link between two junctions %s', (_, lengthM, next) => {
  const leading = (id: string, to: string) =>
    group(id, { movements: [{ link: 0, from: `${id}_0`, to }] });
  const intersection: Intersection = {
    ...junction,
    groups: [leading('a', 'b_0'), leading('b', 'exit_0')],
    stages: ['a', 'b'].map(stage),
    lanes: [{ id: 'b_0', speedMps: 14, lengthM }],
  };
  expect(planNextStage(createView(intersection, { a: 4, b: 4 }))?.id).toBe(next);
});

test.each([
  [2, undefined],
  [6, 'b'],
])(
  'with a permissive headway of %d s, a queue of turns changes the stage to %s',
  (headwayS, next) => {
    const stages = [{ ...stage('a'), permissive: ['b'] }, stage('b')];
    const view = createView(
      { ...junction, conflicts: [], yields: [['b', 'a']], stages },
      { a: 1, b: 15 },
    );
    const lanes = view.expected.lanes.map((one, k) =>
      k === 0 ? one : { ...one, permissive: { groups: ['b'], headwayS } },
    );
    expect(planNextStage({ ...view, expected: { ...view.expected, lanes } })?.id).toBe(next);
  },
);

test('an overdue turn gets its protected green, although a permissive one would serve more', () => {
  const intersection: Intersection = {
    ...threeStages,
    conflicts: threeStages.conflicts.slice(0, 2),
    yields: [['b', 'c']],
    stages: [stage('a'), { ...stage('c'), permissive: ['b'] }, stage('b')],
  };
  expect(planNextStage(createView(intersection, { b: 1, c: 9 }, { overdue: ['b'] }))?.id).toBe('b');
});

test('a lane keeps its green if it still discharges while another lane is blocked', () => {
  const view = createView(threeStages, { a: 6, b: 9 }, { stuck: ['a'] });
  const planWith = (isDischarging: boolean) => {
    const lanes = view.expected.lanes.map((one, k) => (k === 0 ? { ...one, isDischarging } : one));
    return planNextStage({ ...view, expected: { ...view.expected, lanes } })?.id;
  };
  expect([planWith(false), planWith(true)]).toEqual(['b', undefined]);
});

test('a turn that found no gap keeps its protected green until it has left', () => {
  const intersection: Intersection = {
    ...junction,
    conflicts: [],
    yields: [['a', 'b']],
    stages: [stage('a'), { ...stage('b'), permissive: ['a'] }],
  };
  const planWith = (barred: string[]) =>
    planNextStage(createView(intersection, { a: 3, b: 9 }, { barred }))?.id;
  expect([planWith([]), planWith(['a'])]).toEqual(['b', undefined]);
});

test('a plan does not count on a permissive green to end the long wait of a turn with an arrow', () => {
  const stages = [stage('a'), { ...stage('c'), permissive: ['b'] }, stage('b')];
  const intersection: Intersection = { ...threeStages, yields: [['b', 'c']], stages };
  const due = [{ group: 'b', inS: 20 }];
  const view = createView(intersection, { b: 1, c: 30 }, { due, barred: ['b'] });
  const arrow = planAhead(view).find((green) => green.stage.id === 'b');
  expect(arrow?.fromS).toBeLessThan(30);
});

describe('beside an empty green, a waiting vehicle is served at once', () => {
  const waiting = { groups: ['b'], etaS: 0, waitedS: 1 };
  const ETAS_S = [12, 16, 20, 24];

  test.each(ETAS_S)('although another follows it in %i s', (etaS) => {
    const lanes = [{ lane: 'b_0', vehicles: [waiting, { groups: ['b'], etaS, waitedS: 0 }] }];
    expect(planNextStage(createView(threeStages, {}, { lanes }))?.id).toBe('b');
  });

  test.each(ETAS_S)('although another needs a third stage in %i s', (etaS) => {
    const lanes = [
      { lane: 'b_0', vehicles: [waiting] },
      { lane: 'c_0', vehicles: [{ groups: ['c'], etaS, waitedS: 0 }] },
    ];
    const greens = planAhead(createView(threeStages, {}, { lanes }));
    expect(greens.map((one) => one.stage.id)).toEqual(['a', 'b', 'c']);
    expect(greens[0]?.untilS).toBe(0);
  });
});
