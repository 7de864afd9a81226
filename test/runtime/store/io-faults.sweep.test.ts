/** Injects every fault that the opening of a store can meet. */
import { expect, test } from 'vitest';
import { temporaryFolder } from '../../cabinet/quick-district.ts';
import { FaultBench, listFailures, SCENARIOS } from './io-faults.ts';
import { canTrace } from './traced-opener.ts';

const EFFECTS = ['EIO', 'ENOSPC', 'KILL'];

test
  .runIf(canTrace)
  .each(SCENARIOS.flatMap((one) => EFFECTS.map((effect) => [one, effect] as const)))(
  'a %s store loses nothing to %s in any call of three successive starts',
  async (scenario, effect) => {
    const bench = new FaultBench(temporaryFolder(), scenario);
    const faults = (await bench.prepare()).filter((fault) => fault.effect.endsWith(effect));
    expect(faults.length).toBeGreaterThan(50);
    expect(await listFailures(bench, faults)).toEqual([]);
  },
  3_600_000,
);
