/** Injects the faults that the opening of a store can meet: a sample, or all at full size. */
import { describe, expect, test } from 'vitest';
import { createRandom } from '../../../simulation/district/random.ts';
import { temporaryFolder } from '../../cabinet/quick-district.ts';
import { sized } from '../../size.ts';
import { FaultBench, listFailures, SCENARIOS } from './io-faults.ts';
import { canTrace } from './traced-opener.ts';

const SAMPLE_SIZE = sized(20, Infinity);

describe.runIf(canTrace).shuffle('with strace', () => {
  test.each(SCENARIOS)(
    'a %s store loses nothing to a fault in three successive starts',
    async (scenario) => {
      const bench = new FaultBench(temporaryFolder(), scenario);
      const faults = await bench.prepare();
      // LevelDB takes a failed read of its log for the log's end.
      const reads = faults.filter(
        ({ call, effect }) => scenario === 'used' && call === 'read' && effect.endsWith('EIO'),
      );
      const sample = createRandom(1, scenario).shuffle(faults).slice(0, SAMPLE_SIZE);
      expect(faults.length).toBeGreaterThan(150);
      expect(await listFailures(bench, [...new Set([...reads, ...sample])])).toEqual([]);
    },
    3_600_000,
  );
});
