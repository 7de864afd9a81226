/**
 * Names the statechart elements that tests can cover: states, transitions and guards. An element's
 * name is stable as long as the structure of the surrounding statechart does not change.
 */
import type { AnyStateMachine, AnyStateNode, AnyTransitionDefinition } from 'xstate';

export type TriggerKind = 'event' | 'after' | 'always' | 'done';

/** A transition of a statechart: one branch of an event, delayed, eventless or done transition. */
export interface TransitionElement {
  /**
   * The source state, the trigger and the branch number, for example `leader: detector.beat #2`.
   */
  readonly name: string;
  readonly from: string;
  readonly to?: string;
  readonly kind: TriggerKind;
  readonly trigger: string;
  /** Zero-based index among the transitions that have the same source state and trigger. */
  readonly branch: number;
  readonly definition: AnyTransitionDefinition;
}

export const pathOf = ({ path }: AnyStateNode): string => path.join('.');

/**
 * Converts an XState state value to dotted paths such as `follower.voting`, one for each parallel
 * region.
 */
export const pathsIn = (value: unknown, above = ''): string[] => {
  const under = (name: string) => (above === '' ? name : `${above}.${name}`);
  if (typeof value === 'string') return [under(value)];
  const inside = Object.entries(value as object);
  return inside.length === 0
    ? [above].filter((path) => path !== '')
    : inside.flatMap(([name, deeper]) => pathsIn(deeper, under(name)));
};

/** Returns a state node and all its descendants, in definition order. */
export const nodesIn = (node: AnyStateNode): AnyStateNode[] => [
  node,
  ...Object.values(node.states).flatMap(nodesIn),
];

const delayText = (delay: unknown): string =>
  typeof delay === 'number' ? `${delay} ms` : String(delay);

/**
 * Formats the name of a transition from its source state, its trigger and its zero-based branch
 * index.
 */
export const transitionName = (
  { from, kind, trigger }: Pick<TransitionElement, 'from' | 'kind' | 'trigger'>,
  branch: number,
): string => {
  const which = branch === 0 ? '' : ` #${branch + 1}`;
  const by = kind === 'after' ? `after ${trigger}` : trigger;
  return `${from === '' ? 'any state' : from}: ${by}${which}`;
};

const isListedApart = (type: string) => type === '' || type.startsWith('xstate.after.');

export const transitionsOf = ({ root }: AnyStateMachine): TransitionElement[] =>
  nodesIn(root).flatMap((node) => {
    const elementOf = (
      kind: TriggerKind,
      trigger: string,
      definition: AnyTransitionDefinition,
      branch: number,
    ): TransitionElement => {
      const [target] = definition.target ?? [];
      const from = pathOf(node);
      return {
        name: transitionName({ from, kind, trigger }, branch),
        from,
        kind,
        trigger,
        branch,
        definition,
        ...(target && { to: pathOf(target) }),
      };
    };
    const delays = new Map<string, number>();
    const delayed = node.after.map((definition) => {
      const trigger = delayText(definition.delay);
      const branch = delays.get(trigger) ?? 0;
      delays.set(trigger, branch + 1);
      return elementOf('after', trigger, definition as AnyTransitionDefinition, branch);
    });
    const byEvent = [...node.transitions].flatMap(([type, definitions]) => {
      if (isListedApart(type)) return [];
      const kind = type.startsWith('xstate.done.') ? ('done' as const) : ('event' as const);
      return definitions.map((definition, k) => elementOf(kind, type, definition, k));
    });
    const atOnce = (node.always ?? []).map((one, k) => elementOf('always', 'always', one, k));
    return [...atOnce, ...delayed, ...byEvent];
  });

/**
 * The properties that XState sets on a guard created by `and`, `or`, `not` or `stateIn`. An inline
 * guard has neither `guards` nor `stateValue`.
 */
interface CompositeGuard {
  readonly name: string;
  readonly guards?: readonly unknown[];
  readonly stateValue?: unknown;
}

/**
 * Formats a guard as a readable expression, for example `isOther and (hasClaim or not isVoter)`.
 */
export const guardText = (guard: unknown): string => {
  if (typeof guard === 'string') return guard;
  if (typeof guard !== 'function') return (guard as { readonly type: string }).type;
  const { name, guards, stateValue } = guard as unknown as CompositeGuard;
  if (stateValue !== undefined) return `in ${JSON.stringify(stateValue)}`;
  if (!guards) return 'inline';
  if (name === 'not') return `not ${innerText(guards[0])}`;
  return guards.map(innerText).join(` ${name} `);
};

/**
 * Formats an operand of a composite guard, in parentheses if the operand has several conditions.
 */
const innerText = (guard: unknown): string => {
  const isRow =
    typeof guard === 'function' && ((guard as unknown as CompositeGuard).guards?.length ?? 0) > 1;
  return isRow ? `(${guardText(guard)})` : guardText(guard);
};
