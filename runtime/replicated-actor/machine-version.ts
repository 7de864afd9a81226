/** Names the version of an actor system, by which the members of a cluster compare their code. */
import type { AnyStateMachine } from 'xstate';
import type { ActorState } from '../../protocol/cluster/replicated-actor.ts';
import { findLogic, isMachine, listNodes } from './stored-machine.ts';

const listChildMachines = (machine: AnyStateMachine): AnyStateMachine[] =>
  [
    ...Object.keys(machine.implementations.actors).map((src) => findLogic(machine, src)),
    ...listNodes(machine.root).flatMap(({ invoke }) =>
      invoke.map(({ src }) => findLogic(machine, String(src))),
    ),
  ]
    .filter((logic) => logic !== undefined)
    .filter(isMachine);

/**
 * Returns the machine's `version`, followed by those of the machines that it can start, as in
 * `2 (order 5)`. It is empty if none has one.
 */
export const nameSystemVersion = (root: AnyStateMachine): string => {
  const machines = new Set([root]);
  for (const machine of machines)
    for (const child of listChildMachines(machine)) machines.add(child);
  machines.delete(root);
  const children = [...machines].flatMap(({ id, version }) => (version ? `${id} ${version}` : []));
  const list = [...new Set(children)].sort().join(', ');
  return [root.version, list && `(${list})`].filter(Boolean).join(' ');
};

/** Returns the versions that a state has had. A leader of 0.11.0 records only that of the root. */
export const listVersions = (state: ActorState, machine: AnyStateMachine): readonly string[] => {
  if (state.versions || state.text === null) return state.versions ?? [];
  const { version }: { version?: string } = JSON.parse(state.text);
  return [version === machine.version ? nameSystemVersion(machine) : (version ?? '')];
};
