/** When and where the effects, invoked actors and timers of a replicated machine run. */
import { describe, expect, test } from 'vitest';
import {
  type AnyStateMachine,
  assign,
  cancel,
  createActor,
  createMachine,
  emit,
  fromCallback,
  fromPromise,
  raise,
  sendTo,
  setup,
  spawnChild,
} from 'xstate';
import {
  type FencingToken,
  getFencingToken,
} from '../../../runtime/replicated-actor/fencing-token.ts';
import {
  type Migrate,
  restoreActor,
  type StoredState,
} from '../../../runtime/replicated-actor/migration.ts';
import { commit, readCurrent } from '../../../runtime/replicated-actor/replicate.ts';
import { IDS, type SimulatedReplicas, startReplicas } from './simulated-replicas.ts';

const GO = { type: 'go' };

const restartAll = async (cluster: SimulatedReplicas<AnyStateMachine>) => {
  for (const member of cluster.all) cluster.crash(member);
  for (const id of IDS) cluster.start(id);
  return cluster.awaitLeader();
};

describe('an effect', () => {
  test('runs once, after its commit, with a token that grows across a restart of all', async () => {
    const tokens: FencingToken[] = [];
    const machine = createMachine({
      on: { go: { actions: ({ self }) => tokens.push(getFencingToken(self)) } },
    });
    const { cluster, leader } = await startReplicas<AnyStateMachine>(machine);
    cluster.isolate(leader);
    leader.actor.send(GO);
    await cluster.run(5_000);
    expect(tokens).toEqual([]);
    cluster.network.heal();
    await cluster.await(readCurrent(leader.actor));
    await cluster.await(commit((await restartAll(cluster)).leader.actor, GO));
    const [before, after, ...more] = tokens;
    expect([after?.cluster, more]).toEqual([before?.cluster, []]);
    expect(after?.term).toBeGreaterThan(before?.term ?? Number.POSITIVE_INFINITY);
  });

  test('that throws is reported, and the event and the other effects stand', async () => {
    const fail = () => {
      throw new Error('no paper');
    };
    const actions = [fail, async () => fail(), emit({ type: 'went' }), assign({ hasGone: true })];
    const { cluster, leader, follower } = await startReplicas(
      createMachine({ context: {}, on: { go: { actions } } }),
    );
    const emitters: string[] = [];
    for (const { id, actor } of cluster.all) actor.on('went', () => emitters.push(id));
    expect((await cluster.await(commit(follower.actor, GO))).context).toEqual({ hasGone: true });
    expect(emitters).toEqual([leader.id]);
    expect(leader.warnings).toEqual(Array(2).fill(expect.stringContaining('commit: no paper')));
  });
});

describe('an invoked actor', () => {
  const createWorker = () => {
    const log: string[] = [];
    const replies: (() => void)[] = [];
    const worker = fromCallback<{ type: string }, number>(({ input, self, sendBack, receive }) => {
      log.push(`start ${input} in term ${getFencingToken(self).term}`);
      replies.push(() => sendBack({ type: 'finished' }));
      receive(({ type }) => log.push(type));
      return () => log.push(`stop ${input}`);
    });
    const machine = setup({ actors: { worker } }).createMachine({
      initial: 'idle',
      on: { go: '.working', poke: { actions: sendTo('w', { type: 'poked' }) } },
      states: {
        idle: {},
        working: {
          invoke: { id: 'w', src: 'worker', input: ({ event }) => event['job'] },
          on: { finished: 'idle' },
        },
      },
    });
    return { log, replies, machine };
  };

  test('runs on the leader only, and the next leader restarts it from its input', async () => {
    const { log, replies, machine } = createWorker();
    const { cluster, leader, follower, other } = await startReplicas(machine);
    await cluster.await(commit(follower.actor, { type: 'go', job: 7 }));
    cluster.isolate(leader);
    await cluster.awaitLeader([follower, other]);
    await cluster.run(5_000);
    await cluster.await(commit(follower.actor, { type: 'poke' }));
    replies[0]?.();
    expect((await cluster.await(readCurrent(other.actor))).value).toBe('working');
    replies[1]?.();
    expect((await cluster.await(readCurrent(other.actor))).value).toBe('idle');
    expect(log.toSorted()).toEqual([
      'poked',
      'start 7 in term 1',
      'start 7 in term 2',
      'stop 7',
      'stop 7',
    ]);
  });

  test('is ignored once an event that is not yet committed has replaced it', async () => {
    const { log, replies, machine } = createWorker();
    const { cluster, leader } = await startReplicas(machine);
    await cluster.await(commit(leader.actor, { type: 'go', job: 1 }));
    const replaced = commit(leader.actor, { type: 'go', job: 2 });
    await cluster.run(0);
    replies[0]?.();
    await cluster.await(replaced);
    await cluster.run(100);
    expect(leader.actor.getSnapshot().value).toBe('working');
    expect(log).toEqual(['start 1 in term 1', 'stop 1', 'start 2 in term 1']);
  });

  test('commits its output or error, and is not restarted once it has ended', async () => {
    let starts = 0;
    const machine = createMachine({
      context: {},
      invoke: [
        {
          src: fromPromise(async () => ++starts),
          onDone: { actions: assign({ output: ({ event }) => event.output }) },
        },
        {
          src: fromPromise(() => Promise.reject(new Error('handled'))),
          onError: { actions: assign({ error: ({ event }) => String(event.error) }) },
        },
      ],
    });
    const { cluster, leader } = await startReplicas<AnyStateMachine>(machine);
    expect(leader.warnings).toEqual([]);
    const { follower } = await restartAll(cluster);
    expect(follower.actor.getSnapshot().context).toEqual({ output: 1, error: 'Error: handled' });
    expect(starts).toBe(1);
  });

  test('whose cleanup throws is reported', async () => {
    const src = fromCallback(() => () => {
      throw new Error('still open');
    });
    const states = { busy: { invoke: { id: 'file', src }, on: { go: 'idle' } }, idle: {} };
    const { cluster, leader } = await startReplicas(createMachine({ initial: 'busy', states }));
    expect((await cluster.await(commit(leader.actor, GO))).value).toBe('idle');
    await cluster.run(100);
    expect(leader.warnings).toEqual(['the invoked actor file failed: still open']);
  });

  const idle = fromCallback(() => {});
  const outsider = createActor(idle);
  test.each([
    ['add it to `setup({ actors })`', spawnChild(idle)],
    ['add it to `setup({ actors })`', assign(({ spawn }) => ({ id: spawn(idle).id }))],
    ['context.owner is a reference to an actor of another', assign({ owner: () => outsider })],
    ['has no fencing token', assign(({ self }) => getFencingToken(self))],
    ['out of its system with a delay', sendTo(outsider, GO, { delay: 1 })],
  ])('an event is rejected with "%s"', async (text, actions) => {
    const config = { invoke: { id: 'child', src: idle }, on: { go: { actions } } };
    const { cluster, follower } = await startReplicas(createMachine(config as object));
    await expect(cluster.await(commit(follower.actor, GO))).rejects.toThrow(text);
  });
});

describe('a timer', () => {
  const machine = createMachine({
    initial: 'idle',
    on: {
      go: '.waiting',
      remind: { actions: raise(GO, { id: 'reminder', delay: 2 ** 31 + 5_000 }) },
      soon: { actions: raise(GO, { id: 'reminder', delay: 5_000 }) },
      forget: { actions: cancel('reminder') },
    },
    states: { idle: {}, waiting: { after: { 30000: 'due' } }, due: {} },
  });

  test('keeps its deadline across a failover and a restart of all members', async () => {
    const { cluster, leader, follower } = await startReplicas<AnyStateMachine>(machine);
    await cluster.await(commit(follower.actor, GO));
    const startMs = cluster.clock.now();
    await cluster.run(10_000);
    cluster.crash(leader);
    await cluster.run(10_000);
    const { actor } = (await restartAll(cluster)).follower;
    await cluster.run(60_000, () => actor.getSnapshot().value === 'due');
    expect(Math.abs(cluster.clock.now() - startMs - 30_000)).toBeLessThan(100);
  });

  test('that expired without a leader fires by its deadline, before any later event', async () => {
    const log: string[] = [];
    const note = (text: string) => ({ actions: () => log.push(text) });
    const { cluster } = await startReplicas(
      createMachine({
        after: { 40000: note('second') },
        on: { go: note('event') },
        initial: 'open',
        states: { open: { after: { 20000: note('first') } } },
      }),
    );
    for (const member of cluster.all) cluster.crash(member);
    await cluster.run(60_000);
    for (const id of IDS) cluster.start(id).actor.send(GO);
    await cluster.run(60_000, () => log.length === 5);
    expect(log).toEqual(['first', 'second', 'event', 'event', 'event']);
  });

  test('of a delayed `raise` can be cancelled under a later leader', async () => {
    const { cluster, leader, follower } = await startReplicas(machine);
    for (const type of ['remind', 'soon']) await cluster.await(commit(follower.actor, { type }));
    cluster.crash(leader);
    await cluster.await(commit(follower.actor, { type: 'forget' }));
    await cluster.run(10_000);
    expect(follower.actor.getSnapshot().value).toBe('idle');
    await cluster.await(commit(follower.actor, { type: 'soon' }));
    await cluster.run(5_100);
    expect(follower.actor.getSnapshot().value).toBe('waiting');
  });
});

describe('a stored state', () => {
  const first = createMachine({
    context: { count: 1 },
    initial: 'on',
    states: {
      on: {
        initial: 'low',
        on: { off: 'off' },
        states: { low: { on: { go: 'high' } }, high: {}, last: { type: 'history' } },
      },
      off: { on: { go: 'on.last' } },
    },
  });
  let starts = 0;
  const second = createMachine({
    initial: 'new',
    states: {
      new: {},
      renamed: { invoke: { src: fromCallback(() => void starts++) }, after: { 1000: 'later' } },
      later: {},
    },
  });

  test('includes the history', async () => {
    const { cluster, leader } = await startReplicas<AnyStateMachine>(first);
    for (const type of ['go', 'off']) await cluster.await(commit(leader.actor, { type }));
    const { follower } = await restartAll(cluster);
    expect((await cluster.await(commit(follower.actor, GO))).value).toEqual({ on: 'high' });
  });

  test.each([
    ['a missing state', second],
    ['another version', createMachine({ ...first.config, version: '2' } as object)],
  ])('is kept and reported if the machine has %s', async (_, changed) => {
    const { cluster } = await startReplicas<AnyStateMachine>(first);
    for (const member of cluster.all) cluster.crash(member);
    cluster.machine = changed;
    const members = IDS.map((id) => cluster.start(id));
    await cluster.run(20_000);
    for (const { actor, warnings } of members) {
      const { incompatibility = '' } = actor.getSnapshot().replication;
      expect(incompatibility).toMatch(/stored state {"on":"low"}.*kept.*pass `migrate`/s);
      expect(warnings).toEqual([expect.stringContaining(incompatibility)]);
    }
    cluster.machine = first;
    const { leader } = await restartAll(cluster);
    expect(leader.actor.getSnapshot().value).toEqual({ on: 'low' });
  });

  test.each([
    ['returns nothing', () => {}],
    ['omits the context', ({ value }: StoredState) => ({ value })],
    ['is async', async (stored: StoredState) => stored],
  ])('is kept and reported if `migrate` %s', (_, migrate) => {
    const stored = { version: 'old', value: 'off', context: {} };
    expect(() => restoreActor(first, stored, migrate as unknown as Migrate)).toThrow(
      /must return.*kept/,
    );
  });

  test('is migrated, and gets the timers and the invoked actors of its new states', async () => {
    const { cluster } = await startReplicas<AnyStateMachine>(first);
    cluster.machine = second;
    cluster.options = {
      migrate: ({ context }) => ({ value: 'renamed', context: { total: context['count'] } }),
    };
    const { actor } = (await restartAll(cluster)).follower;
    await cluster.run(2_000);
    expect([actor.getSnapshot(), starts]).toMatchObject([
      { value: 'later', context: { total: 1 } },
      1,
    ]);
  });
});
