/** Tests imported approaches whose permitted left turns share the circular green. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { withDefaults } from '../../../protocol/district/resolved-district.ts';
import { TestBench } from '../../../simulation/timing-check/test-bench.ts';
import { importNode } from './utdf-fixture.ts';

/** Phases 4 and 8 have permitted left turns, and minimum greens of 5 and 12 s. */
const text = readFileSync(new URL('protected-permitted.csv', import.meta.url), 'utf8');

const order = (bench: TestBench, lamps: 'amber' | 'dark') =>
  bench.driver.flash('n1', {
    incarnation: 9,
    counter: 1,
    lamps,
    untilMs: bench.clock.now() + 60_000,
  });

const DISTURBANCES: [string, (bench: TestBench) => unknown][] = [
  ['a flash order', (bench) => order(bench, 'amber')],
  ['a dark order', (bench) => order(bench, 'dark')],
  ['a latch by a technician', ({ driver }) => driver.latchAfterGreens('road works')],
  ['a stop of the driver', ({ driver }) => driver.stop(() => {})],
  ['a crash of the node', (bench) => bench.crashNode()],
];

test.each(
  (['coordinated', 'fixed', 'actuated'] as const).flatMap((control) =>
    DISTURBANCES.map(([name, disturb]) => [name, control, disturb] as const),
  ),
)(
  'opposite approaches end their greens together at %s, under %s control',
  (_, control, disturb) => {
    const [imported] = withDefaults(importNode(text, '7').district).intersections;
    if (!imported) throw new Error('nothing was imported');
    const bench = new TestBench({ ...imported, node: 'n1', control }, () => 0);
    const sides = imported.groups.map(({ id }) => id).filter((id) => /^[NS]-sr?l$/.test(id));
    expect(sides).toHaveLength(2);
    const isGreen = () => sides.every((id) => bench.driver.lamps()[id] === 'green');
    bench.startNode();
    bench.connect();
    for (let ms = 0; ms < 200_000 && !isGreen(); ms += 500) bench.clock.run(ms);
    const from = bench.changes.length;
    disturb(bench);
    bench.clock.run(bench.clock.now() + 60_000);
    const [first, second] = sides.map(
      (id) => bench.changes.slice(from).find(({ lamps }) => lamps[id] === 'amber')?.atMs,
    );
    expect(first).toBeDefined();
    expect(first).toBe(second);
  },
);
