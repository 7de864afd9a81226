/**
 * Checks one model exhaustively, reports progress and throughput, and renders the counterexample,
 * if any.
 */

import { explore, type SearchResult } from './breadth-first-search.ts';
import { StateSpace } from './cluster-state-space.ts';
import { renderTrace } from './counterexample-diagram.ts';
import type { Bounds } from './fault-budget.ts';
import type { Model, StateSpaceSize } from './model.ts';

/** Minimum interval between progress reports. */
export const PROGRESS_INTERVAL_MS = 2_000;

/** A progress report from a running check. `states` is 0 while its search is being prepared. */
export interface SearchProgress {
  readonly kind: 'progress';
  readonly name: string;
  readonly states: number;
  readonly depth: number;
  readonly statesPerCpuSecond: number;
}

/** The result of checking one model. */
export interface ModelResult {
  readonly kind: 'model';
  readonly name: string;
  readonly title: string;
  readonly bounds: Bounds | Readonly<Record<string, number>>;
  readonly limits: readonly string[];
  readonly verdict: SearchResult['verdict'];
  readonly states: number;
  readonly transitions: number;
  readonly depth: number;
  /** Number of transitions that were pruned because they exceed the model's bounds. */
  readonly cut: number;
  readonly cpuSeconds: number;
  readonly statesPerCpuSecond: number;
  /** The expected size of the state space, if the model declares one. */
  readonly known?: StateSpaceSize;
  /** For each reachability property, whether the search satisfied it. */
  readonly sometimes: Readonly<Record<string, boolean>>;
  readonly wrong?: string;
  readonly diagram?: string;
}

export const computeRate = (states: number, cpuSeconds: number): number =>
  Math.round(states / Math.max(cpuSeconds, 0.001));

/**
 * Clocks for measuring a search. The caller provides them, because this module uses no Node.js API.
 */
export interface SearchClock {
  nowMs(): number;
  cpuSeconds(): number;
}

export const runModel = (
  model: Model,
  { statesMax, clock }: { readonly statesMax?: number; readonly clock: SearchClock },
  onProgress: (progress: SearchProgress) => void,
): ModelResult => {
  const startSeconds = clock.cpuSeconds();
  let lastReportMs = clock.nowMs();
  const { name, title, bounds, limits } = model;
  let searched = { states: 0, depth: 0 };
  const report = () => {
    if (clock.nowMs() - lastReportMs < PROGRESS_INTERVAL_MS) return;
    lastReportMs = clock.nowMs();
    const statesPerCpuSecond = computeRate(searched.states, clock.cpuSeconds() - startSeconds);
    onProgress({ kind: 'progress', name, ...searched, statesPerCpuSecond });
  };
  const space = new StateSpace(model, { statesMax, onStep: report });
  const result = explore(space, {
    ...(statesMax !== undefined && { statesMax }),
    progress: ({ states, depth }) => {
      searched = { states, depth };
      report();
    },
  });
  const cpuSeconds = Math.round((clock.cpuSeconds() - startSeconds) * 100) / 100;
  const { verdict, states, transitions, depth, cut, wrong, moves } = result;
  return {
    kind: 'model',
    name,
    title,
    bounds,
    limits,
    verdict,
    states,
    transitions,
    depth,
    cut,
    cpuSeconds,
    statesPerCpuSecond: computeRate(states, cpuSeconds),
    ...(model.counts && { known: model.counts }),
    sometimes: Object.fromEntries(
      Object.keys(model.sometimes).map((property) => [property, space.reached.has(property)]),
    ),
    ...(wrong !== undefined && { wrong, diagram: renderTrace(space, moves, wrong) }),
  };
};

/**
 * Returns true if the search exhausted the state space without a violation and satisfied every
 * reachability property. Without the second condition, a model in which nothing happens would pass
 * vacuously.
 */
export const isVerified = ({ verdict, sometimes }: ModelResult): boolean =>
  verdict === 'exhausted' && Object.values(sometimes).every(Boolean);
