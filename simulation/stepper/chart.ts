/**
 * The parts of XState's machines that a compiled machine reads. XState documents them, but leaves
 * some out of its types.
 */
import type { EventObject } from 'xstate';

/** A string, an object with a type and parameters, or a function. */
export type Reference =
  | string
  | { readonly type: string; readonly params?: unknown }
  | ((...given: never[]) => unknown);

/** A state of the chart. */
export interface ChartState {
  readonly id: string;
  readonly key: string;
  readonly type: 'atomic' | 'compound' | 'parallel' | 'final' | 'history';
  readonly parent?: ChartState;
  readonly states: Readonly<Record<string, ChartState>>;
  /** Its place in the document, from which the order of entries and exits follows. */
  readonly order: number;
  readonly entry: readonly Reference[];
  readonly exit: readonly Reference[];
  readonly tags: readonly string[];
  readonly invoke: readonly unknown[];
  readonly initial: {
    readonly target: readonly ChartState[];
    readonly actions: readonly Reference[];
  };
  /** By event descriptor, which may end in a wildcard. */
  readonly transitions: ReadonlyMap<string, readonly Transition[]>;
  readonly always?: readonly Transition[];
}

export interface Transition {
  readonly source: ChartState;
  /** Undefined if no state changes. */
  readonly target?: readonly ChartState[];
  readonly actions: readonly Reference[];
  readonly guard?: Reference;
  readonly reenter: boolean;
}

export interface Chart {
  readonly id: string;
  readonly root: ChartState;
  readonly idMap: ReadonlyMap<string, ChartState>;
  readonly implementations: {
    readonly guards: Readonly<Record<string, Reference>>;
    readonly actions: Readonly<Record<string, Reference>>;
  };
  readonly options?: { readonly maxIterations?: number };
}

/** XState's snapshot of a machine. */
export interface Snapshot {
  readonly status: 'active' | 'done' | 'error' | 'stopped';
  readonly output: unknown;
  readonly error: unknown;
  readonly machine: Chart;
  readonly context: object;
  readonly _nodes: readonly ChartState[];
  readonly value: unknown;
  readonly tags: ReadonlySet<string>;
  readonly children: Readonly<Record<string, unknown>>;
  readonly historyValue: unknown;
  readonly matches: unknown;
  readonly hasTag: unknown;
  readonly can: unknown;
  readonly getMeta: unknown;
  readonly toJSON: unknown;
}

/** What a guard and an action are given. */
export interface Given {
  readonly context: object;
  readonly event: EventObject;
}

/** Whether `state` lies within `domain`. Everything lies within an undefined one. */
export const isWithin = (state: ChartState, domain: ChartState | undefined): boolean => {
  if (domain === undefined) return true;
  for (let above = state.parent; above; above = above.parent) if (above === domain) return true;
  return false;
};

/** The states that `state` lies in, from the inside out. */
export const statesAround = (state: ChartState): ChartState[] => {
  const around: ChartState[] = [];
  for (let above = state.parent; above; above = above.parent) around.push(above);
  return around;
};

/** What is active in a snapshot. */
export interface Active {
  readonly states: readonly ChartState[];
  readonly value: unknown;
  readonly tags: ReadonlySet<string>;
}

/**
 * The snapshot that follows, with the fields in XState's order. They are listed one by one because
 * this is called several times a step: spreading them takes longer than the rest of it.
 */
export const snapshotAfter = (last: Snapshot, context: object, active: Active): Snapshot => ({
  status: last.status,
  output: last.output,
  error: last.error,
  machine: last.machine,
  context,
  _nodes: active.states,
  value: active.value,
  tags: active.tags,
  children: last.children,
  historyValue: last.historyValue,
  matches: last.matches,
  hasTag: last.hasTag,
  can: last.can,
  getMeta: last.getMeta,
  toJSON: last.toJSON,
});
