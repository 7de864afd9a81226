/** Plants wrong timers in the systems of five models, and checks that `timerMarginMs` finds them. */
import { describe, expect, test } from 'vitest';
import {
  type AnyStateMachine,
  assign,
  cancel,
  createActor,
  createMachine,
  raise,
  SimulatedClock,
} from 'xstate';
import { createTestModel, type TestPath } from '../../../library/generate.ts';

/** `delay` may falsify a delay, and `restarts` says whether the event `poke` restarts its timer. */
type Build = (delay: (ms: number) => number, restarts: boolean) => AnyStateMachine;

const stairLight: Build = (delay, reenter) =>
  createMachine({
    initial: 'off',
    states: {
      off: { on: { poke: 'on' } },
      on: { on: { poke: { target: 'on', reenter } }, after: { [delay(60_000)]: 'off' } },
    },
  });

const debounce: Build = (delay, restarts) => {
  const start = raise({ type: 'settled' }, { delay: delay(300), id: 'quiet' });
  return createMachine({
    initial: 'idle',
    states: {
      idle: { on: { poke: { target: 'typing', actions: start } } },
      typing: {
        on: { poke: { actions: restarts ? [cancel('quiet'), start] : [] }, settled: 'idle' },
      },
    },
  });
};

/** The timer that is restarted is not the next one to fire. */
const session: Build = (delay, reenter) =>
  createMachine({
    initial: 'active',
    states: {
      active: {
        after: { [delay(900_000)]: 'expired' },
        on: { poke: { target: 'active', reenter } },
        initial: 'busy',
        states: { busy: { after: { 60000: 'dimmed' } }, dimmed: {} },
      },
      expired: { type: 'final' },
    },
  });

/** A long pause before `poke` would let the other region's timer fire first. */
const watchdog: Build = (delay, reenter) =>
  createMachine({
    type: 'parallel',
    states: {
      boot: { initial: 'starting', states: { starting: { after: { 5000: 'up' } }, up: {} } },
      dog: {
        initial: 'fed',
        states: {
          fed: { after: { [delay(4_900)]: 'barking' }, on: { poke: { target: 'fed', reenter } } },
          barking: {},
        },
      },
    },
  });

const backoff: Build = (delay, reenter) =>
  createMachine(
    {
      context: { attempt: 1 },
      initial: 'waiting',
      states: {
        waiting: { after: { pause: 'trying' }, on: { poke: { target: 'waiting', reenter } } },
        trying: {
          on: {
            fail: {
              guard: ({ context }) => context['attempt'] < 3,
              target: 'waiting',
              actions: assign({ attempt: ({ context }) => context['attempt'] + 1 }),
            },
          },
        },
      },
    },
    { delays: { pause: ({ context }) => (context['attempt'] < 3 ? 100 : delay(400)) } },
  );

const run = (
  path: TestPath<{ value: unknown }, { type: string }>,
  system: AnyStateMachine,
  options: object,
) => {
  const clock = new SimulatedClock();
  const actor = createActor(system, { clock }).start();
  const send = ({ event }: { event: { type: string } }) => actor.send(event);
  return path.test({
    events: { poke: send, fail: send },
    states: { '*': ({ value }) => expect(actor.getSnapshot().value).toEqual(value) },
    advanceTime: (ms) => clock.increment(ms),
    ...options,
  });
};

const right = (ms: number) => ms;
const countFailures = async (build: Build, system: AnyStateMachine, options: object) => {
  const model = createTestModel(build(right, true), {
    filterEvents: (_, { type }) => type !== 'settled',
  });
  const results = await Promise.allSettled(
    model.getShortestPaths().map((path) => run(path, system, options)),
  );
  return results.filter(({ status }) => status === 'rejected').length;
};

describe.each(Object.entries({ stairLight, debounce, session, watchdog, backoff }))(
  '%s',
  (_, build) => {
    const exact = { timerMarginMs: 1 };

    test('the right system passes', async () => {
      expect(await countFailures(build, build(right, true), exact)).toBe(0);
    });

    test.each([
      ['fires at once', build(() => 1, true)],
      ['is 1 ms early', build((ms) => ms - 1, true)],
      ['is 1 ms late', build((ms) => ms + 1, true)],
      ['is missing', build(() => 1e15, true)],
      ['is not restarted', build(right, false)],
    ])('a timer that %s is found', async (_, system) => {
      expect(await countFailures(build, system, exact)).toBeGreaterThan(0);
    });
  },
);

const [pokeTwice] = createTestModel(stairLight(right, true)).getPathsFromEvents([
  { type: 'poke' },
  { type: 'poke' },
]);

test.each([
  [{}, []],
  [{ timerMarginMs: 10 }, [30_000, 59_990, 10]],
])('with %o, two events let this time pass: %o', async (options, expected) => {
  const calls: number[] = [];
  await pokeTwice?.test({
    events: { poke: () => {} },
    advanceTime: (ms) => calls.push(ms),
    ...options,
  });
  expect(calls).toEqual(expected);
});

test('a failure shows the time that has passed', async () => {
  await expect(
    pokeTwice && run(pokeTwice, stairLight(right, false), { timerMarginMs: 1 }),
  ).rejects.toThrow(/30000 ms pass → still on\n {2}poke → on\n {2}59999 ms pass → still on$/);
});

test('a timer may be early by less than the margin', async () => {
  const system = stairLight((ms) => ms - 99, true);
  expect(await countFailures(stairLight, system, { timerMarginMs: 100 })).toBe(0);
});

test('no state is asserted between two timers that are due together', async () => {
  const region = { initial: 'a', states: { a: { after: { 50: 'b' } }, b: {} } };
  const twins = () => createMachine({ type: 'parallel', states: { left: region, right: region } });
  expect(await countFailures(twins, twins(), { timerMarginMs: 1 })).toBe(0);
});

test.each([0, -1, Number.NaN])('a margin of %d is refused', async (timerMarginMs) => {
  await expect(pokeTwice?.test({ timerMarginMs })).rejects.toThrow('must be a positive number');
});

test.each([{}, { timerMarginMs: 1 }])(
  'timers that are due together pass with %o',
  async (options) => {
    const machine = createMachine({
      type: 'parallel',
      states: {
        led: { initial: 'a', states: { a: { after: { 500: 'b' } }, b: { after: { 500: 'a' } } } },
        screen: {
          initial: 'on',
          states: { on: { after: { 1000: 'off' } }, off: { on: { poke: 'on' } } },
        },
      },
    });
    const paths = createTestModel(machine).getShortestPaths();
    expect(paths.some(({ description }) => description.includes('after 0 ms'))).toBe(true);
    for (const path of paths) await run(path, machine, options);
  },
);
