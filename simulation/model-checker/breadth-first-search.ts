/**
 * Explores the state space of a model breadth first, like TLC and stateright's `BfsChecker`, so
 * that the first violation found has a shortest counterexample.
 *
 * A state is a vector of 32-bit words, and the state table, in order of discovery, also serves as
 * the queue. Only the predecessor of each state is stored. The moves (transition labels) of a
 * counterexample are reconstructed by expanding the states on its path again.
 */
import { StateTable } from './state-table.ts';

/**
 * Callback for each successor state. `next` is valid only during the call. `violation` is set if
 * the transition violates a property.
 */
export type SuccessorVisitor = (
  next: Int32Array,
  move: number,
  violation: string | undefined,
) => void;

/**
 * A transition system that the search can explore. Transitions are labelled with numbers (moves)
 * that the search does not interpret.
 */
export interface TransitionSystem {
  /** Length of the state vector, in 32-bit words. */
  readonly width: number;
  readonly initial: Int32Array;
  /**
   * Calls `visit` for each successor state. Returns the number of transitions that the bounds
   * pruned.
   */
  expand(state: Int32Array, visit: SuccessorVisitor): number;
  /**
   * Checks the invariant and returns a description of the violation, if any. Called once per
   * distinct state.
   */
  checkInvariant(state: Int32Array): string | undefined;
}

export interface Progress {
  readonly states: number;
  readonly transitions: number;
  readonly depth: number;
}

export interface SearchResult extends Progress {
  /**
   * `exhausted`: every state within the bounds was visited. `capped`: the search stopped at the
   * state limit.
   */
  readonly verdict: 'exhausted' | 'violated' | 'capped';
  /** Number of transitions that were pruned because they exceed the model's bounds. */
  readonly cut: number;
  readonly wrong?: string;
  /** The counterexample: the sequence of transitions from the initial state to the violation. */
  readonly moves: readonly number[];
}

export interface ExploreOptions {
  readonly statesMax?: number;
  /** Called at short intervals. One level of the search may take minutes. */
  readonly progress?: (progress: Progress) => void;
}

const STATES_MAX = 100_000_000;
const STATES_PER_PROGRESS = 256;

export const explore = (model: TransitionSystem, options: ExploreOptions = {}): SearchResult =>
  new Search(model, options).run();

class Search {
  readonly #model: TransitionSystem;
  readonly #options: ExploreOptions;
  readonly #table: StateTable;
  #parents = new Int32Array(1 << 16);
  #transitions = 0;
  #prunedCount = 0;
  #depth = 0;
  #currentId = -1;
  #violation: { readonly text: string; readonly from: number; readonly move?: number } | undefined;

  constructor(model: TransitionSystem, options: ExploreOptions) {
    this.#model = model;
    this.#options = options;
    this.#table = new StateTable(model.width);
  }

  run(): SearchResult {
    const { statesMax = STATES_MAX, progress } = this.#options;
    this.#add(this.#model.initial);
    let next = 0;
    for (let levelEnd = 1; next < this.#table.size;) {
      if (this.#violation || this.#table.size >= statesMax) break;
      this.#currentId = next;
      this.#prunedCount += this.#model.expand(this.#table.at(next), this.#visit);
      next += 1;
      if (next % STATES_PER_PROGRESS === 0) progress?.(this.#progress());
      if (next < levelEnd || next === this.#table.size) continue;
      levelEnd = this.#table.size;
      this.#depth += 1;
    }
    const isDone = next === this.#table.size;
    return {
      ...this.#progress(),
      verdict: this.#violation ? 'violated' : isDone ? 'exhausted' : 'capped',
      cut: this.#prunedCount,
      ...(this.#violation && { wrong: this.#violation.text }),
      moves: this.#violation ? this.#reconstructTrace(this.#violation) : [],
    };
  }

  #progress(): Progress {
    return { states: this.#table.size, transitions: this.#transitions, depth: this.#depth };
  }

  #visit: SuccessorVisitor = (next, move, violation) => {
    if (this.#violation) return;
    this.#transitions += 1;
    if (violation !== undefined) this.#violation = { text: violation, from: this.#currentId, move };
    else if (this.#table.find(next) < 0) this.#add(next);
  };

  #add(state: Int32Array): void {
    const id = this.#table.add(state);
    if (id >= this.#parents.length) {
      const grown = new Int32Array(this.#parents.length * 2);
      grown.set(this.#parents);
      this.#parents = grown;
    }
    this.#parents[id] = this.#currentId;
    const text = this.#model.checkInvariant(state);
    if (text !== undefined && !this.#violation) this.#violation = { text, from: id };
  }

  /** Reconstructs the transitions of a counterexample by expanding the states on its path again. */
  #reconstructTrace({ from, move }: { readonly from: number; readonly move?: number }): number[] {
    const path: number[] = [];
    for (let id = from; id > 0; id = this.#parents[id] as number) path.unshift(id);
    const moves: number[] = [];
    let state = 0;
    for (const id of path) {
      let foundMove = -1;
      this.#model.expand(this.#table.at(state), (next, candidateMove) => {
        if (foundMove < 0 && this.#table.find(next) === id) foundMove = candidateMove;
      });
      if (foundMove < 0) throw new Error('the model is not deterministic');
      moves.push(foundMove);
      state = id;
    }
    return move === undefined ? moves : [...moves, move];
  }
}
