/** Tests what an edit, an applied file and an export make of the agreed plans. */
import { describe, expect, test } from 'vitest';
import { parseSplits } from '../../../cli/options/plan-options.ts';
import { checkDistrict } from '../../../protocol/district/check-district.ts';
import type { DistrictFile, Intersection } from '../../../protocol/district/district.ts';
import { digestPlans, toSettings } from '../../../protocol/district/log/agreed-plans.ts';
import type { State } from '../../../protocol/district/log/log-commands.ts';
import type { Plan } from '../../../protocol/district/plan.ts';
import { withDefaults } from '../../../protocol/district/resolved-district.ts';
import { buildAgreedDistrict } from '../../../runtime/district/operator/agreed-district.ts';
import { listDifferences } from '../../../runtime/district/operator/plan-differences.ts';
import {
  type PlanProposal,
  type PlanRequest,
  proposeFilePlans,
  proposePlanChange,
} from '../../../runtime/district/operator/plan-proposal.ts';

const SPLITS = { '1+5': 15, '2+5': 5, '2+6': 30, '3+7': 15, '4+8': 35 };

/** A dual ring, in which every phase needs 10 s. */
const describeSignal = (id: string): Intersection => ({
  id,
  node: `n${id}`,
  position: [0, 0],
  control: 'coordinated',
  groups: [...'12345678'].map((phase) => ({
    id: `p${phase}`,
    kind: 'vehicle',
    minGreenS: 5,
    maxGreenS: 60,
    amberS: 4,
    redClearanceS: 1,
  })),
  conflicts: [],
  yields: [],
  stages: Object.keys(SPLITS).map((stage) => ({
    id: stage,
    green: stage.split('+').map((phase) => `p${phase}`),
  })),
});

const createPlan = (id: string, ids = ['a', 'b']): Plan => ({
  id,
  cycleS: 100,
  intersections: ids.map((signal) => ({
    id: signal,
    offsetS: 0,
    coordinated: ['p2', 'p6'],
    splits: Object.entries(SPLITS).map(([stage, splitS]) => ({ stage, splitS })),
  })),
});

const HOURS = { from: '16:00', to: '18:00' };
const FILE: DistrictFile = {
  name: 'town',
  timeZone: 'UTC',
  intersections: ['a', 'b'].map(describeSignal),
  plans: [createPlan('AM'), { ...createPlan('PM'), hours: HOURS }],
};
const district = withDefaults(FILE);
const descriptions = new Map(district.intersections.map((one) => [one.id, one]));

const createState = (runningId = 'AM.t1.1', agreed = district): State => ({
  voters: [],
  members: agreed.intersections.map((intersection) => ({
    node: intersection.node ?? '',
    store: 's',
    links: [],
    intersection,
    features: ['planSet'],
  })),
  plan: createPlan(runningId),
  planSet: { digest: digestPlans(agreed), settings: [...toSettings(agreed)], files: [] },
});

const propose = (splits: string, request: Partial<PlanRequest> = {}, state = createState()) =>
  proposePlanChange({ state, district }, { offsets: [], splits: parseSplits(splits), ...request });

const summarise = ({ changes }: PlanProposal): string[] =>
  listDifferences(changes, descriptions).map(({ plan, intersection, field, from, to }) =>
    [plan, intersection, field, from, to].filter((one) => one !== undefined).join(' '),
  );

describe('a split', () => {
  test.for([
    ['a phase takes the time from its neighbour in the ring', 'a:5=24', '5 20 24, 6 30 26'],
    ['a phase gives the time to its neighbour in the ring', 'a:2=33', '1 15 17, 2 35 33'],
    [
      'phases of one stage change together',
      'a:4=41',
      '1 15 14, 2 35 31, 3 15 14, 4 35 41, 5 20 19, 6 30 26, 7 15 14, 8 35 41',
    ],
    [
      'all phases can be given',
      'a:1=12,a:2=38,a:5=22,a:6=28,a:3=15,a:4=35',
      '1 15 12, 2 35 38, 5 20 22, 6 30 28',
    ],
    ['a stage can be given', 'a:3+7=20,a:4+8=30', '3 15 20, 4 35 30, 7 15 20, 8 35 30'],
  ] as const)('%s', ([, splits, expected]) => {
    const proposal = propose(splits);
    expect(summarise(proposal)).toEqual(expected.split(', ').map((one) => `AM a phase ${one}`));
    expect(proposal.changes).toHaveLength(1);
    expect(proposal.copy).toBeUndefined();
  });

  test.for([
    ['a:9=20', /no stage or phase 9 at a; it has 1\+5, .* and the phases 1, 2/],
    ['c:2=20', /AM has no intersection c; it has a, b/],
    ['a:4=40,a:8=30', /cannot give \d0 s to phase [48] at a; it runs in 4\+8/],
    ['a:3=9', /a 3\+7: 9 s is less than the sum of minimum green and intergreen of p3 \(10 s\)/],
    ['a:4=90', /less than the sum of minimum green/],
    ['a:4=200', /nothing was proposed/],
  ] as const)('%s is refused', ([splits, message]) => {
    expect(() => propose(splits)).toThrow(message);
  });

  test('goes into a named plan that does not run', () => {
    expect(summarise(propose('b:5=24', { plan: 'PM' }))[0]).toBe('PM b phase 5 20 24');
    expect(() => propose('b:5=24', { plan: 'noon' })).toThrow('the district has AM, PM');
  });

  test('of a free plan changes no cycle, although the sum of the splits changes', () => {
    const plan = createPlan('night');
    const intersections = plan.intersections.map(({ coordinated: _, ...one }) => ({
      ...one,
      free: true,
    }));
    const plans = [createPlan('AM'), { ...plan, intersections }];
    const state = createState(undefined, withDefaults({ ...FILE, plans }));
    expect(summarise(propose('a:4=41', { plan: 'night' }, state))).toEqual([
      'night a phase 4 35 41',
      'night a phase 8 35 41',
    ]);
  });

  test('goes into a copy if it is limited in time', () => {
    expect(propose('a:5=24', { forS: 60 })).toMatchObject({ copy: { id: 'AM+1' }, forS: 60 });
  });

  test('of a computed plan never suspends the schedule without a limit', () => {
    const state = createState('measured.t1.2');
    expect(() => propose('a:5=24', {}, state)).toThrow('would suspend the schedule');
    expect(propose('a:5=24', { forS: 60 }, state).copy?.id).toBe('measured+1');
  });
});

describe('an applied file', () => {
  const apply = (edits: Partial<DistrictFile>) =>
    proposeFilePlans(
      { state: createState(), district: withDefaults({ ...FILE, ...edits }) },
      (problems) => new Error(JSON.stringify(problems)),
    );

  test('changes only what differs', () => {
    expect(apply({}).changes).toEqual([]);
    const plans = [createPlan('AM'), { ...createPlan('PM'), hours: { ...HOURS, to: '19:00' } }];
    expect(summarise(apply({ plans, holidays: ['12-24'] }))).toEqual([
      'schedule daily 16:00 to 18:00 PM',
      'schedule daily 16:00 to 19:00 PM',
      'holidays 12-24',
    ]);
  });

  test('keeps the timings of an intersection that it lacks, except in a plan that it removes', () => {
    const { changes } = apply({
      intersections: [describeSignal('a')],
      plans: [createPlan('AM', ['a'])],
    });
    expect(changes.flatMap(({ after }) => (after.kind === 'timing' ? after : []))).toEqual(
      ['a', 'b'].map((intersection) => ({ kind: 'timing', plan: 'PM', intersection })),
    );
  });

  test('is refused at the line that does not fit an agreed description', () => {
    const plan = createPlan('AM');
    const intersections = plan.intersections.map((one) => ({ ...one, coordinated: ['new'] }));
    expect(() => apply({ plans: [{ ...plan, intersections }] })).toThrow(
      /\["plans",0,"intersections",0,"coordinated",0\].*greenwave change/,
    );
  });
});

test('an export has the agreed descriptions and plans, with the names and numbers of the file', () => {
  const old: DistrictFile = {
    ...FILE,
    intersections: [{ ...describeSignal('a'), name: 'Main Street', control: 'fixed' }],
    plans: [{ ...createPlan('AM', ['a']), cycleS: 90, number: 7 }],
  };
  const exported = buildAgreedDistrict(createState(), old);
  expect(exported).toEqual({
    ...FILE,
    intersections: [{ ...describeSignal('a'), name: 'Main Street' }, describeSignal('b')],
    plans: [{ ...createPlan('AM'), number: 7 }, FILE.plans?.[1]],
  });
  expect(checkDistrict(exported)).toHaveProperty('district');
});

test('a split that is given twice is refused', () => {
  expect(() => parseSplits('x1:4=52', parseSplits('x1:4=55'))).toThrow('x1:4 is given twice');
});
