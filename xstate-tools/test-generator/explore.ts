/**
 * Explores the state space of a machine with its configured inputs and events. The first search
 * uses `xstate/graph`, and expands the sample of states that `state-selection.ts` selects. If
 * elements remain uncovered, `exhaustive-search.ts` looks for them.
 * XState's `createTestModel` is unsuitable: it rejects delayed transitions, and it follows guarded
 * transitions without evaluating the guards.
 */
import type { ActorLogic, EventObject, Snapshot } from 'xstate';
import { getAdjacencyMap } from 'xstate/graph';
import { searchAssignments } from './assignment-search.ts';
import { classifyElements } from './coverage.ts';
import { type ExhaustiveResult, searchExhaustively } from './exhaustive-search.ts';
import type { MachineEvent, MachineRun, Move, RunState } from './machine-run.ts';
import { FURTHER_COMBINATIONS_MAX } from './schema-examples.ts';
import {
  type ExploredStep,
  SearchContext,
  type SearchRoot,
  type Subject,
} from './search-context.ts';
import { StateSelection } from './state-selection.ts';

export interface Exploration {
  readonly run: MachineRun;
  /** The initial snapshot and timers for each named machine input. */
  readonly initialStates: readonly SearchRoot[];
  /** The explored transitions that may become test cases. */
  readonly steps: readonly ExploredStep[];
  /** The last transition of each of the domain's `cases`. */
  readonly cases: readonly ExploredStep[];
  /** The states after the start and after each of `steps`. */
  readonly reached: readonly RunState[];
  readonly stepCount: number;
  /** Number of states that the search expanded. */
  readonly expandedCount: number;
  readonly depth: number;
  /** True if the search skipped only duplicate states. */
  readonly isExhausted: boolean;
  /** What kept the search from being exhaustive, and the remedies. */
  readonly limits: readonly string[];
}

/** Accepts an event in place of the move that delivers it. */
const toMove = (item: Move | MachineEvent): Move => {
  const isMove =
    (item.type === 'receive' && 'event' in item) ||
    (item.type === 'stall' && 'ms' in item) ||
    (item.type === 'wait' && Object.keys(item).length === 1);
  return isMove ? (item as Move) : { type: 'receive', event: item };
};

const playCase = (
  search: SearchContext,
  { start, runState }: SearchRoot,
  moves: readonly Move[],
): ExploredStep | undefined => {
  const [given, when] = [moves.slice(0, -1), moves.at(-1)];
  if (!when) return undefined;
  const before = given.reduce((state, move) => search.apply(state, move), runState);
  return { start, given, before, when, after: search.apply(before, when) };
};

/**
 * Lists the states that the earlier searches have expanded or found. With many combinations of
 * events, a search from the start would reach its limit after a few events.
 */
const listKnownStates = (
  roots: readonly SearchRoot[],
  sampled: readonly ExploredStep[],
  found: readonly ExploredStep[],
): SearchRoot[] => {
  const known = [
    ...roots,
    ...sampled.map(({ start, given, before }) => ({ start, given, runState: before })),
    ...found.map(({ start, given, when, after }) => ({
      start,
      given: [...given, when],
      runState: after,
    })),
  ];
  return [...new Map(known.map((root) => [root.runState, root])).values()];
};

/** A machine that modifies a large value in place needs the slower search, which undoes that. */
export const explore = (subject: Subject): Exploration => {
  const first = runSearches(subject, { summarises: true });
  return first.run.restoreLargeValues() ? runSearches(subject, { summarises: false }) : first;
};

const runSearches = (subject: Subject, options: { readonly summarises: boolean }): Exploration => {
  const { name, domain, domainName } = subject;
  const { starts, openings = [], cases = [] } = domain;
  if (Object.keys(starts).length === 0)
    throw new Error(`machine ${name} has no input: ${domainName}.starts needs at least one entry`);
  const search = new SearchContext(subject, options);
  const initialStates = Object.keys(starts).map((start) => ({
    start,
    given: [],
    runState: search.start(start),
  }));
  const samplers = initialStates.map((root, k) => {
    const sampler = new Sampler(search, domain.contextsMax);
    sampler.exploreFrom(root);
    for (const opening of k === 0 ? openings : [])
      sampler.exploreFrom(sampler.applyOpening(root, opening.map(toMove)));
    return sampler;
  });
  const caseSteps = initialStates
    .slice(0, 1)
    .flatMap((root) => cases.flatMap((moves) => playCase(search, root, moves.map(toMove)) ?? []));
  const sampled = samplers.flatMap(({ steps }) => steps);
  const reached = [
    ...initialStates.map(({ runState }) => runState),
    ...[...sampled, ...caseSteps].map(({ after }) => after),
  ];
  const isSampleComplete = samplers.every(({ isComplete }) => isComplete);
  const { uncovered } = classifyElements(search.run.machine, domain, reached);
  const missing = new Set(
    uncovered.flatMap(({ name, reason, isUnreachable }) =>
      reason === undefined && !isUnreachable ? [name] : [],
    ),
  );
  const roots = samplers.flatMap(({ roots }) => roots);
  const rest: ExhaustiveResult[] = [];
  if (missing.size > 0 && !isSampleComplete)
    rest.push(searchExhaustively(search, roots, missing, (state) => search.listMoves(state)));
  // Stalls multiply the number of states, so they get a search of their own.
  if (missing.size > 0 && search.gaps.hasOverlappingTimers)
    rest.push(
      searchExhaustively(search, roots, missing, (state) => search.listMovesWithStall(state)),
    );
  if (missing.size > 0 && search.partlyCombined.size > 0) {
    const known = listKnownStates(
      roots,
      sampled,
      rest.flatMap(({ steps }) => steps),
    );
    rest.push(
      searchExhaustively(search, known, missing, (state) =>
        search.listMovesWithCombinations(state),
      ),
    );
  }
  const searches = [...samplers, ...rest];
  const explored = searches.flatMap(({ steps }) => steps);
  const steps = [...explored, ...(domain.bus ? [] : searchAssignments(search, explored))];
  const isAtLimit = rest.some((result) => result.isAtLimit);
  const stepLimit =
    `the search stopped at its limit of ${search.stepsMax.toLocaleString('en')} steps; raise it ` +
    `with --max-steps or ${domainName}.stepsMax, or give a path in ${domainName}.openings`;
  const combinationLimits = [...(missing.size > 0 ? search.overCombinationLimit : [])].map(
    (type) =>
      `the search stopped at its limit of ${FURTHER_COMBINATIONS_MAX.toLocaleString('en')} ` +
      `combinations of the values of ${type}; add the one that is needed to ${domainName}.events`,
  );
  const limits = [...(isAtLimit ? [stepLimit] : []), ...combinationLimits, ...search.gaps.messages];
  return {
    run: search.run,
    initialStates,
    steps,
    cases: caseSteps,
    reached: [...reached, ...steps.slice(sampled.length).map(({ after }) => after)],
    stepCount: search.stepCount,
    expandedCount: searches.reduce((sum, { expandedCount }) => sum + expandedCount, 0),
    depth: Math.max(...searches.map(({ depth }) => depth)),
    isExhausted: (isSampleComplete || missing.size > 0) && limits.length === 0,
    limits,
  };
};

type Logic = ActorLogic<Snapshot<unknown>, EventObject, unknown>;

/** The first search, for one machine input. */
class Sampler {
  readonly roots: SearchRoot[] = [];
  readonly steps: ExploredStep[] = [];
  expandedCount = 0;
  depth = 0;
  #cost = 0;
  readonly #search: SearchContext;
  readonly #selection: StateSelection;

  constructor(search: SearchContext, contextsMax: number | undefined) {
    this.#search = search;
    this.#selection = new StateSelection(search.run, contextsMax);
  }

  /** True if the search skipped only duplicate states. */
  get isComplete(): boolean {
    return this.#selection.isComplete && !this.#isAtLimit;
  }

  get #isAtLimit(): boolean {
    return this.#cost >= this.#search.stepsMax;
  }

  /** Applies a hand-written event sequence, records each transition, and returns where it ends. */
  applyOpening({ start, runState: first }: SearchRoot, opening: readonly Move[]): SearchRoot {
    const runState = opening.reduce((before, when, k) => {
      const after = this.#search.apply(before, when);
      this.#cost += 1;
      const step = { start, given: opening.slice(0, k), before, when, after };
      this.steps.push(k === opening.length - 1 ? { ...step, isRequired: true } : step);
      return after;
    }, first);
    return { start, given: opening, runState };
  }

  exploreFrom(root: SearchRoot): void {
    this.roots.push(root);
    const { start, runState: first } = root;
    const paths = new Map<RunState, readonly Move[]>([[first, root.given]]);
    const transition = (before: RunState, when: Move): RunState => {
      const after = this.#search.apply(before, when);
      // The machines of a node have large contexts, and limits that were chosen for them.
      this.#cost += this.#search.run.hasBus ? 1 : this.#search.weigh(before, after);
      const given = paths.get(before) ?? [];
      paths.set(after, [...given, when]);
      this.steps.push({ start, given, before, when, after });
      return after;
    };
    const isSkipped = (runState: RunState) => {
      const isAccepted = !this.#isAtLimit && this.#selection.accepts(runState);
      if (!isAccepted && runState !== first) return true;
      this.expandedCount += 1;
      this.depth = Math.max(this.depth, paths.get(runState)?.length ?? 0);
      return false;
    };
    // `getAdjacencyMap` expects actor snapshots and events. The casts are needed because it
    // receives the test generator's own state and input types instead.
    getAdjacencyMap({ transition, getInitialSnapshot: () => first } as unknown as Logic, {
      events: (runState) => this.#search.listMoves(runState as unknown as RunState),
      serializeState: (runState) => this.#search.keyOf(runState as unknown as RunState),
      // The steps are recorded above, so the edges of the resulting map need no keys.
      serializeEvent: () => '',
      stopWhen: (runState) => isSkipped(runState as unknown as RunState),
    });
  }
}
