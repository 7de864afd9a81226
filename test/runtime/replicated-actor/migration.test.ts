/** Tests how timers, invoked actors and child machines continue under a changed machine. */
import { describe, expect, expectTypeOf, test } from 'vitest';
import {
  type AnyStateMachine,
  createMachine,
  fromCallback,
  fromTransition,
  type StateValue,
  setup,
} from 'xstate';
import { commit, type Migrate, replicate } from '../../../library/cluster.ts';
import { migrateOrigin } from '../../../runtime/replicated-actor/activity-migration.ts';
import { restoreActor } from '../../../runtime/replicated-actor/migration.ts';
import { IDS, type SimulatedReplicas, startReplicas } from './simulated-replicas.ts';

const idle = fromCallback(() => {});
const build = (states: object, version = '2', actors: object = {}): AnyStateMachine =>
  setup({ actors: { charge: idle, audit: idle, ...actors } }).createMachine({
    id: 'm',
    version,
    initial: Object.keys(states)[0],
    states,
  } as object);

const migrateTo = (value: StateValue) => () => ({ value, context: {} });
const wait = (...delays: (number | string)[]) => ({
  after: Object.fromEntries(delays.map((delay) => [delay, {}])),
});
const nest = (inner: object) => ({ initial: 'x', states: { x: inner } });

describe('a stored timer of the state `a`', () => {
  const restore = (ids: string[], states: object, value: StateValue) => {
    const timers = ids.map((id, dueMs) => ({
      id: `xstate.after.${id}`,
      event: { type: '' },
      delayMs: 1,
      dueMs,
    }));
    const { stored } = restoreActor(build(states), { value: 'a', timers }, migrateTo(value));
    return stored.timers?.map(
      ({ event, dueMs }) => `${event.type.replace('xstate.after.', '')} at ${dueMs}`,
    );
  };

  test.each([
    ['a changed delay', ['10.m.a'], { a: wait(11) }, 'a', ['11.m.a at 0']],
    ['a delay that gets a name', ['0.5.m.a'], { a: wait('late') }, 'a', ['late.m.a at 0']],
    [
      'one changed delay of two',
      ['10.m.a', '20.m.a'],
      { a: wait(20, 30) },
      'a',
      ['30.m.a at 0', '20.m.a at 1'],
    ],
    ['a further delay', ['10.m.a'], { a: wait(5, 10) }, 'a', ['10.m.a at 0']],
    ['a renamed state', ['10.m.a'], { b: wait(10) }, 'b', ['10.m.b at 0']],
    ['a renamed state with another delay', ['10.m.a'], { b: wait(11) }, 'b', ['11.m.b at 0']],
    [
      'a renamed parent',
      ['10.m.a', '10.m.a.x'],
      { b: { ...wait(10), ...nest(wait(10)) } },
      'b',
      ['10.m.b at 0', '10.m.b.x at 1'],
    ],
    ['a move to another state, which ends it', ['10.m.a'], { a: wait(10), b: wait(10) }, 'b', []],
  ])('follows %s', (_, ids, states, value, expected) => {
    expect(restore(ids, states, value)).toEqual(expected);
  });

  test('is not guessed to be one of two new ones', () => {
    expect(() => restore(['10.m.a'], { a: wait(5, 20) }, 'a')).toThrow(/unclear whether.*10\.m\.a/);
  });
});

describe('a stored `invoke` of the state `a`', () => {
  const [charge, audit, inline] = [{ src: 'charge' }, { src: 'audit' }, { src: idle }];
  const INLINE = 'xstate.invoke.0.m.a';
  const restore = (id: string, src: string | undefined, states: object) => {
    const stored = { value: 'a', invoke: { [id]: src ? { src } : {} } };
    const value = Object.keys(states)[0] ?? '';
    return restoreActor(build(states), stored, migrateTo(value)).invokeChanges?.get(id)?.id;
  };

  test.each([
    ['an inserted one', '0.m.a', 'charge', { a: { invoke: [audit, charge] } }, '1.m.a'],
    ['a renamed state', '0.m.a', 'charge', { b: { invoke: [audit, charge] } }, '1.m.b'],
    ['a renamed state, if inline', '0.m.a', INLINE, { b: { invoke: inline } }, '0.m.b'],
    [
      'a renamed state, if 0.11.0 stored it',
      '0.m.a',
      undefined,
      { b: { invoke: charge } },
      '0.m.b',
    ],
    ['a new id', '0.m.a', INLINE, { a: { invoke: { ...inline, id: 'pay' } } }, 'pay'],
    ['its id', 'pay', INLINE, { a: { invoke: [inline, { ...inline, id: 'pay' }] } }, 'pay'],
    ['other logic, which ends it', '0.m.a', 'charge', { a: { invoke: audit } }, undefined],
  ])('follows %s', (_, id, src, states, expected) => {
    expect(restore(id, src, states)).toBe(expected);
  });

  const readsEvent = { ...audit, input: ({ event }: { event: { order?: object } }) => event.order };
  test.each([
    ['the same logic twice', 'charge', [charge, charge], /unclear whether/],
    ['two inline actors', INLINE, [inline, inline], /unclear whether/],
    ['two actors, if 0.11.0 stored it', undefined, [audit, charge], /unclear whether/],
    ['a new input that reads the event', 'charge', [charge, readsEvent], /input of 1\.m\.a is new/],
  ])('is refused with %s', (_, src, invoke, message) => {
    expect(() => restore('0.m.a', src, { a: { invoke } })).toThrow(message);
  });
});

const restartAll = async (cluster: SimulatedReplicas<AnyStateMachine>) => {
  for (const member of cluster.all) cluster.crash(member);
  for (const id of IDS) cluster.start(id);
  await cluster.run(8_000);
};

test('an invoked child machine keeps its input and its deadline when both machines change', async () => {
  const inputs: unknown[] = [];
  const charge = fromCallback(({ input }) => void inputs.push(input));
  const buildShop = (version: string, state: string, delayMs: number, inserted: object[]) => {
    const invoke = [...inserted, { src: 'charge', input: ({ event }: { event: object }) => event }];
    const states = {
      open: { on: { pay: state } },
      [state]: { invoke, after: { [delayMs]: 'late' } },
      late: {},
    };
    const order = build(states, version, { charge });
    return build({ [state]: { invoke: [...inserted, { src: order }] } }, version);
  };
  const { cluster, leader } = await startReplicas(buildShop('1', 'charging', 20_000, []));
  const payment = { type: 'pay', cents: 5 };
  await cluster.await(commit(leader.actor.getSnapshot().children['0.m.charging'], payment));
  cluster.machine = buildShop('2', 'paying', 30_000, [{ src: 'audit' }]);
  cluster.options = { migrate: migrateTo('paying') };
  for (const _ of ['migrates', 'finds the result stored']) await restartAll(cluster);
  const readOrder = () =>
    cluster.all[0]?.actor.getSnapshot().children['1.m.paying'].getSnapshot().value;
  expect([readOrder(), inputs]).toEqual(['paying', [payment, payment, payment]]);
  await cluster.run(4_100);
  expect(readOrder()).toBe('late');
});

describe('the history of a renamed state', () => {
  const buildPlayer = (version: string, parent: string, child: string) =>
    build(
      {
        [parent]: {
          initial: 'first',
          states: { first: { on: { next: child } }, [child]: {}, last: { type: 'history' } },
          on: { pause: 'paused' },
        },
        paused: { on: { resume: `${parent}.last` } },
      },
      version,
    );
  const stored = { version: '1', value: 'paused', history: { 'm.on.last': ['m.on.old'] } };

  test.each([
    ['the remembered state', 'on', 'new'],
    ['the parent of the history state', 'playing', 'old'],
  ])('is not dropped silently: %s', (_, parent, child) => {
    expect(() =>
      restoreActor(buildPlayer('2', parent, child), stored, migrateTo('paused')),
    ).toThrow(/m\.on\.last.*m\.on\.old.*`history`/);
  });

  test('is carried over by `migrate`', async () => {
    const { cluster, leader } = await startReplicas(buildPlayer('1', 'on', 'old'));
    for (const type of ['next', 'pause']) await cluster.await(commit(leader.actor, { type }));
    cluster.machine = buildPlayer('2', 'on', 'new');
    cluster.options = {
      migrate: ({ value, context, history }) => ({
        value,
        context,
        history: JSON.parse(JSON.stringify(history).replace('.old', '.new')),
      }),
    };
    await restartAll(cluster);
    const { actor } = (await cluster.awaitLeader()).follower;
    expect((await cluster.await(commit(actor, { type: 'resume' }))).value).toEqual({ on: 'new' });
  });
});

test('the state of a `fromTransition` child is converted once, with that of its parent', async () => {
  const states = { a: { invoke: { id: 'c', src: 'count' } } };
  const before = fromTransition((count: number) => count + 1, 0);
  const after = fromTransition(({ total }) => ({ total: total + 1 }), { total: 0 });
  const { cluster, leader } = await startReplicas(build(states, '1', { count: before }));
  await cluster.await(commit(leader.actor.getSnapshot().children.c, { type: 'add' }));
  cluster.machine = build(states, '2', { count: after });
  cluster.options = {
    migrate: ({ value, context }) => ({
      value,
      context,
      migrateReducer: ({ id, src, context: total }) => id === 'c' && src === 'count' && { total },
    }),
  };
  for (const total of [2, 3]) {
    await restartAll(cluster);
    const { c } = (await cluster.awaitLeader()).follower.actor.getSnapshot().children;
    expect(await cluster.await(commit(c, { type: 'add' }))).toMatchObject({ context: { total } });
  }
});

test('a migration takes the `always` transitions that it enables, and a failover takes none', async () => {
  const entered: string[] = [];
  let isReady = false;
  const c = { entry: () => entered.push('c') };
  const b = { entry: () => entered.push('b'), always: { guard: () => isReady, target: 'c' } };
  const buildBoth = (version: string, a: object) =>
    build({ a: { invoke: { id: 'child', src: 'child' } } }, version, {
      child: build({ a, b, c }, version),
    });
  const { cluster } = await startReplicas(buildBoth('1', {}));
  cluster.machine = buildBoth('2', { always: 'b' });
  cluster.options = { migrate: ({ value, context }) => ({ value, context }) };
  for (const _ of ['migrates', 'fails over']) {
    await restartAll(cluster);
    const values = cluster.all.map(
      ({ actor }) => actor.getSnapshot().children.child.getSnapshot().value,
    );
    expect([values, entered]).toEqual([['b', 'b', 'b'], ['b']]);
    isReady = true;
  }
});

test('a leader that cannot resume the migrated state hands over to an old member', async () => {
  const { cluster, leader, follower, other } = await startReplicas(build({ a: {} }, '1'));
  cluster.machine = build({ a: {} });
  cluster.options = { migrate: () => ({ value: 'a', context: { since: new Date(0) } }) };
  for (const member of [follower, other]) {
    cluster.crash(member);
    cluster.start(member.id);
  }
  await cluster.run(10_000);
  expect(cluster.all.flatMap(({ errors }) => errors)).toEqual([]);
  expect(cluster.all.flatMap(({ warnings }) => warnings)).toEqual([
    expect.stringMatching(/cannot resume.*since/),
  ]);
  const { replication } = await cluster.await(commit(leader.actor, { type: 'go' }));
  expect(replication.leader).toBe(leader.id);
});

test('the result of `migrate` has the types of the machine or of a child machine', () => {
  const order = setup({ types: { context: {} as { cents: number } } }).createMachine({
    context: { cents: 0 },
    initial: 'paying',
    states: { paying: {} },
  });
  const shop = setup({
    types: { context: {} as { sales: number } },
    actors: { order },
  }).createMachine({
    context: { sales: 0 },
    initial: 'open',
    states: { open: {} },
  });
  replicate(shop, { migrate: ({ value, context }) => ({ value, context }) });
  replicate(createMachine({ context: { n: 0 } }), { migrate: (stored) => stored });
  replicate(shop, {
    migrate: ({ machine, value, context }) =>
      machine === 'order'
        ? { value: value === 'charging' ? 'paying' : value, context: { cents: context['amount'] } }
        : { value: 'open', context: { ...context, sales: 0 } },
  });
  type Result = ReturnType<Migrate<typeof shop>>;
  expectTypeOf<{ value: 'paying'; context: { cents: 1 } }>().toExtend<Result>();
  expectTypeOf<{ value: 'closed'; context: { sales: 1 } }>().not.toExtend<Result>();
  expectTypeOf<{ value: 'open'; context: { sales: 'one' } }>().not.toExtend<Result>();
});

test('a migration into a final state is refused, unless nothing awaits it', () => {
  const final = { type: 'final' };
  const restore = (states: object, value: StateValue) => () =>
    restoreActor(build(states), { value: 'gone' }, migrateTo(value));
  expect(restore({ a: {}, b: final }, 'b')).toThrow('must not enter the final state m.b');
  expect(restore({ a: { ...nest(final), onDone: 'b' }, b: {} }, { a: 'x' })).toThrow('m.a.x');
  expect(restore({ a: nest(final) }, { a: 'x' })).not.toThrow();
});

test('an invoked actor gets the `systemId` and `onSnapshot` that its `invoke` has now', () => {
  const child = { parent: 0, id: 'c', src: 'charge', isInvoked: true } as const;
  const migrate = (options: object) => {
    const machine = build({ a: { invoke: { id: 'c', src: 'charge', ...options } } });
    const stored = { value: 'a', invoke: { c: { src: 'charge' } } };
    return migrateOrigin(child, restoreActor(machine, stored, migrateTo('a')));
  };
  expect(migrate({})).toBe(child);
  expect(migrate({ systemId: 's', onSnapshot: {} })).toMatchObject({
    systemId: 's',
    syncSnapshot: true,
  });
});
