/**
 * Searches one model exhaustively, with progress, and draws a counterexample if it finds one; and
 * describes models and results as text.
 */

import pc from 'picocolors';
import { explore, type SearchResult } from '../../simulation/model-checker/breadth-first-search.ts';
import { StateSpace } from '../../simulation/model-checker/cluster-state-space.ts';
import { diagramOf } from '../../simulation/model-checker/counterexample-diagram.ts';
import type { Bounds, Counts, Model } from '../../simulation/model-checker/model.ts';

/** How often long work reports its progress. In milliseconds. */
const PROGRESS_MS = 2_000;

/** The progress of a search. */
export interface SearchProgress {
  readonly kind: 'progress';
  readonly name: string;
  readonly states: number;
  readonly depth: number;
  readonly statesPerCpuSecond: number;
}

/** The result of a search. */
export interface ModelResult {
  readonly kind: 'model';
  readonly name: string;
  readonly title: string;
  readonly bounds: Bounds;
  readonly limits: readonly string[];
  readonly verdict: SearchResult['verdict'];
  readonly states: number;
  readonly transitions: number;
  readonly depth: number;
  /** Moves that the bounds forbid. */
  readonly cut: number;
  readonly cpuSeconds: number;
  readonly statesPerCpuSecond: number;
  /** The recorded size of the state space, if the model has one. */
  readonly known?: Counts;
  /** Conditions that must occur in some state, and whether they did. */
  readonly sometimes: Readonly<Record<string, boolean>>;
  readonly wrong?: string;
  readonly diagram?: string;
}

const cpuSecondsSince = (start: NodeJS.CpuUsage): number => {
  const { user, system } = process.cpuUsage(start);
  return (user + system) / 1e6;
};

const rate = (states: number, cpuSeconds: number): number =>
  Math.round(states / Math.max(cpuSeconds, 0.001));

export const runModel = (
  model: Model,
  { statesMax }: { readonly statesMax?: number },
  tell: (pace: SearchProgress) => void,
): ModelResult => {
  const start = process.cpuUsage();
  let toldMs = performance.now();
  const space = new StateSpace(model);
  const { name, title, bounds, limits } = model;
  const found = explore(space, {
    ...(statesMax !== undefined && { statesMax }),
    progress: ({ states, depth }) => {
      if (performance.now() - toldMs < PROGRESS_MS) return;
      toldMs = performance.now();
      const statesPerCpuSecond = rate(states, cpuSecondsSince(start));
      tell({ kind: 'progress', name, states, depth, statesPerCpuSecond });
    },
  });
  const cpuSeconds = Math.round(cpuSecondsSince(start) * 100) / 100;
  const { verdict, states, transitions, depth, cut, wrong, moves } = found;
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
    statesPerCpuSecond: rate(states, cpuSeconds),
    ...(model.counts && { known: model.counts }),
    sometimes: Object.fromEntries(
      Object.keys(model.sometimes).map((what) => [what, space.reached.has(what)]),
    ),
    ...(wrong !== undefined && { wrong, diagram: diagramOf(space, moves, wrong) }),
  };
};

const count = (number: number): string => number.toLocaleString('en');

/**
 * A model is verified when its states were exhausted without a violation, and every condition that
 * must occur did. Otherwise the model could hold only because nothing happens in it.
 */
export const isVerified = ({ verdict, sometimes }: ModelResult): boolean =>
  verdict === 'exhausted' && Object.values(sometimes).every(Boolean);

export const titleText = ({
  name,
  title,
  bounds,
  limits,
}: Pick<Model, 'name' | 'title' | 'bounds' | 'limits'>): string => {
  const most = Object.entries(bounds).map(([what, most]) => `${most} ${what}`);
  return [`${pc.bold(name)}: ${title}`, `  within ${most.join(', ')}`, ...limits.map(item)].join(
    '\n',
  );
};

const item = (text: string): string => `  and ${text}`;

export const progressText = ({ name, states, depth, statesPerCpuSecond }: SearchProgress): string =>
  `${name}: ${count(states)} states, depth ${depth}, ${count(statesPerCpuSecond)} states a CPU-second`;

export const resultText = (checked: ModelResult): string => {
  const { verdict, states, transitions, depth, cpuSeconds, statesPerCpuSecond } = checked;
  const figures =
    `${count(states)} states, ${count(transitions)} transitions, depth ${depth}, ` +
    `in ${cpuSeconds} CPU-seconds (${count(statesPerCpuSecond)} states a CPU-second)`;
  const colour = isVerified(checked) ? pc.green : pc.red;
  const sometimes = Object.entries(checked.sometimes).map(([what, isReached]) =>
    isReached ? `  sometimes ${what}` : pc.red(`  never: ${what}`),
  );
  const { known } = checked;
  const isKnown = !known || (states === known.states && transitions === known.transitions);
  if (verdict === 'exhausted' && !isKnown) {
    const before = `${count(known.states)} states and ${count(known.transitions)} transitions`;
    sometimes.unshift(pc.yellow(`  it had ${before} before: a machine or the model has changed`));
  }
  // Beside a counterexample, conditions that were not reached do not matter.
  const rest = checked.diagram === undefined ? sometimes : ['', checked.diagram];
  return [colour(`  ${verdict}: ${figures}`), ...rest].join('\n');
};
