/**
 * Computes the statechart coverage of the generated tests: every state, every transition and both
 * outcomes of every guard. Each uncovered element is listed, with a reason if it is declared in
 * `unreachable`.
 */
import { listStateNodes, pathOf, toStatePaths } from './chart-elements.ts';
import type { EventDomain } from './event-domain.ts';
import { type InstrumentedMachine, outcomeName } from './instrumented-machine.ts';
import type { RunState } from './machine-run.ts';
import { findUnreachable } from './unreachable-elements.ts';

export type ElementKind = 'state' | 'transition' | 'guard';

export interface ChartElement {
  readonly kind: ElementKind;
  readonly name: string;
}

export interface Uncovered extends ChartElement {
  /**
   * The reason why the statechart element is unreachable. Undefined if `unreachable` does not list
   * the element.
   */
  readonly reason?: string;
  /** Set if the statechart has no path to the element, whatever its guards return. */
  readonly isUnreachable?: true;
}

/** The statechart coverage of the tests generated for one machine. */
export interface Coverage {
  readonly machine: string;
  readonly covered: readonly ChartElement[];
  readonly uncovered: readonly Uncovered[];
  /**
   * Outdated entries in the `unreachable` list: statechart elements that tests now cover, or that
   * no longer exist.
   */
  readonly needless: readonly string[];
  /** Number of states that the search expanded. */
  readonly moments: number;
  /** Number of transitions that the search executed. */
  readonly steps: number;
  /** Length of the longest path to a state that the search expanded. */
  readonly depth: number;
  /**
   * True if the search skipped only duplicate states. That does not prove an element unreachable,
   * because a guard may read something that the search does not vary.
   */
  readonly isExhausted: boolean;
  /** What kept the search from being exhaustive, and the remedies. */
  readonly limits: readonly string[];
}

/** Returns the paths of all active states in a state value, including their ancestors. */
const activeStates = (value: unknown): string[] => toStatePaths(value).flatMap(withAncestors);

/** Returns a state path and the paths of its ancestors. */
const withAncestors = (path: string): string[] => {
  const segments = path.split('.');
  return segments.map((_, k) => segments.slice(0, k + 1).join('.'));
};

/**
 * Returns the statechart elements that an explored transition and its resulting snapshot cover,
 * including transient states.
 */
export const visitedElements = ({ snapshot, entered, visited }: RunState): string[] => [
  ...activeStates(snapshot.value),
  ...entered,
  ...visited,
];

const listElements = (instrumented: InstrumentedMachine): ChartElement[] => [
  ...listStateNodes(instrumented.machine.root)
    .map(pathOf)
    .filter((path) => path !== '')
    .map((name) => ({ kind: 'state' as const, name })),
  ...instrumented.transitions.map(({ name }) => ({ kind: 'transition' as const, name })),
  ...instrumented.guards.flatMap((guard) =>
    [true, false].map((outcome) => ({ kind: 'guard' as const, name: outcomeName(guard, outcome) })),
  ),
];

/** Compares the elements that the `reached` states cover with those of the statechart. */
export const classifyElements = (
  instrumented: InstrumentedMachine,
  { unreachable = {} }: EventDomain,
  reached: readonly RunState[],
): Pick<Coverage, 'covered' | 'uncovered' | 'needless'> => {
  const visited = new Set<string>();
  for (const runState of reached) for (const name of visitedElements(runState)) visited.add(name);
  const elements = listElements(instrumented);
  const covered = elements.filter(({ name }) => visited.has(name));
  const isUnreachable = findUnreachable(instrumented.machine);
  const usedPrefixes = new Set<string>();
  const uncovered = elements
    .filter(({ name }) => !visited.has(name))
    .map((element): Uncovered => {
      const prefix = Object.keys(unreachable).find((key) => element.name.startsWith(key));
      if (prefix === undefined)
        return isUnreachable(element.name) ? { ...element, isUnreachable: true } : element;
      usedPrefixes.add(prefix);
      return { ...element, reason: unreachable[prefix] as string };
    });
  const needless = Object.keys(unreachable).filter((prefix) => !usedPrefixes.has(prefix));
  return { covered, uncovered, needless };
};
