/** What a compiled machine refuses, and how it reports errors. */

import { describe, expect, test } from 'vitest';
import { createActor, createMachine, fromCallback } from 'xstate';
import { compiled } from '../../../simulation/stepper/compiled-machine.ts';

describe('a machine is refused by the name of what it has', () => {
  test.each([
    ['a history state', { initial: 'a', states: { a: {}, past: { type: 'history' } } }],
    ['a final state', { initial: 'a', states: { a: {}, end: { type: 'final' } } }],
    ['an invoked actor', { invoke: { src: fromCallback(() => {}) } }],
  ] as const)('%s', (what, config) => {
    const machine = createMachine({ id: 'charted', ...config } as never);
    expect(() => compiled(machine)).toThrow(`charted cannot be compiled: it has ${what}`);
  });
});

test('a machine stays the same object, and is compiled once', () => {
  const machine = createMachine({ initial: 'a', states: { a: {} } });
  expect(compiled(machine)).toBe(machine);
  const { transition } = machine;
  expect(compiled(machine).transition).toBe(transition);
});

test('a guard that throws is named with its state and event', () => {
  const fails = () => {
    throw new Error('no such lane');
  };
  const machine = createMachine(
    {
      id: 'road',
      on: { came: { guard: 'isFree', target: '.a' } },
      initial: 'a',
      states: { a: {} },
    },
    { guards: { isFree: fails } },
  );
  const errors: unknown[] = [];
  const actor = createActor(compiled(machine));
  actor.subscribe({ error: (error) => errors.push(error) });
  actor.start();
  actor.send({ type: 'came' });
  expect(String(errors[0])).toBe('Error: the guard isFree of road failed at came: no such lane');
});
