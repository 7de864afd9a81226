/** What a replicated actor promises about its events, its state and its cluster. */
import { describe, expect, expectTypeOf, test } from 'vitest';
import { assign, createActor, createMachine, sendParent, sendTo, setup } from 'xstate';
import { RECEIPTS_MAX } from '../../../protocol/cluster/replicated-actor.ts';
import { commit, readCurrent, replicate } from '../../../runtime/replicated-actor/replicate.ts';
import { IDS, SimulatedReplicas, startReplicas } from './simulated-replicas.ts';

const UNSTORABLE = { date: new Date(0), nan: Number.NaN, hole: [undefined], map: new Map() };

const list = setup({
  types: {} as {
    context: { items: unknown[] };
    events:
      | { type: 'add'; item: unknown }
      | { type: 'make'; name: keyof typeof UNSTORABLE }
      | { type: 'draw' | 'throw' | 'mutate' | 'close' };
  },
}).createMachine({
  id: 'list',
  context: { items: [] },
  initial: 'open',
  output: ({ context }) => context.items.length,
  states: {
    open: {
      on: {
        add: { actions: assign({ items: ({ context, event }) => [...context.items, event.item] }) },
        make: { actions: assign({ items: ({ event }) => [UNSTORABLE[event.name]] }) },
        draw: { actions: assign({ items: () => [Math.random()] }) },
        mutate: { guard: ({ context }) => context.items.push(0) > 0 },
        throw: {
          guard: () => {
            throw new Error('not today');
          },
        },
        close: 'closed',
      },
    },
    closed: { type: 'final' },
  },
});
const add = (item: unknown) => ({ type: 'add' as const, item });
const listItems = ({ all }: SimulatedReplicas<typeof list>) =>
  all.map(({ actor }) => actor.getSnapshot().context.items);
const failure = (outcome: string, text: string) => ({
  outcome,
  message: expect.stringContaining(text),
});

describe('an event', () => {
  test('and the snapshot keep the types of the machine', async () => {
    const { cluster, follower } = await startReplicas(list);
    const snapshot = await cluster.await(commit(follower.actor, add(1)));
    expectTypeOf(snapshot.context).toEqualTypeOf<{ items: unknown[] }>();
    expectTypeOf(snapshot.value).toEqualTypeOf<'open' | 'closed'>();
    expectTypeOf<{ type: 'other' }>().not.toExtend<Parameters<typeof follower.actor.send>[0]>();
    expect([snapshot.matches('open'), snapshot.can({ type: 'close' })]).toEqual([true, true]);
  });

  test('of each member is applied in order, and a burst shares few entries', async () => {
    const { cluster, leader, follower } = await startReplicas(list);
    const numbers = Array.from({ length: 600 }, (_, k) => k);
    for (const k of numbers) follower.actor.send(add(k));
    await cluster.await(readCurrent(follower.actor));
    expect(listItems(cluster)).toContainEqual(numbers);
    expect(leader.actor.getSnapshot().replication.revision).toBeLessThan(6);
  });

  test('advances the commit index of the electorate, but does not reach the lease', async () => {
    const { cluster, leader } = await startReplicas(list);
    const node = cluster.nodes.get(leader.id);
    const readIndices = () => [
      node?.getSnapshot('electorate')?.context.commit ?? 0,
      node?.getSnapshot('lease')?.context.commit.index,
    ];
    const [electorate = 0, lease] = readIndices();
    await cluster.await(commit(leader.actor, add(1)));
    expect(readIndices()).toEqual([electorate + 1, lease]);
  });

  test('has one result on all members, although the machine is not deterministic', async () => {
    const { cluster, follower } = await startReplicas(list);
    const { context } = await cluster.await(commit(follower.actor, { type: 'draw' }));
    await cluster.run(100);
    expect(listItems(cluster)).toEqual(IDS.map(() => context.items));
  });

  test('waits for the cluster, and survives a crash of all members', async () => {
    const cluster = new SimulatedReplicas(list);
    const [early] = IDS.map((id) => commit(cluster.start(id).actor, add(id)));
    await cluster.await(early ?? Promise.reject());
    for (const member of cluster.all) cluster.crash(member);
    const reads = IDS.map((id) => readCurrent(cluster.start(id).actor));
    for (const { context } of await cluster.await(Promise.all(reads)))
      expect(context.items.filter((item) => item === 'a')).toEqual(['a']);
  });

  test('whose commit times out is unknown, and is applied once when the majority returns', async () => {
    const { cluster, leader } = await startReplicas(list);
    cluster.isolate(leader);
    const read = readCurrent(leader.actor);
    const written = commit(leader.actor, add(1), { timeoutMs: 3_000 });
    await expect(cluster.await(written)).rejects.toMatchObject(failure('unknown', '3000 ms'));
    await expect(cluster.await(read)).rejects.toMatchObject({ outcome: 'unknown' });
    cluster.network.heal();
    expect((await cluster.await(readCurrent(leader.actor))).context.items).toEqual([1]);
  });

  test('that is sent again after its commit is applied once', async () => {
    const { cluster, leader, follower, other } = await startReplicas(list);
    for (const { host } of [leader, other]) cluster.network.cut(host, follower.host);
    let copies = 0;
    cluster.nodes.get(leader.id)?.watch(({ type }: { type: string }) => {
      if (type === 'replica.forward') copies += 1;
    });
    const written = commit(follower.actor, add(1));
    expect(await cluster.run(2_000, () => copies === 2)).toBe(true);
    cluster.network.heal();
    await cluster.await(written);
    expect((await cluster.await(readCurrent(leader.actor))).context.items).toEqual([1]);
  });

  test('whose receipt was dropped is unknown, and is not applied again', async () => {
    const { cluster, leader, follower, other } = await startReplicas(list);
    // The event reaches the leader, but its receipt does not return.
    for (const { host } of [leader, other]) cluster.network.cut(host, follower.host);
    const outcome = commit(follower.actor, add(1), { timeoutMs: Number.POSITIVE_INFINITY });
    outcome.catch(() => {});
    await cluster.run(100);
    cluster.isolate(follower);
    for (let k = 0; k < RECEIPTS_MAX; k += 1) {
      const batch = { session: `s${k}`, first: 1, since: 2, events: [''] };
      cluster.nodes.get(other.id)?.send({ type: 'replica.forward', batch }, leader.id);
    }
    // The log is compacted, so the follower gets only the latest state.
    for (let k = 0; k < 260; k += 1) await cluster.await(readCurrent(other.actor));
    cluster.network.heal();
    await expect(cluster.await(outcome)).rejects.toMatchObject(failure('unknown', 'cut off'));
    expect((await cluster.await(commit(follower.actor, add(2)))).context.items).toEqual([1, 2]);
  });

  test.each([
    [{ type: 'throw' }, 'not today'],
    [{ type: 'mutate' }, 'not extensible'],
    [{ type: 'make', name: 'date' }, 'context.items[0] is an instance of Date'],
    [{ type: 'make', name: 'nan' }, 'context.items[0] is NaN'],
    [{ type: 'make', name: 'hole' }, 'context.items[0][0] is undefined'],
    [add('é'.repeat(30_000)), 'bytes as JSON, but the limit is 110000'],
  ] as const)('is rejected without harming its neighbours: %#', async (event, text) => {
    const { cluster, follower } = await startReplicas(list);
    const first = '"'.repeat(30_000);
    const sent = [add(first), event, add(2)].map((one) => commit(follower.actor, one));
    const [, rejected, last] = await cluster.await(Promise.allSettled(sent));
    expect(rejected).toMatchObject({ reason: failure('rejected', text) });
    expect(last).toMatchObject({ value: { context: { items: [first, 2] } } });
  });

  test('gets its own reason, however many are rejected beside the largest state', async () => {
    const { cluster, follower } = await startReplicas(list);
    const events = [add('"'.repeat(54_800)), ...Array(600).fill(add('x'.repeat(500))), add(1)];
    const outcomes = await cluster.await(
      Promise.allSettled(events.map((event) => commit(follower.actor, event))),
    );
    const rejected = outcomes.filter((one) => 'reason' in one && one.reason.outcome === 'rejected');
    expect([rejected.length, outcomes.at(-1)?.status]).toEqual([600, 'fulfilled']);
  });

  const circular: unknown[] = [];
  circular.push(circular);
  test.each([
    [UNSTORABLE.map, 'event.item is an instance of Map'],
    [{ run: () => {} }, 'event.item.run is a function'],
    [1n, 'event.item is a bigint'],
    [circular, 'event.item[0][0] is circular'],
    ['x'.repeat(110_000), 'the event has 110024 bytes as JSON, but the limit is 110000'],
  ])('is refused at once, also without a leader: %#', async (item, text) => {
    const { actor, warnings } = new SimulatedReplicas(list).start('a');
    await expect(commit(actor, add(item))).rejects.toMatchObject(failure('refused', text));
    actor.send(add(item));
    expect(warnings).toEqual([expect.stringContaining(text)]);
  });

  test('is refused if the queue is full, or if the actor stops before it was sent', async () => {
    const { actor, warnings } = new SimulatedReplicas(list).start('a');
    const first = commit(actor, add(0));
    for (let k = 1; k <= 10_000; k += 1) actor.send(add(k));
    expect(warnings).toEqual([expect.stringContaining('the queue is full, at 10000 events')]);
    actor.stop();
    await expect(first).rejects.toMatchObject(failure('refused', 'the actor has stopped'));
  });

  test('that leads to a final state completes every member, with the output', async () => {
    const { cluster, follower } = await startReplicas(list);
    const sent = [add(1), { type: 'close' as const }, add(2)];
    const outcomes = Promise.allSettled(sent.map((event) => commit(follower.actor, event)));
    expect(await cluster.await(outcomes)).toMatchObject([
      { status: 'fulfilled' },
      { status: 'fulfilled' },
      { reason: failure('rejected', 'final state') },
    ]);
    await cluster.run(1_000);
    for (const { actor } of cluster.all)
      expect(actor.getSnapshot()).toMatchObject({ status: 'done', output: 1 });
  });
});

test('a parent invokes the actor, exchanges events with it, and can be persisted', async () => {
  const echo = createMachine({ on: { ping: { actions: sendParent({ type: 'pong' }) } } });
  const cluster = Object.assign(new SimulatedReplicas(echo), { expect: 1 });
  const { logic, input, clock } = cluster.prepare('a');
  const parent = setup({ actors: { logic } }).createMachine({
    invoke: { id: 'echo', src: 'logic', input },
    initial: 'waiting',
    on: { ask: { actions: sendTo('echo', { type: 'ping' }) } },
    states: { waiting: { on: { pong: 'answered' } }, answered: {} },
  });
  const snapshot = createActor(parent).getPersistedSnapshot();
  const actor = createActor(parent, { snapshot, clock }).start();
  actor.send({ type: 'ask' });
  expect(await cluster.run(10_000, () => actor.getSnapshot().matches('answered'))).toBe(true);
});

describe('the cluster', () => {
  test.each([
    [{ data: '', expect: 3 }, 'data'],
    [{ data: 'data/a', expect: Number.NaN }, 'expect'],
  ])('needs a store and the number of members: %o', (options, name) => {
    const actor = createActor(replicate(list), { input: { cluster: 'c', id: 'a', ...options } });
    expect(actor.getSnapshot().error).toMatchObject({ problems: [{ path: [name] }] });
  });

  test('does not start afresh while one store survives, and says why it waits', async () => {
    const { cluster, leader } = await startReplicas(list);
    await cluster.await(commit(leader.actor, add(1)));
    for (const member of cluster.all) cluster.crash(member);
    const emptied = IDS.slice(1).map((id) => cluster.disks.delete(id) && cluster.start(id));
    await cluster.run(150_000);
    expect(emptied).toMatchObject(
      emptied.map(() => ({ warnings: [expect.stringContaining('only once all 3 members run')] })),
    );
    const { warnings } = cluster.start('a');
    await cluster.run(90_000);
    expect(cluster.all.map(({ actor }) => actor.getSnapshot().replication.revision)).toEqual([
      0, 0, 0,
    ]);
    expect(warnings).toContainEqual(expect.stringContaining('Empty no directory'));
  });

  test('of one member does not start afresh after its store was corrupt', async () => {
    const cluster = Object.assign(new SimulatedReplicas(list), { expect: 1 });
    const member = cluster.start('a');
    await cluster.await(commit(member.actor, add(1)));
    cluster.crash(member);
    cluster.disks.get('a')?.settle({ wipe: true, cause: 'damagedStore' });
    const { actor, warnings } = cluster.start('a');
    await cluster.run(60_000);
    expect(actor.getSnapshot().replication.revision).toBe(0);
    expect(warnings).toContainEqual(expect.stringContaining('none has lost a store'));
  });

  test('stops instead of merging with another, and both keep their state', async () => {
    const cluster = Object.assign(new SimulatedReplicas(list), { expect: 1 });
    const members = [cluster.start('a'), cluster.start('b')];
    cluster.isolate(...members.slice(1));
    for (const { id, actor } of members) await cluster.await(commit(actor, add(id)));
    cluster.network.heal();
    await cluster.run(20_000);
    expect(members.flatMap(({ errors }) => errors.map(String))).toEqual([
      expect.stringContaining('has met a second cluster of its name'),
    ]);
    for (const member of members) cluster.crash(member);
    for (const { id } of members) {
      const alone = cluster.start(id);
      expect((await cluster.await(readCurrent(alone.actor))).context.items).toEqual([id]);
      cluster.crash(alone);
    }
  });
});
