/** Tests the paths that `createTestModel` generates, and how they drive a system. */
import { expect, expectTypeOf, onTestFinished, test, vi } from 'vitest';
import { assign, createMachine, fromPromise, setup } from 'xstate';
import { createTestModel } from '../../../library/generate.ts';

const door = setup({
  types: {} as { events: { type: 'push'; force: number } | { type: 'pull' } },
}).createMachine({
  initial: 'shut',
  states: {
    shut: { on: { push: { guard: ({ event }) => event.force > 1, target: 'open' } } },
    open: {
      after: { 5000: 'shut' },
      on: { pull: 'shut' },
      initial: 'quiet',
      states: { quiet: { after: { 3000: 'beeping' } }, beeping: { id: 'alarm' } },
    },
  },
});
const push = { type: 'push', force: 2 } as const;
const timer = { type: 'xstate.after' } as const;
const model = createTestModel(door, { events: [{ type: 'push', force: 1 }, push] });
const [timeout] = model.getPathsFromEvents([push, timer, timer]);
const describeAll = (paths: readonly { description: string }[]) =>
  paths.map(({ description }) => description);

test('shortest paths try every handled event in every state, and timers fire in order', () => {
  expect(describeAll(model.getShortestPaths())).toEqual([
    'reaches shut: push {force: 1}',
    'reaches shut: push {force: 2} → pull',
    'reaches shut: push {force: 2} → after 3000 ms → pull',
    'reaches shut: push {force: 2} → after 3000 ms → after 2000 ms',
  ]);
  expect(
    describeAll(model.getShortestPaths({ toState: (state) => state.matches('open') })),
  ).toEqual(['reaches open.quiet: push {force: 2}']);
});

test('simple paths also continue from a state that another path has reached', () => {
  const fetching = createTestModel(
    createMachine({
      initial: 'a',
      states: {
        a: { invoke: { src: fromPromise(async () => 1), onDone: 'b', onError: 'b' } },
        b: { on: { go: 'c' } },
        c: {},
      },
    }),
  );
  expect(fetching.getShortestPaths().map(({ weight }) => weight)).toEqual([1, 2]);
  expect(fetching.getSimplePaths().map(({ weight }) => weight)).toEqual([2, 2]);
});

test('a path runs each executor and then the assertions of all active states', async () => {
  const calls: unknown[] = [];
  await timeout?.test({
    events: {
      push: async ({ event }) => {
        expectTypeOf(event).toEqualTypeOf<{ type: 'push'; force: number }>();
        calls.push(await Promise.resolve(event.force));
      },
    },
    states: Object.fromEntries(['open', '#alarm', '*'].map((key) => [key, () => calls.push(key)])),
    advanceTime: (ms) => calls.push(ms),
  });
  expect(calls).toEqual(['*', 2, 'open', 3000, 'open', '#alarm', 2000, '*']);
});

const events = { push: () => {} };
test.each([
  ['a missing executor', {}, /push has no executor/],
  ['a delay that nothing executes', { events }, /pass advanceTime/],
  ['a misspelt state', { states: { opne: () => {} } }, /no state opne/],
  [
    'an assertion',
    { events, states: { open: () => expect.fail('stuck') } },
    /^stuck.*→ open.quiet$/s,
  ],
])('a path fails on %s', async (_, params, message) => {
  await expect(timeout?.test(params)).rejects.toThrow(message);
});

test('an unbounded model is rejected with a remedy that works', () => {
  const counter = createTestModel(
    createMachine({
      context: { n: 0 },
      on: { add: { actions: assign({ n: ({ context }) => context['n'] + 1 }) } },
    }),
    { limit: 20 },
  );
  expect(() => counter.getShortestPaths()).toThrow(/more than 20 steps.*stopWhen/);
  expect(counter.getShortestPaths({ stopWhen: ({ context }) => context.n === 3 })).toMatchObject([
    { weight: 3 },
  ]);
  expect(counter.getShortestPaths({ serializeState: () => '' })).toMatchObject([{ weight: 1 }]);
});

test('with sendIgnoredEvents, a door that opens while it is locked fails', async () => {
  const lock = createMachine({
    initial: 'closed',
    states: { closed: { on: { open: 'opened', lock: 'locked' } }, opened: {}, locked: {} },
  });
  const listFailures = async (opensFrom: readonly string[]) => {
    const failures: string[] = [];
    for (const path of createTestModel(lock, { sendIgnoredEvents: true }).getShortestPaths()) {
      let actual = 'closed';
      const move = (from: readonly string[], to: string) => () => {
        if (from.includes(actual)) actual = to;
      };
      const events = { open: move(opensFrom, 'opened'), lock: move(['closed'], 'locked') };
      await path
        .test({ events, states: { '*': ({ value }) => expect(actual).toBe(value) } })
        .catch(() => failures.push(path.description));
    }
    return failures;
  };
  expect(await listFailures(['closed'])).toEqual([]);
  expect(await listFailures(['closed', 'locked'])).toEqual(['reaches locked: lock → open']);
});

test('a state can be named by its path from the id of any ancestor', async () => {
  const machine = createMachine({
    id: 'root',
    initial: 'a',
    states: { a: { id: 'outer', initial: 'b', states: { b: { id: 'inner' }, c: {} } } },
  });
  const [path] = createTestModel(machine).getShortestPaths();
  const active = ['#outer.b', '#root.a.b', '#inner'];
  const calls: string[] = [];
  await path?.test({
    states: Object.fromEntries([...active, '#outer.c'].map((key) => [key, () => calls.push(key)])),
  });
  expect(calls).toEqual(active);
  await expect(path?.test({ states: { '#outer.d': () => {} } })).rejects.toThrow(
    'no state #outer.d',
  );
});

test('each ignored option of xstate/graph causes one warning', () => {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  const defaults = { events: [push], serializeEvent: String };
  const options = { limit: 100, allowDuplicatePaths: true, fromState: undefined };
  createTestModel(door, defaults).getShortestPaths(options);
  expect(warn.mock.calls.flat()).toEqual([
    expect.stringContaining('ignores the option serializeEvent'),
    expect.stringContaining('ignores the option allowDuplicatePaths'),
  ]);
});
