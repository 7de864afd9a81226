/**
 * Merges local states that are observationally equivalent, by partition refinement (Moore 1956)
 * over the reachable states. Two states are equivalent if the invariants cannot distinguish them
 * and every input has the same effect on both: it sends the same messages, updates the history
 * variables in the same way, violates the same properties and leads to equivalent states.
 * This eliminates data that no guard will read again, without the need to declare dead variables by
 * hand.
 */

import { historyKey } from './history-variables.ts';
import { Interner } from './interner.ts';
import type { NodeTransitions, Representatives, TransitionResult } from './node-transitions.ts';
import type { Reachability } from './reachable-node-states.ts';

/**
 * Computes the representative of each reachable local state. `summaryIdOf` returns the id of the
 * part of a state that the invariants read.
 */
export const findRepresentatives = (
  reachability: Reachability,
  transitions: NodeTransitions,
  summaryIdOf: (local: number) => number,
): Representatives => {
  const representatives = new Map<number, number>();
  reachability.graphs.forEach(({ edges }, node) => {
    const locals = [...edges.keys()].sort((a, b) => a - b);
    const envelopes = reachability.envelopes.filter(
      (envelope) => transitions.receivers[envelope] === node,
    );
    const behaviours = computeBehaviours(locals, envelopes, { transitions, summaryIdOf });
    const classes = refine(behaviours);
    const smallestByClass = new Map<number, number>();
    locals.forEach((local, position) => {
      const classId = classes[position] as number;
      if (!smallestByClass.has(classId)) smallestByClass.set(classId, local);
      representatives.set(local, smallestByClass.get(classId) as number);
    });
  });
  return representatives;
};

interface Behaviour {
  /**
   * An id for the observable behaviour of this state and its outgoing transitions. States that
   * behave the same have the same id.
   */
  readonly observable: number;
  /** Indices of the successor states, one for each possible input. */
  readonly next: readonly number[];
}

/**
 * Computes the observable behaviour of each local state. A message that has no effect is treated as
 * a transition back to the same state.
 */
const computeBehaviours = (
  locals: readonly number[],
  envelopes: readonly number[],
  {
    transitions,
    summaryIdOf,
  }: { transitions: NodeTransitions; summaryIdOf: (local: number) => number },
): Behaviour[] => {
  const positions = new Map(locals.map((local, position) => [local, position]));
  const observables = new Interner<string>();
  return locals.map((local) => {
    const choices = transitions.enabledSteps(local);
    const deliveries = transitions.isUp(local)
      ? envelopes.map((envelope) => transitions.deliveries[envelope] as number)
      : [];
    const ticks = transitions.ticksOf(local);
    const stimuli = [...[...choices, ...ticks].map(({ stimulus }) => stimulus), ...deliveries];
    const results = stimuli.map((stimulus) => transitions.apply(local, stimulus));
    const effects = results.map((result) => resultText(transitions, result)).join(';');
    const stalls = ticks.map(({ isStalled }) => isStalled).join();
    const text = `${summaryIdOf(local)}|${stimuli.join()}|${stalls}|${effects}`;
    return {
      observable: observables.intern(text, () => text),
      // All states that exceed the model's bounds are treated as a single state.
      next: results.map(({ next, isWithinBounds }) =>
        isWithinBounds ? (positions.get(next) as number) : -1,
      ),
    };
  });
};

const resultText = (transitions: NodeTransitions, result: TransitionResult): string => {
  if (!result.isWithinBounds) return 'beyond';
  const text = `${result.envelopes.join()} ${result.violation ?? ''}`;
  if (!result.affectsHistory) return text;
  const { after, events } = transitions.transitionOf(result);
  return text + historyKey(after, events);
};

/**
 * Returns the equivalence class of each state. Classes are split until all states in a class have
 * successors in the same classes.
 */
const refine = (behaviours: readonly Behaviour[]): readonly number[] => {
  let classes = behaviours.map(({ observable }) => observable);
  for (let count = new Set(classes).size; ;) {
    const finer = new Map<string, number>();
    const next = behaviours.map((behaviour, position) => {
      const text = `${classes[position]}|${behaviour.next.map((at) => classes[at] ?? -1).join()}`;
      return finer.getOrInsert(text, finer.size);
    });
    classes = next;
    if (finer.size === count) return classes;
    count = finer.size;
  }
};
