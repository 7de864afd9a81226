/** Tests that a seed determines a whole simulation. */
import { createHash } from 'node:crypto';
import { expect, test } from 'vitest';
import { simulate } from '../../../simulation/scenarios/run-seed.ts';

test('the same seed produces a byte-identical journal, and another seed produces a different one', async () => {
  const digest = async (seed: number) => {
    const hash = createHash('sha256');
    let lines = 0;
    await simulate({
      seed,
      nodes: 4,
      durationMs: 40_000,
      faults: 'heavy',
      journal: (line) => {
        lines += 1;
        hash.update(`${JSON.stringify(line)}\n`);
      },
    });
    return `${lines} ${hash.digest('hex')}`;
  };
  const once = await digest(11);
  expect(await digest(11)).toBe(once);
  expect(await digest(12)).not.toBe(once);
});
