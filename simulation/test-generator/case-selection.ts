/**
 * Chooses the steps that become rows of generated tests. From everything that the exploration
 * tried, it takes one step for each thing that can be told apart: each element of the chart, and
 * for each transition every kind of answer and of change. A step that fewer moves lead to is
 * preferred. Steps from the same situation form one table.
 *
 * Every path of bounded length was the alternative; they are too many, and they repeat each other.
 */
import { canonicalText } from '../canonical-text.ts';
import { visitedElements } from './coverage.ts';
import { EventNames } from './event-names.ts';
import type { Exploration, TriedStep } from './explore.ts';
import type { MachineEvent, Moment } from './machine-run.ts';
import { type Outcome, outcomeOf } from './outcome.ts';
import { abbreviateMoves, nameOfMove, type Situation, tableOf, type Words } from './table.ts';

/** The contents of a test file. */
export interface Suite {
  readonly words: Words;
  readonly situations: readonly Situation[];
  /** The number of rows, the starts included. */
  readonly steps: number;
  /** How many rows go through each element of the chart. */
  readonly counts: Readonly<Record<string, number>>;
}

/** The kind of an event: its type, and the value of every boolean field in it. */
const eventKind = (event: MachineEvent): string => {
  const { type, message } = event as MachineEvent & { readonly message?: MachineEvent };
  const claims = Object.entries(message ?? event).filter(([, value]) => typeof value === 'boolean');
  return `${message?.type ?? type}${canonicalText(Object.fromEntries(claims))}`;
};

/** What a step shows. A step is chosen if no step before it shows one of these. */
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
    ...[`says ${answer}`, `learns ${change}`, `enters ${entered}`].map(
      (what) => `${taken.join()} ${what}`,
    ),
    // Each condition of a composite guard separately.
    ...(varies.length === 1 && asked.length > 0 ? [`${asked.join()} by ${varies}`] : []),
  ];
};

/** The steps that show something new, those after fewer moves first. */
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
