/** Tests a free signal against the behaviour of a NEMA controller (NTCIP 1202). */
import { describe, expect, test } from 'vitest';
import type { Group, Intersection } from '../../../../protocol/district/district.ts';
import type { Lane } from '../../../../protocol/district/lane.ts';
import { dualRing, fromStages, splits, vehicles } from './dual-ring.ts';
import { ALWAYS, type LoopRun, runLoops, stream } from './loop-run.ts';

const RECALL = { recall: 'minimum' } as const;
const FOR_EVER = Number.POSITIVE_INFINITY;

const createRings = (changes: Record<string, Partial<Group>> = {}): Intersection => {
  const { groups, ...rest } = dualRing({ 2: RECALL, 6: RECALL, ...changes });
  const withMovement = (group: Group, link: number): Group => ({
    ...group,
    movements: [{ link, from: group.id, to: 'exit', direction: link % 2 === 0 ? 'l' : 's' }],
  });
  return { ...rest, control: 'actuated', groups: groups.map(withMovement) };
};

/** Returns the greens that end after the start-up, by signal group. */
const run = (
  intersection: Intersection,
  occupied: LoopRun['occupied'],
  rest: Partial<LoopRun> = {},
) => {
  const { greensOf } = runLoops(intersection, { occupied, seconds: 170, ...rest });
  const format = ([fromS, untilS]: [number, number]) =>
    `${fromS < 50 ? '' : fromS}-${untilS === FOR_EVER ? '' : untilS}`;
  return Object.fromEntries(
    intersection.groups.flatMap(({ id }) => {
      const greens = greensOf(id, 50).map(format);
      return greens.length > 0 ? [[id, greens.join(' ')]] : [];
    }),
  );
};

/** A queue that calls from `fromS`. The default passage time after it ends at `untilS`. */
const queue = (fromS: number, untilS: number) => [[fromS - 0.5, untilS - 3.5]] as const;

describe('the rings', () => {
  test('a lone left turn stops only its oncoming through movement', () => {
    expect(run(createRings(), { 1: queue(60, 80) })).toEqual({ 1: '66-80', 2: '-60 84-', 6: '-' });
  });

  test('a through movement without a recall stays green beside that turn too', () => {
    const greens = run(createRings({ 6: {} }), { 1: queue(60, 80) });
    expect(greens).toEqual({ 1: '66-80', 2: '-60 84-', 6: '-' });
  });

  test('a ring without a call crosses the barrier into its through phase', () => {
    expect(run(createRings(), { 3: queue(60, 80) })).toMatchObject({ 3: '66-80', 8: '66-80' });
  });

  test('each ring ends its turn by itself, even during the amber of the other', () => {
    const occupied = { 3: queue(60, 80), 7: queue(60, 82), 4: queue(60, 100), 8: queue(60, 95) };
    expect(run(createRings(), occupied)).toEqual({
      2: '-60 104-',
      3: '66-80',
      4: '84-100',
      6: '-60 104-',
      7: '66-82',
      8: '86-100',
    });
  });

  test('a through overlap that is extended does not carry its ring past a call', () => {
    const ids = ['1', '2', '4', '5', '6', '8', '9'];
    const groups = ids.map((id) => vehicles(id, id === '2' || id === '6' ? RECALL : {}));
    const stages = ['1+5', '2+5+9', '2+6+9', '4+8+9'];
    const intersection = fromStages(groups, { stages, extra: ['1+6'] }, { control: 'actuated' });
    const occupied = { 4: queue(60, 80), 1: queue(70, 130), 5: queue(70, 130), 9: queue(65, 90) };
    expect(run(intersection, occupied)).toMatchObject({ 1: '94-130', 2: '-60 134-', 4: '64-90' });
  });

  test('a turn that its ring has passed waits for the side street', () => {
    const greens = run(createRings(), { 1: queue(61, 110), 4: queue(60, 95), 6: queue(40, 80) });
    expect(greens).toMatchObject({ 2: '-80 114-', 4: '86-95', 1: '99-110' });
  });

  test.each([
    ['is skipped at first', 60, 5, {}],
    ['is served in its turn after half of the waiting limit', 110, 5, { 3: '116-121' }],
    ['does not delay a lone call at a quiet signal', 110, 60, {}],
  ])('a phase that may have unseen traffic %s', (_, callS, headwayS, greens) => {
    const { 3: green } = run(
      createRings({ 3: { skipWhenEmpty: false } }),
      { 2: stream(0, callS - 5, headwayS), 4: queue(callS, callS + 25) },
      { seconds: 150 },
    );
    expect({ 3: green }).toEqual(greens);
  });

  test('a free plan gives the order of the phases and their maximum greens', () => {
    const seconds = { '1+5': 14, '2+5': 1, '2+6': 45, '4+8': 26, '3+7': 14 };
    const plan = { offsetS: 0, free: true, splits: splits(seconds) };
    const intersection = { ...createRings(), control: 'coordinated' } as const;
    const greens = run(intersection, { 3: queue(60, 105), 4: queue(60, 92) }, { plan });
    expect(greens).toMatchObject({ 4: '66-88', 3: '92-102' });
  });

  const IN_ORDER = { 1: '66-80', 5: '66-85', 6: '-60 89-' };

  test.each([
    ['without hasRings, other names keep their order', 's', {}, IN_ORDER],
    ['with hasRings, the names change nothing', 's', { hasRings: true }, { 1: '66-80', 6: '-' }],
    ['hasRings overrules the names of phases', '', { hasRings: false }, IN_ORDER],
  ])('stages %s', (_, prefix, field, greens) => {
    const { stages, adaptiveStages = [], ...rest } = createRings();
    const rename = (all: typeof stages) => all.map((one) => ({ ...one, id: prefix + one.id }));
    const named = { ...rest, stages: rename(stages), adaptiveStages: rename(adaptiveStages) };
    expect(run({ ...named, ...field }, { 1: queue(60, 80) })).toMatchObject(greens);
  });
});

describe.each([
  ['free', 'actuated', {}],
  [
    'under coordination',
    'coordinated',
    {
      plan: {
        offsetS: 0,
        coordinated: ['2', '6'],
        splits: splits({ '2+6': 66, '3+7': 20, '4+8': 60, '1+5': 24 }),
      },
    },
  ],
] as const)('a ring with single entry, %s,', (_, control, options) => {
  const single = { singleEntry: true };
  const { adaptiveStages = [], ...rings } = createRings({ 7: single, 8: single });
  const idle = ['3', '4'].map((id) => ({ id, green: [id] }));
  const intersection = { ...rings, control, adaptiveStages: [...adaptiveStages, ...idle] };
  const plan = 'plan' in options && { ...options.plan, coordinated: [...options.plan.coordinated] };
  const runSingle = (occupied: LoopRun['occupied']) =>
    run(intersection, occupied, plan ? { plan } : {});

  test('stays red without a call', () => {
    expect(Object.keys(runSingle({ 4: queue(60, 80) }))).toEqual(['2', '4', '6']);
  });

  test('joins the other ring on a later call', () => {
    const greens = runSingle({ 4: queue(60, 100), 8: queue(80, 90) });
    expect(greens).toMatchObject({ 4: '66-100', 8: '80-100' });
  });

  test('rests in its turn until the barrier', () => {
    const greens = runSingle({ 3: queue(58, 75), 7: queue(58, 75), 4: queue(58, 100) });
    expect(greens).toMatchObject({ 4: '79-100', 7: expect.stringMatching(/^6\d-/) });
    expect(greens[8]).toBeUndefined();
  });
});

describe('a detector assignment', () => {
  const assign = (id: string, detectors: Partial<Lane>): Intersection => ({
    ...createRings(),
    lanes: [{ id, speedMps: 14, ...detectors }],
  });
  const callOnly = { stopLineDetector: { calls: ['4'], extends: [] } };

  test('that only calls gives the minimum green', () => {
    expect(run(assign('4', callOnly), { 4: queue(60, 80) })[4]).toMatch(/^66-71\b/);
  });

  test('at the stop line leaves the extension to the advance loop', () => {
    const advance = { 4: stream(64, 80, 0.75) };
    const greens = run(assign('4', callOnly), { 4: queue(60, 100) }, { advance });
    expect(greens[4]).toMatch(/^66-8[12]\b/);
  });

  test('that only extends calls nothing', () => {
    const intersection = assign('4', { advanceDetector: { calls: [], extends: ['4'] } });
    const advance = { 4: stream(55, 56, 2) };
    expect(run(intersection, { 4: queue(61, 80) }, { advance })[4]).toMatch(/^67-/);
    expect(run(createRings(), { 4: queue(61, 80) }, { advance })[4]).toMatch(/^6[12]-/);
  });

  const crossed = assign('3', { stopLineDetector: { calls: ['4'], extends: ['4'] } });

  test('calls and extends another phase instead of its own', () => {
    expect(run(crossed, { 3: queue(60, 80) })).toEqual(run(createRings(), { 4: queue(60, 80) }));
  });

  test('does not keep a waiting vehicle from its green for ever', () => {
    expect(run(crossed, { 3: [[59.5, 300]] }, { seconds: 240 })[3]).toBeDefined();
  });
});

describe('a leading turn with a permissive green', () => {
  const intersection: Intersection = {
    ...fromStages(
      [...'1246'].map((id) =>
        vehicles(id, { skipWhenEmpty: true, ...('26'.includes(id) && RECALL) }),
      ),
      { stages: ['1+6', '2+6', '4'] },
      { control: 'actuated', yields: [['1', '2']] },
    ),
    stages: [
      { id: '1+6', green: ['1', '6'] },
      { id: '2+6', green: ['2', '6'], permissive: ['1'] },
      { id: '4', green: ['4'] },
    ],
  };

  test('gets its arrow only after the side street', () => {
    const greens = run(intersection, { 1: queue(55, 120), 4: queue(90, 105) });
    expect(greens).toMatchObject({ 4: '94-105', 1: '109-120' });
  });

  test('gets its arrow after a long wait if the side street has no call', () => {
    const greens = run(intersection, { 1: [[55, 195]], 2: stream(0, 200, 2) }, { seconds: 200 });
    expect(greens[1]).toMatch(/^1(79|80)-/);
  });
});

describe.each([
  ['with rings', createRings],
  [
    'without rings',
    (changes: Record<string, Partial<Group>> = {}) =>
      fromStages(
        [vehicles('2', { ...RECALL, ...changes[2] }), vehicles('4', { skipWhenEmpty: true })],
        { stages: ['2', '4'] },
        { control: 'actuated' },
      ),
  ],
])('the maximum green of 40 s %s', (_, create) => {
  test.each([
    ['runs from the first conflicting call', {}, [[99.5, 170]], 139],
    [
      'restarts if that call goes away',
      {},
      [
        [79.5, 85.5],
        [99.5, 170],
      ],
      139,
    ],
    ['runs from the start of green on maximum recall', { recall: 'maximum' }, [[99.5, 170]], 100],
  ] as const)('%s', (_name, timing, calls, untilS) => {
    const greens = run(create({ 2: timing }), { 2: ALWAYS, 4: calls });
    expect(greens[2]).toMatch(new RegExp(`^-${untilS}\\b`));
  });
});

test('a call in the other ring does not start the maximum', () => {
  const greens = run(createRings(), { 6: ALWAYS, 1: queue(60, 120), 4: queue(110, 170) });
  expect(greens[6]).toMatch(/^-149\b/);
});

test.each([
  ['a long wait does not end a green before its maximum', 400, /^165-26[45]\b/],
  ['the waiting limit ends a green before its maximum', 180, /^165-(1[7-9]|2[0-3])\d\b/],
])('%s', (_, maxWaitS, green) => {
  const long = { maxGreenS: 100 };
  const intersection = { ...createRings({ 2: { ...RECALL, ...long }, 3: long }), maxWaitS };
  const occupied = { 2: ALWAYS, 3: [[59.5, 290]], 4: [[59.5, 290]] } as const;
  expect(run(intersection, occupied, { seconds: 280 })[3]).toMatch(green);
});

test('a call from before the change to a free plan has started the maximum', () => {
  const seconds = { '2+6': 86, '3+7': 14, '4+8': 26, '1+5': 14 };
  const plan = { offsetS: 0, coordinated: ['2', '6'], splits: splits(seconds) };
  const intersection = { ...createRings(), control: 'coordinated', maxWaitS: 400 } as const;
  const greens = run(
    intersection,
    { 2: ALWAYS, 4: [[149.5, 290]] },
    { plan, freeFromS: 200, seconds: 290 },
  );
  expect(greens[2]).toMatch(/^-23[01]\b/);
});
