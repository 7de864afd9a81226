/**
 * Selects the explored transitions that become test cases (table rows). One case is selected for
 * each state, transition and guard outcome. For each statechart transition, one more is selected
 * for each distinct combination of emitted events, changed context fields and entered states. Cases
 * with a shorter path from the initial state are preferred. Cases that start from the same snapshot
 * and pending timers form one table.
 * Rejected alternative: testing every path up to a maximum length, which produces too many
 * redundant cases.
 */
import { canonicalText } from '../canonical-text.ts';
import { visitedElements } from './coverage.ts';
import { EventNames } from './event-names.ts';
import type { Exploration, ExploredStep } from './explore.ts';
import type { MachineEvent, RunState } from './machine-run.ts';
import { computeOutcome, type Outcome } from './outcome.ts';
import { abbreviateMoves, formatMove, renderTable, type Situation, type Words } from './table.ts';

/**
 * The test cases generated for one machine. Pass a suite to `sourceOf` to get the source of its
 * test file.
 */
export interface Suite {
  readonly words: Words;
  readonly situations: readonly Situation[];
  /** Number of test rows, including the rows for starting the machine. */
  readonly steps: number;
  /** Number of test rows that cover each statechart element, by element name. */
  readonly counts: Readonly<Record<string, number>>;
}

/** Classifies an event by its type and the values of its boolean fields. */
const classifyEvent = (event: MachineEvent): string => {
  const { type, message } = event as MachineEvent & { readonly message?: MachineEvent };
  const booleanFields = Object.entries(message ?? event).filter(
    ([, value]) => typeof value === 'boolean',
  );
  return `${message?.type ?? type}${canonicalText(Object.fromEntries(booleanFields))}`;
};

/**
 * Lists the behaviours that an explored transition exercises. A transition becomes a test row if it
 * exercises at least one behaviour that no earlier row does.
 */
const listBehaviours = (
  exploration: Exploration,
  step: ExploredStep,
  outcome: Outcome,
): string[] => {
  const { entered, emitted, contextChanges } = outcome;
  const { after, when } = step;
  const varies = when.type === 'receive' ? (when.varies ?? []) : [];
  const guardOutcomes = after.visited.filter(
    (name) => !exploration.instrumented.transitionNames.has(name),
  );
  const elements = visitedElements(exploration, after);
  const transitions = after.visited.filter((name) =>
    exploration.instrumented.transitionNames.has(name),
  );
  const emittedKinds = [...new Set(emitted.map(classifyEvent))].join();
  const changedFields = [...new Set(Object.keys(contextChanges).map((path) => path.split('.')[0]))]
    .sort()
    .join();
  return [
    ...elements,
    ...[`emits ${emittedKinds}`, `changes ${changedFields}`, `enters ${entered}`].map(
      (effect) => `${transitions.join()} ${effect}`,
    ),
    // Treat each event field that has a non-default value as a separate behaviour to test, so that
    // each condition of a composite guard gets a test case.
    ...(varies.length === 1 && guardOutcomes.length > 0
      ? [`${guardOutcomes.join()} by ${varies}`]
      : []),
  ];
};

/**
 * Selects the explored transitions that exercise new behaviour, starting with those closest to the
 * initial state.
 */
const selectSteps = (exploration: Exploration): ExploredStep[] => {
  const covered = new Set(
    exploration.initialStates.flatMap(({ first }) => visitedElements(exploration, first)),
  );
  const inOrder = [...exploration.steps].sort((a, b) => a.given.length - b.given.length);
  return inOrder.filter((step) => {
    if (step.after.visited.length === 0) return false;
    const outcome = computeOutcome(step.before, step.after);
    const behaviours = listBehaviours(exploration, step, outcome).filter(
      (behaviour) => !covered.has(behaviour),
    );
    for (const behaviour of behaviours) covered.add(behaviour);
    return behaviours.length > 0 || step.isEndOfOpening;
  });
};

const countCoveredElements = (
  exploration: Exploration,
  runStates: readonly RunState[],
): Suite['counts'] => {
  const counts: Record<string, number> = {};
  for (const runState of runStates) {
    for (const element of new Set(visitedElements(exploration, runState))) {
      counts[element] = (counts[element] ?? 0) + 1;
    }
  }
  return counts;
};

interface TableDraft {
  readonly start: string;
  readonly before: RunState;
  readonly isStart: boolean;
  readonly rows: { readonly when: string; readonly after: RunState }[];
}

export const buildSuite = (exploration: Exploration, starts: Words['starts']): Suite => {
  const names = new EventNames();
  const nameOf = (move: ExploredStep['when']) => formatMove(move, (event) => names.nameOf(event));
  const selected = selectSteps(exploration);
  const drafts = new Map<string, TableDraft>();
  for (const { start, first } of exploration.initialStates) {
    drafts.set(start, { start, before: first, isStart: true, rows: [] });
  }
  for (const { start, given, before, when, after } of selected) {
    const text = abbreviateMoves(start, given.map(nameOf));
    const draft = drafts.get(text) ?? { start, before, isStart: false, rows: [] };
    drafts.set(text, draft);
    draft.rows.push({ when: nameOf(when), after });
  }
  const situations = [...drafts].map(([given, { start, before, isStart, rows }]) => ({
    given,
    table: renderTable(before, rows, isStart ? { input: starts[start] } : undefined),
  }));
  const testedStates = [
    ...exploration.initialStates.map(({ first }) => first),
    ...selected.map(({ after }) => after),
  ];
  return {
    words: { starts, events: names.events() },
    situations,
    steps: testedStates.length,
    counts: countCoveredElements(exploration, testedStates),
  };
};
