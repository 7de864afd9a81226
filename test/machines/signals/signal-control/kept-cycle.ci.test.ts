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
/** As in an import, the main street has no stated maximum green. */
const UNLIMITED = { assumedMaxGreenS: 40 };
const adaptive = (changes?: Record<string, Partial<Group>>): Intersection => ({
  ...dualRing({ 2: UNLIMITED, 6: UNLIMITED, ...changes }),
  control: 'adaptive',
});
/** A neighbour announces a gap in these seconds of each cycle, and else a platoon. */
const announce = (group: string, second: number, [fromS, untilS] = [0, 0]) => ({
  group,
  factors: Array.from({ length: 45 }, (_, inS) => {
    const atS = (second + inS) % 100;
    return atS >= fromS && atS < untilS ? 0.25 : 1.5;
  }),
});
/** The estimate of a signal at which only this group is fast, and has traffic. */
const fast = (group: string, vph: number, ...announced: ReturnType<typeof announce>[]) => {
  const flows = [{ group, perS: vph / 3600 }];
  return { flows, dilemma: { share: 0, groups: flows, announced } };
};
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
    estimate: (second) => ({ ...fast('2', 1080), ...estimate(second) }),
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

/** The side street has one lane, which serves 360 vehicles an hour in the plan's cycle. */
const withLane = adaptive({
  4: { maxGreenS: 20, movements: [{ link: 0, from: 'side', to: 'exit', direction: 's' }] },
});

test('a fast side street keeps the cycle while its maximum green serves it', () => {
  const options = { intersection: withLane, traffic: bothWait };
  expect(listMainEndsS(run(() => fast('4', 240), options))).toEqual(YIELD_POINTS_S);
});

const { coordinated: _, ...pretimed } = plan;

test.each<[string, Parameters<typeof run>[0], Parameters<typeof run>[1]]>([
  ['every fast approach is announced', (atS) => fast('2', 1080, announce('2', atS)), {}],
  ['the fast approach fills its maximum green', () => fast('4', 340), { intersection: withLane }],
  ['the main street has a stated maximum', () => ({}), { intersection: adaptive({ 2: {} }) }],
  [
    'the waiting limit is shorter than the cycle',
    () => ({}),
    { intersection: { ...adaptive(), maxWaitS: 99 } },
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

const unmeasured = ({ flows, dilemma }: ReturnType<typeof fast>) => ({
  flows,
  dilemma: { ...dilemma, unmeasured: flows.map(({ group }) => group) },
});

test.each<[string, Parameters<typeof run>[0], Parameters<typeof run>[1]]>([
  [
    'an approach that nobody announces has no counted traffic',
    (atS) => {
      const { dilemma } = fast('2', 1080, announce('2', atS));
      return { dilemma: { ...dilemma, groups: [...dilemma.groups, { group: '6', perS: 0 }] } };
    },
    {},
  ],
  [
    'an announced approach is unmeasured',
    (atS) => unmeasured(fast('2', 900, announce('2', atS))),
    {},
  ],
  [
    'only a presumed flow fills a maximum green',
    () => unmeasured(fast('4', 1200)),
    { intersection: withLane },
  ],
])('a signal keeps the cycle if %s', (_, estimate, options) => {
  expect(listMainEndsS(run(estimate, { traffic: bothWait, ...options }))).toEqual(YIELD_POINTS_S);
});

test('a signal returns to the cycle when its neighbour falls silent', () => {
  const estimate = (atS: number) => (atS < 120 ? fast('2', 1080, announce('2', atS)) : {});
  expect(listMainEndsS(run(estimate, { traffic: bothWait })).slice(-2)).toEqual([254, 354]);
});

test.each([
  ['keeps the cycle', [1300, 1300], true],
  ['keeps it while its flow falls a little', [1300, 1100], true],
  ['is free of it once its flow has fallen further', [1300, 900], false],
])('a busy announced approach %s', (_, [firstVph = 0, laterVph = 0], keepsCycle) => {
  const estimate = (atS: number) => fast('2', atS < 50 ? firstVph : laterVph, announce('2', atS));
  const endsS = listMainEndsS(run(estimate, { traffic: bothWait }));
  expect(endsS.length === YIELD_POINTS_S.length).toBe(keepsCycle);
});

test.each([
  ['waits for the next green if the side street will end this one', ['side'], 359],
  ['interrupts a green that would otherwise rest', [], 300],
])('a walk that is called after an early return %s', (_, laterCalls, startS) => {
  const intersection = fromStages(
    [
      vehicles('2', UNLIMITED),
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

test.each<[string, Partial<TrafficEstimate>, string]>([
  ['ends without traffic', {}, '60-65'],
  ['goes on while it has a queue', { queued: ['4'] }, '60-82'],
  ['goes on for arrivals that outweigh the main street', fast('4', 900), '60-82'],
  [
    'ends for a main street that outweighs its arrivals',
    { ...fast('4', 200), lanes: [queue('2', 20, 30)] },
    '60-65',
  ],
])('a maximum recall %s', (_, fields, green) => {
  const intersection = adaptive({ 4: { recall: 'maximum', assumedMaxGreenS: 40 } });
  const options = { intersection, traffic: () => [] };
  expect(run(() => fields, options).cycleAt(200)['4']).toBe(green);
});

const withGap = (gap: [number, number]) => (atS: number) =>
  fast('2', 1300, announce('2', atS, gap));
/** The side street has a call, but nothing extends its green. */
const briefCalls = { traffic: () => ['4'], etaS: 9 };

test.each<[string, [number, number], number]>([
  ['moves its red into an announced gap', [38, 52], 38],
  ['ignores a gap long before its yield point', [2, 16], 54],
  ['waits for its yield point if the gap begins there', [54, 70], 54],
])('the main street %s, and has one amber in each cycle', (_, gap, endS) => {
  const endsS = listMainEndsS(run(withGap(gap), briefCalls));
  expect(endsS.filter((atS) => atS > 200)).toEqual([200 + endS, 300 + endS]);
});

test('no gain for a failing side street ends the main green in a platoon before a planned gap', () => {
  const estimate = (atS: number) => ({
    ...withGap([54, 70])(atS),
    splitFailures: ['4'],
    lanes: [queue('4', 900, 30)],
  });
  expect(listMainEndsS(run(estimate, { intersection: adaptive({ 4: UNLIMITED }) }))).toEqual(
    YIELD_POINTS_S,
  );
});

test.each<[string, Partial<TrafficEstimate>]>([
  ['a moving queue', { queued: ['2'] }],
  ['a vehicle that still waits', { lanes: [queue('4'), queue('2', 1, 30)] }],
])('the main street does not yield early with %s', (_, fields) => {
  const estimate = (atS: number) => ({ ...withGap([38, 52])(atS), ...fields });
  expect(listMainEndsS(run(estimate, briefCalls))).toEqual(YIELD_POINTS_S);
});

test('an unmeasured main street does not yield early', () => {
  const estimate = (atS: number) => unmeasured(withGap([38, 52])(atS));
  expect(listMainEndsS(run(estimate, briefCalls))).toEqual(YIELD_POINTS_S);
});

test('a gap that is not announced again lets no wait exceed the limit', () => {
  const intersection = { ...adaptive({ 4: { skipWhenEmpty: false } }), maxWaitS: 100 };
  const estimate = (atS: number) => withGap(atS < 260 ? [26, 44] : [0, 0])(atS);
  const greens = run(estimate, { ...briefCalls, intersection, seconds: 500 }).periodsOf('4');
  expect(listMainEndsS(run(estimate, { ...briefCalls, intersection }))).toContain(226);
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
