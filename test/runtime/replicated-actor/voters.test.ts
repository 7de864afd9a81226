/** Which members of a replicated actor vote, and what a restored store can do. In virtual time. */
import { describe, expect, test } from 'vitest';
import { assign, createMachine } from 'xstate';
import { commit, readCurrent } from '../../../library/cluster.ts';
import { type Replica, SimulatedReplicas } from './simulated-replicas.ts';

const counter = createMachine({
  context: { count: 0 },
  on: { add: { actions: assign({ count: ({ context }) => context.count + 1 }) } },
});
type Member = Replica<typeof counter>;

const isVoter = ({ actor }: Member) => actor.getSnapshot().replication.isVoter;

const found = async (ids: string, expected = ids.length) => {
  const cluster = Object.assign(new SimulatedReplicas(counter), { expect: expected });
  for (const id of ids) cluster.start(id);
  const roles = await cluster.awaitLeader();
  const memberOf = (id: string) => cluster.running.get(id) as Member;
  const add = async ({ actor }: Member, count = 1) => {
    for (let k = 0; k < count; k += 1) await cluster.await(commit(actor, { type: 'add' }));
  };
  const read = async ({ actor }: Member) => (await cluster.await(readCurrent(actor))).context.count;
  const awaitVoters = async (count: number) =>
    expect(await cluster.run(20_000, () => cluster.all.filter(isVoter).length === count)).toBe(
      true,
    );
  const diskOf = ({ id }: Member) => {
    const disk = cluster.disks.get(id);
    if (!disk) throw new Error(`${id} has no disk`);
    return disk;
  };
  return { cluster, ...roles, memberOf, add, read, awaitVoters, diskOf };
};

describe('three of five members elect a leader', () => {
  test('if two were cut off, and two others fail as they return', async () => {
    const { cluster, leader, memberOf, add, read } = await found('abcde');
    await add(leader);
    cluster.isolate(memberOf('d'), memberOf('e'));
    await cluster.run(8_000);
    for (const id of 'ab') cluster.crash(memberOf(id));
    cluster.network.partition([]);
    expect(await read(memberOf('c'))).toBe(1);
  });

  test('if all have stopped in turn, and the first three return', async () => {
    const { cluster, leader, memberOf, add, read } = await found('abcde');
    await add(leader);
    for (const id of 'edcba') {
      cluster.crash(memberOf(id));
      await cluster.run(5_000);
    }
    for (const id of 'cde') cluster.start(id);
    expect(await read(memberOf('c'))).toBe(1);
  });
});

test.each([2, 1])('one of two members acknowledges nothing (expect: %i)', async (expected) => {
  const { cluster, leader, follower, awaitVoters } = await found('ab', expected);
  await awaitVoters(2);
  cluster.crash(follower);
  const result = cluster.await(commit(leader.actor, { type: 'add' }, { timeoutMs: 5_000 }));
  await expect(result).rejects.toMatchObject({ outcome: 'unknown' });
});

test('a sole voter that expects more members acknowledges nothing until a second one votes', async () => {
  const { cluster, leader, add, read } = await found('a');
  await add(leader);
  cluster.crash(leader);
  cluster.expect = 2;
  const restarted = cluster.start('a');
  const result = cluster.await(commit(restarted.actor, { type: 'add' }, { timeoutMs: 10_000 }));
  await expect(result).rejects.toMatchObject({ outcome: 'unknown' });
  expect(isVoter(restarted)).toBe(false);
  expect(await read(cluster.start('b'))).toBe(2);
});

describe('`isVoter`', () => {
  test('is never true in a snapshot that lacks the state', async () => {
    const { cluster, leader, add, awaitVoters } = await found('abc');
    await add(leader);
    // A restarted member learns of these changes of the voters before it reports a state.
    for (const id of 'de') cluster.start(id);
    await awaitVoters(5);
    const counts = new Set<number>();
    for (const one of [...cluster.all]) {
      cluster.crash(one);
      cluster.start(one.id).actor.subscribe(({ context, replication }) => {
        if (replication.isVoter) counts.add(context.count);
      });
      await awaitVoters(5);
    }
    expect([...counts]).toEqual([1]);
  });

  test.each([
    ['new ids', 'abc', (id: string) => `${id}-new`],
    ['the same ids', 'abc', (id: string) => id],
    ['new ids, among five', 'abcde', (id: string) => `${id}-new`],
  ])('tells when to go on replacing members by empty ones with %s', async (_, ids, rename) => {
    const { cluster, leader, memberOf, add, read } = await found(ids);
    await add(leader);
    let newcomer = leader;
    for (const id of ids) {
      cluster.crash(memberOf(id));
      cluster.disks.delete(id);
      newcomer = cluster.start(rename(id));
      expect(await cluster.run(20_000, () => isVoter(newcomer))).toBe(true);
    }
    expect(await read(newcomer)).toBe(1);
  });

  test('is false on a fourth member, on one that is cut off, and on one that is behind', async () => {
    const { cluster, leader, follower, add, read, awaitVoters } = await found('abc');
    await awaitVoters(3);
    cluster.isolate(follower);
    await add(leader, 30);
    await awaitVoters(2);
    cluster.network.partition([]);
    await awaitVoters(3);
    expect(follower.actor.getSnapshot().context.count).toBe(30);
    const fourth = cluster.start('d');
    await read(fourth);
    await cluster.run(5_000);
    expect(cluster.all.filter((one) => !isVoter(one))).toEqual([fourth]);
  });
});

describe('a restored store', () => {
  /** Loses the second copy of an acknowledged event, and starts the two members that lack it. */
  const restoreBackup = async ({ isRecognised = true, hasNewTerm = false } = {}) => {
    const parts = await found('abc');
    const { cluster, leader, follower, other, add, diskOf } = parts;
    await add(leader);
    await cluster.run(100);
    const behind = hasNewTerm ? leader : other;
    const backups = new Map(cluster.all.map((one) => [one, diskOf(one).copy()]));
    cluster.crash(behind);
    if (hasNewTerm) await cluster.run(3_000);
    const { leader: intact, follower: restored } = await cluster.awaitLeader();
    await add(intact);
    for (const one of cluster.all) cluster.crash(one);
    diskOf(restored).restore(backups.get(restored) ?? diskOf(follower).copy());
    diskOf(restored).isCopy = isRecognised;
    const members = { restored: cluster.start(restored.id), behind: cluster.start(behind.id) };
    return { ...parts, ...members, intact };
  };

  test('forms no majority, says so, and counts again once it has caught up', async () => {
    const { cluster, restored, behind, intact, read, awaitVoters, diskOf } = await restoreBackup();
    await cluster.run(35_000);
    expect(behind.actor.getSnapshot().replication.leader).toBeNull();
    expect(restored.warnings.join()).toContain('a copy or a restored backup');
    const returned = cluster.start(intact.id);
    expect(await read(behind)).toBe(2);
    await awaitVoters(3);
    await cluster.run(100);
    expect(diskOf(restored).isCopy).toBe(false);
    cluster.crash(returned);
    expect(await read(behind)).toBe(2);
  });

  test.each(['a', 'ab', 'abc'])('needs no step if all of %s are restored', async (ids) => {
    const { cluster, leader, add, read, awaitVoters, diskOf } = await found(ids);
    // The backups have different ages, and the most recent one counts.
    const backups = [];
    for (const member of cluster.all) {
      await add(leader);
      await cluster.run(100);
      backups.push({ member, image: diskOf(member).copy() });
    }
    for (const { member, image } of backups) {
      cluster.crash(member);
      diskOf(member).restore(image);
    }
    const members = [...ids].map((id) => cluster.start(id));
    for (const member of members) expect(await read(member)).toBe(ids.length);
    await awaitVoters(ids.length);
  });

  test.each([
    ['other entries', 3, false],
    ['other entries of the same term', 3, true],
    ['a snapshot', 400, false],
  ])(
    'that is not recognised stops the intact member, which gets %s',
    async (_, count, hasNewTerm) => {
      const { cluster, behind, intact, add, diskOf } = await restoreBackup({
        isRecognised: false,
        hasNewTerm,
      });
      await add(behind, count);
      const readLog = () =>
        [...diskOf(intact).copy().content].filter(([key]) => /^(log|base)/.test(key));
      const before = readLog();
      const { errors } = cluster.start(intact.id);
      await cluster.run(10_000, () => errors.length > 0);
      expect(errors.join()).toContain('the log has forked');
      await cluster.run(1_000);
      expect(readLog()).toEqual(before);
    },
  );
});

test('a member that has missed a compacted log accepts the snapshot', async () => {
  const { cluster, leader, follower, add, read } = await found('abc');
  await add(follower);
  cluster.crash(follower);
  await add(leader, 400);
  expect(await read(cluster.start(follower.id))).toBe(401);
});
