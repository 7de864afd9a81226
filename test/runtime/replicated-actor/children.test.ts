/** The children of a replicated machine, and the events that arise inside its system. */
import { describe, expect, test } from 'vitest';
import {
  type AnyActorRef,
  type AnyStateMachine,
  assign,
  createActor,
  createMachine,
  emit,
  enqueueActions,
  fromCallback,
  fromPromise,
  raise,
  sendParent,
  sendTo,
  setup,
  spawnChild,
  stopChild,
} from 'xstate';
import type { BusEvent } from '../../../protocol/cluster/event.ts';
import { getFencingToken } from '../../../runtime/replicated-actor/fencing-token.ts';
import { commit, readCurrent } from '../../../runtime/replicated-actor/replicate.ts';
import { type Replica, SimulatedReplicas, startReplicas } from './simulated-replicas.ts';

const GO = { type: 'go' };

const childOf = ({ actor }: Replica<AnyStateMachine>, id: string): AnyActorRef =>
  actor.getSnapshot().children[id];

/** A single member is enough for what concerns only the leader. */
const startAlone = async (machine: AnyStateMachine) => {
  const cluster = Object.assign(new SimulatedReplicas(machine), { expect: 1 });
  cluster.start('a');
  return { cluster, ...(await cluster.awaitLeader()) };
};

const order = createMachine({
  context: ({ input }) => ({ note: input ?? '', lines: [1] }),
  on: {
    note: { actions: assign({ note: ({ event }) => event['note'] }) },
    throw: { actions: assign(() => JSON.parse('{')) },
  },
  initial: 'open',
  states: { open: { on: { close: 'closed' } }, closed: { type: 'final', entry: emit(GO) } },
  output: ({ context }) => context['note'],
});

const shop = setup({ actors: { order } }).createMachine({
  context: { notes: 0 },
  on: {
    create: {
      actions: enqueueActions(({ enqueue, event }) => {
        for (const id of event['ids']) enqueue.spawnChild('order', { id, input: event['note'] });
      }),
    },
    anonymous: { actions: spawnChild('order') },
    tell: {
      actions: enqueueActions(({ enqueue, event, self, context }) => {
        enqueue.assign({ notes: context['notes'] + 1 });
        for (const id of Object.keys(self.getSnapshot().children))
          enqueue.sendTo(id, event['event']);
      }),
    },
    'xstate.done.actor.*': { actions: stopChild(({ event }) => event['actorId']) },
  },
}) as AnyStateMachine;

const createOrders = (count: number, note = '') => ({
  type: 'create',
  ids: Array.from({ length: count }, (_, k) => `o${k}`),
  note,
});

describe('a child', () => {
  test('can be read, sent to and subscribed to on every member, until its end', async () => {
    const { cluster, leader, follower } = await startReplicas(shop);
    await cluster.await(commit(follower.actor, createOrders(2)));
    const ref = childOf(follower, 'o1');
    const { lines } = ref.getSnapshot().context;
    const seen: unknown[] = [];
    ref.subscribe({ next: ({ value }) => seen.push(value), complete: () => seen.push('complete') });
    childOf(leader, 'o1').on('go', () => seen.push('emitted'));
    // Data cannot pose as a reference.
    const note = { $actor: [0, 'root'], $$error: {} };
    ref.send({ type: 'note', note });
    const { context } = await cluster.await(readCurrent(ref));
    expect([context.note, context.lines === lines]).toEqual([note, true]);
    const last = await cluster.await(commit(ref, { type: 'close' }));
    expect(last).toMatchObject({ status: 'done', output: note });
    expect([...new Set(seen)]).toEqual(['open', 'emitted', 'closed', 'complete']);
    expect(Object.keys(follower.actor.getSnapshot().children)).toEqual(['o0']);
    await expect(cluster.await(commit(ref, GO))).rejects.toThrow('rejected: the actor has stopped');
  });

  test.each([
    ['goes on', {}, 0],
    ['ends', { type: 'final' }, 0],
    ['ends after slow actions', { type: 'final' }, 60],
  ])('that %s emits before its subscribers run, as in plain XState', async (_, last, slowMs) => {
    let busyMs = 0;
    const work = () => {
      busyMs += slowMs;
    };
    const states = { a: { on: { go: 'b' } }, b: { ...last, entry: [work, emit(GO)] } };
    const src = createMachine({ initial: 'a', states } as object);
    const machine: AnyStateMachine = createMachine({ invoke: { id: 'c', src } });
    const observe = (ref: AnyActorRef) => {
      const seen: string[] = [];
      ref.on('go', () => seen.push(`emitted in ${ref.getSnapshot().value}`));
      ref.subscribe(({ value }) => seen.push(value));
      return seen;
    };
    const cluster = Object.assign(new SimulatedReplicas(machine), { expect: 1 });
    cluster.readBusyMs = () => busyMs;
    cluster.start('a');
    const replicated = childOf((await cluster.awaitLeader()).leader, 'c');
    const plain = createActor(machine).start().getSnapshot().children.c;
    const [seen, expected] = [replicated, plain].map(observe);
    plain.send(GO);
    await cluster.await(commit(replicated, GO));
    await cluster.run(1_000);
    expect(seen).toEqual(expected);
  });

  test('gets a generated id that is unique across a restart', async () => {
    const { cluster, leader } = await startAlone(shop);
    for (const _ of [1, 2]) await cluster.await(commit(leader.actor, { type: 'anonymous' }));
    cluster.crash(leader);
    const { children } = await cluster.await(
      commit(cluster.start('a').actor, { type: 'anonymous' }),
    );
    expect(Object.keys(children)).toEqual(['x:r1', 'x:r2', 'x:r3']);
  });

  test('has effects that know its id and the fencing token', async () => {
    const calls: unknown[] = [];
    const src = fromPromise(async ({ input, self }) =>
      calls.push(input, getFencingToken(self).term),
    );
    const child = createMachine({
      entry: ({ self }) => calls.push(self.id, getFencingToken(self).term),
      invoke: { src, input: ({ self }) => self.id },
    });
    const { leader } = await startAlone(
      createMachine({ invoke: { id: 'c', systemId: 's', src: child } }),
    );
    expect(calls).toEqual(['c', 1, 'c', 1]);
    expect(leader.actor.system.get('s')).toBe(childOf(leader, 'c'));
  });

  test.each([
    [{ type: 'throw' }, 'JSON'],
    [{ type: 'note', note: 'x'.repeat(109_940) }, /in the actor o0, the state has \d+ bytes/],
  ])('that fails undoes the whole event: %#', async (event, reason) => {
    const { cluster, leader } = await startAlone(shop);
    await cluster.await(commit(leader.actor, createOrders(2)));
    const told = commit(leader.actor, { type: 'tell', event });
    await expect(cluster.await(told)).rejects.toThrow(reason);
    const { context } = await cluster.await(commit(leader.actor, { type: 'tell', event: GO }));
    expect([context, childOf(leader, 'o1').getSnapshot()]).toMatchObject([
      { notes: 1 },
      { status: 'active', context: { note: '' } },
    ]);
  });
});

describe('a commit', () => {
  test('has only the actors that changed', async () => {
    const { cluster, leader } = await startAlone(shop);
    await cluster.await(commit(leader.actor, createOrders(300)));
    const commands: unknown[] = [];
    cluster.nodes.get('a')?.watch((event: BusEvent) => {
      if (event.type === 'replica.committed') commands.push(event.command);
    });
    await cluster.await(commit(childOf(leader, 'o7'), { type: 'note', note: 'n' }));
    await cluster.await(commit(leader.actor, { type: 'create', ids: ['new'] }));
    expect(commands).toMatchObject([{ changes: [{ key: 8 }] }, { changes: [{ key: 301 }] }]);
  });

  test('of several entries takes effect as a whole, also if its leader fails', async () => {
    const { cluster, leader, follower } = await startReplicas(shop);
    const counts = new Set<number>();
    follower.actor.subscribe(({ children }) => counts.add(Object.keys(children).length));
    const { revision } = follower.actor.getSnapshot().replication;
    const created = commit(follower.actor, createOrders(8, '"'.repeat(50_000)));
    await cluster.run(
      5_000,
      () => follower.actor.getSnapshot().replication.revision > revision + 1,
    );
    expect(counts).toEqual(new Set([0]));
    cluster.crash(leader);
    await cluster.await(created);
    expect(counts).toEqual(new Set([0, 8]));
    const { children } = await cluster.await(readCurrent(cluster.start(leader.id).actor));
    expect(Object.keys(children)).toHaveLength(8);
  });
});

describe('an event of a timer or of an invoked actor', () => {
  const cause = { isPresent: true };
  const store = assign({ row: () => (cause.isPresent ? new Date(0) : 'stored') });
  test.each([
    ['xstate.after', { after: { 10: { target: 'over', actions: store } } }],
    [
      'xstate.done',
      { invoke: { src: fromPromise(async () => 1), onDone: { target: 'over', actions: store } } },
    ],
  ])('is shown and retried until it succeeds, while others continue: %s', async (type, busy) => {
    cause.isPresent = true;
    const config = { context: {}, initial: 'busy', states: { busy, over: {} } };
    const { cluster, leader } = await startAlone(createMachine(config as object));
    await cluster.run(4_000);
    const { replication } = await cluster.await(commit(leader.actor, GO));
    expect([replication.faults, leader.warnings.length]).toEqual([
      [{ event: expect.stringContaining(type), reason: expect.stringContaining('Date') }],
      1,
    ]);
    cause.isPresent = false;
    await cluster.run(4_000);
    const snapshot = leader.actor.getSnapshot();
    expect([snapshot.value, snapshot.replication.faults]).toEqual(['over', undefined]);
  });

  test('can store an error, and one without a handler leaves its actor to the next leader', async () => {
    let starts = 0;
    const src = fromPromise(() => {
      starts += 1;
      return Promise.reject(Object.assign(new TypeError('declined'), { code: 'E1' }));
    });
    const onError = { actions: assign({ error: ({ event }) => event['error'] }) };
    const config = { context: {}, invoke: [{ src, onError }, { src }] };
    const { cluster, leader } = await startAlone(createMachine(config as object));
    cluster.crash(leader);
    cluster.start('a');
    const { context, replication } = (await cluster.awaitLeader()).leader.actor.getSnapshot();
    expect(context.error).toBeInstanceOf(Error);
    expect({ ...context.error }).toEqual({ name: 'TypeError', message: 'declined', code: 'E1' });
    expect([starts, replication.faults]).toMatchObject([3, [{ reason: 'declined' }]]);
  });

  test('precedes a waiting event, however many timers are overdue', async () => {
    const remind = raise({ type: 'expire' }, { delay: 5_000 });
    const { cluster, leader } = await startAlone(
      createMachine({
        context: { expired: 0 },
        entry: Array(600).fill(remind),
        on: {
          expire: { actions: assign({ expired: ({ context }) => context['expired'] + 1 }) },
          go: { actions: assign({ seen: ({ context }) => context['expired'] }) },
        },
      } as object),
    );
    cluster.crash(leader);
    await cluster.run(60_000);
    expect((await cluster.await(commit(cluster.start('a').actor, GO))).context.seen).toBe(600);
  });
});

test('a state of 0.11.0 that is full of timers opens, and fires them', async () => {
  const on = { go: { actions: assign({ fired: ({ context }) => context['fired'] + 1 }) } };
  const { cluster, leader } = await startAlone(
    createMachine({ context: { fired: 0 }, on } as object),
  );
  const timers = Array(200).fill({
    event: { ...GO, pad: 'x'.repeat(490) },
    delayMs: 1_000,
    dueMs: 1,
  });
  const text = JSON.stringify({
    value: {},
    context: { fired: 0 },
    history: {},
    timers,
    invoke: {},
  });
  expect(110_000 - text.length).toBeLessThan(1_000);
  const command = { kind: 'actor.commit', term: 1, text, receipts: [] };
  const proposed = cluster.nodes.get('a')?.propose(command) ?? Promise.reject();
  expect((await cluster.await(proposed)).problems).toEqual([]);
  await cluster.run(100);
  cluster.crash(leader);
  expect((await cluster.await(readCurrent(cluster.start('a').actor))).context.fired).toBe(200);
});

const spinning = {
  on: { go: '.a' },
  initial: 'idle',
  states: { idle: {}, a: { always: 'b' }, b: { always: 'a' } },
};
const forward = { go: { actions: sendTo('c', GO) } };
test.each([
  ['of `always`', spinning],
  [
    'in a child with `onError`',
    { invoke: { id: 'c', src: createMachine(spinning), onError: {} }, on: forward },
  ],
  [
    'between two machines',
    {
      invoke: { id: 'c', src: createMachine({ on: { go: { actions: sendParent(GO) } } }) },
      on: forward,
    },
  ],
])('an endless loop %s rejects its event', async (_, config) => {
  const { cluster, leader } = await startAlone(createMachine(config as object));
  await expect(cluster.await(commit(leader.actor, GO))).rejects.toThrow(/rejected.*endless loop/);
  await cluster.await(commit(leader.actor, { type: 'other' }));
});

test('slow events and slow actions leave time for the heartbeats', async () => {
  const turns: number[] = [];
  const work = () => {
    busyMs += 20;
    turns.push(leader.actor.getSnapshot().replication.revision);
    return {};
  };
  let busyMs = 0;
  const on = { event: { actions: assign(work) }, action: { actions: Array(9).fill(work) } };
  const cluster = Object.assign(new SimulatedReplicas(createMachine({ on } as object)), {
    expect: 1,
  });
  cluster.readBusyMs = () => busyMs;
  cluster.start('a');
  const { leader } = await cluster.awaitLeader();
  await cluster.await(
    Promise.all(Array.from({ length: 9 }, () => commit(leader.actor, { type: 'event' }))),
  );
  expect(new Set(turns.splice(0)).size).toBe(3);
  await cluster.await(commit(leader.actor, { type: 'action' }));
  expect(turns).toHaveLength(3);
  await cluster.run(10);
  expect(turns).toHaveLength(9);
});

describe('an event for many slow children', () => {
  const start = async () => {
    const world = { busyMs: 0, pauses: [] as number[], onPause: () => {}, sendBack: () => {} };
    const slow = createMachine({
      context: { count: 0 },
      on: {
        go: {
          actions: assign(({ context, event, self }) => {
            world.busyMs += 20;
            if (self.id === event['failAt']) throw new Error('failed');
            // A timer stands for the heartbeats.
            cluster.clock.setTimeout(() => {
              world.pauses.push(world.busyMs);
              world.onPause();
            }, 0);
            return { count: context['count'] + 1 };
          }),
        },
      },
    });
    const socket = fromCallback(({ sendBack }) => {
      world.sendBack = () => sendBack({ type: 'data' });
    });
    const ids = Array.from({ length: 9 }, (_, k) => `c${k}`);
    const machine: AnyStateMachine = createMachine({
      context: { hasData: false },
      invoke: [{ id: 'socket', src: socket }, ...ids.map((id) => ({ id, src: slow }))],
      on: {
        go: {
          actions: [stopChild('socket'), ...ids.map((id) => sendTo(id, ({ event }) => event))],
        },
        data: { actions: assign({ hasData: true }) },
      },
    } as object);
    const cluster = Object.assign(new SimulatedReplicas(machine), { expect: 1 });
    cluster.readBusyMs = () => world.busyMs;
    cluster.start('a');
    const { leader } = await cluster.awaitLeader();
    const readCounts = () => ids.map((id) => childOf(leader, id).getSnapshot().context.count);
    return { world, cluster, leader, readCounts };
  };

  test('leaves time for the heartbeats, and takes effect as a whole', async () => {
    const { world, cluster, leader, readCounts } = await start();
    const shown = new Set<number>();
    world.onPause = () => shown.add(new Set(readCounts()).size);
    await cluster.await(commit(leader.actor, GO));
    await cluster.run(10);
    expect([...new Set(world.pauses)]).toEqual([60, 120, 180]);
    expect([shown, new Set(readCounts())]).toEqual([new Set([1]), new Set([1])]);
  });

  test('is undone as a whole, and loses no event that has arrived during a pause', async () => {
    const { world, cluster, leader, readCounts } = await start();
    world.onPause = () => {
      world.sendBack();
      world.onPause = () => {};
    };
    const failing = commit(leader.actor, { ...GO, failAt: 'c8' });
    await expect(cluster.await(failing)).rejects.toThrow('rejected: failed');
    const { context } = await cluster.await(readCurrent(leader.actor));
    expect([context.hasData, new Set(readCounts())]).toEqual([true, new Set([0])]);
  });
});

test.each([
  ['ends', { always: 'closed' }],
  ['throws', { entry: assign(() => JSON.parse('{')) }],
])('a restarted member joins although its own first step %s', async (_, late) => {
  let isLate = false;
  const states = {
    checking: { always: [{ guard: () => isLate, target: 'late' }, 'open'] },
    late,
    open: {},
    closed: { type: 'final' },
  };
  const { cluster, leader } = await startAlone(
    createMachine({ initial: 'checking', states } as object),
  );
  isLate = true;
  cluster.crash(leader);
  expect((await cluster.await(readCurrent(cluster.start('a').actor))).value).toBe('open');
});

test('a callback receives what the entry of its own state sends', async () => {
  const received: string[] = [];
  const src = fromCallback(({ receive }) => receive(({ type }) => received.push(type)));
  const open = {
    invoke: { id: 'socket', src },
    entry: [sendTo('socket', { type: 'first' }), sendTo('socket', { type: 'second' })],
  };
  const { cluster, leader } = await startAlone(
    createMachine({ initial: 'idle', states: { idle: { on: { go: 'open' } }, open } }),
  );
  await cluster.await(commit(leader.actor, GO));
  expect(received).toEqual(['first', 'second']);
});
