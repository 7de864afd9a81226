/**
 * Removes one timing rule at a time from the stage controller, and shows that the real lamp driver
 * rejects the resulting sequences before the lamps show anything unsafe.
 */
import { expect, test } from 'vitest';
import type * as Phases from '../../machines/signals/signal-control/phases.ts';
import { createRandom } from '../../simulation/district/random.ts';
import { startLateBench } from '../machines/late-bench.ts';
import {
  type Copy,
  copyOf,
  original,
  type Sabotage,
} from '../simulation/model-checker/sabotaged-copy.ts';
import { timedCrossing } from './timing-cases.ts';

/**
 * Uses every rule. The change from `main` to `south` ends the permissive turn, so the oncoming
 * green must end too, and returns after its minimum red.
 */
const INTERSECTION = timedCrossing(
  {
    control: 'fixed',
    opposing: [['left', 'south']],
    intergreensS: { east: { north: 9 } },
    stages: [
      { id: 'main', green: ['north', 'south', 'walk'], permissive: ['left'] },
      { id: 'south', green: ['south'] },
      { id: 'side', green: ['east'] },
    ],
  },
  { south: { minRedS: 4 }, east: { flashingGreenS: 3 }, walk: { leadingIntervalS: 3 } },
);
const RUN_MS = 240_000;

const run = async ({ load }: Copy) => {
  const { phasesMachine } = (await load(
    'machines/signals/signal-control/phases.ts',
  )) as typeof Phases;
  const bench = startLateBench(INTERSECTION, createRandom(1, 'timers').next, {
    controller: phasesMachine,
  });
  bench.connect();
  bench.advance(RUN_MS);
  expect(bench.checker.verdict().unsafe).toEqual([]);
  expect(bench.driver.status().mode).not.toBe('latched');
  return bench;
};

const edit = (file: string, replace: string, by: string): Sabotage => ({
  file: `machines/signals/intersection-model/${file}.ts`,
  replace,
  by,
});

test('the lamp driver accepts every sequence of the real controller', async () => {
  const bench = await run(original);
  expect(bench.refusals).toEqual([]);
  expect(bench.stages.length).toBeGreaterThan(INTERSECTION.stages.length);
});

test.each<[string, Sabotage, RegExp]>([
  [
    'ignores the intergreen matrix',
    edit(
      'transition',
      'ending.intergreensMs.get(starting.id)',
      'ending.intergreensMs.has(starting.id) ? 5_000 : undefined',
    ),
    /^north: .* violates the intergreen of 9000 ms after east/,
  ],
  [
    'ignores the minimum red',
    edit('transition', 'ending.restartMs', 'starting.amberMs + 1_000'),
    /^south: red .* is shorter than the minimum of 4000 ms/,
  ],
  [
    'ignores the leading interval',
    edit('transition', 'walkMs + leadingIntervalS * 1000', 'walkMs'),
    /^left: .* violates the leading interval/,
  ],
  [
    'ignores yellow traps',
    edit(
      'transition',
      'findEndingGroups(intersection, times, wanted, options)',
      'findEndingGroups({ ...intersection, opposing: [] }, times, wanted, options)',
    ),
    /^left: yellow trap/,
  ],
  [
    'omits flashing green',
    edit('timelines', 'untilMs - timing.flashingMs', 'untilMs'),
    /^east: .* ends without flashing green/,
  ],
])('the lamp driver stops a controller that %s', async (_, sabotage, reason) => {
  const copy = copyOf(sabotage);
  expect((await run(copy)).refusals[0]).toMatch(reason);
});
