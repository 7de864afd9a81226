/** Tests that the machine runner detects a timer loop that never advances time. */
import { expect, test } from 'vitest';
import { setup } from 'xstate';
import type { Emitted } from '../../protocol/district/events/event.ts';
import { MachineRunner } from './machine-runner.ts';

const waiting = (delayMs: number) =>
  setup({ types: {} as { input: object; emitted: Emitted } }).createMachine({
    initial: 'waiting',
    states: { waiting: { after: { [delayMs]: { target: 'waiting', reenter: true } } } },
  });

test('a machine that endlessly sets zero-delay timers fails instead of hanging', () => {
  expect(() => new MachineRunner(waiting(0), {}).pass(10)).toThrow('timer loop at 0 ms');
});

test('a machine that repeatedly sets a 1 ms timer does not fail', () => {
  const runner = new MachineRunner(waiting(1), {});
  runner.pass(5_000);
  expect(runner.nowMs).toBe(5_000);
});
