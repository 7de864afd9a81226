/**
 * A district starts from its existing programs, and leaves them only for a timing that is better.
 */

import { describe, expect, test } from 'vitest';
import {
  createScope,
  listAdjustments,
  runningPlanOf,
} from '../../../../machines/district/commands/adjustments.ts';
import {
  apply,
  validateCommand,
} from '../../../../machines/district/replicated-state/apply-command.ts';
import {
  type PlanningState,
  selectNextPlan,
} from '../../../../machines/signals/coordination/plan-selection.ts';
import { findAdjustments } from '../../../../machines/signals/retiming/adjustment-search.ts';
import {
  listRetimingExclusions,
  surveyDistrict,
} from '../../../../machines/signals/retiming/retiming-scope.ts';
import {
  existingTimingOf,
  findCycleGreens,
  listTimings,
} from '../../../../machines/signals/signal-control/plans/existing-timing.ts';
import { describeDistrict } from '../../../../machines/signals/timing-search/district-input.ts';
import { checkPlan } from '../../../../protocol/district/check-intersection.ts';
import type { Group, Intersection, Link } from '../../../../protocol/district/district.ts';
import type { TrafficReport } from '../../../../protocol/district/events/retiming-job.ts';
import { toSettings } from '../../../../protocol/district/log/agreed-plans.ts';
import { NODE_FEATURES } from '../../../../protocol/district/log/features.ts';
import { withPlan } from '../../../../protocol/district/log/free-plans.ts';
import type { Member, State } from '../../../../protocol/district/log/log-commands.ts';
import type { Plan } from '../../../../protocol/district/plan.ts';
import { sized } from '../../../size.ts';
import { seeded } from '../../../transport/seeded-random.ts';
import { anyMembers } from '../../any-intersection.ts';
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
      features: [...NODE_FEATURES],
    }),
  );
  const state = { voters: [], members };
  return { filed: [], state, term: 1, count: 1, minute: null };
};

type Volumes = readonly [a: number, b: number];

const reportOf = (volumes: Volumes): TrafficReport => ({
  flows: volumes.map((perHour, k) => ({ group: k ? 'b' : 'a', perHour, used: perHour / 1800 })),
});

/** Searches once, and commits what that finds. */
const adjust = (state: State, reports: [string, TrafficReport][]): State => {
  const survey = surveyDistrict(state, reports);
  if (typeof survey !== 'object') return state;
  const adjusted = listAdjustments(state).flatMap(({ timings }) => timings);
  return findAdjustments({ ...survey, adjusted, skipped: [] }).reduce((before, found) => {
    const command = { kind: 'plan.adjust', ...found } as const;
    expect(validateCommand(before, command)).toEqual([]);
    return apply(before, command);
  }, state);
};

/** Searches once for each period, and returns the first plan and each later timing. */
const runLeader = (planning: PlanningState, ...periods: ((id: string) => Volumes)[]): Plan[] => {
  const first = selectNextPlan(planning);
  const plans = new Set([first]);
  let state: State = withPlan(planning.state, first);
  for (const volumesAt of periods) {
    state = adjust(
      state,
      first.intersections.map(({ id }) => [id, reportOf(volumesAt(id))]),
    );
    plans.add(runningPlanOf(state) ?? first);
  }
  return [...plans];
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

const links = [
  { from: 'x', to: 'y', lengthM: 280, speedMps: 14, fromGroups: ['a'], toGroups: ['a'] },
];

const measureLagS = (plan: Plan | undefined): number => {
  const [x, y] = timingsOf(plan);
  return ((y?.offsetS ?? 0) - (x?.offsetS ?? 0) + (x?.cycleS ?? 0)) % (x?.cycleS ?? 0);
};

describe('at signals with fixed times, measured traffic', () => {
  test('shortens the cycle of a quiet intersection, and leaves a well-timed one alone', () => {
    const busy = withProgram('y', 70);
    const plans = runLeader(planningOf([withProgram('x'), busy]), (id) =>
      id === 'x' ? [100, 100] : [650, 650],
    );
    const [quiet, other] = timingsOf(plans.at(-1));
    expect(quiet?.cycleS).toBeLessThanOrEqual(60);
    expect(other).toEqual(existingTimingOf(busy));
  });

  test('gives green to the busier street, and then stops changing the timing', () => {
    const volumes: Volumes[] = [
      [800, 150],
      [830, 140],
      [770, 160],
    ];
    const plans = runLeader(planningOf([withProgram('x')]), ...volumes.map((one) => () => one));
    const [a, b] = timingsOf(plans.at(-1))[0]?.splits ?? [];
    expect(a?.splitS).toBeGreaterThan(1.4 * (b?.splitS ?? Number.NaN));
    expect(plans).toHaveLength(2);
  });

  test('returns to the plan when that is better again', () => {
    const plans = runLeader(
      planningOf([withProgram('x', 70)]),
      () => [600, 60],
      () => [650, 650],
      () => [600, 60],
    );
    // The second period adds no timing, because its timing is the first.
    expect(plans).toHaveLength(3);
    expect(plans[2]).toEqual(plans[1]);
  });

  test('moves an offset towards the travel time from the neighbour', () => {
    const planning = planningOf([withProgram('x'), withProgram('y')], { links });
    const plans = runLeader(planning, () => [600, 400]);
    expect(new Set(cyclesOf(plans).at(-1)).size).toBe(1);
    expect(Math.abs(measureLagS(plans.at(-1)) - 20)).toBeLessThan(10);
  });

  test('lengthens the cycle under overload, within the waiting limit', () => {
    const lastCycleS = (more = {}) =>
      cyclesOf(runLeader(planningOf([{ ...withProgram('x', 60), ...more }]), () => [900, 700])).at(
        -1,
      )?.[0];
    expect(lastCycleS()).toBeGreaterThan(90);
    expect(lastCycleS({ maxWaitS: 90 })).toBe(90);
  });
});

/** An adaptive signal whose street `a` is fast, unless `speedMps` says otherwise. */
const adaptive = (id: string, speedMps = 20): Intersection => ({
  ...crossroads,
  id,
  node: `n-${id}`,
  groups: crossroads.groups.map((group, link) => ({
    ...group,
    maxGreenS: 90,
    speedMps: link === 0 ? speedMps : 10,
    movements: [{ link, from: `${id}.in${link}_0`, to: `${id}.out${link}_0` }],
  })),
});

/** The platoon from x reaches y at the start of its red. */
const peak = {
  id: 'peak',
  cycleS: 80,
  hours: { from: '00:00', to: '23:59' },
  intersections: ['x', 'y'].map((id, k) => ({
    id,
    offsetS: 60 * k,
    coordinated: ['a'],
    splits: ['A', 'B'].map((stage) => ({ stage, splitS: 40 })),
  })),
};

const runningPeak = (...intersections: Intersection[]): State => {
  const { hours: _, ...plan } = peak;
  const planSet = { settings: [...toSettings({ plans: [peak] })], files: [] };
  return {
    ...planningOf(intersections, { links }).state,
    planSet,
    plan: { ...plan, id: 'peak.t1.1' },
  };
};

describe('at adaptive signals on a fast road, within a scheduled plan', () => {
  const state = runningPeak(adaptive('x'), adaptive('y'));
  const report = reportOf([650, 450]);
  const reports = (own = report): [string, TrafficReport][] => [
    ['x', report],
    ['y', own],
  ];

  test('the offset follows the platoon, and then stays', () => {
    const adjusted = adjust(state, reports());
    expect(Math.abs(measureLagS(runningPlanOf(adjusted)) - 20)).toBeLessThan(10);
    expect(adjust(adjusted, reports())).toBe(adjusted);
  });

  test('a signal with a link into another district stays, and its neighbour moves only its offset', () => {
    const adjusted = adjust(state, reports({ ...report, hasBorder: true }));
    expect(adjusted.adjustments?.[0]?.timings).toEqual([{ id: 'x', offsetS: expect.any(Number) }]);
    expect(Math.abs(measureLagS(runningPlanOf(adjusted)) - 20)).toBeLessThan(10);
  });

  test('light traffic gets no shorter cycle, whose ambers would catch more drivers', () => {
    const alone = { ...state, members: state.members.map((one) => ({ ...one, links: [] })) };
    const light = reportOf([200, 100]);
    expect(adjust(alone, [['x', light]]).adjustments).toBeUndefined();
  });

  test.each([
    [560, true],
    [730, false],
  ])('with %i vehicles an hour on the side streets, a shorter cycle is %s', (sideVph, isUsed) => {
    const own = reportOf([300, sideVph]);
    const timings = timingsOf(
      runningPlanOf(
        adjust(state, [
          ['x', own],
          ['y', own],
        ]),
      ),
    );
    expect(timings.map(({ cycleS }) => cycleS < 80)).toEqual([isUsed, isUsed]);
  });

  test('a turn bay adds a third of a lane to the capacity of its through traffic', () => {
    const plain = adaptive('x');
    const bay = { link: 2, from: 'x.in0_1', to: 'x.out1_0', direction: 'r' };
    const groups = plain.groups.map((one, k) =>
      k === 0 ? { ...one, movements: [...(one.movements ?? []), bay] } : one,
    );
    const signals = timingsOf(state.plan)
      .slice(0, 1)
      .map((timing) => ({
        intersection: { ...plain, groups },
        timing,
        flows: undefined,
        mayChange: 'offset' as const,
      }));
    const [main] = describeDistrict(signals, []).signals[0]?.approaches ?? [];
    expect(main?.groups).toMatchObject([{ lanes: 1, saturationVph: 2400 }]);
  });

  test('an adjustment that exceeds the risks of the plan ends without a trial', () => {
    const alone = { ...state, members: state.members.map((one) => ({ ...one, links: [] })) };
    const splits = ['A', 'B'].map((stage) => ({ stage, splitS: 25 }));
    const timings = [{ id: 'x', offsetS: 0, cycleS: 50, splits }];
    const scope = createScope(state.plan ?? peak, ['x']);
    const adjusted = { ...alone, adjustments: [{ ...scope, timings }] };
    expect(adjust(adjusted, [['x', reportOf([200, 100])]]).adjustments).toEqual([
      { ...scope, timings: [] },
    ]);
  });

  test.each<[string, State, [string, TrafficReport][]]>([
    ['border', state, reports({ ...report, hasBorder: true })],
    ['noCycle', runningPeak(adaptive('x'), adaptive('y', 10)), reports()],
    ['timeOfDayPlan', runningPeak(adaptive('x'), withProgram('y')), reports()],
    [
      'operatorTiming',
      apply(state, {
        kind: 'plans.edit',
        settings: toSettings({ plans: [peak] }).filter(
          (one) => one.kind === 'timing' && one.intersection === 'y',
        ),
      }),
      reports(),
    ],
  ])('the leader leaves a signal alone for the reason %s', (reason, before, reported) => {
    expect(listRetimingExclusions(before, reported)).toEqual([{ reason, intersections: ['y'] }]);
    expect(runningPlanOf(adjust(before, reported))?.adjusted ?? []).not.toContain('y');
  });

  test('the neighbour of a signal without measurements stays too', () => {
    expect(listRetimingExclusions(state, [['x', report]])).toEqual([
      { reason: 'unmeasuredNeighbour', intersections: ['x'] },
      { reason: 'noMeasurements', intersections: ['y'] },
    ]);
  });
});

test('random districts with random flows get valid adjustments, in any order of their members', () => {
  let count = 0;
  for (let seed = 0; seed < sized(12, 300); seed += 1) {
    const random = seeded(seed);
    const members = anyMembers(random).map(({ intersection, ...member }) => ({
      ...member,
      features: [...NODE_FEATURES],
      ...(intersection && { intersection: { ...intersection, control: 'coordinated' as const } }),
    }));
    const reports = members.flatMap(({ intersection }): [string, TrafficReport][] => {
      const flows = intersection?.groups.map(({ id }) => ({
        group: id,
        perHour: Math.round(random() ** 3 * 1500),
        used: random() ** 3 / 2,
      }));
      return intersection && flows && random() < 0.9 ? [[intersection.id, { flows }]] : [];
    });
    const plan = selectNextPlan({ ...planningOf([]), state: { voters: [], members } });
    const { adjustments = [] } = adjust({ voters: [], members, plan }, reports);
    const reversed = adjust({ voters: [], members: members.toReversed(), plan }, reports);
    expect(reversed.adjustments ?? []).toEqual(adjustments);
    count += adjustments.length;
  }
  expect(count).toBeGreaterThan(0);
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
    const [timing] = timingsOf(runLeader(planningOf(both), volumes).at(-1));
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
  const outdated = planning.state.members.map((one) => ({ ...one, features: [] }));
  const review = (known: PlanningState, plan = selectNextPlan(known), isMeasured = true) => {
    const reports: [string, TrafficReport][] = isMeasured ? [['x', reportOf([100, 100])]] : [];
    const state = withPlan(known.state, plan);
    const isAdjusted = adjust(state, reports) !== state;
    return { exclusions: listRetimingExclusions(state, reports), isAdjusted };
  };

  test.each<[string, Parameters<typeof review>]>([
    ['actuatedProgram', [planningOf([withProgram('x', 90, 0, { actuated: true })])]],
    ['innerStopLines', [planningOf([{ ...withProgram('x'), groups: inRow }])]],
    ['innerStopLines', [planningOf([withArms('x', 'y')])]],
    ['controlMode', [planningOf([{ ...withProgram('x'), control: 'fixed' }])]],
    ['unstretchableTimetable', [planningOf([{ ...withLead('x'), programs: unequal ?? [] }])]],
    ['operatorPlan', [planning, { ...first, id: 'mine' }]],
    ['actuatedCoordination', [planning, { ...first, intersections: coordinated }]],
    ['outdatedMembers', [{ ...planning, state: { voters: [], members: outdated } }]],
    ['noMeasurements', [planning, first, false]],
  ])('%s', (reason, args) => {
    expect(review(...args)).toEqual({
      exclusions: [{ reason, intersections: ['x'] }],
      isAdjusted: false,
    });
  });

  test.each([withProgram('x'), withArms('x')])('but names none that it retimes', (intersection) => {
    expect(review(planningOf([intersection]))).toEqual({
      exclusions: [],
      isAdjusted: true,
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
    const adjusted = { ...plan, intersections, adjusted: ['x'] };
    expect(lastGreenOfA(intersection, adjusted)).toMatchObject({ greenMs: 53_000 });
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
    const plans = runLeader(planningOf([intersection]), () => [300, 800]);
    return [...new Set(plans.map((plan) => timingsOf(plan)[0]?.splits[1]?.splitS))];
  };

  test('keeps its split if only the lead could be stretched', () => {
    expect(listSplitsS(7)).toEqual([36]);
  });

  test('is retimed if walk and green overlap for long enough', () => {
    expect(listSplitsS(12).length).toBeGreaterThan(1);
  });
});
