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
export const toStatePaths = (value: unknown, parentPath = ''): string[] => {
  const qualify = (name: string) => (parentPath === '' ? name : `${parentPath}.${name}`);
  if (typeof value === 'string') return [qualify(value)];
  const children = Object.entries(value as object);
  return children.length === 0
    ? [parentPath].filter((path) => path !== '')
    : children.flatMap(([name, child]) => toStatePaths(child, qualify(name)));
};

/** Returns a state node and all its descendants, in definition order. */
export const listStateNodes = (node: AnyStateNode): AnyStateNode[] => [
  node,
  ...Object.values(node.states).flatMap(listStateNodes),
];

const formatDelay = (delay: unknown): string =>
  typeof delay === 'number' ? `${delay} ms` : String(delay);

/**
 * Formats the name of a transition from its source state, its trigger and its zero-based branch
 * index.
 */
export const transitionName = (
  { from, kind, trigger }: Readonly<Record<'from' | 'kind' | 'trigger', string>>,
  branch: number,
): string => {
  const branchSuffix = branch === 0 ? '' : ` #${branch + 1}`;
  const triggerText = kind === 'after' ? `after ${trigger}` : trigger;
  return `${from === '' ? 'any state' : from}: ${triggerText}${branchSuffix}`;
};

const isEventlessOrDelayed = (type: string) => type === '' || type.startsWith('xstate.after.');

export const listTransitions = ({ root }: AnyStateMachine): TransitionElement[] =>
  listStateNodes(root).flatMap((node) => {
    const toElement = (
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
      const trigger = formatDelay(definition.delay);
      const branch = delays.get(trigger) ?? 0;
      delays.set(trigger, branch + 1);
      return toElement('after', trigger, definition as AnyTransitionDefinition, branch);
    });
    const byEvent = [...node.transitions].flatMap(([type, definitions]) => {
      if (isEventlessOrDelayed(type)) return [];
      const kind = type.startsWith('xstate.done.') ? ('done' as const) : ('event' as const);
      return definitions.map((definition, k) => toElement(kind, type, definition, k));
    });
    const eventless = (node.always ?? []).map((definition, k) =>
      toElement('always', 'always', definition, k),
    );
    return [...eventless, ...delayed, ...byEvent];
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
export const formatGuard = (guard: unknown): string => {
  if (typeof guard === 'string') return guard;
  if (typeof guard !== 'function') return (guard as { readonly type: string }).type;
  const { name, guards, stateValue } = guard as unknown as CompositeGuard;
  if (stateValue !== undefined) return `in ${JSON.stringify(stateValue)}`;
  if (!guards) return 'inline';
  if (name === 'not') return `not ${formatOperand(guards[0])}`;
  return guards.map(formatOperand).join(` ${name} `);
};

/**
 * Formats an operand of a composite guard, in parentheses if the operand has several conditions.
 */
const formatOperand = (guard: unknown): string => {
  const hasSeveralConditions =
    typeof guard === 'function' && ((guard as unknown as CompositeGuard).guards?.length ?? 0) > 1;
  return hasSeveralConditions ? `(${formatGuard(guard)})` : formatGuard(guard);
};
