/** Replays the counterexamples that `greenwave check timing` has found. */
import { expect, test } from 'vitest';
import { type Disturbance, DisturbedRun } from '../../../simulation/timing-check/disturbed-run.ts';
import { createSetup } from '../../../simulation/timing-check/setup.ts';
import { SITES } from '../../../simulation/timing-check/sites.ts';
import type { TestBench } from '../../../simulation/timing-check/test-bench.ts';
import type { SiteName } from './partial-check.ts';

const startRun = (site: SiteName, disturbances: Disturbance[], hasFallback = true) =>
  new DisturbedRun(createSetup(SITES[site], { control: 'coordinated', hasFallback }), disturbances);

test('a node that dies after an exclusive walk has missed no deadline before', () => {
  const run = startRun('crossing', [
    { kind: 'call', atMs: 17_500 },
    { kind: 'node death', atMs: 19_300 },
  ]);
  expect(run.finish()).toEqual([]);
});

test('an armed fallback cycle changes no lamp of a node that serves exclusive walks', () => {
  const calls = [26_000, 45_000, 70_000].map((atMs): Disturbance => ({ kind: 'call', atMs }));
  const [armed, unarmed] = [true, false].map((hasFallback) => {
    const run = startRun('crossing', calls, hasFallback);
    expect(run.finish()).toEqual([]);
    return run.bench.changes;
  });
  expect(armed).toEqual(unarmed);
});

const BUS = {
  kind: 'priority.call',
  id: 'bus',
  intersection: 'x',
  group: 'road',
  forS: 30,
} as const;

test.each<[string, (bench: TestBench) => void]>([
  [
    'a bus calls',
    (bench) => bench.send({ type: 'replica.committed', index: 1, term: 1, command: BUS }),
  ],
  [
    'the sensors fall silent',
    (bench) => {
      const send = bench.send.bind(bench);
      bench.send = (event) => {
        if (event.type !== 'sensors.read') send(event);
      };
    },
  ],
])('the road follows an exclusive walk without delay if %s during it', (_, disturb) => {
  const { bench } = startRun('crossing', []);
  bench.clock.run(14_500);
  expect(bench.driver.lamps()).toEqual({ road: 'red', walk: 'green' });
  disturb(bench);
  bench.clock.run(21_500);
  expect(bench.driver.lamps()).toEqual({ road: 'green', walk: 'red' });
  expect(bench.faults).toEqual([]);
});

test.each<[SiteName, number, number]>([
  ['shuttle', 9_900, 10_100],
  ['shuttle', 10_100, 11_900],
  ['tJunction', 16_900, 17_100],
  ['tJunction', 17_100, 18_900],
  ['crossroads', 17_900, 18_100],
  ['crossroads', 18_100, 19_900],
])(
  'at the %s, after a stage order at %i ms and a hang from %i ms, the stale stage change does not end the flash',
  (site, orderMs, hangMs) => {
    const run = startRun(site, [
      { kind: 'stage', atMs: orderMs },
      { kind: 'node hang', atMs: hangMs },
    ]);
    expect(run.finish()).toEqual([]);
    expect(run.bench.refusals).toContainEqual(expect.stringContaining('arrived too late'));
  },
);
