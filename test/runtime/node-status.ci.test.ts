/** Tests the status from which `greenwave metrics` takes a node's leader and its alarms. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { RECENT_ALARM_MS } from '../../protocol/host-status.ts';
import { NodeStatusCollector } from '../../runtime/district/node-status.ts';
import { FaultyDistrict } from '../actors/faulty-district.ts';

const startDistrict = async () => {
  const town = new FaultyDistrict(3);
  await town.start('n1', 'n2', 'n3');
  await town.advance(15_000);
  const read = (id: string) =>
    new NodeStatusCollector().of(town.node(id), undefined, town.clock.now());
  return { town, read };
};

test.each(['n1', 'n2'])('%s reports no leader once it is the only running voter', async (id) => {
  const { town, read } = await startDistrict();
  expect(read(id).leader).toBe('n1');
  town.kill(...['n1', 'n2', 'n3'].filter((other) => other !== id));
  await town.advance(10_000);
  expect(read(id).leader).toBeUndefined();
});

test('an alarm is reported for two minutes after its end', async () => {
  const { town, read } = await startDistrict();
  const { alarms } = town.node('n1');
  town.kill('n3');
  await town.advance(5_000);
  await town.start('n3');
  await town.advance(5_000);
  const endMs = alarms.ended().find(({ alarm }) => alarm === 'nodeLost')?.untilMs ?? Number.NaN;
  const now = vi.spyOn(Date, 'now').mockReturnValue(endMs + RECENT_ALARM_MS - 1);
  onTestFinished(() => now.mockRestore());
  expect(read('n1').endedAlarms).toMatchObject([{ alarm: 'nodeLost', about: 'n3' }]);
  now.mockReturnValue(endMs + RECENT_ALARM_MS);
  expect(read('n1').endedAlarms).toEqual([]);
});
