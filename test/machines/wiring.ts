/** Analyses a statechart to find the event types with which each named action and guard can run. */
import type { AnyStateMachine, AnyStateNode, AnyTransitionDefinition } from 'xstate';

/** Placeholder event type for eventless transitions, which can run after any event. */
export const ANY_EVENT = '*';

export interface Use {
  readonly kind: 'actions' | 'guards';
  readonly name: string;
  readonly eventType: string;
}

const descendantsOf = (node: AnyStateNode): AnyStateNode[] =>
  Object.values(node.states).flatMap((child) => [child, ...descendantsOf(child)]);

const ancestorsOf = (node: AnyStateNode): AnyStateNode[] =>
  node.parent ? [node.parent, ...ancestorsOf(node.parent)] : [];

/**
 * Returns the names in an action or guard reference, including operands of `and`, `or` and `not`.
 */
const namesIn = (reference: unknown): string[] => {
  if (typeof reference === 'string') return [reference];
  if (Array.isArray(reference)) return reference.flatMap(namesIn);
  if (typeof reference === 'function') {
    return 'guards' in reference ? namesIn(reference.guards) : [];
  }
  const isObject = typeof reference === 'object' && reference !== null;
  return isObject && 'type' in reference ? namesIn(reference.type) : [];
};

/**
 * Returns the descendant states that are entered along with a state, given the targets of the
 * transition (SCXML, appendix D).
 */
const enteredBelow = (node: AnyStateNode, targets: readonly AnyStateNode[]): AnyStateNode[] => {
  if (node.type === 'history') throw new Error(`${node.id}: history states are not supported`);
  const children = Object.values(node.states);
  const targeted = children.filter((child) =>
    targets.some((target) => target === child || ancestorsOf(target).includes(child)),
  );
  const initial = node.type === 'compound' ? node.initial.target : [];
  const entered = node.type === 'parallel' ? children : targeted.length > 0 ? targeted : initial;
  return entered.flatMap((child) => [child, ...enteredBelow(child, targets)]);
};

/**
 * Returns the states that a transition can exit and enter. Both lists may be over-approximations.
 */
const statesChangedBy = ({ source, target = [], reenter }: AnyTransitionDefinition) => {
  if (target.length === 0) return { exited: [], entered: [] };
  const contains = (node: AnyStateNode) => target.every((one) => ancestorsOf(one).includes(node));
  const isInternal = !reenter && target.every((one) => [one, ...ancestorsOf(one)].includes(source));
  const { root } = source.machine;
  const domain = isInternal ? source : (ancestorsOf(source).find(contains) ?? root);
  // In a compound state, only the child that contains the transition's source state can be active.
  const active = [source, ...ancestorsOf(source)];
  const mayBeActive = (node: AnyStateNode) =>
    [node, ...ancestorsOf(node)].every(
      (one) =>
        active.includes(one) ||
        one.parent?.type === 'parallel' ||
        !active.slice(1).some((ancestor) => ancestor === one.parent),
    );
  const own = reenter && domain === root ? [root] : [];
  return {
    exited: [...own, ...descendantsOf(domain).filter(mayBeActive)],
    entered: [...own, ...enteredBelow(domain, target)],
  };
};

/** Lists every use of a named action or guard in a transition, on entry or on exit. */
export const listUses = ({ root, implementations }: AnyStateMachine): Use[] => {
  /** Replaces the name of a composite guard with the names of its operands. */
  const expandGuard = (name: string): string[] => {
    const operands = namesIn(implementations.guards[name]);
    return operands.length > 0 ? operands.flatMap(expandGuard) : [name];
  };
  const states = [root, ...descendantsOf(root)];
  const uses = (kind: Use['kind'], references: unknown, eventType: string): Use[] =>
    namesIn(references).map((name) => ({ kind, name, eventType }));
  const entryActions = (entered: readonly AnyStateNode[]) =>
    entered.map((node) => [node.entry, node.type === 'compound' ? node.initial.actions : []]);
  const transitions = states.flatMap((node) => [
    ...[...node.transitions.values()].flat(),
    ...(node.always ?? []),
  ]);
  return [
    ...uses('actions', entryActions([root, ...enteredBelow(root, [])]), 'xstate.init'),
    ...transitions.flatMap((transition) => {
      const eventType = transition.eventType || ANY_EVENT;
      const { exited, entered } = statesChangedBy(transition);
      // A top-level final state stops the machine, which exits every active state.
      const finals = entered.filter((node) => node.type === 'final' && node.parent === root);
      const exits = [...exited, ...finals.flatMap((node) => [node, root])].map(({ exit }) => exit);
      return [
        ...uses('guards', namesIn(transition.guard).flatMap(expandGuard), eventType),
        ...uses('actions', [exits, transition.actions, entryActions(entered)], eventType),
      ];
    }),
  ];
};
