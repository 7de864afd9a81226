/** Tests the timing rules of docs/reference/signal-rules.md through the controller and the lamp driver. */
import { describe, expect, test } from 'vitest';
import type { Control, Group, Intersection } from '../../../../protocol/district/district.ts';
import { crossing, fromStages, runSignals, splits, vehicles } from './dual-ring.ts';

const SENSOR_CONTROLS: Control[] = ['actuated', 'adaptive'];
const lengthS = ([fromS = 0, untilS = 0]: readonly number[] = []) => Math.round(untilS - fromS);
const plan = (seconds: Record<string, number>) => ({ offsetS: 0, splits: splits(seconds) });

test('each group starts after its own entry of the intergreen matrix', () => {
  const intersection = fromStages(
    [vehicles('a'), vehicles('near'), vehicles('far')],
    { stages: ['a', 'near+far'] },
    { intergreensS: { a: { near: 3, far: 9 }, near: { a: 7 } } },
  );
  const run = runSignals(intersection, { plan: plan({ a: 50, 'near+far': 50 }), seconds: 500 });
  expect(run.cycleAt(300)).toEqual({ a: '0-41', near: '44-93', far: '50-96' });
});

test('a group that stays green does not repeat its minimum green in the next stage', () => {
  const steps = [
    { stage: 'through+left', greenS: 6 },
    { stage: 'through+oncoming', greenS: 6 },
    { stage: 'side', greenS: 6 },
  ];
  const intersection = fromStages(
    [
      vehicles('through', { minGreenS: 15 }),
      vehicles('left'),
      vehicles('oncoming'),
      vehicles('side'),
    ],
    { stages: steps.map(({ stage }) => stage) },
    { control: 'fixed', programs: [{ id: 'p', offsetS: 0, steps }] },
  );
  const { periodsOf } = runSignals(intersection, { seconds: 100 });
  expect(['left', 'oncoming', 'through'].map((id) => lengthS(periodsOf(id)[1]))).toEqual([
    6, 6, 16,
  ]);
});

test('flashing green is the last part of the green', () => {
  const intersection = fromStages([vehicles('a', { flashingGreenS: 4 }), vehicles('b')], {
    stages: ['a', 'b'],
  });
  const run = runSignals(intersection, { plan: plan({ a: 50, b: 50 }), seconds: 500 });
  expect(run.cycleAt(300)).toEqual({ a: '0-46', b: '50-96' });
  expect(run.periodsOf('a', (lamp) => lamp === 'flashingGreen')).toContainEqual([342, 346]);
});

describe('a crossing', () => {
  const beside = (rest: Partial<Group> = {}, control: Control = 'coordinated') =>
    fromStages(
      [vehicles('a'), vehicles('b'), crossing('p', rest)],
      { stages: ['a+p', 'b'] },
      { control },
    );

  test('clears during the parallel green under a plan, and its buffer overlaps the amber', () => {
    const run = runSignals(beside(), { plan: plan({ 'a+p': 50, b: 50 }), seconds: 500 });
    expect(run.cycleAt(300)).toEqual({ a: '0-46', p: '0-31', b: '50-96' });
  });

  test.each(SENSOR_CONTROLS)(
    'has its minimum walk and holds the green under %s control',
    (control) => {
      const traffic = (second: number) => (second % 60 < 30 ? ['a'] : ['b']);
      const { periodsOf } = runSignals(beside({}, control), { traffic, seconds: 200 });
      const [walk, green] = [periodsOf('p')[1], periodsOf('a')[1]];
      expect(lengthS(walk)).toBe(7);
      expect(lengthS(green)).toBeGreaterThanOrEqual(22);
    },
  );

  test.each(SENSOR_CONTROLS)('rests in walk until a call under %s control', (control) => {
    const traffic = (second: number) => (second < 80 ? [] : ['b']);
    const run = runSignals(beside({ restInWalk: true }, control), { traffic, seconds: 120 });
    expect(run.cycleAt(0)).toEqual({ a: '20-95', p: '20-80' });
  });

  test.each(SENSOR_CONTROLS)(
    'is served on call while its stage rests under %s control',
    (control) => {
      const inputs = { 60: ['call', 'p'] } as const;
      const intersection = beside({ onCall: true }, control);
      const run = runSignals(intersection, { traffic: () => ['a'], inputs, seconds: 100 });
      expect(run.cycleAt(0)).toEqual({ p: '60-67' });
    },
  );

  const withTurn = (stages: string[], rest: Partial<Group>) =>
    fromStages(
      [vehicles('turn'), vehicles('b'), crossing('p', rest)],
      { stages },
      { yields: [['turn', 'p']] },
    );

  test('leads a yielding turn by its leading interval', () => {
    const intersection = withTurn(['p+(turn)', 'b'], { leadingIntervalS: 3 });
    const run = runSignals(intersection, { plan: plan({ 'p+(turn)': 50, b: 50 }), seconds: 500 });
    expect(run.cycleAt(300)).toEqual({ p: '0-31', turn: '3-46', b: '50-96' });
  });

  test('never starts its walk into a turn that is already green', () => {
    const intersection = withTurn(['(turn)', 'p+(turn)', 'b'], { leadingIntervalS: 0 });
    const timed = plan({ '(turn)': 20, 'p+(turn)': 40, b: 40 });
    const run = runSignals(intersection, { plan: timed, seconds: 500 });
    expect(run.cycleAt(300)).toMatchObject({ turn: '0-16 20-56', p: '20-41' });
  });
});

describe('a permissive left turn', () => {
  const lagging = (left: Partial<Group>, rest: Partial<Intersection> = {}) =>
    fromStages(
      [
        vehicles('east'),
        vehicles('west'),
        vehicles('left', left),
        vehicles('arrow'),
        vehicles('side'),
      ],
      { stages: ['east+west+(left)', 'west+arrow', 'side'] },
      {
        conflicts: [
          ['side', 'east'],
          ['side', 'west'],
          ['side', 'left'],
          ['side', 'arrow'],
          ['arrow', 'east'],
        ],
        yields: [['left', 'west']],
        opposing: [['left', 'west']],
        ...rest,
      },
    );
  const timed = plan({ 'east+west+(left)': 40, 'west+arrow': 20, side: 40 });
  const greensOf = (intersection: Intersection) => {
    const { left, west } = runSignals(intersection, { plan: timed, seconds: 500 }).cycleAt(300);
    return { left, west };
  };

  test('ends together with the oncoming traffic', () => {
    expect(greensOf(lagging({}))).toEqual({ left: '0-36', west: '0-36 40-56' });
  });

  test('continues until the oncoming traffic ends if it has a flashing yellow arrow', () => {
    const arrow = lagging({ head: 'flashingYellowArrow' });
    expect(greensOf(arrow)).toEqual({ left: '0-56', west: '0-56' });
  });

  test('keeps a trap that the file accepts', () => {
    const accepted = lagging({}, { yellowTraps: [['left', 'west']] });
    expect(greensOf(accepted)).toEqual({ left: '0-36', west: '0-56' });
  });

  test.each([
    [
      'its planner',
      (second: number) => [['east'], ['arrow'], ['side']][Math.floor(second / 20) % 3] ?? [],
    ],
    ['the waiting limit', () => ['east']],
  ])(
    'is not trapped under adaptive control by %s, even if the file accepts the trap',
    (_, traffic) => {
      const accepted = lagging({}, { yellowTraps: [['left', 'west']], control: 'adaptive' });
      const { periodsOf } = runSignals(accepted, { traffic, seconds: 400 });
      const endsOf = (group: string) => periodsOf(group).map(([, untilS]) => untilS);
      expect(endsOf('arrow').length).toBeGreaterThan(1);
      expect(endsOf('west')).toEqual(expect.arrayContaining(endsOf('left')));
    },
  );

  test('is not trapped on entering a preemption, even if the file accepts the trap', () => {
    const accepted = lagging({}, { yellowTraps: [['left', 'west']] });
    const inputs = { 320: ['preempt', 'arrow'] } as const;
    const { left, west } = runSignals(accepted, { plan: timed, inputs, seconds: 400 }).cycleAt(300);
    expect({ left, west }).toEqual({ left: '0-20', west: '0-20' });
  });
});

describe('the waiting limit', () => {
  const three = (control: Control, rest: Partial<Intersection> = {}, c: Partial<Group> = {}) =>
    fromStages(
      [vehicles('a'), vehicles('b'), vehicles('c', c)],
      { stages: ['a', 'b', 'c'] },
      { control, ...rest },
    );
  const redsS = (greens: readonly (readonly [number, number])[]) =>
    greens.slice(1).map(([fromS], k) => fromS - (greens[k]?.[1] ?? 0));

  test.each(SENSOR_CONTROLS)(
    'gives unseen groups their minimum green under %s control',
    (control) => {
      const { periodsOf } = runSignals(three(control), { traffic: () => ['a'], seconds: 800 });
      for (const greens of [periodsOf('b'), periodsOf('c')]) {
        expect(greens.map(lengthS)).toEqual([5, 5, 5, 5]);
        expect(Math.min(...redsS(greens))).toBeGreaterThan(160);
        expect(Math.max(...redsS(greens))).toBeLessThanOrEqual(180);
      }
    },
  );

  test('does not apply to an empty group that opts out', () => {
    const intersection = three('adaptive', {}, { skipWhenEmpty: true });
    expect(runSignals(intersection, { traffic: () => ['a'], seconds: 400 }).periodsOf('c')).toEqual(
      [],
    );
  });

  test('takes precedence over maximum greens', () => {
    const intersection = three('actuated', { maxWaitS: 45 });
    const { periodsOf } = runSignals(intersection, { traffic: () => [...'abc'], seconds: 400 });
    const reds = [...'abc'].flatMap((id) => redsS(periodsOf(id)));
    expect(reds.length).toBeGreaterThan(10);
    expect(Math.max(...reds)).toBeLessThanOrEqual(45);
  });

  test('serves a group that the plan omits', () => {
    const run = runSignals(three('coordinated'), { plan: plan({ a: 50, b: 50 }), seconds: 800 });
    const reds = redsS(run.periodsOf('c'));
    expect(reds.length).toBeGreaterThan(2);
    expect(Math.max(...reds)).toBeLessThanOrEqual(180);
  });
});

test.each([
  [1, 5],
  [3, 40],
])(
  'with a passage time of %d s, vehicles 2 s apart keep the green for %d s',
  (passageS, greenS) => {
    const intersection = fromStages(
      [vehicles('a', { passageS }), vehicles('b')],
      { stages: ['a', 'b'] },
      { control: 'actuated' },
    );
    const run = runSignals(intersection, { traffic: () => ['a', 'b'], etaS: 2, seconds: 100 });
    expect(lengthS(run.periodsOf('a')[0])).toBe(greenS);
  },
);
