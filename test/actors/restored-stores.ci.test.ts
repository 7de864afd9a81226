/** Tests districts in which stores were restored from an old copy, which the manual forbids. */
import { expect, test } from 'vitest';
import { COMMITTED, darkOrder, FaultyDistrict } from './faulty-district.ts';

const NODES = ['n1', 'n2', 'n3'];

/** Grows a district from n1, orders x1 dark, and gives n1 the store that it had when alone. */
const restoreSoleVoter = async (count: number) => {
  const town = new FaultyDistrict(count, 1);
  await town.start('n1');
  await town.advance(3_000);
  const image = town.copyStore('n1');
  await town.start(...NODES.slice(1, count));
  await town.advance(6_000);
  expect(await town.submit('n2', darkOrder('x1'))).toMatchObject(COMMITTED);
  town.kill('n1');
  await town.advance(3_000);
  town.install('n1', image);
  town.network.partition([['n1'], ['n2', 'n3']]);
  return town;
};

const expectRepaired = async (town: FaultyDistrict, ids: string[], ordered: string[]) => {
  town.network.partition([]);
  await town.advance(25_000);
  for (const id of ids) {
    expect(town.ordered(id)).toEqual(ordered);
    expect(town.cluster(id)).toBe(town.cluster('n2'));
    expect(town.alarms(id)).toEqual([]);
  }
  expect(await town.submit('n1', { kind: 'timetable.set' })).toMatchObject(COMMITTED);
};

// Each start raises the term of the restored node, up to and beyond that of the majority.
test.each([
  { starts: 1, commands: 0 },
  { starts: 1, commands: 20 },
  { starts: 2, commands: 0 },
  { starts: 4, commands: 0 },
  { starts: 4, commands: 20 },
])(
  'a majority keeps its log from a former sole voter with $starts starts and $commands commands',
  async ({ starts, commands }) => {
    const town = await restoreSoleVoter(3);
    const { log } = town.replica('n2');
    for (let k = 0; k < starts; k += 1) {
      if (k > 0) town.kill('n1');
      await town.start('n1');
      await town.advance(1_000);
    }
    for (let k = 0; k < commands; k += 1) await town.submit('n1', { kind: 'timetable.set' });
    await expectRepaired(town, NODES, ['x1']);
    expect(town.replica('n2').log.entries.slice(0, log.entries.length)).toEqual(log.entries);
  },
);

test('voters that have restarted infer from their voter changes what was committed', async () => {
  const town = await restoreSoleVoter(3);
  town.kill('n2', 'n3');
  for (let k = 0; k < 3; k += 1) {
    if (k > 0) town.kill('n1');
    await town.start('n1');
    await town.advance(1_000);
  }
  town.network.partition([]);
  await town.start('n2');
  await town.advance(3_000);
  expect(JSON.stringify(town.replica('n2').log)).toContain('"dark"');
  await town.start('n3');
  await expectRepaired(town, NODES, ['x1']);
});

test('the learner of two nodes hands its entries to the restored voter', async () => {
  const town = await restoreSoleVoter(2);
  await town.start('n1');
  await expectRepaired(town, ['n1', 'n2'], ['x1']);
});

test('the last good store is kept, and its alarm advises erasing nothing', async () => {
  const town = new FaultyDistrict(3);
  await town.start(...NODES);
  await town.advance(4_000);
  const images = [town.copyStore('n1'), town.copyStore('n2')];
  await town.submit('n3', darkOrder('x3'));
  town.kill('n1', 'n2');
  town.install('n1', images[0]);
  town.install('n2', images[1]);
  town.network.partition([['n1', 'n2'], ['n3']]);
  await town.start('n1', 'n2');
  await town.advance(3_000);
  town.network.partition([]);
  await town.advance(20_000);
  expect(town.ordered('n3')).toEqual(['x3']);
  expect(town.replica('n3').leader).toBeNull();
  expect(town.node('n3').alarms.standing()).toContainEqual(
    expect.objectContaining({
      alarm: 'entriesLost',
      reason: expect.stringMatching(
        /Erase no store.*stop n3 and run `greenwave recover FILE n3 --data DIRECTORY` on its host$/,
      ),
    }),
  );
  expect(await town.submit('n2', darkOrder('x2'))).toMatchObject(COMMITTED);
});
