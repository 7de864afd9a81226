/**
 * Derives a statechart from a machine definition, so that no chart has to be maintained by hand.
 */
import type { AnyStateMachine, AnyStateNode } from 'xstate';
import type { Chart, ChartState, ChartTransition, TriggerKind } from './chart.ts';
import {
  formatAction,
  formatGuard,
  isBuiltInGuard,
  isDelayTimerAction,
} from './implementation-names.ts';

/** The fields common to XState's event, delayed and eventless transition definitions. */
interface TransitionDefinition {
  readonly target?: readonly AnyStateNode[] | undefined;
  readonly description?: string | undefined;
  readonly guard?: unknown;
  readonly actions: readonly unknown[];
  readonly reenter: boolean;
}

export const readChart = (name: string, { root }: AnyStateMachine): Chart => ({
  name,
  root: readState(root, name),
  transitions: readTransitions(root),
});

const pathOf = ({ path }: AnyStateNode): string => path.join('.');

const readState = (node: AnyStateNode, name = node.key): ChartState => {
  const [first] = node.type === 'compound' ? (node.initial.target ?? []) : [];
  return {
    path: pathOf(node),
    name,
    ...(node.description !== undefined && { description: node.description }),
    kind: node.type,
    ...(first && { initial: pathOf(first) }),
    entry: formatActions(node.entry),
    exit: formatActions(node.exit),
    invokes: node.invoke.map(({ src, systemId }) => systemId ?? String(src)),
    states: Object.values(node.states).map((child) => readState(child)),
  };
};

const formatActions = (actions: readonly unknown[]): string[] =>
  actions.filter((action) => !isDelayTimerAction(action)).map(formatAction);

const readTransitions = (node: AnyStateNode): ChartTransition[] => {
  const read = (
    kind: TriggerKind,
    trigger: string,
    definition: TransitionDefinition,
  ): ChartTransition => {
    const [target] = definition.target ?? [];
    const { description, guard } = definition;
    const named = typeof guard === 'string' && node.machine.implementations.guards[guard];
    return {
      from: pathOf(node),
      ...(target && { to: pathOf(target) }),
      kind,
      trigger,
      ...(description !== undefined && { description }),
      ...(guard !== undefined && { guard: formatGuard(guard) }),
      ...(isBuiltInGuard(named) && { guardExpression: formatGuard(named) }),
      actions: definition.actions.map(formatAction),
      isReentry: definition.reenter,
    };
  };
  const eventTransitions = [...node.transitions].flatMap(([type, definitions]) => {
    // XState lists delayed and `always` transitions separately, so skip them here.
    if (type === '' || type.startsWith('xstate.after.')) return [];
    const isDone = type.startsWith('xstate.done.');
    return definitions.map((definition) =>
      read(isDone ? 'done' : 'event', isDone ? 'done' : type, definition),
    );
  });
  return [
    ...(node.always ?? []).map((definition) => read('always', 'always', definition)),
    ...node.after.map((definition) => read('after', formatDelay(definition.delay), definition)),
    ...eventTransitions,
    ...Object.values(node.states).flatMap(readTransitions),
  ];
};

const formatDelay = (delay: unknown): string =>
  typeof delay === 'number' ? `${delay} ms` : String(delay);
