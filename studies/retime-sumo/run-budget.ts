/**
 * Shares the processors and the time of a retiming between its search and its judging.
 *
 * The search is a fixed sequence of batches of SUMO runs, and the budget only decides where that
 * sequence ends. The number of completed runs therefore repeats a search exactly, on any computer
 * and with any number of jobs.
 */
import { setMaxListeners } from 'node:events';
import { setImmediate as yieldToEvents } from 'node:timers/promises';

export interface BudgetLimits {
  readonly jobs: number;
  /** The time by which everything must have ended, on the clock of `performance.now()`. */
  readonly deadlineMs: number | undefined;
  readonly searchRunsMax: number | undefined;
  /** The number of runs that judging will need after the search. */
  readonly judgingRuns: number;
  readonly signal: AbortSignal | undefined;
}

/** The search or the whole retiming has used up its budget. */
export class BudgetExhausted extends Error {
  override readonly name = 'BudgetExhausted';
}

export type Run<T> = (signal: AbortSignal) => Promise<T>;

/** Runs may take this much longer than the recent ones without breaking the deadline. */
const RUN_TIME_MARGIN = 1.25;
const RECENT_RUNS = 6;

export class RunBudget {
  /** The number of completed runs that count towards `searchRunsMax`. */
  searchRuns = 0;
  /** True once the budget has refused a run of the search. */
  hasSearchEnded = false;
  readonly #limits: BudgetLimits;
  readonly #all = new AbortController();
  readonly #pending = new Set<Promise<unknown>>();
  readonly #waiting: (() => void)[] = [];
  readonly #timer: NodeJS.Timeout | undefined;
  #running = 0;
  #recentMs: number[] = [];

  constructor(limits: BudgetLimits) {
    const { deadlineMs, signal } = limits;
    this.#limits = limits;
    setMaxListeners(0, this.#all.signal);
    signal?.throwIfAborted();
    signal?.addEventListener('abort', () => this.#all.abort(signal.reason));
    if (deadlineMs === undefined) return;
    const abort = () => this.#all.abort(new BudgetExhausted());
    this.#timer = setTimeout(abort, Math.max(0, deadlineMs - performance.now()));
  }

  /** The duration of the longest recent run. Zero before the first has ended. */
  get runMs(): number {
    return Math.max(0, ...this.#recentMs);
  }

  /** Starts a run as soon as a job is free. Rejects with `BudgetExhausted` at the deadline. */
  run<T>(run: Run<T>, signal: AbortSignal = this.#all.signal): Promise<T> {
    const result = this.#runInTurn(run, signal);
    const settled: Promise<unknown> = result
      .catch(() => {})
      .then(() => this.#pending.delete(settled));
    this.#pending.add(settled);
    return result;
  }

  /**
   * Runs as much of a batch of the search as the budget allows, and returns those results. After an
   * incomplete batch, the search has ended.
   */
  async runBatch<T>(runs: readonly Run<T>[]): Promise<T[]> {
    let count = runs.length;
    while (count > 0 && !this.#fits(count)) count -= 1;
    if (count < runs.length) this.hasSearchEnded = true;
    const batch = new AbortController();
    const abort = () => batch.abort(this.#all.signal.reason ?? new BudgetExhausted());
    const leftMs = this.#computeSpareMs(0);
    const timer = Number.isFinite(leftMs) ? setTimeout(abort, Math.max(0, leftMs)) : undefined;
    this.#all.signal.throwIfAborted();
    this.#all.signal.addEventListener('abort', abort);
    try {
      const started = runs.slice(0, count).map((run) => this.run(run, batch.signal));
      const results = await Promise.all(started);
      this.searchRuns += count;
      return results;
    } catch (error) {
      if (!(error instanceof BudgetExhausted)) throw error;
      this.hasSearchEnded = true;
      return [];
    } finally {
      abort();
      clearTimeout(timer);
      this.#all.signal.removeEventListener('abort', abort);
    }
  }

  /** Lets timers and signals run. Rejects with `BudgetExhausted` if no further run would fit. */
  readonly checkpoint = async (): Promise<void> => {
    await yieldToEvents();
    this.#all.signal.throwIfAborted();
    if (this.#fits(1)) return;
    this.hasSearchEnded = true;
    throw new BudgetExhausted();
  };

  /** Kills the remaining runs, and waits until their processes and files are gone. */
  async close(): Promise<void> {
    clearTimeout(this.#timer);
    this.#all.abort(new BudgetExhausted());
    await Promise.all(this.#pending);
  }

  #fits(runs: number): boolean {
    const { searchRunsMax = Number.POSITIVE_INFINITY } = this.#limits;
    if (this.hasSearchEnded || this.searchRuns + runs > searchRunsMax) return false;
    return this.#computeSpareMs(runs + this.#running + this.#waiting.length) >= 0;
  }

  /** Returns the time that would be left after some more runs and the judging. */
  #computeSpareMs(runs: number): number {
    const { deadlineMs = Number.POSITIVE_INFINITY, jobs, judgingRuns } = this.#limits;
    const turns = Math.ceil(runs / jobs) + RUN_TIME_MARGIN * Math.ceil(judgingRuns / jobs);
    return deadlineMs - performance.now() - turns * this.runMs;
  }

  async #runInTurn<T>(run: Run<T>, signal: AbortSignal): Promise<T> {
    if (this.#running < this.#limits.jobs) this.#running += 1;
    else await new Promise<void>((resolve) => this.#waiting.push(resolve));
    try {
      signal.throwIfAborted();
      const startedMs = performance.now();
      const result = await run(signal);
      this.#recentMs = [...this.#recentMs, performance.now() - startedMs].slice(-RECENT_RUNS);
      return result;
    } finally {
      const next = this.#waiting.shift();
      if (next) next();
      else this.#running -= 1;
    }
  }
}
