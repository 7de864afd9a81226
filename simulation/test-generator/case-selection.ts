/**
 * Selects the explored steps that become rows of the generated tests. It selects one step for each
 * distinguishable behaviour: each statechart element and, for each transition, each distinct
 * combination of emitted events, of changed context fields and of entered states. Steps with a
 * shorter path from the start are preferred. Steps from the same run state form one table.
 *
 * Rejected alternative: testing every path up to a maximum length, which produces too many
 * redundant cases.
 */
import { canonicalText } from '../canonical-text.ts';
import { visitedElements } from './coverage.ts';
import { EventNames } from './event-names.ts';
import type { Exploration, TriedStep } from './explore.ts';
import type { MachineEvent, Moment } from './machine-run.ts';
import { type Outcome, outcomeOf } from './outcome.ts';
import { abbreviateMoves, nameOfMove, type Situation, tableOf, type Words } from './table.ts';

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
const eventKind = (event: MachineEvent): string => {
  const { type, message } = event as MachineEvent & { readonly message?: MachineEvent };
  const claims = Object.entries(message ?? event).filter(([, value]) => typeof value === 'boolean');
  return `${message?.type ?? type}${canonicalText(Object.fromEntries(claims))}`;
};

/**
 * Lists the behaviours that a step exercises. A step is selected if it exercises at least one
 * behaviour that no earlier step does.
 */
const featuresOf = (exploration: Exploration, tried: TriedStep, outcome: Outcome): string[] => {
  const { entered, emitted, contextChanges } = outcome;
  const { after, when } = tried;
  const varies = when.type === 'hear' ? (when.varies ?? []) : [];
  const asked = after.visited.filter((name) => !exploration.instrumented.transitionNames.has(name));
  const elements = visitedElements(exploration, after);
  const taken = after.visited.filter((name) => exploration.instrumented.transitionNames.has(name));
  const answer = [...new Set(emitted.map(eventKind))].join();
  const change = [...new Set(Object.keys(contextChanges).map((path) => path.split('.')[0]))]
    .sort()
    .join();
  return [
    ...elements,
    ...[`emits ${answer}`, `changes ${change}`, `enters ${entered}`].map(
      (what) => `${taken.join()} ${what}`,
    ),
    // Treat each varied event field as its own behaviour, so that each condition of a composite
    // guard gets a test case.
    ...(varies.length === 1 && asked.length > 0 ? [`${asked.join()} by ${varies}`] : []),
  ];
};

/**
 * Selects the steps that exercise new behaviour, starting with those closest to the initial state.
 */
const chooseSteps = (exploration: Exploration): TriedStep[] => {
  const known = new Set(
    exploration.firsts.flatMap(({ first }) => visitedElements(exploration, first)),
  );
  const inOrder = [...exploration.tried].sort((a, b) => a.given.length - b.given.length);
  return inOrder.filter((tried) => {
    if (tried.after.visited.length === 0) return false;
    const outcome = outcomeOf(tried.before, tried.after);
    const features = featuresOf(exploration, tried, outcome).filter(
      (feature) => !known.has(feature),
    );
    for (const feature of features) known.add(feature);
    return features.length > 0 || tried.isEndOfOpening;
  });
};

const countsOf = (exploration: Exploration, moments: readonly Moment[]): Suite['counts'] => {
  const counts: Record<string, number> = {};
  for (const moment of moments) {
    for (const element of new Set(visitedElements(exploration, moment))) {
      counts[element] = (counts[element] ?? 0) + 1;
    }
  }
  return counts;
};

interface TableDraft {
  readonly start: string;
  readonly before: Moment;
  readonly isStart: boolean;
  readonly rows: { readonly when: string; readonly after: Moment }[];
}

export const suiteOf = (exploration: Exploration, starts: Words['starts']): Suite => {
  const names = new EventNames();
  const nameOf = (move: TriedStep['when']) => nameOfMove(move, (event) => names.nameOf(event));
  const chosen = chooseSteps(exploration);
  const drafts = new Map<string, TableDraft>();
  for (const { start, first } of exploration.firsts) {
    drafts.set(start, { start, before: first, isStart: true, rows: [] });
  }
  for (const { start, given, before, when, after } of chosen) {
    const text = abbreviateMoves(start, given.map(nameOf));
    const one = drafts.get(text) ?? { start, before, isStart: false, rows: [] };
    drafts.set(text, one);
    one.rows.push({ when: nameOf(when), after });
  }
  const situations = [...drafts].map(([given, { start, before, isStart, rows }]) => ({
    given,
    table: tableOf(before, rows, isStart ? { input: starts[start] } : undefined),
  }));
  const shown = [
    ...exploration.firsts.map(({ first }) => first),
    ...chosen.map(({ after }) => after),
  ];
  return {
    words: { starts, events: names.events() },
    situations,
    steps: shown.length,
    counts: countsOf(exploration, shown),
  };
};
