/** Tests actuated coordination against the behaviour of a NEMA controller (NTCIP 1202). */
import { describe, expect, test } from 'vitest';
import {
  crossing,
  dualRing,
  fromStages,
  type Run,
  runSignals,
  splits,
  vehicles,
} from './dual-ring.ts';
import { runLoops, stream } from './loop-run.ts';

/** Phase 1 has 14 s and phase 5 has 15 s, so the stage between their ends lasts only 1 s. */
const plan = {
  offsetS: 0,
  splits: splits({ '1+5': 14, '2+5': 1, '2+6': 45, '3+7': 14, '4+8': 26 }),
  coordinated: ['2', '6'],
};
const planned = {
  1: '0-10',
  2: '14-54',
  3: '60-70',
  4: '74-96',
  5: '0-11',
  6: '15-54',
  7: '60-70',
  8: '74-96',
};
const always = (groups: string) => () => [...groups];
/** Traffic that waits at `groups` until second `untilS` of each cycle. */
const until = (groups: string, fromS: number, untilS: number) => (second: number) =>
  second % 100 >= fromS && second % 100 < untilS ? [...groups] : [];

test.each([
  ['with constant calls', always('12345678')],
  ['without sensors', undefined],
])('every phase runs its split %s', (_, traffic) => {
  const run = runSignals(dualRing(), { plan, seconds: 400, ...(traffic && { traffic }) });
  expect(run.cycleAt(200)).toEqual(planned);
});

test('a standing queue extends a green until its force-off, as a constant call does', () => {
  const constant = { plan, seconds: 400, traffic: always('12345678'), stuck: [...'12345678'] };
  expect(runSignals(dualRing(), constant).cycleAt(200)).toEqual(planned);
});

test('a plan with a short stage and no coordinated groups runs pretimed', () => {
  const { coordinated: _, ...pretimed } = plan;
  const run = runSignals(dualRing(), { plan: pretimed, traffic: always(''), seconds: 400 });
  expect(run.cycleAt(200)).toEqual(planned);
});

test('phases with different clearances reach the barrier together', () => {
  const run = runSignals(dualRing({ 4: { amberS: 4, redClearanceS: 3 } }), { plan, seconds: 400 });
  expect(run.cycleAt(200)).toEqual({ ...planned, 4: '74-93' });
});

test('without calls, the coordinated phases rest in green', () => {
  const run = runSignals(dualRing(), { plan, traffic: always(''), seconds: 400 });
  expect(run.cycleAt(200)).toEqual({});
  expect(run.history.at(-1)?.lamps).toMatchObject({ 2: 'green', 6: 'green' });
});

test('uncalled lefts are skipped, and the side street gaps out and returns early', () => {
  const run = runSignals(dualRing(), { plan, traffic: until('4', 30, 68), seconds: 400 });
  expect(run.cycleAt(200)).toEqual({ 4: '60-68', 8: '60-68', 2: '72-154', 6: '72-154' });
});

test('one ring advances while the other still extends', () => {
  const traffic = (second: number) => ['3', '4', '8', ...until('7', 30, 60)(second)];
  const run = runSignals(dualRing(), { plan, traffic, seconds: 400 });
  expect(run.cycleAt(200)).toMatchObject({ 7: '60-65', 8: '69-96', 3: '60-70', 4: '74-96' });
});

test.each([
  ['floating force-off keeps its planned green', [], '60-82'],
  ['fixed force-off takes the unused time', ['4'], '60-96'],
])('after a skipped left, a phase with a %s', (_, fixedForceOffs, green) => {
  const run = runSignals(dualRing(), {
    plan: { ...plan, fixedForceOffs },
    traffic: always('4'),
    seconds: 400,
  });
  expect(run.cycleAt(200)).toMatchObject({ 4: green });
});

test.each([
  ['floating force-off keeps its planned green', [], [260, 270]],
  ['fixed force-off is extended until then', ['1'], [260, 310]],
])('beside a resting through phase, a leading left with a %s', (_, fixedForceOffs, green) => {
  const { greensOf } = runLoops(dualRing(), {
    plan: { ...plan, fixedForceOffs },
    occupied: { 1: [[230, 262], ...stream(263, 330, 2)] },
    seconds: 320,
  });
  expect(greensOf('1', 230)[0]).toEqual(green);
  expect(greensOf('6', 230)).toHaveLength(1);
});

test('beside a called lagging left, the other ring stays in its through phase', () => {
  const lagging = { ...plan, splits: splits({ '2+6': 45, '1+5': 15, '3+7': 14, '4+8': 26 }) };
  const run = runSignals(dualRing(), { plan: lagging, traffic: always('14'), seconds: 400 });
  expect(run.cycleAt(200)).toEqual({
    1: '45-57',
    4: '61-83',
    8: '61-83',
    2: '87-139',
    6: '87-155',
  });
});

test.each([
  ['fits is served in the same cycle', 80, { 4: '86-96' }],
  ['no longer fits waits for the next cycle', 88, {}],
])('a late call whose minimum green %s', (_, callS, greens) => {
  const traffic = (second: number) => (second >= 200 + callS ? ['4'] : []);
  const { 4: green } = runSignals(dualRing(), { plan, traffic, seconds: 400 }).cycleAt(200);
  expect({ 4: green }).toEqual(greens);
});

test('a phase without a detected vehicle is served in its window within the waiting limit', () => {
  const intersection = dualRing({ 4: { skipWhenEmpty: false } });
  const starts = runSignals(intersection, { plan, traffic: always(''), seconds: 700 }).periodsOf(
    '4',
  );
  expect(starts.slice(-3).map(([fromS]) => Math.round(fromS))).toEqual([460, 560, 660]);
});

test('the waiting limit gives a protected-permissive turn its permissive green, and no arrow', () => {
  const stages = ['main', 'left', 'side+(left)'];
  const intersection = fromStages(
    ['main', 'left', 'side'].map((id) => vehicles(id)),
    { stages },
    { control: 'coordinated', yields: [['left', 'side']] },
  );
  const timing = {
    offsetS: 0,
    splits: splits({ main: 60, left: 15, 'side+(left)': 25 }),
    coordinated: ['main'],
  };
  const run = runSignals(intersection, { plan: timing, traffic: always(''), seconds: 400 });
  expect(run.cycleAt(200)).toEqual({ side: '60-65', left: '60-65', main: '69-156' });
});

describe('a green outside its window', () => {
  const groups = [...'abcdefr'].map((id) =>
    vehicles(id, id === 'f' ? { recall: 'maximum' } : { skipWhenEmpty: true }),
  );
  const timing = {
    offsetS: 0,
    splits: splits({ a: 30, 'b+c': 20, 'd+e': 15, f: 20, r: 15 }),
    coordinated: ['a'],
  };
  const run = (extra: string, called: string) => {
    const stages = { stages: timing.splits.map(({ stage }) => stage), extra: [extra] };
    const intersection = fromStages(groups, stages, { control: 'coordinated' });
    return runSignals(intersection, { plan: timing, traffic: always(called), seconds: 350 });
  };

  test('does not make its stage preferable', () => {
    expect(run('b+c+r', 'bc').cycleAt(200)).toEqual({
      b: '30-46',
      c: '30-46',
      f: '50-66',
      a: '70-126',
    });
  });

  test('does not advance the cycle past a phase on recall', () => {
    const { r, f } = run('b+e+r', 'ber').cycleAt(200);
    expect(r).toMatch(/^30-/);
    expect(f).toBe('50-66');
  });
});

test('an intersection can run half of the common cycle', () => {
  const intersection = fromStages([vehicles('a'), vehicles('b')], { stages: ['a', 'b'] });
  const half = { offsetS: 10, cycleS: 50, splits: splits({ a: 30, b: 20 }) };
  const run = runSignals(intersection, { plan: half, seconds: 500 });
  expect(run.cycleAt(300)).toEqual({ a: '10-36 60-86', b: '40-56 90-106' });
});

describe('a crossing that is longer than its split', () => {
  const intersection = fromStages(
    [vehicles('main'), vehicles('side'), crossing('walk', { onCall: true })],
    { stages: ['main', 'side+walk'] },
    { control: 'coordinated' },
  );
  const short = {
    offsetS: 0,
    splits: splits({ main: 80, 'side+walk': 20 }),
    coordinated: ['main'],
  };

  test('runs on call, holds the parallel green, and the plan recovers within the cycle', () => {
    const inputs = { 230: ['call', 'walk'] } as const;
    const run = runSignals(intersection, { plan: short, inputs, seconds: 500 });
    expect(run.cycleAt(100)).toEqual({ main: '0-76', side: '80-96' });
    expect(run.cycleAt(200)).toEqual({ main: '0-76', side: '80-102', walk: '80-87' });
    expect(run.cycleAt(300)).toEqual({ main: '6-76', side: '80-96' });
  });

  test('waits for the next cycle if it is called after the start of its window', () => {
    const inputs = { 285: ['call', 'walk'] } as const;
    const run = runSignals(intersection, { plan: short, inputs, seconds: 500 });
    expect(run.periodsOf('walk').map(([fromS]) => fromS)).toEqual([380]);
  });
});

test('a coordinated crossing that rests in walk ends one clearance before the yield point', () => {
  const intersection = fromStages(
    [vehicles('main'), vehicles('side'), crossing('walk', { restInWalk: true })],
    { stages: ['main+walk', 'side'] },
    { control: 'coordinated' },
  );
  const resting = {
    offsetS: 0,
    splits: splits({ 'main+walk': 70, side: 30 }),
    coordinated: ['main'],
  };
  const run = runSignals(intersection, { plan: resting, traffic: () => ['side'], seconds: 400 });
  expect(run.cycleAt(200)).toEqual({ main: '0-66', walk: '0-51', side: '70-96' });
});

describe('a walk that would interrupt a permissive turn waits for the start of its window', () => {
  const run = (walk: Parameters<typeof crossing>[1], rest: Partial<Run>) => {
    const stages = ['main+walk+(left)', 'side'];
    const groups = [
      ...['main', 'left', 'side'].map((id) => vehicles(id, { skipWhenEmpty: true })),
      crossing('walk', walk),
    ];
    const intersection = fromStages(
      groups,
      { stages },
      {
        control: 'coordinated',
        conflicts: ['main', 'left', 'walk'].map((id) => [id, 'side']),
        yields: [
          ['left', 'main'],
          ['left', 'walk'],
        ],
        opposing: [['left', 'main']],
      },
    );
    const halves = stages.map((stage) => ({ stage, splitS: 50 }));
    const timing = { offsetS: 0, splits: halves, coordinated: ['main'] };
    return runSignals(intersection, { plan: timing, seconds: 400, ...rest });
  };

  test('so a crossing on recall is not recycled after an early return', () => {
    const { cycleAt } = run(
      { recall: 'minimum' },
      { traffic: (second) => (second % 100 >= 20 && second % 100 < 52 ? ['side'] : []) },
    );
    expect(cycleAt(200)).toMatchObject({ side: '50-55', main: '59-146', walk: '59-66' });
  });

  test('so a late call does not stop the coordinated phase', () => {
    const { cycleAt } = run(
      { onCall: true },
      { traffic: () => ['side'], inputs: { 210: ['call', 'walk'] } },
    );
    expect(cycleAt(199)).toMatchObject({ main: '1-47' });
    expect(cycleAt(299)).toMatchObject({ main: '1-47', walk: '1-8' });
  });
});
