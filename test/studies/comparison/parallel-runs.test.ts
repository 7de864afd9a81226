/** The order, concurrency limit and failure handling of parallel runs. */
import { setImmediate } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { runInParallel } from '../../../studies/comparison/parallel-runs.ts';

describe('runInParallel', () => {
  it('keeps the order of the items and the limit on concurrent runs', async () => {
    let running = 0;
    let peak = 0;
    const results = await runInParallel([5, 1, 3, 1, 2], 2, async (turns) => {
      running += 1;
      peak = Math.max(peak, running);
      for (let k = 0; k < turns; k += 1) await setImmediate();
      running -= 1;
      return turns * 10;
    });
    expect(results).toEqual([50, 10, 30, 10, 20]);
    expect(peak).toBe(2);
  });

  it('waits for the running items after a failure, and starts no others', async () => {
    const finished: string[] = [];
    const runs = runInParallel(['fails', 'slow', 'later'], 2, async (name) => {
      if (name === 'fails') throw new Error('SUMO failed');
      await setImmediate();
      finished.push(name);
    });
    await expect(runs).rejects.toThrow('SUMO failed');
    expect(finished).toEqual(['slow']);
  });
});
