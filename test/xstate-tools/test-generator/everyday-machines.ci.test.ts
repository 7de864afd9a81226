/** Tests the test generator on the features of XState that Greenwave's own machines do not use. */
import { describe, expect, test } from 'vitest';
import {
  type AnyStateMachine,
  assign,
  cancel,
  createMachine,
  emit,
  enqueueActions,
  fromPromise,
  log,
  raise,
  sendParent,
  sendTo,
  spawnChild,
} from 'xstate';
import {
  type Alphabet,
  createTestModel,
  generatePaths,
  retold,
} from '../../../library/generate.ts';

const generate = (machine: AnyStateMachine, alphabet: Partial<Alphabet> = {}) => {
  const { suite, coverage } = generatePaths('m', machine, {
    starts: { m: undefined },
    ...alphabet,
  });
  const passesOn = (other: AnyStateMachine) =>
    suite.situations.every((one) => retold(other, suite.words, one) === one.table);
  const text = suite.situations.map(({ given, table }) => given + table).join('');
  return { coverage, passesOn, text };
};

const child = createMachine({});
const task = fromPromise(async () => 1);
const onGo = (actions: unknown) =>
  createMachine({
    invoke: { id: 'printer', src: child },
    on: { go: { actions: actions as never } },
  });

class Money {
  readonly #cents: number;
  constructor(cents: number) {
    this.#cents = cents;
  }
  get cents() {
    return this.#cents;
  }
  get negated() {
    return new Money(-this.#cents);
  }
  get rate() {
    throw new Error('no rate');
  }
}

test('a table of format 2 still passes without the getters of a context value', () => {
  const machine = createMachine({ context: { due: new Money(1) } });
  const words = { format: 2, starts: { m: undefined }, events: {} } as const;
  const table = '\n  starts in the state; due = Money\n';
  expect(retold(machine, words, { given: 'm', table })).toBe(table);
});

test('states with a route are reached without example events', async () => {
  const machine = createMachine({
    initial: 'a',
    states: { a: {}, b: { id: 'b', route: {} }, c: { id: 'c', route: {} } },
  });
  expect(generate(machine).text).toMatch(/→ b.*→ c/s);
  const [path] = createTestModel(machine).getShortestPaths({ toState: (s) => s.matches('c') });
  await expect(path?.test({})).rejects.toThrow('xstate.route has no executor');
});

describe('generated tests fail after a change of', () => {
  test.each<[string, (n: number) => AnyStateMachine]>([
    ['the parameters of an action', (n) => onGo({ type: 'charge', params: { n } })],
    ['an event for a child', (n) => onGo(sendTo('printer', () => ({ type: 'print', n })))],
    ['an event for the parent', (n) => onGo(sendParent(() => ({ type: 'ready', n })))],
    ['the delay of a sent event', (n) => onGo(sendTo('printer', { type: 'print' }, { delay: n }))],
    [
      'a receiver in the system',
      (n) => onGo(sendTo(({ system }) => system.get(`a${n}`), { type: 'x' })),
    ],
    ['a delayed raised event', (n) => onGo(raise(() => ({ type: 'later', n }), { delay: 5 }))],
    ['a cancelled id', (n) => onGo(cancel(`timer${n}`))],
    ['a logged value', (n) => onGo(log(`${n}`))],
    ['a Set in an emitted event', (n) => onGo(emit({ type: 'seen', ids: new Set([n]) }))],
    ['the input of a spawned child', (n) => onGo(spawnChild(child, { input: n }))],
    [
      'the input of an assigned child',
      (n) => onGo(assign({ a: ({ spawn }) => spawn(child, { input: n }) })),
    ],
    ['the input of an invoked child', (n) => createMachine({ invoke: { src: task, input: n } })],
    ['a Map in the context', (n) => onGo(assign({ prices: new Map([['tea', n]]) }))],
    ['a Date in the context', (n) => onGo(assign({ due: new Date(n) }))],
    ['a private field with a getter', (n) => onGo(assign({ due: new Money(n) }))],
    ['search parameters', (n) => onGo(assign({ query: new URLSearchParams({ page: `${n}` }) }))],
    ['HTTP headers', (n) => onGo(assign({ headers: new Headers({ age: `${n}` }) }))],
    ['a tag', (n) => createMachine({ initial: 'a', states: { a: { tags: `tag${n}` } } })],
    [
      'the output',
      (n) => createMachine({ initial: 'a', output: { n }, states: { a: { type: 'final' } } }),
    ],
    [
      'the states that handle an event',
      (n) =>
        createMachine({
          initial: 'a',
          states: { a: { on: { go: 'b' } }, b: { on: n === 20 ? {} : { go: 'a' } } },
        }),
    ],
    [
      'the threshold of a guard',
      (n) =>
        createMachine({
          context: { count: 0 },
          initial: 'a',
          states: {
            a: {
              on: {
                add: { actions: assign({ count: ({ context }) => context['count'] + 1 }) },
                go: { guard: ({ context }) => context.count >= n, target: 'b' },
              },
            },
            b: {},
          },
        }),
    ],
  ])('%s', (_, create) => {
    const { passesOn } = generate(create(20));
    expect([19, 20, 21].map((n) => passesOn(create(n)))).toEqual([false, true, false]);
  });
});

describe('generated tests cover everything and pass for', () => {
  test.each<{
    name: string;
    machine: AnyStateMachine;
    alphabet?: Partial<Alphabet>;
    shows: string;
  }>([
    {
      name: 'onDone and onError of a child with a system id',
      machine: createMachine({
        initial: 'a',
        states: {
          a: { invoke: { id: 't', systemId: 't', src: task, onDone: 'b', onError: 'c' } },
          b: { on: { again: 'a' } },
          c: { on: { again: 'a' } },
        },
      }),
      shows: 'xstate.error.actor.t → c; stops t',
    },
    {
      name: 'an error that no guard accepts',
      machine: createMachine({
        invoke: {
          id: 't',
          src: task,
          onError: { guard: ({ event }: { event: object }) => !('error' in event) },
        },
      }),
      shows: 'xstate.error.actor.t → stays; throws failure',
    },
    {
      name: 'a spawned child without an id',
      machine: onGo(assign({ bee: ({ spawn }) => spawn(child) })),
      shows: 'spawns child-1; bee = actor {id: child-1}',
    },
    {
      name: 'wildcards',
      machine: createMachine({
        initial: 'a',
        states: { a: { on: { 'key.other': 'a', 'key.*': 'b', '*': 'c' } }, b: {}, c: {} },
      }),
      shows: 'key.other_ → b',
    },
    {
      name: 'history and a transient initial state',
      machine: createMachine({
        initial: 'boot',
        states: {
          boot: { always: 'on' },
          on: {
            initial: 'low',
            on: { pause: 'paused' },
            states: { low: { on: { turn: 'high' } }, high: {}, last: { type: 'history' } },
          },
          paused: { on: { resume: 'on.last' } },
        },
      }),
      shows: 'resume → on.high',
    },
    {
      name: 'a Set that is modified in place',
      machine: createMachine({
        context: { seen: new Set<number>() },
        initial: 'a',
        states: {
          a: {
            on: {
              see: {
                actions: assign({ seen: ({ context, event }) => context['seen'].add(event['id']) }),
              },
            },
            always: { guard: ({ context }) => context.seen.size === 3, target: 'b' },
          },
          b: {},
        },
      }),
      alphabet: { values: { 'see id': [1, 2, 3] } },
      shows: '→ b; seen.values = [1, 2, 3]',
    },
    {
      name: 'a counter in a field named timing',
      machine: createMachine({
        context: { timing: 0 },
        on: {
          add: {
            guard: ({ context }) => context.timing < 500,
            actions: assign({ timing: ({ context }) => context['timing'] + 1 }),
          },
        },
      }),
      shows: 'm; add × 500',
    },
    {
      name: 'a timeout that only expires if events restart a shorter one',
      machine: createMachine({
        initial: 'session',
        states: {
          session: {
            after: { 3000: 'expired' },
            initial: 'active',
            states: {
              active: {
                after: { 1000: '#idle' },
                on: { move: { target: 'active', reenter: true } },
              },
            },
          },
          idle: { id: 'idle' },
          expired: {},
        },
      }),
      shows: 'wait → expired',
    },
    {
      name: 'an event that the machine sends to itself',
      machine: createMachine({
        entry: sendTo(({ self }) => self, { type: 'go' }, { delay: 9 }),
        on: { go: { actions: 'run' } },
      }),
      shows: 'sends go to self after 9 ms',
    },
    {
      name: 'events whose names are table syntax',
      machine: createMachine({
        context: { label: 'a → b' },
        initial: 'a',
        states: {
          a: { on: { wait: 'b', 'x; y × 2': 'b', constructor: 'b' } },
          b: { after: { 5: 'a' } },
        },
      }),
      shows: 'wait (clock) → a',
    },
    {
      name: 'a field named at',
      machine: onGo(assign({ square: ({ event }) => event['at'] })),
      alphabet: { events: [{ type: 'go', at: 'e4' }] },
      shows: 'square = e4',
    },
    {
      name: 'random numbers and the clock, with fakeGlobals',
      machine: onGo(assign({ id: () => Math.random(), year: () => new Date().getUTCFullYear() })),
      alphabet: { fakeGlobals: true },
      shows: 'year = 2000',
    },
  ])('$name', ({ machine, alphabet, shows }) => {
    const { coverage, passesOn, text } = generate(machine, alphabet);
    expect(coverage.uncovered).toEqual([]);
    expect(text).toContain(shows);
    expect(passesOn(machine)).toBe(true);
  });
});

describe('a search is not exhaustive, and names the cause, if', () => {
  const guarded = (
    guard: (args: { context: { n: number }; event: Record<string, unknown> }) => boolean,
    step = 0,
  ) =>
    createMachine({
      context: { n: 0 },
      on: { go: [{ guard }, { actions: assign({ n: ({ context }) => context.n + step }) }] },
    });

  test.each([
    [
      'it reaches its limit',
      guarded(({ context }) => context.n > 99, 1),
      /limit of 50 steps.*stepsMax/,
    ],
    [
      'an event lacks a field',
      guarded(({ event }) => event['ok'] === true),
      /reads ok of the event go/,
    ],
    [
      'a step never ends',
      createMachine({
        initial: 'a',
        states: { a: { on: { go: 'b' } }, b: { always: 'c' }, c: { always: 'b' } },
      }),
      /go throws "infinite loop/,
    ],
  ])('%s', (_, machine, message) => {
    const { coverage } = generate(machine, { stepsMax: 50 });
    expect(coverage.isExhausted).toBe(false);
    expect(coverage.limits).toEqual([expect.stringMatching(message)]);
  });
});

test.each([
  ['Math.random()', () => Math.random()],
  ['crypto.randomUUID()', () => crypto.randomUUID()],
  ['crypto.getRandomValues()', () => crypto.getRandomValues(new Uint8Array(4))],
  ['Date.now()', () => Date.now()],
  ['the Date constructor', () => new Date()],
])('a machine that calls %s is rejected, and the real function is restored', (call, read) => {
  const before = [Math.random, Date];
  expect(() => generate(onGo(assign({ value: read })))).toThrow(
    `not deterministic: it calls ${call}`,
  );
  expect([Math.random, Date]).toEqual(before);
});

test('a table without a format is refused with the remedy', () => {
  const words = JSON.parse('{ "starts": {}, "events": {} }');
  const replay = () => retold(createMachine({}), words, { given: 'a machine', table: '' });
  expect(replay).toThrow('run `greenwave generate` again');
});

describe('generated tests detect an assign that', () => {
  type Update = (count: number, event: Readonly<Record<'a' | 'b', { n: number }>>) => unknown;
  const create = (update: Update, target: string) =>
    createMachine({
      context: { count: 0 },
      initial: 'a',
      states: {
        a: {
          on: {
            go: {
              target,
              actions: assign({
                count: ({ context, event }) => update(context['count'], event as never),
              }) as never,
            },
          },
        },
        b: { on: { back: 'a' } },
      },
    });

  test.each<[string, string, Update, Update]>([
    ['stops counting', 'a', (n) => n + 1, () => 1],
    ['stops counting the rounds of a cycle', 'b', (n) => n + 1, () => 1],
    ['has another limit', 'a', (n) => Math.min(n + 1, 30), (n) => Math.min(n + 1, 31)],
    ['reads another field of an event without examples', 'b', (_, { a }) => a, (_, { b }) => b],
    ['replaces a sum by a nested field', 'b', (n, { a }) => n + a.n, (_, { a }) => a.n],
  ])('%s', (_, target, original, changed) => {
    const { passesOn } = generate(create(original, target));
    expect([original, changed].map((update) => passesOn(create(update, target)))).toEqual([
      true,
      false,
    ]);
  });
});

test('guards in enqueueActions are covered or listed, even behind another one', () => {
  const { coverage, text } = generate(
    createMachine({
      context: { n: 0 },
      on: {
        go: {
          actions: enqueueActions(({ context, enqueue, check }) => {
            enqueue.assign({ n: (context['n'] + 1) % 20 });
            if (check(() => context['n'] > 9) && !check(() => context['n'] > 99)) enqueue('lock');
          }),
        },
      },
    }),
  );
  expect(text).toContain('calls lock');
  expect(coverage.uncovered).toEqual([
    { kind: 'guard', name: 'any state: go [check inline #2] is true' },
  ]);
});

test('only the structure of the statechart makes an element unreachable', () => {
  const guard = () => 'featureFlag' in globalThis;
  const { coverage } = generate(
    createMachine({
      initial: 'a',
      states: {
        a: { on: { go: [{ guard, target: 'b' }, { target: 'a' }, { target: 'c' }] } },
        b: {},
        c: {},
      },
    }),
  );
  expect(coverage.uncovered).toContainEqual({ kind: 'state', name: 'b' });
  expect(coverage.uncovered.filter((one) => one.isUnreachable).map(({ name }) => name)).toEqual([
    'c',
    'a: go #3',
  ]);
});
