/**
 * Merges local states that are observationally equivalent, by partition refinement (Moore 1956)
 * over the reachable states. Two states are equivalent if the invariants cannot distinguish them
 * and every stimulus has the same effect on both: it sends the same messages, extends the history
 * in the same way, violates the same properties and leads to equivalent states.
 *
 * This eliminates data that no guard will read again, without the need to declare dead variables by
 * hand.
 */

import { historyText } from './history-variables.ts';
import { Interner } from './interner.ts';
import type { NodeTransitions, Result } from './node-transitions.ts';
import type { Reachability } from './reachable-node-states.ts';

/** Maps each local state id to the smallest id in its equivalence class. */
export type Representatives = ReadonlyMap<number, number>;

/**
 * Computes the representative of each reachable local state. `summaryIdOf` returns the id of the
 * part of a state that the invariants read.
 */
export const findRepresentatives = (
  reachability: Reachability,
  transitions: NodeTransitions,
  looksOf: (local: number) => number,
): Representatives => {
  const merging = new Map<number, number>();
  reachability.graphs.forEach(({ edges }, node) => {
    const locals = [...edges.keys()].sort((a, b) => a - b);
    const envelopes = reachability.envelopes.filter(
      (envelope) => transitions.receivers[envelope] === node,
    );
    const behaviours = behavioursOf(locals, envelopes, { transitions, looksOf });
    const classes = refine(behaviours);
    const least = new Map<number, number>();
    locals.forEach((local, position) => {
      const number = classes[position] as number;
      if (!least.has(number)) least.set(number, local);
      merging.set(local, least.get(number) as number);
    });
  });
  return merging;
};

interface Behaviour {
  /** Interned id of everything that is observable in this state and in one step from it. */
  readonly observable: number;
  /** Indices of the successor states, in the order of the stimuli. */
  readonly next: readonly number[];
}

/**
 * Computes the observable behaviour of each local state. A message that has no effect is a
 * self-loop.
 */
const behavioursOf = (
  locals: readonly number[],
  envelopes: readonly number[],
  { transitions, looksOf }: { transitions: NodeTransitions; looksOf: (local: number) => number },
): Behaviour[] => {
  const positions = new Map(locals.map((local, position) => [local, position]));
  const observables = new Interner<string>();
  return locals.map((local) => {
    const choices = transitions.choicesOf(local);
    const hearings = transitions.isUp(local)
      ? envelopes.map((envelope) => transitions.deliveries[envelope] as number)
      : [];
    const ticks = transitions.ticksOf(local);
    const stimuli = [...[...choices, ...ticks].map(({ stimulus }) => stimulus), ...hearings];
    const results = stimuli.map((stimulus) => transitions.take(local, stimulus));
    const seen = results.map((result) => resultText(transitions, result)).join(';');
    const stalls = ticks.map(({ isStalled }) => isStalled).join();
    const text = `${looksOf(local)}|${stimuli.join()}|${stalls}|${seen}`;
    return {
      observable: observables.intern(text, () => text),
      // All states outside the bounds are treated as a single state.
      next: results.map(({ next, isWithin }) => (isWithin ? (positions.get(next) as number) : -1)),
    };
  });
};

const resultText = (transitions: NodeTransitions, result: Result): string => {
  if (!result.isWithin) return 'beyond';
  const text = `${result.envelopes.join()} ${result.wrong ?? ''}`;
  if (!result.isHistoric) return text;
  const { after, events } = transitions.transitionOf(result);
  return text + historyText(after, events);
};

/**
 * Returns the equivalence class of each state. Classes are split until all states in a class have
 * successors in the same classes.
 */
const refine = (behaviours: readonly Behaviour[]): readonly number[] => {
  let classes = behaviours.map(({ observable }) => observable);
  for (let count = new Set(classes).size; ; ) {
    const finer = new Map<string, number>();
    const next = behaviours.map((behaviour, position) => {
      const text = `${classes[position]}|${behaviour.next.map((at) => classes[at] ?? -1).join()}`;
      const known = finer.get(text) ?? finer.size;
      finer.set(text, known);
      return known;
    });
    classes = next;
    if (finer.size === count) return classes;
    count = finer.size;
  }
};
