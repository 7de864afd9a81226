/** Adaptive control keeps the plan's cycle where nothing reports the arrivals of a fast approach. */
import { expect, test } from 'vitest';
import type { TrafficEstimate } from '../../../../machines/signals/vehicle-detection/lanes/traffic-estimate.ts';
import type { Group, Intersection } from '../../../../protocol/district/district.ts';
import {
  crossing,
  dualRing,
  fromStages,
  type Run,
  runSignals,
  splits,
  vehicles,
} from './dual-ring.ts';

/** The main street, 2 and 6, yields at second 54. */
const plan = {
  offsetS: 0,
  splits: splits({ '1+5': 15, '2+6': 45, '3+7': 14, '4+8': 26 }),
  coordinated: ['2', '6'],
};
const adaptive = (changes?: Record<string, Partial<Group>>): Intersection => ({
  ...dualRing(changes),
  control: 'adaptive',
});
const UNANNOUNCED = { group: '2', perS: 0.3, factors: [] };
/** An approach whose neighbour announces a gap in these seconds of each cycle, and else a platoon. */
const announce = (group: string, second: number, [fromS, untilS] = [0, 0]) => ({
  group,
  perS: 0.3,
  factors: Array.from({ length: 21 }, (_, inS) => {
    const atS = (second + inS) % 100;
    return atS >= fromS && atS < untilS ? 0.25 : 1.5;
  }),
});
const queue = (group: string, length = 1, waitedS = 0) => ({
  lane: group,
  vehicles: Array.from({ length }, () => ({ groups: [group], etaS: 0, waitedS })),
});

const run = (
  estimate: (second: number) => Partial<TrafficEstimate>,
  { intersection = adaptive(), ...rest }: Partial<Run> & { intersection?: Intersection } = {},
) =>
  runSignals(intersection, {
    plan,
    traffic: () => ['4'],
    seconds: 400,
    estimate: (second) => ({ dilemma: { share: 0, groups: [UNANNOUNCED] }, ...estimate(second) }),
    ...rest,
  });

const listMainEndsS = ({ periodsOf }: ReturnType<typeof run>) =>
  periodsOf('2')
    .map(([, untilS]) => Math.round(untilS))
    .filter((untilS) => untilS > 100);

const YIELD_POINTS_S = [154, 254, 354];
const bothWait = () => ['2', '4'];

test('a fast approach that nobody announces gets one amber in each cycle', () => {
  expect(listMainEndsS(run(() => ({}), { traffic: bothWait }))).toEqual(YIELD_POINTS_S);
});

const { coordinated: _, ...pretimed } = plan;

test.each<[string, Parameters<typeof run>[0], Parameters<typeof run>[1]]>([
  [
    'every fast approach is announced',
    (atS) => ({ dilemma: { share: 0, groups: [announce('2', atS)] } }),
    {},
  ],
  [
    'the fast approach has no traffic',
    () => ({ dilemma: { share: 0, groups: [{ ...UNANNOUNCED, perS: 0 }] } }),
    {},
  ],
  ['the plan coordinates no signal group', () => ({}), { plan: pretimed }],
  [
    'pedestrians have priority',
    () => ({}),
    { intersection: { ...adaptive(), pedestrianPriority: true } },
  ],
])('the planner is free of the cycle if %s', (_, estimate, options) => {
  const endsS = listMainEndsS(run(estimate, { traffic: bothWait, ...options }));
  expect(endsS.length).toBeGreaterThan(YIELD_POINTS_S.length);
});

test('a signal returns to the cycle when its neighbour falls silent', () => {
  const estimate = (atS: number) =>
    atS < 120 ? { dilemma: { share: 0, groups: [announce('2', atS)] } } : {};
  expect(listMainEndsS(run(estimate, { traffic: bothWait })).slice(-2)).toEqual([254, 354]);
});

/** Phase 1 is the arrow of a turn lane. */
const withArrow = adaptive({
  1: { movements: [{ link: 0, from: 'bay', to: 'exit', direction: 'l' }] },
});

test.each([
  ['keeps the cycle at a signal with turn phases', withArrow, [1300, 1300], true],
  ['keeps it while its flow falls a little', withArrow, [1300, 1100], true],
  ['is free of it once its flow has fallen further', withArrow, [1300, 900], false],
  ['is free of it without turn phases', adaptive(), [1300, 1300], false],
])('a busy announced approach %s', (_, intersection, [firstVph = 0, laterVph = 0], keepsCycle) => {
  const estimate = (atS: number) => {
    const perS = (atS < 50 ? firstVph : laterVph) / 3600;
    return { dilemma: { share: 0, groups: [{ ...announce('2', atS), perS }] } };
  };
  const endsS = listMainEndsS(run(estimate, { intersection, traffic: bothWait }));
  expect(endsS.length === YIELD_POINTS_S.length).toBe(keepsCycle);
});

test.each([
  ['waits for the next green if the side street will end this one', ['side'], 359],
  ['interrupts a green that would otherwise rest', [], 300],
])('a walk that is called after an early return %s', (_, laterCalls, startS) => {
  const intersection = fromStages(
    [vehicles('2'), vehicles('left'), vehicles('side'), crossing('walk', { onCall: true })],
    { stages: ['2+walk+(left)', 'side'] },
    {
      control: 'adaptive',
      conflicts: ['2', 'left', 'walk'].map((id) => [id, 'side']),
      yields: [['left', 'walk']],
    },
  );
  const { periodsOf } = run(() => ({}), {
    intersection,
    plan: { offsetS: 0, splits: splits({ '2+walk+(left)': 50, side: 50 }), coordinated: ['2'] },
    traffic: (atS) => (atS < 248 ? ['side'] : atS > 270 && atS < 348 ? laterCalls : []),
    inputs: { 280: ['call', 'walk'] },
  });
  expect(periodsOf('walk').at(-1)?.[0]).toBeCloseTo(startS, 0);
});

test('a maximum recall gaps out', () => {
  const intersection = adaptive({ 4: { recall: 'maximum' } });
  expect(run(() => ({}), { intersection, traffic: () => [] }).cycleAt(200)['4']).toBe('60-65');
});

const withGap = (gap: [number, number]) => (atS: number) => ({
  dilemma: { share: 0, groups: [UNANNOUNCED, announce('6', atS, gap)] },
});

test.each<[string, [number, number], number]>([
  ['yields early into an announced gap', [48, 52], 48],
  ['ignores a gap long before its yield point', [20, 35], 54],
  ['waits for its yield point if the gap lasts until then', [48, 60], 54],
])('the main street %s', (_, gap, endS) => {
  expect(listMainEndsS(run(withGap(gap)))).toEqual([100 + endS, 200 + endS, 300 + endS]);
});

test.each<[string, Partial<TrafficEstimate>]>([
  ['a queue', { lanes: [queue('4'), queue('2', 1, 30)] }],
  ['an occupied stop line', { gaps: [{ groups: ['2'], gapS: 0 }] }],
])('the main street does not yield early with %s', (_, fields) => {
  const estimate = (atS: number) => ({ ...withGap([48, 52])(atS), ...fields });
  expect(listMainEndsS(run(estimate))).toEqual(YIELD_POINTS_S);
});

test.each([
  ['keeps its fixed force-off beside a short queue on the main street', 9, '60-96'],
  ['leaves unused time to a saturated main street', 10, '60-82'],
])('the side street %s', (_, length, green) => {
  const lanes = [queue('4'), queue('2', length)];
  const options = { plan: { ...plan, fixedForceOffs: ['4'] } };
  expect(run(() => ({ lanes }), options).cycleAt(200)['4']).toBe(green);
});

test.each([
  ['for as long as a vehicle is inside', 1, 263.2],
  ['only briefly at a saturated signal', 10, 261.2],
])('the next green waits %s', (_, length, startS) => {
  const estimate = (atS: number) => ({
    lanes: [queue('4', length)],
    ...(atS > 254 && atS < 263 && { inside: 1, insideGroups: ['2'] }),
  });
  const startsS = run(estimate).periodsOf('4');
  expect(startsS.find(([fromS]) => fromS > 254)?.[0]).toBeCloseTo(startS, 0);
});
