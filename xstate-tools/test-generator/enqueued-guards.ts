/**
 * Observes the guards that `enqueueActions` evaluates through `check`. They are not part of the
 * statechart's structure, so they become known only when their action runs.
 */
import type { AnyStateMachine } from 'xstate';
import { formatGuard, listStateNodes, listTransitions, pathOf } from './chart-elements.ts';

/** Called with the name of a guard, and with its outcome if it was evaluated. */
type Observer = (guard: string, isTrue?: boolean) => void;

interface CollectArguments {
  readonly check: (guard: unknown) => boolean;
  readonly enqueue: (action: unknown) => void;
}

/** XState's internal form of `enqueueActions(collect)`. */
interface EnqueueAction {
  readonly collect: (args: CollectArguments, params: unknown) => void;
}

const isEnqueueAction = (action: unknown): action is EnqueueAction =>
  typeof action === 'function' && 'collect' in action;

/** Finds a named guard in source code, even if a condition around it has never been true. */
const NAMED_CHECK_PATTERN =
  /\/\/.*|\/\*[\s\S]*?\*\/|\bcheck\(\s*(?:\{\s*type:\s*)?['"]([^'"]+)['"]/g;

/** Modifies the actions of `machine`, which must be a private copy. */
export const observeEnqueuedGuards = (machine: AnyStateMachine, observe: Observer): void => {
  const { actions, guards } = machine.implementations;
  const inlineSources = new Map<string, string[]>();

  /** An inline guard is a new function in every step, so its source code identifies it. */
  const nameGuard = (guard: unknown, place: string): string => {
    const text = formatGuard(guard);
    if (text !== 'inline') return `${place} [check ${text}]`;
    const sources = [...new Set([...(inlineSources.get(place) ?? []), String(guard)])];
    inlineSources.set(place, sources);
    return `${place} [check inline #${sources.indexOf(String(guard)) + 1}]`;
  };

  const wrap = <Action>(action: Action, place: string): Action => {
    if (!isEnqueueAction(action)) return action;
    const named = [...String(action.collect).matchAll(NAMED_CHECK_PATTERN)]
      .map(([, name = '']) => name)
      .filter((name) => Object.hasOwn(guards, name));
    const collect: EnqueueAction['collect'] = (args, params) => {
      for (const name of named) observe(nameGuard(name, place));
      const check = (guard: unknown) => {
        const result = args.check(guard);
        observe(nameGuard(guard, place), Boolean(result));
        return result;
      };
      const enqueue = (nested: unknown) => args.enqueue(wrap(nested, place));
      action.collect({ ...args, check, enqueue: Object.assign(enqueue, args.enqueue) }, params);
    };
    return Object.assign(() => {}, action, { collect });
  };

  for (const [name, action] of Object.entries(actions))
    actions[name] = wrap(action, `action ${name}`);
  for (const { name, definition } of listTransitions(machine))
    definition.actions = definition.actions.map((action) => wrap(action, name));
  for (const node of listStateNodes(machine.root)) {
    const state = pathOf(node) || 'the machine';
    node.entry = node.entry.map((action) => wrap(action, `${state}: entry`));
    node.exit = node.exit.map((action) => wrap(action, `${state}: exit`));
    if (node.type === 'compound')
      node.initial.actions = node.initial.actions.map((one) => wrap(one, `${state}: initial`));
  }
};
