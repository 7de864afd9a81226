/** Runs the counter of `machines/cluster/README.md` on a simulated cluster. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { createMemberChildren } from '../../../machines/member.ts';
import { machinesOf } from '../../../machines/supervisor.ts';
import { startMember } from '../../../runtime/cluster-member/join-cluster.ts';
import { createMemberHost, runMembers } from '../../../simulation/application/simulated-member.ts';
import { createRandom } from '../../../simulation/district/random.ts';
import { Disk } from '../../../simulation/district/simulated-disk.ts';
import { EventLoop, HostClock } from '../../../simulation/district/simulated-host.ts';
import { VirtualClock } from '../../../simulation/district/virtual-clock.ts';
import { MemoryNetwork } from '../../../transport/simulated/memory.ts';
import { counter } from './counter.ts';

const read = (path: string) => readFileSync(new URL(path, import.meta.url), 'utf8');

test('the README shows the counter that is tested', () => {
  const source = read('counter.ts');
  const example = source.slice(source.indexOf('const commands'));
  expect(read('../../../machines/cluster/README.md')).toContain(example);
});

test('a counter survives a failover, and reaches a late member in a snapshot', async () => {
  const clock = new VirtualClock();
  const random = createRandom(1, 'counter');
  const network = new MemoryNetwork({ random: random.next, later: clock.setTimeout });
  const machines = machinesOf(createMemberChildren(counter));
  const run = (ms: number, until = () => false) => runMembers(clock, ms, until);
  const settle = async <T>(promise: Promise<T>): Promise<T> => {
    let isSettled = false;
    void promise.then(() => {
      isSettled = true;
    });
    expect(await run(10_000, () => isSettled)).toBe(true);
    return promise;
  };
  const start = async (id: string) => {
    const loop = new EventLoop(new HostClock(clock, { offsetMs: 0 }));
    const disk = new Disk({ clock, random });
    const transport = network.transport(id);
    const host = createMemberHost({ clock, loop, disk, transport, hasData: true, machines });
    const member = await settle(
      startMember({ cluster: 'counter', id, data: id }, expect.fail, host),
    );
    const replica = () => member.currentNode.getSnapshot('replica')?.context;
    const add = (amount: unknown) =>
      settle(member.currentNode.propose({ kind: 'counter.add', amount }));
    return { id, loop, replica, add };
  };

  const members = [await start('a'), await start('b'), await start('c')];
  expect(
    await run(60_000, () => members.every((one) => one.replica()?.state.voters.length === 3)),
  ).toBe(true);
  await run(1_000);
  const leader = members.find(({ id, replica }) => replica()?.leader === id);
  const [follower, other] = members.filter((one) => one !== leader);
  if (!leader || !follower || !other) throw new Error('no leader');

  expect((await follower.add(5)).problems).toEqual([]);
  expect((await follower.add(-6)).problems).toEqual(['the counter cannot be negative']);
  expect((await follower.add(101)).problems).toEqual(['add at most 100 at a time']);
  expect((await follower.add('1')).problems).toEqual(['amount must be integer']);
  await run(100);

  network.crash(leader.id);
  leader.loop.end();
  await run(3_000);
  expect((await other.add(2)).problems).toEqual([]);
  const late = await start('d');
  await run(5_000);
  for (const { replica } of [follower, other, late])
    expect(replica()?.state).toMatchObject({ count: 7 });
  expect(late.replica()?.base.state).toMatchObject({ count: 7 });
});
