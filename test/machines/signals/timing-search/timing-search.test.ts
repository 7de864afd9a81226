/** Properties of the timing search on seeded streets, and its predictions of risk. */
import { describe, expect, test } from 'vitest';
import { createSignal as connectable } from '../../../../machines/signals/timing-search/model/network.ts';
import { followTimings } from '../../../../machines/signals/timing-search/model/platoons.ts';
import type { SignalInput } from '../../../../machines/signals/timing-search/model/search-input.ts';
import {
  countAddedRisks,
  findRiskLimits,
  listRisenRisks,
} from '../../../../machines/signals/timing-search/search/risk-limits.ts';
import {
  predictTimings,
  searchTimings,
} from '../../../../machines/signals/timing-search/timing-search.ts';
import { sumOf } from '../../../../protocol/arithmetic.ts';
import { sized } from '../../../size.ts';
import { createLeft, createStage, createThrough, generateStreet } from './random-street.ts';

const SEEDS = Array.from({ length: sized(4, 99) }, (_, k) => k + 1);

describe.each(['offset', 'cycle', 'everything'] as const)('if %s may change', (mayChange) => {
  test('no result raises a risk or the delay, or changes more than it may', () => {
    let improved = 0;
    for (const seed of SEEDS) {
      const signals = generateStreet(seed, mayChange).map(
        (one, k): SignalInput =>
          seed % 3 === 0 && k === 1 ? { ...one, mayChange: 'nothing' } : one,
      );
      const { retimed, kept, ...result } = searchTimings({ signals });
      const [before, after] = [new Map(), retimed].map((timings) =>
        predictTimings({ signals }, timings),
      );
      expect(result).toMatchObject({ before, after });
      for (const risk of ['dilemmaDrivers', 'caughtTurns'] as const)
        expect(result.after[risk], `${risk} of seed ${seed}`).toBeLessThan(
          result.before[risk] + 0.5,
        );
      expect(result.after.delayS).toBeLessThanOrEqual(result.before.delayS);
      for (const { id, timing, mayChange: allowed } of signals) {
        expect(Number(retimed.has(id)) + Number(kept.has(id))).toBe(allowed === 'nothing' ? 0 : 1);
        const { cycleS, phases } = retimed.get(id) ?? timing;
        if (allowed === 'offset') expect([cycleS, phases]).toEqual([timing.cycleS, timing.phases]);
        expect(sumOf(phases.map(({ splitS }) => splitS))).toBe(cycleS);
        expect(Math.min(...phases.map(({ splitS }) => splitS))).toBeGreaterThanOrEqual(13);
      }
      if (retimed.size > 0) improved += 1;
    }
    expect(improved).toBeGreaterThanOrEqual(SEEDS.length / 3);
  });

  test('the result depends neither on earlier searches nor on the identity of the input', () => {
    const signals = generateStreet(1, mayChange);
    const first = searchTimings({ signals });
    searchTimings({ signals: generateStreet(2, mayChange) });
    expect(searchTimings(JSON.parse(JSON.stringify({ signals })))).toEqual(first);
  });
});

const createSignal = ({ fastVph = 600, leftVph = 0, oncomingVph = 600 }): SignalInput => ({
  id: 'a',
  control: 'fixed',
  timing: { cycleS: 120, offsetS: 0, phases: [createStage(1, 0, 70), createStage(2, 70, 50)] },
  referencePhases: [1],
  approaches: [
    { groups: [{ ...createThrough('east', 600, 1), fastVph }, createLeft(leftVph, 'west')] },
    { groups: [{ ...createThrough('west', oncomingVph, 1), fastVph: 0 }] },
    { groups: [createThrough('side', 300, 2)] },
  ],
  hasCounts: true,
  mayChange: 'cycle',
});

const predict = (signal: SignalInput) => predictTimings({ signals: [signal] }, new Map());

test('with random arrivals, each amber meets the fast traffic of three seconds', () => {
  expect(predict(createSignal({})).dilemmaDrivers).toBeCloseTo((600 * 3) / 120);
});

test('heavier oncoming traffic catches more turns, and at most one at each amber', () => {
  const [light = 0, heavy = 0] = [300, 1800].map(
    (oncomingVph) => predict(createSignal({ leftVph: 100, oncomingVph })).caughtTurns,
  );
  expect(heavy).toBeGreaterThan(3 * light);
  expect(heavy).toBeLessThan(3600 / 120);
});

test('an amber counts once, even if it catches a turn from each side', () => {
  const signal = createSignal({ leftVph: 300, oncomingVph: 1800 });
  const approaches = [
    { groups: [createThrough('east', 1800, 1), createLeft(300, 'west')] },
    { groups: [createThrough('west', 1800, 1), createLeft(300, 'east')] },
  ];
  const { caughtTurns } = predict({ ...signal, approaches });
  expect(2 * predict(signal).caughtTurns).toBeGreaterThan(3600 / 120);
  expect(caughtTurns).toBeGreaterThan(predict(signal).caughtTurns);
  expect(caughtTurns).toBeLessThan(3600 / 120);
});

test('an amber just before a platoon counts as meeting a part of it', () => {
  const first = createSignal({ fastVph: 0 });
  const link = { from: 'a', lengthM: 200, travelS: 10, sources: [{ group: 'east', share: 1 }] };
  const countDrivers = (offsetS: number) => {
    const { approaches, timing } = createSignal({});
    const linked = approaches.map((one, k) => (k === 0 ? { ...one, link } : one));
    const second = { ...first, id: 'b', approaches: linked, timing: { ...timing, offsetS } };
    return predictTimings({ signals: [first, second] }, new Map()).dilemmaDrivers;
  };
  // The platoon's front arrives at 13 s, and these zones end at 10.5 s and 20 s earlier.
  expect(countDrivers(60)).toBeGreaterThan(3 * countDrivers(40));
});

test('a saving at one signal does not offset an equal rise at another', () => {
  const signals = ['a', 'b'].map((id) => connectable({ ...createSignal({}), id }));
  const long = createSignal({}).timing;
  const short = { ...long, cycleS: 60, phases: [createStage(1, 0, 35), createStage(2, 35, 25)] };
  const limits = findRiskLimits(followTimings(signals, new Map([['a', short]])));
  const swapped = followTimings(signals, new Map([['b', short]]));
  expect(listRisenRisks(countAddedRisks(signals, swapped, limits))).toEqual(['dilemmaDrivers']);
});

describe('on a slow street with platoons in both directions', () => {
  const linkFrom = (from: string, group: string) => ({
    from,
    lengthM: 360,
    travelS: 30,
    sources: [{ group, share: 1 }],
  });
  const base = { ...createSignal({}), mayChange: 'offset' } as const;
  const through = (id: string, flowVph: number) => ({
    ...createThrough(id, flowVph, 1),
    fastVph: 0,
  });
  const first: SignalInput = {
    ...base,
    approaches: [
      { groups: [through('east', 900)] },
      { groups: [through('west', 600)], link: linkFrom('b', 'west') },
    ],
  };
  const createSecond = (offsetS: number, eastVph: number): SignalInput => ({
    ...base,
    id: 'b',
    timing: { ...base.timing, offsetS },
    approaches: [
      { groups: [through('east', eastVph)], link: linkFrom('a', 'east') },
      { groups: [through('west', 600)] },
    ],
    hasCounts: eastVph > 0,
    mayChange: 'nothing',
  });
  const OFFSETS_S = Array.from({ length: 24 }, (_, k) => 5 * k);

  test('a gain counts the platoons that a signal without counts stops', () => {
    const gains = OFFSETS_S.flatMap((offsetS) => {
      const { retimed } = searchTimings({ signals: [first, createSecond(offsetS, 0)] });
      const counted = { signals: [first, createSecond(offsetS, 900)] };
      const [before = 0, after = 0] = [new Map(), retimed].map(
        (timings) => predictTimings(counted, timings).delayS,
      );
      return retimed.size > 0 ? 1 - after / before : [];
    });
    expect(gains.length).toBeGreaterThan(0);
    expect(Math.min(...gains)).toBeGreaterThan(0.04);
  });

  test('an offset that mostly moves the delay to the other direction is not proposed', () => {
    const reasons = OFFSETS_S.map(
      (offsetS) =>
        searchTimings({ signals: [first, createSecond(offsetS, 900)] }).kept.get('a')?.message,
    );
    expect(reasons).toContainEqual(expect.stringContaining('the gain is uncertain'));
  });
});

test.each([
  ['a slow road gets', { fastVph: 0 }, true],
  ['a fast road does not get', {}, false],
  [
    'a slow road with permitted turns does not get',
    { fastVph: 0, leftVph: 120, oncomingVph: 1000 },
    false,
  ],
])('%s the shorter cycle that saves delay', (_, traffic, isShortened) => {
  const { retimed } = searchTimings({ signals: [createSignal(traffic)] });
  expect((retimed.get('a')?.cycleS ?? 120) < 100).toBe(isShortened);
});

test('a cycle that the caller demands is used even if it raises a risk', () => {
  const { before, after } = searchTimings({
    signals: [createSignal({})],
    cycles: { minS: 60, maxS: 60 },
  });
  expect(after.dilemmaDrivers).toBeCloseTo(2 * before.dilemmaDrivers);
});

test('an offset that is half a cycle from the green wave is found', () => {
  const first: SignalInput = { ...createSignal({}), mayChange: 'offset' };
  const link = { from: 'a', lengthM: 360, travelS: 20, sources: [{ group: 'east', share: 1 }] };
  const approaches = first.approaches.map((one, k) => (k === 0 ? { ...one, link } : one));
  const second = { ...first, id: 'b', approaches, timing: { ...first.timing, offsetS: 80 } };
  const { retimed } = searchTimings({ signals: [first, second] });
  expect(retimed.has('a')).toBe(false);
  expect(Math.abs((retimed.get('b')?.offsetS ?? 80) - 20)).toBeLessThan(10);
});
