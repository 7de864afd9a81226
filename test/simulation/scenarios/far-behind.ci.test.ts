/** The golden journal of a follower that needs a snapshot, which takes hundreds of commands. */
import { expect, test } from 'vitest';
import { highestCommitIndex } from '../../../simulation/scenarios/convergence.ts';
import { expectSettled, replicaOf, startFiveNodes } from './five-nodes.ts';

test('a follower that is far behind receives a snapshot and the tail of the log', async () => {
  const { city, golden, others } = await startFiveNodes(25, 50);
  const late = others.at(-1) as string;
  city.kill(late);
  const behind = highestCommitIndex(city);
  await city.run(28_000);
  expect(highestCommitIndex(city)).toBeGreaterThan(behind + 300);
  city.restart(late);
  await expectSettled(city, 38_000);
  expect(replicaOf(city, late).base.index).toBeGreaterThan(behind);
  golden.expectGolden('far-behind', 'A follower misses more than the log still holds');
});
