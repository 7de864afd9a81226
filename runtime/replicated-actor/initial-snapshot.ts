/** Computes what a member shows until it has the cluster's state. */

import type { AnyMachineSnapshot, AnyStateMachine } from 'xstate';
import { ActorKeys } from './actor-keys.ts';
import { isMachineState } from './actor-node.ts';
import { ActorSystem, type SystemOptions } from './actor-system.ts';
import { ROOT_KEY } from './stored-machine.ts';
import { runWithoutPause } from './task-queue.ts';

type Options = Pick<SystemOptions, 'scope' | 'wall' | 'submit'>;

const tryFirstStep = (machine: AnyStateMachine, input: unknown, options: Options) => {
  const system = new ActorSystem({
    ...options,
    keys: new ActorKeys(),
    serial: ROOT_KEY + 1,
    findCommitted: () => undefined,
    findEffect: () => undefined,
    validate: () => {},
  });
  try {
    runWithoutPause(system.begin(machine, input));
    return system.root.state.snapshot;
  } catch {
    // The error matters only to the first leader, which runs the step again and ends with it.
    return undefined;
  }
};

/** Only the cluster's state counts, so this one is active even if the first step ends or throws. */
export const computeInitialSnapshot = (
  machine: AnyStateMachine,
  input: unknown,
  options: Options,
): AnyMachineSnapshot => {
  const first = tryFirstStep(machine, input, options);
  const { context } = machine.config;
  const snapshot =
    first && isMachineState(first)
      ? first
      : machine.resolveState({ value: {}, context: typeof context === 'object' ? context : {} });
  return { ...snapshot, status: 'active', output: undefined, error: undefined, children: {} };
};
