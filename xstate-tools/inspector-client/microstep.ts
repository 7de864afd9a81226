/**
 * Lists the transitions that a microstep has taken. XState reports those that it has *selected*.
 * Parallel regions can select transitions that conflict, and then only one of them is taken
 * (`removeConflictingTransitions` in https://www.w3.org/TR/scxml/, appendix D).
 */
import type { AnyMachineSnapshot, AnyStateNode, AnyTransitionDefinition } from 'xstate';

/** Identifies a transition in a machine's definition. */
export interface TransitionAddress {
  /** The keys of the source state and its ancestors, outermost first. */
  readonly source: readonly string[];
  /** The event descriptor. It is empty for an eventless transition. */
  readonly eventType: string;
  /** The position among the source's transitions with that descriptor. */
  readonly index: number;
}

type HistoryValue = AnyMachineSnapshot['historyValue'];

const isDescendant = ({ parent }: AnyStateNode, ancestor: AnyStateNode): boolean =>
  parent !== undefined && (parent === ancestor || isDescendant(parent, ancestor));

const isWithin = (state: AnyStateNode, other: AnyStateNode): boolean =>
  state === other || isDescendant(state, other);

/** Returns the state whose descendants the transition exits, or undefined if it exits none. */
const findDomain = (transition: AnyTransitionDefinition, history: HistoryValue) => {
  const { source, target = [], reenter } = transition;
  const targets = target.flatMap((state) =>
    state.type === 'history' ? (history[state.id] ?? state) : state,
  );
  if (targets.length === 0) return undefined;
  if (!reenter && targets.every((state) => isWithin(state, source)))
    return Object.keys(source.states).length > 0 ? source : undefined;
  const containsTargets = (state: AnyStateNode) => targets.every((one) => isDescendant(one, state));
  let domain = source.parent ?? source;
  while (domain.parent && !containsTargets(domain)) domain = domain.parent;
  return domain;
};

/** `history` is the machine's history value before the microstep. */
export const listTakenTransitions = (
  selected: readonly AnyTransitionDefinition[],
  history: HistoryValue,
): TransitionAddress[] => {
  let taken: AnyTransitionDefinition[] = [];
  for (const transition of selected) {
    const conflicting = taken.filter((earlier) => {
      const [a, b] = [findDomain(earlier, history), findDomain(transition, history)];
      return a && b && (isWithin(a, b) || isWithin(b, a));
    });
    if (conflicting.every(({ source }) => isDescendant(transition.source, source)))
      taken = [...taken.filter((one) => !conflicting.includes(one)), transition];
  }
  return taken.map(addressOf);
};

export const addressOf = (transition: AnyTransitionDefinition): TransitionAddress => {
  const { source, eventType } = transition;
  const alternatives = eventType === '' ? source.always : source.transitions.get(eventType);
  return { source: source.path, eventType, index: alternatives?.indexOf(transition) ?? -1 };
};
