/**
 * Adds the states that a machine reports but its chart lacks, so that no node vanishes from a chart.
 * That happens with a journal of another release, and with a definition that has not arrived whole.
 */
import { appendToPath, type Chart, type ChartState, flattenStates, splitPath } from './chart.ts';

const createUnknownState = (path: string, name: string): ChartState => ({
  path,
  name,
  kind: 'atomic',
  entry: [],
  exit: [],
  invokes: [],
  isUnknown: true,
  states: [],
});

/** Returns the chart of a machine whose definition is not known. */
export const createEmptyChart = (name: string): Chart => ({
  name,
  root: createUnknownState('', name),
  transitions: [],
});

export const findUnknownPaths = ({ root }: Chart, paths: Iterable<string>): string[] => {
  const known = new Set(flattenStates(root).map(({ path }) => path));
  return [...paths].filter((path) => !known.has(path));
};

export const addUnknownStates = (chart: Chart, paths: readonly string[]): Chart =>
  paths.length === 0 ? chart : { ...chart, root: paths.map(splitPath).reduce(insert, chart.root) };

/** Returns a state with the descendant that `keys` lead to. */
const insert = (state: ChartState, [key, ...rest]: readonly string[]): ChartState => {
  if (key === undefined) return state;
  const path = appendToPath(state.path, key);
  const states = state.states.some((child) => child.path === path)
    ? state.states
    : [...state.states, createUnknownState(path, key)];
  return {
    ...state,
    kind: state.kind === 'parallel' ? 'parallel' : 'compound',
    states: states.map((child) => (child.path === path ? insert(child, rest) : child)),
  };
};
