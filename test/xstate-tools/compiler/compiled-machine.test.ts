/** Tests which machines the compiler rejects, and how compiled machines report errors. */

import { describe, expect, test } from 'vitest';
import {
  type AnyStateMachine,
  assign,
  createActor,
  createMachine,
  enqueueActions,
  fromCallback,
  initialTransition,
  not,
  raise,
  sendParent,
  sendTo,
  transition,
} from 'xstate';
import {
  compiled,
  interpreted,
  isCompiled,
} from '../../../xstate-tools/compiler/compiled-machine.ts';

describe('compilation fails with an error that names the unsupported feature', () => {
  test.each([
    ['a history state', { initial: 'a', states: { a: {}, past: { type: 'history' } } }],
    ['a final state', { initial: 'a', states: { a: {}, end: { type: 'final' } } }],
    ['an invoked actor', { invoke: { src: fromCallback(() => {}) } }],
  ] as const)('%s', (what, config) => {
    const machine = createMachine({ id: 'charted', ...config } as never);
    expect(() => compiled(machine)).toThrow(`charted cannot be compiled: it has ${what}`);
  });
});

test('`compiled` returns the same machine object and compiles it only once', () => {
  const machine = createMachine({ initial: 'a', states: { a: {} } });
  expect(compiled(machine)).toBe(machine);
  const { transition } = machine;
  expect(compiled(machine).transition).toBe(transition);
});

test('`interpreted` restores XState’s own transition', () => {
  const machine = createMachine({});
  const original = machine.transition;
  expect(compiled(machine).transition).not.toBe(original);
  expect(interpreted(machine).transition).toBe(original);
  expect(isCompiled(machine)).toBe(false);
});

/** Returns the snapshot after one `go` event. */
const afterGo = (machine: AnyStateMachine) =>
  transition(machine, initialTransition(machine)[0], { type: 'go' })[0];

const errorOf = (machine: AnyStateMachine): string | undefined => {
  try {
    afterGo(machine);
    return undefined;
  } catch (error) {
    return String(error);
  }
};

const fails = () => {
  throw new Error('no such lane');
};

test.each([
  ['a named guard that throws', { on: { go: { guard: 'isFree' } } }],
  ['a guard object that throws', { on: { go: { guard: { type: 'isFree' } } } }],
  ['an inline guard that throws', { on: { go: { guard: fails } } }],
  ['a missing guard', { on: { go: { guard: 'absent' } } }],
  ['a missing guard inside `not`', { on: { go: { guard: not('absent') } } }],
  [
    'an endless loop',
    { options: { maxIterations: 5 }, on: { go: { actions: raise({ type: 'go' }) } } },
  ],
])('%s causes the same error as in XState', (_, config) => {
  const create = () => createMachine(config as never, { guards: { isFree: fails } });
  const expected = errorOf(create());
  expect(expected).toBeDefined();
  expect(errorOf(compiled(create()))).toBe(expected);
});

test('`assign` updates a symbol key, and keeps it when other keys change', () => {
  const key = Symbol('key');
  const machine = createMachine({
    context: { [key]: 0, count: 0 },
    on: { go: { actions: [assign(() => ({ [key]: 1 })), assign({ count: 2 })] } },
  });
  expect(afterGo(compiled(machine)).context).toEqual({ [key]: 1, count: 2 });
});

describe('`spawn` starts one child that exchanges events with its parent', () => {
  const child = createMachine({ on: { ping: { actions: sendParent({ type: 'pong' }) } } });
  test.each([
    ['in a property of `assign`', assign({ child: ({ spawn }) => spawn(child, { id: 'child' }) })],
    ['in an `assign` function', assign(({ spawn }) => ({ child: spawn(child, { id: 'child' }) }))],
    [
      'in `enqueue.assign`',
      enqueueActions(({ enqueue }) =>
        enqueue.assign(({ spawn }) => ({ child: spawn(child, { id: 'child' }) })),
      ),
    ],
  ])('%s', (_, spawnAction) => {
    const machine: AnyStateMachine = createMachine({
      context: { child: null },
      initial: 'waiting',
      states: {
        waiting: {
          on: {
            go: { actions: spawnAction },
            ping: { actions: sendTo('child', { type: 'ping' }) },
            pong: 'answered',
          },
        },
        answered: {},
      },
    } as never);
    const actor = createActor(compiled(machine)).start();
    actor.send({ type: 'go' });
    actor.send({ type: 'ping' });
    const { value, context, children } = actor.getSnapshot();
    expect(value).toBe('answered');
    expect(Object.keys(children)).toEqual(['child']);
    expect(context.child).toBe(children.child);
    actor.stop();
    expect(context.child.getSnapshot().status).toBe('stopped');
  });
});
