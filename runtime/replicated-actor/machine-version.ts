/** Names the version of an actor system, by which the members of a cluster compare their code. */
import type { AnyStateMachine } from 'xstate';
import type { ActorState } from '../../protocol/cluster/replicated-actor.ts';
import { isRecord } from '../../protocol/json.ts';
import { listNodes } from './stored-machine.ts';

/** It does not use `instanceof`, because a machine may come from another copy of XState. */
const isMachine = (logic: unknown): logic is AnyStateMachine =>
  isRecord(logic) && 'implementations' in logic;

const listChildMachines = (machine: AnyStateMachine): AnyStateMachine[] =>
  [
    ...Object.values(machine.implementations.actors),
    ...listNodes(machine.root).flatMap(({ config }) =>
      [config.invoke ?? []].flat().map(({ src }) => src),
    ),
  ].filter(isMachine);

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
  if (state.versions) return state.versions;
  const { version }: { version?: string } = JSON.parse(state.text);
  return [version === machine.version ? nameSystemVersion(machine) : (version ?? '')];
};
