/**
 * Explores the state space of a machine with its configured inputs and events, using
 * `xstate/graph`. The search is breadth-first, and `state-selection.ts` decides which of the
 * reached states are expanded.
 * XState's `createTestModel` is unsuitable: it rejects delayed transitions, and it follows guarded
 * transitions without evaluating the guards.
 */
import type { ActorLogic, AnyStateMachine, EventObject, Snapshot } from 'xstate';
import { getAdjacencyMap } from 'xstate/graph';
import { canonicalText } from '../canonical-text.ts';
import { createMoveGenerator, type EventDomain } from './event-domain.ts';
import type { InstrumentedMachine } from './instrumented-machine.ts';
import { MachineRun, type Move, type RunState, serialiseRunState } from './machine-run.ts';
import { StateSelection } from './state-selection.ts';

/**
 * An explored transition: a state, the input applied to it (an event, a timer or a stall), and the
 * resulting state.
 */
export interface ExploredStep {
  readonly start: string;
  /** The sequence of inputs that leads from the initial state to `before`. */
  readonly given: readonly Move[];
  readonly before: RunState;
  readonly when: Move;
  readonly after: RunState;
  /**
   * True if this is the last event of a hand-written event sequence. A test case is always
   * generated for that event.
   */
  readonly isEndOfOpening?: true;
}

export interface Exploration {
  readonly instrumented: InstrumentedMachine;
  /** The initial snapshot and timers for each named machine input. */
  readonly initialStates: readonly { readonly start: string; readonly first: RunState }[];
  /** All explored transitions, in breadth-first order. */
  readonly steps: readonly ExploredStep[];
  /** Number of states that the search expanded. */
  readonly expandedCount: number;
  readonly depth: number;
  /**
   * True if the search was exhaustive, which proves that the configured inputs and events cannot
   * reach the uncovered statechart elements.
   */
  readonly isExhausted: boolean;
}

interface ReachedState {
  readonly runState: RunState;
  readonly given: readonly Move[];
}

export const explore = (
  name: string,
  machine: AnyStateMachine,
  domain: EventDomain,
): Exploration => {
  const { starts, openings = [] } = domain;
  const moves = createMoveGenerator(name, machine, domain);
  const explorers = Object.entries(starts).map(([start, input], k) => {
    const run = new MachineRun(machine, input);
    const first = run.start();
    const explorer = new Explorer({ start, run, moves, contextsMax: domain.contextsMax });
    explorer.exploreFrom(first, []);
    for (const opening of k === 0 ? openings : [])
      explorer.exploreFrom(explorer.applyOpening(first, opening), opening);
    return { run, start, first, explorer };
  });
  const [defaultStart] = explorers;
  if (!defaultStart)
    throw new Error(
      `machine ${name} has no input: its event domain needs at least one entry in \`starts\``,
    );
  return {
    instrumented: defaultStart.run.machine,
    initialStates: explorers.map(({ start, first }) => ({ start, first })),
    steps: explorers.flatMap(({ explorer }) => explorer.steps),
    expandedCount: explorers.reduce((sum, { explorer }) => sum + explorer.expandedCount, 0),
    depth: Math.max(...explorers.map(({ explorer }) => explorer.depth)),
    isExhausted: explorers.every(({ explorer }) => explorer.isExhausted),
  };
};

interface ExplorerOptions {
  readonly start: string;
  readonly run: MachineRun;
  readonly moves: (runState: RunState) => readonly Move[];
  readonly contextsMax: number | undefined;
}

type Logic = ActorLogic<Snapshot<unknown>, EventObject, unknown>;

class Explorer {
  readonly steps: ExploredStep[] = [];
  expandedCount = 0;
  depth = 0;
  readonly #options: ExplorerOptions;
  readonly #selection: StateSelection;

  constructor(options: ExplorerOptions) {
    this.#options = options;
    this.#selection = new StateSelection(options.contextsMax);
  }

  get isExhausted(): boolean {
    return this.#selection.isComplete;
  }

  /**
   * Applies a hand-written event sequence, records each transition, and returns the final state.
   */
  applyOpening(first: RunState, opening: readonly Move[]): RunState {
    const { run, start } = this.#options;
    return opening.reduce((before, when, k) => {
      const after = run.apply(before, when);
      const isLast = k === opening.length - 1;
      const given = opening.slice(0, k);
      this.steps.push({
        start,
        given,
        before,
        when,
        after,
        ...(isLast && { isEndOfOpening: true }),
      });
      return after;
    }, first);
  }

  exploreFrom(first: RunState, opening: readonly Move[]): void {
    const reached = new Map<RunState, ReachedState>([[first, { runState: first, given: opening }]]);
    const transition = (before: RunState, when: Move): RunState => {
      const after = this.#options.run.apply(before, when);
      const { given } = reached.get(before) as ReachedState;
      reached.set(after, { runState: after, given: [...given, when] });
      this.steps.push({ start: this.#options.start, given, before, when, after });
      return after;
    };
    const isSkipped = (runState: RunState) => {
      const isAccepted = this.#selection.accepts(runState);
      if (!isAccepted && runState !== first) return true;
      this.expandedCount += 1;
      this.depth = Math.max(this.depth, reached.get(runState)?.given.length ?? 0);
      return false;
    };
    // `getAdjacencyMap` expects actor snapshots and events. The casts are needed because it
    // receives the test generator's own state and input types instead.
    getAdjacencyMap({ transition, getInitialSnapshot: () => first } as unknown as Logic, {
      events: (runState) =>
        this.#options.moves(runState as unknown as RunState) as readonly EventObject[],
      serializeState: (runState) => serialiseRunState(runState as unknown as RunState),
      serializeEvent: (move) => canonicalText(move),
      stopWhen: (runState) => isSkipped(runState as unknown as RunState),
    });
  }
}
