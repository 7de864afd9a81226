/** Adaptive control keeps the plan's cycle on a fast road, and adapts the greens within it. */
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
/** As in an import, the main street has no stated maximum green. */
const UNLIMITED = { assumedMaxGreenS: 40 };
/** A through lane of 45 mph, which has the name of its signal group. */
const fastLane = (from: string): Partial<Group> => ({
  speedMps: 20,
  movements: [{ link: 0, from, to: 'exit', direction: 's' }],
});
const FAST_MAIN = { ...UNLIMITED, ...fastLane('2') };
const adaptive = (changes?: Record<string, Partial<Group>>): Intersection => ({
  ...dualRing({ 2: FAST_MAIN, 6: UNLIMITED, ...changes }),
  control: 'adaptive',
});
const flows = (mainVph: number, sideVph = 0) => [
  { group: '2', perS: mainVph / 3600 },
  { group: '4', perS: sideVph / 3600 },
];
/** The main street has detectors only at its stop line. */
const AT_STOP_LINE = { share: 0, groups: flows(1080).slice(0, 1) };
const arriving = (group: string, ...etasS: number[]) => ({
  lane: group,
  vehicles: etasS.map((etaS) => ({ groups: [group], etaS, waitedS: 0 })),
});
const queue = (group: string, length = 1, waitedS = 0) => ({
  lane: group,
  vehicles: Array.from({ length }, () => ({ groups: [group], etaS: 0, waitedS })),
});

type Options = Partial<Run> & { intersection?: Intersection; hasAdvanceLoops?: true };

const run = (
  estimate: (second: number) => Partial<TrafficEstimate>,
  { intersection = adaptive(), hasAdvanceLoops, ...rest }: Options = {},
) =>
  runSignals(intersection, {
    plan,
    traffic: () => ['4'],
    seconds: 400,
    estimate: (second) => ({
      flows: flows(1080),
      ...(!hasAdvanceLoops && { dilemma: AT_STOP_LINE }),
      ...estimate(second),
    }),
    ...rest,
  });

const listMainEndsS = ({ periodsOf }: ReturnType<typeof run>) =>
  periodsOf('2')
    .map(([, untilS]) => Math.round(untilS))
    .filter((untilS) => untilS > 100);

const YIELD_POINTS_S = [154, 254, 354];
const bothWait = () => ['2', '4'];

test.each<[string, Intersection]>([
  ['its main street is fast', adaptive()],
  ['only its side street is fast', adaptive({ 2: UNLIMITED, 4: fastLane('4') })],
  ['the main street has a stated maximum', adaptive({ 2: fastLane('2') })],
])('a signal keeps the cycle and the offset of its plan if %s', (_, intersection) => {
  const result = run(() => ({}), { traffic: bothWait, intersection });
  expect([listMainEndsS(result), result.mode.cycle]).toEqual([YIELD_POINTS_S, 'fastRoad']);
});

test('a slow main street without a working detector keeps the cycle', () => {
  const result = run(() => ({ undetected: ['2'] }), { intersection: adaptive({ 2: UNLIMITED }) });
  expect([listMainEndsS(result), result.mode.cycle]).toEqual([YIELD_POINTS_S, 'undetectedLane']);
});

const { coordinated: _, ...pretimed } = plan;

test.each<[string, Options]>([
  ['slowStreet', { intersection: adaptive({ 2: UNLIMITED }) }],
  ['freePlan', { plan: { ...plan, free: true } }],
  ['pedestrianPriority', { intersection: { ...adaptive(), pedestrianPriority: true } }],
  ['uncoordinated', { plan: pretimed }],
])('the planner is free of the cycle, and reports %s', (reason, options) => {
  const result = run(() => ({}), { traffic: bothWait, ...options });
  expect(listMainEndsS(result).length).toBeGreaterThan(YIELD_POINTS_S.length);
  expect(result.mode.cycle).toBe(reason);
});

/** The side street has a call, but nothing extends its green. */
const briefCalls = { traffic: () => ['4'], etaS: 9 };
/** The main street has a vehicle in its dilemma zone until this second of each cycle. */
const withPlatoon = (untilS: number) => (atS: number) => ({
  lanes: [arriving('4', 9), ...(atS % 100 < untilS ? [arriving('2', 4)] : [])],
});

test.each([
  ['at the first chance if the zone is empty', 0, 48],
  ['behind a platoon', 51, 51],
  ['at the yield point if the platoon goes on', 70, 54],
])('with advance loops, the one amber of each cycle begins %s', (_, untilS, endS) => {
  const endsS = listMainEndsS(run(withPlatoon(untilS), { hasAdvanceLoops: true }));
  expect(endsS).toEqual([100 + endS, 200 + endS, 300 + endS]);
});

test('a fast side street does not gap out with a vehicle in its dilemma zone', () => {
  const intersection = adaptive({ 4: fastLane('4') });
  const estimate = (atS: number) => ({ lanes: [arriving('4', atS % 100 < 70 ? 4 : 9)] });
  expect(run(estimate, { intersection }).cycleAt(200)['4']).toBe('60-70');
});

test('a phase with a lane that has no working detector runs its split', () => {
  const greenOf = (fields: Partial<TrafficEstimate>) =>
    run(() => fields, briefCalls).cycleAt(200)['4'];
  expect([greenOf({}), greenOf({ undetected: ['4'] })]).toEqual(['60-65', '60-82']);
});

test.each([
  ['waits for the next green if the side street will end this one', ['side'], 359],
  ['interrupts a green that would otherwise rest', [], 300],
])('a walk that is called after an early return %s', (_, laterCalls, startS) => {
  const intersection = fromStages(
    [
      vehicles('2', FAST_MAIN),
      vehicles('left'),
      vehicles('side'),
      crossing('walk', { onCall: true }),
    ],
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

test.each<[string, Partial<TrafficEstimate>, number]>([
  ['ends without traffic', {}, 5],
  ['goes on without advance loops', { dilemma: AT_STOP_LINE }, 22],
  ['goes on while it has a queue', { queued: ['4'] }, 22],
  ['goes on while a lane has no working detector', { undetected: ['4'] }, 22],
  ['goes on with half the traffic of the main street', { flows: flows(1080, 540) }, 22],
  ['goes on for an announced platoon', { coming: [arriving('4', 1, 1, 1, 1, 1, 1, 1, 1)] }, 22],
])('a maximum recall %s', (_, fields, greenS) => {
  const intersection = adaptive({ 4: { recall: 'maximum', assumedMaxGreenS: 40 } });
  const options: Options = { intersection, traffic: () => [], hasAdvanceLoops: true };
  const [[fromS = 0, untilS = 0] = []] = run(() => fields, options)
    .periodsOf('4')
    .slice(-1);
  expect(Math.round(untilS - fromS)).toBe(greenS);
});

const FAILING_SIDE = { splitFailures: ['4'] };

test.each<[string, Partial<TrafficEstimate>]>([
  ['a moving queue', { queued: ['2'] }],
  ['a vehicle that still waits', { lanes: [queue('4'), queue('2', 1, 30)] }],
  ['an announced vehicle in its dilemma zone', { coming: [arriving('2', 4)] }],
  ['a lane without a working detector', { undetected: ['2'] }],
  ['a detector that has yet to prove itself', { dilemma: { ...AT_STOP_LINE, unmeasured: ['2'] } }],
])('the main street does not yield early to a split failure with %s', (_, fields) => {
  const options = { intersection: adaptive({ 4: UNLIMITED }) };
  expect(listMainEndsS(run(() => ({ ...FAILING_SIDE, ...fields }), options))).toEqual(
    YIELD_POINTS_S,
  );
});

test('an early end that is not repeated lets no wait exceed the limit', () => {
  const intersection = {
    ...adaptive({ 4: { ...UNLIMITED, skipWhenEmpty: false } }),
    maxWaitS: 100,
  };
  const estimate = (atS: number) => (atS < 260 ? FAILING_SIDE : {});
  const result = run(estimate, { ...briefCalls, intersection, seconds: 500 });
  expect(listMainEndsS(result)).toContain(234);
  const greens = result.periodsOf('4');
  const waitsS = greens.slice(1).map(([fromS], k) => fromS - (greens[k]?.[1] ?? 0));
  expect(Math.max(...waitsS)).toBeLessThanOrEqual(100);
});

test('a stated maximum ends a green before its fixed force-off', () => {
  const intersection = adaptive({ 4: { maxGreenS: 25 } });
  const options = { intersection, plan: { ...plan, fixedForceOffs: ['4'] } };
  expect(run(() => ({}), options).cycleAt(200)['4']).toBe('60-85');
});

test('an early green for a bus adds no amber on the main street', () => {
  const endsS = listMainEndsS(run(() => ({}), { ...briefCalls, buses: { 205: '4' } }));
  expect(endsS).toEqual([154, expect.toSatisfy((atS) => atS < 240), 354]);
});

const assumedMaximum = adaptive({ 4: { maxGreenS: 22, assumedMaxGreenS: 22 } });

test.each<[string, Intersection, string[], string]>([
  ['gets the spare time of the main street', assumedMaximum, ['4'], '40-96'],
  ['keeps a stated maximum', adaptive({ 4: { maxGreenS: 22 } }), ['4'], '60-82'],
  ['gets no more than its split if the main street fails too', assumedMaximum, ['2', '4'], '60-82'],
])('a side street with a split failure %s', (_, intersection, splitFailures, green) => {
  const estimate = (atS: number) => ({ splitFailures, ...(atS % 100 > 40 && { queued: ['4'] }) });
  expect(run(estimate, { intersection }).cycleAt(200)['4']).toBe(green);
});

test.each<[string, Partial<TrafficEstimate>, string]>([
  ['keeps its fixed force-off', {}, '60-96'],
  ['leaves unused time to a failing main street', { splitFailures: ['2'], queued: ['4'] }, '60-82'],
  ['ends with its queue for a failing main street', { splitFailures: ['2'] }, '60-65'],
])('the side street %s', (_, fields, green) => {
  const options = { plan: { ...plan, fixedForceOffs: ['4'] } };
  expect(run(() => fields, options).cycleAt(200)['4']).toBe(green);
});

test('the next green starts as planned, although a vehicle may be inside', () => {
  const estimate = (atS: number) =>
    atS > 254 && atS < 263 ? { inside: 1, insideGroups: ['2'] } : {};
  const startsS = run(estimate).periodsOf('4');
  expect(startsS.find(([fromS]) => fromS > 254)?.[0]).toBeCloseTo(260, 0);
});
