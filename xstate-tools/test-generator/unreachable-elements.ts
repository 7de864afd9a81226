/**
 * Proves elements unreachable from the structure of a statechart alone. A search cannot prove that,
 * because a guard may read anything: another payload, a child, the environment or a global. So
 * every event may occur here, and every guard may have either outcome.
 */

import type { AnyStateMachine, AnyStateNode } from 'xstate';
import { listStateNodes, listTransitions, pathOf } from './chart-elements.ts';

/** Lists the states that may become active together with `node`. It errs towards too many. */
const listImplied = (node: AnyStateNode): readonly AnyStateNode[] => {
  const parents = node.parent ? [node.parent] : [];
  if (node.type === 'parallel') return [...parents, ...Object.values(node.states)];
  if (node.type === 'compound') return [...parents, ...node.initial.target];
  const hasDefaultTarget = node.type === 'history' && node.config.target !== undefined;
  return hasDefaultTarget ? listStateNodes(node.machine.root) : parents;
};

/** Returns a predicate for the names of states, transitions and guard outcomes. */
export const findUnreachable = (machine: AnyStateMachine): ((name: string) => boolean) => {
  const transitions = listTransitions(machine);
  // The branches of one trigger are adjacent, and one without a guard shadows those after it.
  const selectable = transitions.filter(({ branch }, k) =>
    transitions.slice(k - branch, k).every(({ definition }) => definition.guard),
  );
  const bySource = Map.groupBy(selectable, ({ definition }) => definition.source);
  const states = new Set<AnyStateNode>([machine.root]);
  const reachable = new Set<string>();
  for (const node of states) {
    const outgoing = bySource.get(node) ?? [];
    const targets = outgoing.flatMap(({ definition }) => definition.target ?? []);
    for (const next of [...listImplied(node), ...targets]) states.add(next);
    for (const name of [pathOf(node), ...outgoing.map((one) => one.name)]) reachable.add(name);
  }
  const unreachable = [
    ...listStateNodes(machine.root).map(pathOf),
    ...transitions.map(({ name }) => name),
  ].filter((name) => !reachable.has(name));
  return (name) => unreachable.some((one) => name === one || name.startsWith(`${one} [`));
};
