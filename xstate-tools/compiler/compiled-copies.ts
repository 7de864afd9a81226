/**
 * Creates compiled (faster) copies of the machines for simulation, model checking and test
 * generation. Copies are needed because `compiled` modifies its argument. Real nodes, possibly in
 * the same process, run the originals on XState's own interpreter.
 */

import type { AnyStateMachine } from 'xstate';
import { memberMachines } from '../../machines/member.ts';
import { type NodeMachines, nodeMachines } from '../../machines/node.ts';
import type { ChildMachines } from '../../machines/supervisor.ts';
import { memoise } from '../../protocol/memoise.ts';
import { compiled } from './compiled-machine.ts';

/** Returns a compiled copy of a machine and leaves the original unchanged. */
export const compileCopy = <Machine extends AnyStateMachine>(machine: Machine): Machine =>
  // Called without new implementations, `provide` returns a copy of the machine with the same type.
  compiled(machine.provide({}) as Machine);

/** The copies are created on first use, and shared by all nodes. */
const compileAll = memoise(
  (machines: ChildMachines): ChildMachines =>
    Object.fromEntries(Object.entries(machines).map(([name, one]) => [name, compileCopy(one)])),
);

/** Returns compiled copies of a node's machines. */
export const compiledNodeMachines = () => compileAll(nodeMachines) as NodeMachines;

/** Returns compiled copies of the machines of an application's member. */
export const compiledMemberMachines = () => compileAll(memberMachines) as typeof memberMachines;
