/**
 * Explores the state space of a machine within its event domain, using `xstate/graph`. The search
 * is breadth-first, and `state-selection.ts` decides which of the reached run states are expanded.
 *
 * XState's `createTestModel` is unsuitable: it rejects delayed transitions, and it follows guarded
 * transitions without evaluating the guards.
 */
import type { ActorLogic, AnyStateMachine, EventObject, Snapshot } from 'xstate';
import { getAdjacencyMap } from 'xstate/graph';
import { canonicalText } from '../canonical-text.ts';
import { type EventDomain, movesOf } from './event-domain.ts';
import type { InstrumentedMachine } from './instrumented-machine.ts';
import { MachineRun, type Moment, type Move, momentText } from './machine-run.ts';
import { StateSelection } from './state-selection.ts';

/** An explored step: a move applied to a run state, and the resulting run state. */
export interface TriedStep {
  readonly start: string;
  /** The moves that lead from the initial state to `before`. */
  readonly given: readonly Move[];
  readonly before: Moment;
  readonly when: Move;
  readonly after: Moment;
  /** True for the last step of a sequence in `openings`. That step always becomes a test row. */
  readonly isEndOfOpening?: true;
}

export interface Exploration {
  readonly instrumented: InstrumentedMachine;
  /** The initial run state for each named input. */
  readonly firsts: readonly { readonly start: string; readonly first: Moment }[];
  /** All explored steps, in breadth-first order. */
  readonly tried: readonly TriedStep[];
  /** Number of run states that were expanded. */
  readonly moments: number;
  readonly depth: number;
  /**
   * True if the search skipped no distinct run state, which proves that the event domain cannot
   * reach the uncovered elements.
   */
  readonly isExhausted: boolean;
}

interface Reached {
  readonly moment: Moment;
  readonly given: readonly Move[];
}

export const explore = (
  name: string,
  machine: AnyStateMachine,
  domain: EventDomain,
): Exploration => {
  const { starts, openings = [] } = domain;
  const moves = movesOf(name, machine, domain);
  const explorers = Object.entries(starts).map(([start, input], k) => {
    const run = new MachineRun(machine, input);
    const first = run.start();
    const explorer = new Explorer({ start, run, moves, contextsMax: domain.contextsMax });
    explorer.exploreFrom(first, []);
    for (const opening of k === 0 ? openings : [])
      explorer.exploreFrom(explorer.playOpening(first, opening), opening);
    return { run, start, first, explorer };
  });
  const [usual] = explorers;
  if (!usual)
    throw new Error(
      `machine ${name} has no input: its event domain needs at least one entry in \`starts\``,
    );
  return {
    instrumented: usual.run.machine,
    firsts: explorers.map(({ start, first }) => ({ start, first })),
    tried: explorers.flatMap(({ explorer }) => explorer.tried),
    moments: explorers.reduce((sum, { explorer }) => sum + explorer.moments, 0),
    depth: Math.max(...explorers.map(({ explorer }) => explorer.depth)),
    isExhausted: explorers.every(({ explorer }) => explorer.isExhausted),
  };
};

interface ExplorerOptions {
  readonly start: string;
  readonly run: MachineRun;
  readonly moves: (moment: Moment) => readonly Move[];
  readonly contextsMax: number | undefined;
}

type Logic = ActorLogic<Snapshot<unknown>, EventObject, unknown>;

class Explorer {
  readonly tried: TriedStep[] = [];
  moments = 0;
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

  /** Applies a sequence from `openings`, records each step, and returns the final run state. */
  playOpening(first: Moment, opening: readonly Move[]): Moment {
    const { run, start } = this.#options;
    return opening.reduce((before, when, k) => {
      const after = run.apply(before, when);
      const isLast = k === opening.length - 1;
      const given = opening.slice(0, k);
      this.tried.push({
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

  exploreFrom(first: Moment, opening: readonly Move[]): void {
    const reached = new Map<Moment, Reached>([[first, { moment: first, given: opening }]]);
    const transition = (before: Moment, when: Move): Moment => {
      const after = this.#options.run.apply(before, when);
      const { given } = reached.get(before) as Reached;
      reached.set(after, { moment: after, given: [...given, when] });
      this.tried.push({ start: this.#options.start, given, before, when, after });
      return after;
    };
    const isSkipped = (moment: Moment) => {
      const isAccepted = this.#selection.accepts(moment);
      if (!isAccepted && moment !== first) return true;
      this.moments += 1;
      this.depth = Math.max(this.depth, reached.get(moment)?.given.length ?? 0);
      return false;
    };
    // `getAdjacencyMap` expects actor snapshots and events. Run states and moves are passed
    // instead, which requires the casts.
    getAdjacencyMap({ transition, getInitialSnapshot: () => first } as unknown as Logic, {
      events: (moment) =>
        this.#options.moves(moment as unknown as Moment) as readonly EventObject[],
      serializeState: (moment) => momentText(moment as unknown as Moment),
      serializeEvent: (move) => canonicalText(move),
      stopWhen: (moment) => isSkipped(moment as unknown as Moment),
    });
  }
}
