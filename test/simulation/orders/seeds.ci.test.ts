/**
 * Runs seeded simulations with heavy faults in which operators issue overrides: flash,
 * dark lamps and held stages. Commands time out, nodes stop and clocks go wrong.
 */
import { expect, test } from 'vitest';
import { simulate } from '../../../simulation/scenarios/run-seed.ts';
import { sampled } from '../../size.ts';

test.each(sampled(2, [true, false]))(
  'random operator overrides violate no invariant (shared intersections: %s)',
  async (shared) => {
    const shown = new Set<string>();
    const occurred = new Set<string>();
    for (const seed of [1, 2, 3, 4]) {
      const run = { seed, nodes: 6, durationMs: 360_000, faults: 'heavy' as const, orders: true };
      const outcome = await simulate({
        ...run,
        shared,
        journal: (line) => {
          if (line.kind !== 'lamps' || !line.byOrder) return;
          for (const lamp of Object.values(line.lamps)) shown.add(lamp);
        },
      });
      const reproCommand = `greenwave simulate --seed ${seed} --nodes 6 --minutes 6 --faults heavy --orders`;
      expect(outcome.violations, `${reproCommand}${shared ? ' --shared' : ''}`).toEqual([]);
      for (const [name, count] of Object.entries(outcome.orders ?? {}))
        if (count > 0) occurred.add(name);
    }
    expect([...occurred].sort()).toEqual(['committed', 'expired', 'refused', 'unknown']);
    expect([...shown]).toEqual(expect.arrayContaining(['flashingRed', 'dark']));
  },
);
