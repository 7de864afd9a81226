/**
 * Tests `skipWithoutCall` with the real estimator, controller and lamp driver: a phase without a
 * call is skipped, but not for long if its detector may be dead.
 */
import { describe, expect, test } from 'vitest';
import { computeNodeForecast } from '../../../../actors/district/observability/node-forecast.ts';
import { isGreen } from '../../../../protocol/cabinet/lamp.ts';
import type { Control, Group } from '../../../../protocol/district/district.ts';
import { listGreens } from '../../../../simulation/timing-check/rules-oracle.ts';
import { TestBench } from '../../../../simulation/timing-check/test-bench.ts';
import { runJoinedLight } from './cycling-run.ts';
import { fromStages, splits, vehicles } from './dual-ring.ts';

const MAX_WAIT_S = 100;
const HALF_HOUR_S = 1800;
const LANES = { main: ['main_0'], side: ['side_0', 'side_1'] };

interface Run {
  readonly seconds: number;
  /** The seconds at which the loop of each side lane sees a vehicle arrive. */
  readonly detected: Readonly<Record<string, readonly number[]>>;
  readonly side?: Partial<Group>;
  /** Runs before each second. Returning false drops that second's frame. */
  readonly interfere?: (cabinet: TestBench, second: number) => boolean;
}

/** Returns the start of each green of the side street, and the red before it, in seconds. */
const runSideStreet = (control: Control, { seconds, detected, side, interfere }: Run) => {
  const build = (id: keyof typeof LANES, rest: Partial<Group>) =>
    vehicles(id, {
      ...rest,
      movements: LANES[id].map((from, link) => ({ link, from, to: 'out' })),
    });
  const groups = [
    build('main', { recall: 'minimum' }),
    build('side', side ?? { skipWithoutCall: true }),
  ];
  const rest = { control, maxWaitS: MAX_WAIT_S };
  const cabinet = new TestBench(fromStages(groups, { stages: ['main', 'side'] }, rest));
  const part = { offsetS: 0, splits: splits({ main: 40, side: 20 }), coordinated: ['main'] };
  cabinet.startNode({ plan: { id: 'p', cycleS: 60, intersections: [{ id: 'x', ...part }] } });
  cabinet.send({ type: 'timekeeper.synced', offsetMs: 0, boundMs: 1, term: 1, isOwn: false });
  cabinet.connect();
  const loops = Object.entries(LANES).flatMap(([group, lanes]) =>
    lanes.map((lane) => ({ group, lane, isOccupied: false, gapS: 60 })),
  );
  for (let second = 1; second <= seconds; second += 1) {
    cabinet.advance(1000);
    const readings = loops.map((loop) => {
      const { group, lane } = loop;
      const leaves = loop.isOccupied && isGreen(cabinet.driver.lamps()[group]);
      const arrives = group === 'main' ? second % 20 === 0 : detected[lane]?.includes(second);
      loop.isOccupied = arrives === true || (loop.isOccupied && !leaves);
      loop.gapS = loop.isOccupied ? 0 : loop.gapS + 1;
      const place = { kind: 'loop', loop: lane, place: 'stopLine', distanceM: 0 } as const;
      const counts = { passed: Number(leaves), occupancy: Number(loop.isOccupied) };
      return { ...place, lanes: [lane], groups: [group], ...counts, gapS: loop.gapS };
    });
    if (interfere?.(cabinet, second) ?? true)
      cabinet.send({ type: 'sensors.read', sensing: 'loops', stepS: 1, readings });
  }
  expect([...cabinet.faults, ...cabinet.checker.verdict().unsafe]).toEqual([]);
  const greens = listGreens(cabinet.changes, 'side');
  const endMs = seconds * 1000;
  // The red at the end of the run counts too.
  return [...greens, { fromMs: endMs }].map(({ fromMs }, k) => ({
    startS: fromMs / 1000,
    redS: Math.max(0, fromMs - (greens[k - 1]?.untilMs ?? cabinet.stages[0]?.atMs ?? 0)) / 1000,
  }));
};

const longestRedS = (greens: readonly { redS: number }[]) =>
  Math.max(...greens.map(({ redS }) => redS));
const BOTH_AT_START = { side_0: [20], side_1: [20] };

describe.each(['actuated', 'coordinated', 'adaptive'] as const)('under %s control', (control) => {
  test.each([
    ['both detectors are', {}],
    ['one of two detectors is', { side_0: [20] }],
  ])('every wait stays within the limit if %s dead from the start', (_, detected) => {
    const greens = runSideStreet(control, { seconds: 450, detected });
    expect(longestRedS(greens)).toBeLessThanOrEqual(MAX_WAIT_S);
  });

  test('a phase is skipped until one of its detectors has been silent for half an hour', () => {
    const detected = { side_0: [20], side_1: [20, 600] };
    const greens = runSideStreet(control, { seconds: HALF_HOUR_S + 400, detected });
    const [called, ...uncalled] = greens.filter(({ startS }) => startS > 150);
    expect(called?.startS).toBeGreaterThan(600);
    expect(called?.startS).toBeLessThan(600 + MAX_WAIT_S);
    const lastDetectionS = greens.find(({ startS }) => startS > 20)?.startS ?? 0;
    const silentS = (uncalled[0]?.startS ?? 0) - lastDetectionS;
    expect(silentS).toBeGreaterThan(HALF_HOUR_S - MAX_WAIT_S);
    expect(silentS).toBeLessThanOrEqual(HALF_HOUR_S + 1);
    expect(longestRedS(uncalled.slice(1))).toBeLessThanOrEqual(MAX_WAIT_S);
  });
});

test('skipWhenEmpty still skips a phase whose detectors have never seen a vehicle', () => {
  const side = { skipWhenEmpty: true };
  const greens = runSideStreet('actuated', { seconds: 450, detected: {}, side });
  expect(longestRedS(greens)).toBeGreaterThan(400);
});

test.each<[string, NonNullable<Run['interfere']>]>([
  ['the end of all readings', (_, second) => second < 300],
  ['repeated outages of the readings', (_, second) => second < 300 || second % 30 > 5],
  [
    'an override that forces one detector empty',
    (cabinet, second) => {
      const order = { intersection: 'x', order: 'sensor', of: 'side_1', on: false } as const;
      if (second === 300) cabinet.send({ type: 'orders.changed', orders: [order] });
      return true;
    },
  ],
  [
    'a restart of the node',
    (cabinet, second) => {
      if (second !== 300) return true;
      cabinet.crashNode();
      cabinet.startNode();
      cabinet.connect();
      return true;
    },
  ],
])('a skipped phase is served again after %s', (_, interfere) => {
  const greens = runSideStreet('actuated', { seconds: 750, detected: BOTH_AT_START, interfere });
  const [first, ...later] = greens.filter(({ startS }) => startS > 100);
  expect(first?.startS).toBeGreaterThan(300);
  expect(first?.startS).toBeLessThan(300 + MAX_WAIT_S + 30);
  expect(longestRedS(later)).toBeLessThanOrEqual(MAX_WAIT_S);
});

test.each([
  [{}, true],
  [{ skipWithoutCall: true }, false],
])('with %j, a latest start is announced only if no detection can withdraw it', (side, isKnown) => {
  const interfere = (cabinet: TestBench, second: number) => {
    if (second < 60) return true;
    const stateOf = (concern: string) => (concern === 'phases' ? cabinet.phases() : undefined);
    const forecast = computeNodeForecast(stateOf, cabinet.clock.now());
    const { greenStart } = forecast?.find(({ group }) => group === 'side') ?? {};
    expect(greenStart?.earliestMs).toBeGreaterThan(0);
    expect(greenStart?.latestMs !== undefined).toBe(isKnown);
    return true;
  };
  runSideStreet('actuated', { seconds: 60, detected: {}, side, interfere });
});

describe('if actuated control loses a green', () => {
  const call = {
    kind: 'priority.call',
    id: 'bus',
    intersection: 'x',
    group: 'main',
    forS: 30,
  } as const;
  const causes: [string, Parameters<TestBench['send']>[0]][] = [
    ['a fixed order', { type: 'orders.changed', orders: [{ intersection: 'x', order: 'fixed' }] }],
    ['failed sensors', { type: 'arrivals.lost', reason: 'test' }],
    ['a transit call', { type: 'replica.committed', index: 1, term: 1, command: call }],
  ];
  test.each(causes)('to %s just before the waiting limit, the limit holds', (_, event) => {
    const run = { seconds: 130, detected: {} };
    const dueS = Math.floor(runSideStreet('actuated', run)[0]?.startS ?? 0);
    for (let atS = dueS - 8; atS < dueS - 3; atS += 1) {
      const interfere = (cabinet: TestBench, second: number) => {
        if (second === atS) cabinet.send(event);
        return second < atS || event.type !== 'arrivals.lost';
      };
      const [first] = runSideStreet('actuated', { ...run, interfere });
      expect(first?.redS).toBeGreaterThan(MAX_WAIT_S - 10);
      expect(first?.redS).toBeLessThanOrEqual(MAX_WAIT_S);
    }
  });
});

// With seed 1027, a detector fails while a vehicle waits on it. With 2035, adaptive control falls
// back to fixed times just before the limit.
test.each([1, 2, 1027, 2035])(
  'the generated light of seed %d keeps its limit with dead detectors',
  (seed) => {
    expect(runJoinedLight(seed, { hasDeadDetectors: true }).failures).toEqual([]);
  },
);
