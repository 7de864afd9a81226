/**
 * Determines how much of a chart the exploration has covered: each state, each transition, and both
 * answers of each guard. What is not covered is listed, with the reason if the event domain gives
 * one.
 */
import type { AnyStateMachine } from 'xstate';
import { nodesIn, pathOf, pathsIn } from './chart-elements.ts';
import type { EventDomain } from './event-domain.ts';
import type { Exploration } from './explore.ts';
import { outcomeName } from './instrumented-machine.ts';
import type { Moment } from './machine-run.ts';

export type ElementKind = 'state' | 'transition' | 'guard';

export interface ChartElement {
  readonly kind: ElementKind;
  readonly name: string;
}

export interface Uncovered extends ChartElement {
  /** Why it cannot be covered; left out if no reason is known. */
  readonly reason?: string;
}

export interface Coverage {
  readonly machine: string;
  readonly covered: readonly ChartElement[];
  readonly uncovered: readonly Uncovered[];
  /** Reasons that explain nothing, because the element is covered after all or does not exist. */
  readonly needless: readonly string[];
  readonly moments: number;
  readonly steps: number;
  readonly depth: number;
  readonly isExhausted: boolean;
}

/** All states that a state value stands for, with their parents. */
const activeStates = (value: unknown): string[] => pathsIn(value).flatMap(withParents);

/** A state and its parents. */
const withParents = (path: string): string[] => {
  const steps = path.split('.');
  return steps.map((_, k) => steps.slice(0, k + 1).join('.'));
};

/**
 * Everything that a moment covers, together with the move that led to it. That includes states that
 * were left again at once.
 */
export const visitedElements = (
  { instrumented }: Pick<Exploration, 'instrumented'>,
  { snapshot, visited }: Moment,
) => {
  const entered = visited.flatMap((mark) => instrumented.targets.get(mark) ?? []);
  return [...activeStates(snapshot.value), ...entered.flatMap(withParents), ...visited];
};

const elementsOf = (machine: AnyStateMachine, { instrumented }: Exploration): ChartElement[] => [
  ...nodesIn(machine.root)
    .map(pathOf)
    .filter((path) => path !== '')
    .map((name) => ({ kind: 'state' as const, name })),
  ...instrumented.transitions.map(({ name }) => ({ kind: 'transition' as const, name })),
  ...instrumented.guards.flatMap((guard) =>
    [true, false].map((says) => ({ kind: 'guard' as const, name: outcomeName(guard, says) })),
  ),
];

export const coverageOf = (
  name: string,
  machine: AnyStateMachine,
  domain: EventDomain,
  exploration: Exploration,
): Coverage => {
  const { unreachable = {} } = domain;
  const visited = new Set<string>();
  for (const moment of [
    ...exploration.firsts.map(({ first }) => first),
    ...exploration.tried.map(({ after }) => after),
  ]) {
    for (const mark of visitedElements(exploration, moment)) visited.add(mark);
  }
  const elements = elementsOf(machine, exploration);
  const covered = elements.filter(({ name }) => visited.has(name));
  const used = new Set<string>();
  const uncovered = elements
    .filter(({ name }) => !visited.has(name))
    .map((element): Uncovered => {
      const start = Object.keys(unreachable).find((one) => element.name.startsWith(one));
      if (start === undefined) return element;
      used.add(start);
      return { ...element, reason: unreachable[start] as string };
    });
  const { moments, tried, depth, isExhausted } = exploration;
  return {
    machine: name,
    covered,
    uncovered,
    needless: Object.keys(unreachable).filter((start) => !used.has(start)),
    moments,
    steps: tried.length,
    depth,
    isExhausted,
  };
};
