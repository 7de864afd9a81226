/**
 * By what this process steps the machines of nodes: compiled, or by XState's own interpreter. Tools
 * that change copies of the machines ask here, without loading all of them.
 */
import type { AnyStateMachine } from 'xstate';
import { compiled, interpreted } from '../simulation/stepper/compiled-machine.ts';

export { copier } from '../simulation/stepper/copier.ts';

/** The machines of a node, by their charts. A copy has the chart of its original. */
const concerns = new Map<unknown, AnyStateMachine>();

/** Whether nodes may take shortcuts that change no result: until `interpretMachines` is called. */
export const isCompiled = (): boolean =>
  [...concerns.values()].every((machine) => Object.hasOwn(machine, 'transition'));

/**
 * Lets a copy of a node's machine be stepped as its original is. Other machines are left as they are,
 * because they may have what cannot be compiled.
 */
export const steppedAsInNode = <Machine extends AnyStateMachine>(machine: Machine): Machine =>
  isCompiled() && concerns.has(machine.config) ? compiled(machine) : machine;

/** Compiles a machine of a node, and returns it. */
export const concern = <Machine extends AnyStateMachine>(machine: Machine): Machine => {
  concerns.set(machine.config, machine);
  return compiled(machine);
};

/** Lets XState's own interpreter step the machines that are loaded, which takes longer. */
export const interpretMachines = (): void => {
  for (const machine of concerns.values()) interpreted(machine);
};
