/**
 * Creates compiled (faster) copies of the machines for simulation, model checking and test
 * generation. Copies are needed because `compiled` modifies its argument. Real nodes, possibly in
 * the same process, run the originals on XState's own interpreter.
 */
import type { AnyStateMachine } from 'xstate';
import { type NodeMachines, nodeMachines } from '../../machines/node.ts';
import { compiled } from './compiled-machine.ts';

/** Returns a compiled copy of a machine and leaves the original unchanged. */
export const compileCopy = <Machine extends AnyStateMachine>(machine: Machine): Machine =>
  // Called without new implementations, `provide` returns a copy of the machine with the same type.
  compiled(machine.provide({}) as Machine);

let cache: NodeMachines | undefined;

/**
 * Returns compiled copies of a node's machines. The copies are created on first use and shared by
 * all nodes.
 */
export const compiledNodeMachines = (): NodeMachines => {
  cache ??= Object.fromEntries(
    Object.entries(nodeMachines).map(([name, machine]) => [name, compileCopy(machine)]),
  ) as NodeMachines;
  return cache;
};
