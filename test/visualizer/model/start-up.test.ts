/** Tests what the page says while a district starts. */
import { expect, test } from 'vitest';
import { describeStartUp } from '../../../visualizer/model/start-up.ts';
import { simulateJournal, viewAt } from '../simulated-journal.ts';

test('the start-up is explained until the first greens, and not again after a restart', async () => {
  const journal = await simulateJournal(3, 16_000, (city) => {
    city.at(14_000, () => city.kill('n3'));
    city.at(15_000, () => city.restart('n3'));
  });
  const describeAt = (ms: number) => describeStartUp(viewAt(journal, ms));
  expect(describeAt(700)).toMatch(/finding each other and will elect.* start-up sequence/);
  expect(describeAt(2500)).toMatch(/have elected n1 .* start-up sequence/);
  const leaderless = viewAt(journal, 2500);
  leaderless.nodes.delete('n1');
  expect(describeStartUp(leaderless)).toMatch(/have lost their leader.* start-up sequence/);
  expect([describeAt(13_000), describeAt(15_100)]).toEqual([undefined, undefined]);
});
