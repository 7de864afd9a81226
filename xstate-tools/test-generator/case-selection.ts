/**
 * Selects the explored transitions that become test cases (table rows). One case is selected for
 * each state, transition and guard outcome. For each statechart transition, one more is selected
 * for each distinct combination of emitted events, changed context fields and entered states. Cases
 * with a shorter path from the initial state are preferred. Cases that start from the same snapshot
 * and pending timers form one table.
 * Outside a node, no schema supplies boundary values, so more cases are selected: each guard with
 * each shape of context, the boundaries of guards, and the events that each state ignores.
 * Rejected alternative: testing every path up to a maximum length, which produces too many
 * redundant cases.
 */
import { canonicalText } from '../../protocol/canonical-text.ts';
import { findBoundaryCases } from './boundary-cases.ts';
import { visitedElements } from './coverage.ts';
import type { Statement } from './effects.ts';
import type { EventDomain } from './event-domain.ts';
import { claimName, EventNames } from './event-names.ts';
import type { Exploration } from './explore.ts';
import { serialiseValue } from './large-values.ts';
import type { MachineEvent, MachineRun, Move, RunState } from './machine-run.ts';
import { computeOutcome, statesOf } from './outcome.ts';
import { type ExploredStep, STEPS_PER_REPORT } from './search-context.ts';
import { computeShape } from './state-selection.ts';
import {
  abbreviateMoves,
  formatClockMove,
  renderTable,
  type Situation,
  type Words,
} from './table.ts';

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

/** Classifies an effect by its verb and its event or name. */
const classifyStatement = (statement: Statement): string => {
  const [keyword, value] = statement[0] ?? [];
  const isEvent = typeof value === 'object' && value !== null && 'type' in value;
  if (isEvent) return `${keyword} ${classifyEvent(value as MachineEvent)}`;
  return keyword === 'calls' ? `${keyword} ${value}` : `${keyword}`;
};

/** Lists the behaviours that are selected only for a machine outside a node. */
const listExtraBehaviours = (
  { before, when, after }: ExploredStep,
  guardOutcomes: readonly string[],
): string[] => {
  const event = when.type === 'receive' ? when.event : undefined;
  if (after.visited.length === 0)
    return event ? statesOf(before).map((path) => `${path} ignores ${event.type}`) : [];
  const shape = computeShape(before.context, before.nowMs);
  const isExample = when.type === 'receive' && when.varies !== undefined;
  const label = isExample ? when.varies : serialiseValue(event);
  return [
    `${after.visited} by ${label}`,
    ...guardOutcomes.map((outcome) => `${outcome} with ${shape}`),
  ];
};

/**
 * Lists the behaviours that an explored transition exercises. A transition becomes a test row if it
 * exercises at least one behaviour that no earlier row does.
 */
const listBehaviours = (run: MachineRun, step: ExploredStep): string[] => {
  const { before, after, when } = step;
  if (after.throws !== undefined) return [...after.visited];
  const { transitionNames } = run.machine;
  const guardOutcomes = after.visited.filter((name) => !transitionNames.has(name));
  const extra = run.hasBus ? [] : listExtraBehaviours(step, guardOutcomes);
  if (after.visited.length === 0) return extra;
  const { entered, statements, contextChanges } = computeOutcome(run, before, after);
  const varies = when.type === 'receive' ? (when.varies ?? []) : [];
  const transitions = after.visited.filter((name) => transitionNames.has(name));
  const emittedKinds = [...new Set(statements.map(classifyStatement))].join();
  const changedFields = [...new Set(Object.keys(contextChanges).map((path) => path.split('.')[0]))]
    .sort()
    .join();
  return [
    ...visitedElements(after),
    ...extra,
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
 * initial state. The domain's own cases are added to them, and never replace one.
 */
const selectSteps = (exploration: Exploration, onProgress: () => void): ExploredStep[] => {
  const { run, initialStates, steps, cases } = exploration;
  const covered = new Set(initialStates.flatMap(({ runState }) => visitedElements(runState)));
  const byDepth = (a: ExploredStep, b: ExploredStep) => a.given.length - b.given.length;
  const selected = steps.toSorted(byDepth).filter((step, k) => {
    if (k % STEPS_PER_REPORT === STEPS_PER_REPORT - 1) onProgress();
    const behaviours = listBehaviours(run, step).filter((behaviour) => !covered.has(behaviour));
    for (const behaviour of behaviours) covered.add(behaviour);
    return behaviours.length > 0 || (step.isRequired && step.after.visited.length > 0);
  });
  const boundaries = run.hasBus ? [] : findBoundaryCases(exploration, selected);
  return [...[...selected, ...boundaries].sort(byDepth), ...cases];
};

const countCoveredElements = (runStates: readonly RunState[]): Suite['counts'] => {
  const counts = new Map<string, number>();
  for (const runState of runStates) {
    for (const element of new Set(visitedElements(runState)))
      counts.set(element, (counts.get(element) ?? 0) + 1);
  }
  return Object.fromEntries(counts);
};

interface TableDraft {
  readonly before: RunState;
  /** The machine's input, if the table describes the initial state. */
  readonly started?: { readonly input: unknown };
  /** The state after each move, by the name of the move. */
  readonly rows: Map<string, RunState>;
}

/** Calls `onProgress` repeatedly, because selecting from a large exploration takes long. */
export const buildSuite = (
  exploration: Exploration,
  domain: EventDomain,
  onProgress: () => void,
): Suite => {
  const { run, initialStates, steps } = exploration;
  const names = new EventNames();
  const eventTypes = new Set(
    steps.flatMap(({ when }) => (when.type === 'receive' ? [when.event.type] : [])),
  );
  const nameOf = (move: Move) =>
    move.type === 'receive' ? names.nameOf(move.event) : formatClockMove(move, eventTypes);
  const usedNames = new Set<string>();
  const startNames = new Map<string, string>();
  const starts: Record<string, unknown> = {};
  const drafts = new Map<string, TableDraft>();
  for (const { start, runState } of initialStates) {
    const name = claimName(start, usedNames);
    const input = domain.starts[start];
    startNames.set(start, name);
    starts[name] = input;
    drafts.set(name, { before: runState, started: { input }, rows: new Map() });
  }
  for (const { start, given, before, when, after } of selectSteps(exploration, onProgress)) {
    const text = abbreviateMoves(startNames.get(start) ?? start, given.map(nameOf));
    const draft = drafts.getOrInsertComputed(text, () => ({ before, rows: new Map() }));
    // Two searches may reach the same state. Timers are compared by identity, so all rows of a
    // table must start from the same object.
    draft.rows.set(nameOf(when), before === draft.before ? after : run.apply(draft.before, when));
  }
  const situations = [...drafts].map(([given, { before, started, rows }]) => {
    const tableRows = [...rows].map(([when, after]) => ({ when, after }));
    return { given, table: renderTable(run, before, tableRows, started) };
  });
  const testedStates = [
    ...initialStates.map(({ runState }) => runState),
    ...[...drafts.values()].flatMap(({ rows }) => [...rows.values()]),
  ];
  const { bus, fakeGlobals, masked } = domain;
  return {
    words: {
      format: bus ? 2 : 4,
      ...(bus && { bus }),
      ...(fakeGlobals && { fakeGlobals }),
      ...(masked && { masked }),
      ...(run.hasSummarised && { summarises: true }),
      starts,
      events: names.events(),
    },
    situations,
    steps: testedStates.length,
    counts: countCoveredElements(testedStates),
  };
};
