/** Injects a sample of the faults that the opening of a store can meet. The sweep injects all. */
import { expect, test } from 'vitest';
import { createRandom } from '../../../simulation/district/random.ts';
import { temporaryFolder } from '../../cabinet/quick-district.ts';
import { FaultBench, listFailures, SCENARIOS } from './io-faults.ts';
import { canTrace } from './traced-opener.ts';

const SAMPLE_SIZE = 20;

test.runIf(canTrace).each(SCENARIOS)(
  'a %s store loses nothing to a fault in three successive starts',
  async (scenario) => {
    const bench = new FaultBench(temporaryFolder(), scenario);
    const faults = await bench.prepare();
    // LevelDB takes a failed read of its log for the log's end.
    const reads = faults.filter(
      ({ call, effect }) => scenario === 'used' && call === 'read' && effect.endsWith('EIO'),
    );
    const sample = createRandom(1, scenario).shuffle(faults).slice(0, SAMPLE_SIZE);
    expect(sample).toHaveLength(SAMPLE_SIZE);
    expect(await listFailures(bench, [...reads, ...sample])).toEqual([]);
  },
);
