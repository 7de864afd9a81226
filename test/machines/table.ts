/**
 * Table-driven tests for one machine. Each row has setup steps, one step under test, and the
 * expected result. A step is either an event or a number of milliseconds to advance.
 */
import { expect, test } from 'vitest';
import type { AnyStateMachine } from 'xstate';
import type { Emitted } from '../../protocol/district/events/event.ts';
import type { MachineRunner } from './machine-runner.ts';

export type Step<M extends AnyStateMachine> = Parameters<MachineRunner<M>['send']>[0] | number;

export interface Row<M extends AnyStateMachine> {
  /** The statement that the row proves. Used as the test name. */
  readonly proves: string;
  readonly given?: readonly Step<M>[];
  readonly when: Step<M>;
  /** All expected emitted events, in order. Omitted fields match any value. */
  readonly emits?: readonly object[];
  readonly state?: unknown;
  readonly context?: object;
}

/** Sends one event or advances time, and returns the events that the machine emits. */
export const runStep = <M extends AnyStateMachine>(
  runner: MachineRunner<M>,
  step: Step<M>,
): Emitted[] => (typeof step === 'number' ? runner.pass(step) : runner.send(step));

/**
 * Applies several inputs (events or time advances), and returns the events that the machine emits
 * in response to the last one.
 */
export const runSteps = <M extends AnyStateMachine>(
  runner: MachineRunner<M>,
  steps: readonly Step<M>[],
): Emitted[] => steps.reduce<Emitted[]>((_, step) => runStep(runner, step), []);

/**
 * Defines one test per table row. `start` creates the machine, to which the row's setup steps
 * (`given`) are then applied.
 */
export const prove = <M extends AnyStateMachine>(
  start: () => MachineRunner<M>,
  rows: readonly Row<M>[],
): void => {
  for (const { proves, given = [], when, emits, state, context } of rows) {
    test(proves, () => {
      const runner = start();
      runSteps(runner, given);
      const emitted = runStep(runner, when);
      if (emits) expect(emitted).toMatchObject([...emits]);
      if (state !== undefined) expect(runner.value).toEqual(state);
      if (context) expect(runner.snapshot).toMatchObject({ context });
    });
  }
};

/** Creates the expected `wire.send` event for a message to one peer or to all peers. */
export const sends = (to: string, message: object) => ({ type: 'wire.send', to, message });

/** Returns true if a value is plain JSON, so that it survives serialisation unchanged. */
export const isPlain = (value: unknown): boolean => {
  if (typeof value === 'number') return Number.isFinite(value);
  if (value === null || typeof value !== 'object') {
    return value === null || ['string', 'boolean'].includes(typeof value);
  }
  return Object.values(value).every(isPlain);
};
