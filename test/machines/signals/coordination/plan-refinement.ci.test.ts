/**
 * A district starts from its existing programs, and leaves them only for a timing that is better.
 */
import { describe, expect, test } from 'vitest';
import {
  addReport,
  type TrafficReport,
} from '../../../../machines/signals/coordination/flow-history.ts';
import {
  findBetterPlan,
  listRetimingExclusions,
  type PlanningState,
  selectNextPlan,
} from '../../../../machines/signals/coordination/plan-selection.ts';
import {
  existingTimingOf,
  findCycleGreens,
  listTimings,
} from '../../../../machines/signals/signal-control/plans/existing-timing.ts';
import { checkPlan } from '../../../../protocol/district/check-intersection.ts';
import type { Group, Intersection, Link } from '../../../../protocol/district/district.ts';
import type { Member } from '../../../../protocol/district/log/log-commands.ts';
import type { Plan } from '../../../../protocol/district/plan.ts';
import {
  adopt,
  crossroads,
  greensOf,
  ready,
  time,
} from '../signal-control/two-stage-intersection.ts';

/** Two equal splits. The timetable ends `a` two seconds earlier than its stage would. */
const withProgram = (id: string, cycleS = 90, offsetS = 0, more: { actuated?: true } = {}) => {
  const splitS = cycleS / 2;
  const steps = ['A', 'B'].map((stage) => ({ stage, greenS: splitS - 5, splitS }));
  const greens = {
    a: [{ fromS: 0, untilS: splitS - 7 }],
    b: [{ fromS: splitS, untilS: cycleS - 5 }],
  };
  const programs = [{ id: 'p', offsetS, steps, timetable: { cycleS, greens }, ...more }];
  return {
    ...crossroads,
    id,
    node: `n-${id}`,
    control: 'coordinated',
    programs,
  } satisfies Intersection;
};

const planningOf = (
  intersections: readonly Intersection[],
  { links = [] }: { links?: Link[] } = {},
): PlanningState => {
  const members = intersections.map(
    (intersection): Member => ({
      node: `n-${intersection.id}`,
      store: 's',
      links,
      intersection,
    }),
  );
  const state = { voters: [], members };
  return { filed: [], state, term: 1, count: 1, minute: null, reports: [] };
};

type Volumes = readonly [a: number, b: number];

/** Reports every minute, reviews every six, and returns the first plan and each later one. */
const runLeader = (
  planning: PlanningState,
  minutes: number,
  volumesAt: (id: string, minute: number) => Volumes,
): Plan[] => {
  const plans = [selectNextPlan(planning)];
  const intersections = planning.state.members.flatMap(({ intersection }) => intersection ?? []);
  const reports = new Map<string, TrafficReport>();
  for (let minute = 1; minute <= minutes; minute += 1) {
    for (const { id } of intersections) {
      const flows = volumesAt(id, minute).map((perHour, k) => ({
        group: k === 0 ? 'a' : 'b',
        perHour,
        used: perHour / 1800,
      }));
      reports.set(id, addReport(reports.get(id), { flows, atMs: minute * 60_000 }));
    }
    const better =
      minute % 6 === 0 && findBetterPlan({ ...planning, reports: [...reports] }, plans.at(-1));
    if (better) plans.push(better);
  }
  for (const plan of plans) {
    expect(checkPlan(plan, intersections)).toEqual([]);
  }
  return plans;
};

const timingsOf = (plan: Plan | undefined) => (plan ? listTimings(plan) : []);
const cyclesOf = (plans: readonly Plan[]) =>
  plans.map((plan) => timingsOf(plan).map(({ cycleS }) => cycleS));

describe('the first plan', () => {
  const mixed = [withProgram('x', 90, -25), withProgram('y', 60, 10), withProgram('z', 90)];

  test('has the cycle, splits and offset of each program', () => {
    expect(selectNextPlan(planningOf(mixed))).toMatchObject({
      cycleS: 90,
      intersections: [
        { id: 'x', offsetS: 65, splits: [{ splitS: 45 }, { splitS: 45 }] },
        { id: 'y', cycleS: 60, offsetS: 10, splits: [{ splitS: 30 }, { splitS: 30 }] },
        { id: 'z', offsetS: 0 },
      ],
    });
  });

  test('has one cycle for a corridor through several districts', () => {
    const plan = selectNextPlan({ ...planningOf(mixed), needsCommonCycle: true });
    expect(cyclesOf([plan])).toEqual([[90, 90, 90]]);
  });
});

describe('measured traffic', () => {
  test('shortens the cycle of a quiet intersection, and leaves a well-timed one alone', () => {
    const busy = withProgram('y');
    const plans = runLeader(planningOf([withProgram('x'), busy]), 60, (id) =>
      id === 'x' ? [100, 100] : [650, 650],
    );
    const [quiet, other] = timingsOf(plans.at(-1));
    expect(quiet?.cycleS).toBeLessThanOrEqual(60);
    expect(other).toEqual({ ...existingTimingOf(busy), stretchesCycleGreens: true });
  });

  test('moves the cycle by only one step in the first twenty minutes', () => {
    expect(cyclesOf(runLeader(planningOf([withProgram('x')]), 18, () => [100, 100]))).toEqual([
      [90],
      [72],
    ]);
  });

  test('gives green to the busier street, and then stops changing the plan', () => {
    const run = (minutes: number) =>
      runLeader(planningOf([withProgram('x')]), minutes, () => [800, 150]);
    const [a, b] = timingsOf(run(60).at(-1))[0]?.splits ?? [];
    expect(a?.splitS).toBeGreaterThan(1.4 * (b?.splitS ?? Number.NaN));
    expect(run(120)).toHaveLength(run(60).length);
  });

  test('does not chase bursts that alternate between the streets', () => {
    const bursts = (_: string, minute: number): Volumes =>
      Math.floor(minute / 5) % 2 ? [700, 450] : [450, 700];
    const plans = runLeader(planningOf([withProgram('x')]), 120, bursts);
    expect(plans).toHaveLength(runLeader(planningOf([withProgram('x')]), 30, bursts).length);
    const [a, b] = timingsOf(plans.at(-1))[0]?.splits ?? [];
    expect(Math.abs((a?.splitS ?? 0) - (b?.splitS ?? Number.NaN))).toBeLessThanOrEqual(4);
  });

  test('returns green to a street whose traffic has grown', () => {
    const plans = runLeader(planningOf([withProgram('x')]), 54, (_, minute) =>
      minute <= 36 ? [600, 60] : [600, 600],
    );
    const shares = plans
      .flatMap(timingsOf)
      .map(({ splits, cycleS }) => (splits[1]?.splitS ?? 0) / cycleS);
    expect(Math.min(...shares)).toBeLessThan(0.42);
    expect(shares.at(-1)).toBeGreaterThan(0.45);
  });

  test('stays near the plan of the district file, not near the program that it replaces', () => {
    const splits = [
      { stage: 'A', splitS: 30 },
      { stage: 'B', splitS: 18 },
    ];
    const plan = { id: 'day', cycleS: 48, intersections: [{ id: 'x', offsetS: 0, splits }] };
    const planning = { ...planningOf([withProgram('x', 120)]), filed: [plan] };
    expect(runLeader(planning, 60, () => [600, 250])).toMatchObject([{ id: 'day.t1.1' }]);
  });

  test('moves an offset towards the travel time from the neighbour', () => {
    const links = [
      { from: 'x', to: 'y', lengthM: 280, speedMps: 14, fromGroups: ['a'], toGroups: ['a'] },
    ];
    const plans = runLeader(planningOf([withProgram('x'), withProgram('y')], { links }), 60, () => [
      600, 400,
    ]);
    const [x, y] = timingsOf(plans.at(-1));
    const cycleS = x?.cycleS ?? 0;
    expect(y?.cycleS).toBe(cycleS);
    const lagS = ((y?.offsetS ?? 0) - (x?.offsetS ?? 0) + cycleS) % cycleS;
    expect(Math.abs(lagS - 20)).toBeLessThan(10);
  });

  test('steps beyond a cycle of 120 s only under overload, and within the waiting limit', () => {
    const lastCycleS = (volumes: Volumes, more = {}) =>
      cyclesOf(
        runLeader(planningOf([{ ...withProgram('x', 120), ...more }]), 60, () => volumes),
      ).at(-1)?.[0];
    expect(lastCycleS([1400, 300])).toBe(150);
    expect(lastCycleS([1400, 300], { maxWaitS: 140 })).toBe(135);
    expect(lastCycleS([900, 300])).toBeLessThanOrEqual(120);
  });
});

test('an overload that hides its demand lengthens the cycle, and a busy signal keeps it', () => {
  const planning = planningOf([withProgram('x')]);
  // The greens of `a` and `b` can serve 740 and 780 vehicles per hour, and no sensor counts more.
  const firstCycleS = (volumes: Volumes) =>
    cyclesOf(runLeader(planning, 12, () => volumes)).at(-1)?.[0];
  expect(firstCycleS([740, 780])).toBe(108);
  expect(firstCycleS([640, 670])).toBe(90);
});

/** `c` shares stage A, but its timetable starts it 6 s early, which the stages cannot express. */
const withLead = (id: string): Intersection => {
  const greens = {
    a: [{ fromS: 0, untilS: 40 }],
    b: [{ fromS: 45, untilS: 79 }],
    c: [{ fromS: 84, untilS: 130 }],
  };
  const base = withProgram(id);
  return {
    ...base,
    groups: [...base.groups, { ...(base.groups[0] as Group), id: 'c' }],
    conflicts: [...base.conflicts, ['b', 'c']],
    stages: [
      { id: 'A', green: ['a', 'c'] },
      { id: 'B', green: ['b'] },
    ],
    programs: base.programs.map((program) => ({ ...program, timetable: { cycleS: 90, greens } })),
  };
};

test('a program whose greens all equal their minimum keeps its timetable', () => {
  // `c` conflicts with nothing, so its longer clearance fits into the timetable, but not into a split.
  const c = { ...(crossroads.groups[0] as Group), id: 'c', redClearanceS: 2.6 };
  const [first, second] = [[{ fromS: 0, untilS: 5 }], [{ fromS: 10, untilS: 18 }]];
  const timetable = { cycleS: 23, greens: { a: first, b: second, c: first } };
  const steps = [
    { stage: 'A', greenS: 5, splitS: 10 },
    { stage: 'B', greenS: 8, splitS: 13 },
  ];
  const tight: Intersection = {
    ...withLead('x'),
    groups: [...crossroads.groups, c],
    conflicts: crossroads.conflicts,
    programs: [{ id: 'p', offsetS: 0, steps, timetable }],
  };
  const plan = selectNextPlan(planningOf([tight]));
  expect(checkPlan(plan, [tight])).toEqual([]);
  expect(listTimings(plan).map((timing) => findCycleGreens(tight, timing))).toEqual([timetable]);
});

describe('a timetable that stages cannot express', () => {
  const both = [withLead('x'), withProgram('y')];
  const volumes = (): Volumes => [900, 150];

  test('is retimed, and keeps its lead', () => {
    const [timing] = timingsOf(runLeader(planningOf(both), 60, volumes).at(-1));
    const { cycleS = 0, greens = {} } = (timing && findCycleGreens(withLead('x'), timing)) ?? {};
    const [a, b, c] = ['a', 'b', 'c'].map((id) => greens[id]?.[0] ?? { fromS: 0, untilS: 0 });
    expect(timing?.splits[0]?.splitS).toBeGreaterThan(0.6 * cycleS);
    expect(a?.untilS).toBeCloseTo((timing?.splits[0]?.splitS ?? 0) - 5);
    expect(b?.untilS).toBeCloseTo(cycleS - 11);
    expect(c?.fromS).toBeCloseTo(cycleS - 6);
  });
});

describe('the leader leaves an intersection alone, and says why', () => {
  const inRow = crossroads.groups.map((group, link) => ({
    ...group,
    movements: [{ link, from: `e${link}_0`, to: `e${link + 1}_0` }],
  }));
  const withArms = (...junctions: string[]): Intersection => ({
    ...withProgram('x'),
    groups: crossroads.groups.map((group, k) => {
      const [one, other] = k === 0 ? 'WE' : 'NS';
      const movements = junctions.flatMap((at) => [
        { link: k, from: `${at}.${one}`, to: `${at}.${other}` },
        { link: k, from: `${at}.${other}`, to: `${at}.${one}` },
      ]);
      return { ...group, movements };
    }),
  });
  const unequal = withLead('x').programs?.map((program) => ({
    ...program,
    steps: program.steps.map((step) => ({ ...step, splitS: 44 })),
  }));
  const planning = planningOf([withProgram('x')]);
  const first = selectNextPlan(planning);
  const coordinated = first.intersections.map((one) => ({ ...one, coordinated: ['a'] }));
  const allDay = { ...first, id: 'day', hours: { from: '00:00', to: '23:59' } };
  const review = (state: PlanningState, plan = selectNextPlan(state), isMeasured = true) => {
    const flows = ['a', 'b'].map((group) => ({ group, perHour: 100, used: 0.05 }));
    const reports: PlanningState['reports'] = isMeasured ? [['x', { flows, atMs: 0 }]] : [];
    const active = { ...state, reports, state: { ...state.state, plan } };
    return { exclusions: listRetimingExclusions(active), better: findBetterPlan(active) };
  };

  test.each<[string, Parameters<typeof review>]>([
    ['actuatedProgram', [planningOf([withProgram('x', 90, 0, { actuated: true })])]],
    ['innerStopLines', [planningOf([{ ...withProgram('x'), groups: inRow }])]],
    ['innerStopLines', [planningOf([withArms('x', 'y')])]],
    ['controlMode', [planningOf([{ ...withProgram('x'), control: 'fixed' }])]],
    ['unstretchableTimetable', [planningOf([{ ...withLead('x'), programs: unequal ?? [] }])]],
    ['operatorPlan', [planning, { ...first, id: 'mine' }]],
    ['actuatedCoordination', [planning, { ...first, intersections: coordinated }]],
    ['timeOfDayPlan', [{ ...planning, filed: [allDay], minute: 600 }]],
    ['noMeasurements', [planning, first, false]],
  ])('%s', (reason, args) => {
    expect(review(...args)).toEqual({
      exclusions: [{ reason, intersections: ['x'] }],
      better: null,
    });
  });

  test.each([withProgram('x'), withArms('x')])('but names none that it retimes', (intersection) => {
    expect(review(planningOf([intersection]))).toEqual({
      exclusions: [],
      better: expect.objectContaining({ cycleS: 72 }),
    });
  });
});

describe('a coordinated intersection', () => {
  const lastGreenOfA = (intersection: Intersection, plan: Plan) => {
    const runner = ready(intersection);
    runner.send(time(0));
    runner.send(adopt(plan));
    runner.pass(400_000);
    const green = greensOf(runner).findLast(({ stage }) => stage === 'A');
    return { ...green, fromMs: (green?.fromMs ?? 0) % 90_000 };
  };
  const intersection = withProgram('x', 90, 20);
  const plan = selectNextPlan(planningOf([intersection]));

  test('runs its timetable while the plan has its existing timing', () => {
    expect(lastGreenOfA(intersection, plan)).toMatchObject({
      fromMs: 20_000,
      greenMs: 38_000,
      mode: 'coordinated',
    });
  });

  test('runs the stages of a plan that differs from its existing timing', () => {
    const intersections = plan.intersections.map((one) => ({ ...one, offsetS: 22 }));
    expect(lastGreenOfA(intersection, { ...plan, intersections })).toMatchObject({
      fromMs: 22_000,
      greenMs: 40_000,
    });
  });

  test('runs its timetable with the splits and the offset of a plan from automatic retiming', () => {
    const splits = [
      { stage: 'A', splitS: 60 },
      { stage: 'B', splitS: 30 },
    ];
    const intersections = [{ id: 'x', offsetS: 22, splits }];
    const lastGreenUnder = (id: string) =>
      lastGreenOfA(intersection, { ...plan, id, intersections });
    expect(lastGreenUnder('measured.timetables.t1.2')).toMatchObject({
      fromMs: 22_000,
      greenMs: 53_000,
      mode: 'coordinated',
    });
    // A plan that an earlier release has stored keeps its meaning.
    expect(lastGreenUnder('measured.t1.2')).toMatchObject({ greenMs: 55_000 });
  });

  test('keeps a stretched timetable while it has no cluster time', () => {
    const splits = [
      { stage: 'A', splitS: 60 },
      { stage: 'B', splitS: 30 },
    ];
    const runner = ready(intersection);
    const intersections = [{ id: 'x', offsetS: 0, splits }];
    runner.send(adopt({ ...plan, id: 'measured.timetables.t1.2', intersections }));
    runner.pass(400_000);
    const green = greensOf(runner).findLast(({ stage }) => stage === 'A');
    expect(green).toMatchObject({ greenMs: 53_000, mode: 'fixed' });
  });

  test('runs actuated control while the plan leaves it on an actuated program', () => {
    const runner = ready(withProgram('x', 90, 20, { actuated: true }));
    runner.send(time(0));
    runner.send(adopt(plan));
    for (let second = 0; second < 120; second += 1) {
      const lanes = ['a', 'b'].map((lane) => ({
        lane,
        vehicles: [{ groups: [lane], etaS: 10, waitedS: 0 }],
      }));
      runner.send({
        type: 'arrivals.expected',
        sensing: 'vehicles',
        stepS: 1,
        lanes,
        flows: [],
        inside: 0,
        stuck: [],
        barred: [],
        overdue: [],
      });
      runner.pass(1000);
    }
    expect(greensOf(runner).at(-1)?.mode).toBe('actuated');
  });
});

describe('a stage whose walk leads its vehicles by 5 s', () => {
  /** Returns the splits of that stage in every plan, if the walk and clearance last 30 s. */
  const listSplitsS = (walkS: number) => {
    const base = withProgram('x', 72);
    const walk: Group = {
      id: 'walk',
      kind: 'pedestrian',
      minGreenS: 7,
      maxGreenS: 60,
      amberS: 30 - walkS,
      redClearanceS: 4,
      leadingIntervalS: 5,
    };
    const greens = {
      a: [{ fromS: 0, untilS: 31 }],
      b: [{ fromS: 41, untilS: 67, permissive: true }],
      walk: [{ fromS: 36, untilS: 36 + walkS }],
    };
    const intersection: Intersection = {
      ...base,
      groups: [...base.groups, walk],
      conflicts: [...base.conflicts, ['a', 'walk'], ['b', 'walk']],
      yields: [['b', 'walk']],
      stages: [
        { id: 'A', green: ['a'] },
        { id: 'B', green: ['walk'], permissive: ['b'] },
      ],
      programs: base.programs.map((one) => ({ ...one, timetable: { cycleS: 72, greens } })),
    };
    const plans = runLeader(planningOf([intersection]), 42, () => [300, 800]);
    return [...new Set(plans.map((plan) => timingsOf(plan)[0]?.splits[1]?.splitS))];
  };

  test('keeps its split if only the lead could be stretched', () => {
    expect(listSplitsS(7)).toEqual([36]);
  });

  test('is retimed if walk and green overlap for long enough', () => {
    expect(listSplitsS(12).length).toBeGreaterThan(1);
  });
});
