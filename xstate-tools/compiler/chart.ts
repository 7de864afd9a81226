/**
 * Types for the parts of XState machines that the stepper (a faster implementation of XState's
 * `transition`) reads. XState documents these parts, but omits some of them from its type
 * declarations.
 */
import type { EventObject } from 'xstate';

/**
 * A reference to an action or guard: a name, an object with `type` and `params`, or an inline
 * function.
 */
export type Reference =
  string | { readonly type: string; readonly params?: unknown } | ((...args: never[]) => unknown);

/** A state node of a machine. */
export interface ChartState {
  readonly id: string;
  readonly key: string;
  readonly type: 'atomic' | 'compound' | 'parallel' | 'final' | 'history';
  readonly parent?: ChartState;
  readonly states: Readonly<Record<string, ChartState>>;
  /**
   * The state's position in document order, which determines the order of entry and exit actions.
   */
  readonly order: number;
  readonly entry: readonly Reference[];
  readonly exit: readonly Reference[];
  readonly tags: readonly string[];
  readonly invoke: readonly unknown[];
  readonly initial: {
    readonly target: readonly ChartState[];
    readonly actions: readonly Reference[];
  };
  /** The state's transitions, keyed by event descriptor. A descriptor may end in a wildcard. */
  readonly transitions: ReadonlyMap<string, readonly Transition[]>;
  readonly always?: readonly Transition[];
}

export interface Transition {
  readonly source: ChartState;
  /** The target states. Undefined for a targetless transition. */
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

/** An XState machine snapshot, including its internal fields. */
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

/** The arguments that XState passes to guards and actions. */
export interface StepArgs {
  readonly context: object;
  readonly event: EventObject;
}

/**
 * Returns true if `state` is a proper descendant of the state `domain`. Always returns true if
 * `domain` is undefined.
 */
export const isDescendant = (state: ChartState, domain: ChartState | undefined): boolean => {
  if (domain === undefined) return true;
  for (let ancestor = state.parent; ancestor; ancestor = ancestor.parent)
    if (ancestor === domain) return true;
  return false;
};

/** Returns the ancestors of `state`, innermost first. */
export const ancestorsOf = (state: ChartState): ChartState[] => {
  const ancestors: ChartState[] = [];
  for (let ancestor = state.parent; ancestor; ancestor = ancestor.parent) ancestors.push(ancestor);
  return ancestors;
};

/** The active states of a snapshot, with their state value and tags. */
export interface ActiveStates {
  readonly states: readonly ChartState[];
  readonly value: unknown;
  readonly tags: ReadonlySet<string>;
}

/**
 * Creates the next snapshot, with its fields in XState's order. The fields are listed explicitly
 * because this function runs several times per step, and an object spread would dominate its cost.
 */
export const createNextSnapshot = (
  previous: Snapshot,
  context: object,
  active: ActiveStates,
): Snapshot => ({
  status: previous.status,
  output: previous.output,
  error: previous.error,
  machine: previous.machine,
  context,
  _nodes: active.states,
  value: active.value,
  tags: active.tags,
  children: previous.children,
  historyValue: previous.historyValue,
  matches: previous.matches,
  hasTag: previous.hasTag,
  can: previous.can,
  getMeta: previous.getMeta,
  toJSON: previous.toJSON,
});
