/**
 * Runs each step of a machine with both XState's interpreter and the compiled machine, and records
 * any differences.
 */
import type { AnyActorScope, AnyStateMachine, EventObject } from 'xstate';
import { canonicalText } from '../../../protocol/canonical-text.ts';
import { compiled } from '../../../xstate-tools/compiler/compiled-machine.ts';

interface Snapshot {
  readonly status: string;
  readonly value: unknown;
  readonly context: unknown;
  readonly _nodes: readonly { readonly id: string }[];
  readonly tags: ReadonlySet<string>;
}
type Transit = (snapshot: Snapshot, event: EventObject, scope: AnyActorScope) => Snapshot;
interface Action {
  readonly type: string;
  readonly params: unknown;
}

/**
 * Serialises the result of a transition: the new snapshot or the error, and the actions in order.
 */
const stepText = (transit: Transit, before: Snapshot, event: EventObject, scope: AnyActorScope) => {
  const actions: unknown[] = [];
  const actionExecutor = ({ type, params }: Action) => actions.push([type, params]);
  const recording = { ...scope, actionExecutor } as unknown as AnyActorScope;
  try {
    const after = transit(before, event, recording);
    const { status, value, context, _nodes, tags } = after;
    const isSame = after === before;
    const ids = _nodes.map(({ id }) => id);
    return canonicalText([isSame, status, value, context, ids, [...tags], actions]);
  } catch (error) {
    return canonicalText(['throws', String(error), actions]);
  }
};

export interface Comparison {
  steps: number;
  readonly differences: { event: EventObject; state: unknown; byXState: string; ours: string }[];
}

/**
 * Compiles a machine, and instruments it so that the result of each transition is compared with
 * XState's result.
 */
export const compareSteps = (machine: AnyStateMachine, comparison: Comparison): AnyStateMachine => {
  const made = compiled(machine);
  const ours = made.transition as unknown as Transit;
  const byXState = Object.getPrototypeOf(made).transition as Transit;
  const transition: Transit = (before, event, scope) => {
    const expected = stepText(byXState.bind(made), before, event, scope);
    const actual = stepText(ours, before, event, scope);
    comparison.steps += 1;
    if (expected !== actual && comparison.differences.length < 10) {
      const { value: state } = before;
      comparison.differences.push({ event, state, byXState: expected, ours: actual });
    }
    return ours(before, event, scope);
  };
  return Object.assign(made, { transition });
};
