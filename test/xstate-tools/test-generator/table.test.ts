/** Tests the replay of all tables of a machine. */
import { expect, test } from 'vitest';
import { createMachine } from 'xstate';
import { generatePaths } from '../../../xstate-tools/test-generator/generate.ts';
import { createReplay } from '../../../xstate-tools/test-generator/table.ts';

test('the tables of a deep machine are replayed in a number of steps that is linear in its depth', () => {
  const depth = 100;
  let steps = 0;
  const guard = () => {
    steps += 1;
    return true;
  };
  const states = Array.from({ length: depth }, (_, k) => [
    `s${k}`,
    { on: { [k % 3 === 0 ? 'LEFT' : 'RIGHT']: { guard, target: `s${(k + 1) % depth}` } } },
  ]);
  const machine = createMachine({ initial: 's0', states: Object.fromEntries(states) });
  const { words, situations } = generatePaths('ring', machine, {
    starts: { 'a ring': undefined },
  }).suite;
  expect(situations).toHaveLength(depth);
  steps = 0;
  expect(situations.map(createReplay(machine, words))).toEqual(
    situations.map(({ table }) => table),
  );
  // A replay of each path from the start takes 5,050 steps.
  expect(steps).toBeLessThan(12 * depth);
});
