/** Tests that a cluster which cannot commit has an alarm for as long as that lasts. */
import { expect, test } from 'vitest';
import { logKey } from '../../machines/cluster/consensus/log.ts';
import { COMMITTED, darkOrder, FaultyDistrict } from './faulty-district.ts';

const NODES = ['n1', 'n2', 'n3'];

const startTown = async () => {
  const town = new FaultyDistrict(3);
  await town.start(...NODES);
  await town.advance(5_000);
  return town;
};

/** Expects the alarm at every look during half a minute. */
const expectLasting = async (town: FaultyDistrict, id: string, alarm: string) => {
  for (let k = 0; k < 100; k += 1) {
    expect(town.alarms(id)).toContain(alarm);
    await town.advance(300);
  }
};

test('a cluster at rest and a failover raise no alarm about commits', async () => {
  const town = await startTown();
  const { lines } = town.running('n2');
  await town.advance(12_000);
  town.kill('n1');
  await town.advance(12_000);
  const kinds = lines.flatMap((line) =>
    line.kind === 'alarm' && line.standing === 'raised' ? line.alarm : [],
  );
  expect(kinds.sort()).toEqual(['leaderless', 'nodeLost']);
});

test('a node that restarts without a majority raises leaderless', async () => {
  const town = await startTown();
  town.kill(...NODES);
  await town.start('n1');
  await town.advance(11_000);
  await expectLasting(town, 'n1', 'leaderless');
  await town.start('n2');
  await town.advance(3_000);
  expect(town.alarms('n1')).toEqual(['nodeLost']);
});

test('commitsStalled lasts while the disks of a majority hang', async () => {
  const town = await startTown();
  for (const id of ['n2', 'n3']) town.setDiskFault(id, 'frozen');
  await town.submit('n1', darkOrder('x1'), 10_500);
  await expectLasting(town, 'n1', 'commitsStalled');
  for (const id of ['n2', 'n3']) town.setDiskFault(id, undefined);
  await town.advance(5_000);
  expect(await town.submit('n1', darkOrder('x2'))).toMatchObject(COMMITTED);
  expect(NODES.flatMap(town.alarms)).toEqual([]);
});

test('commitsStalled lasts while leaders are elected that cannot replicate their log', async () => {
  const town = await startTown();
  const { commit, term } = town.replica('n1');
  town.kill(...NODES);
  // A faulty leader could append this entry, which every follower rejects.
  const call = { id: 'engine', intersection: 'x1', group: 'a', forS: 20, afterS: -1 };
  const entry = { term, command: { kind: 'preempt.call', ...call } };
  const { id, values } = town.copyStore('n1');
  town.install('n1', { id, values: new Map(values).set(logKey(commit + 1), entry) });
  await town.start('n1', 'n2');
  await town.advance(11_000);
  await expectLasting(town, 'n1', 'commitsStalled');
  expect(town.alarms('n2')).toContain('commitsStalled');
});
