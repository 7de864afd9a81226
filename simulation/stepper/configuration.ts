/**
 * A configuration is a set of active states. It caches the transitions that each event can trigger,
 * and the target states and actions of each transition. XState recomputes these on every step.
 */
import { type Action, actionOf } from './actions.ts';
import {
  type Chart,
  type ChartState,
  isWithin,
  type Reference,
  type Snapshot,
  statesAround,
  type Transition,
} from './chart.ts';
import { type Guard, guardOf } from './guard.ts';

export interface Candidate {
  readonly transition: Transition;
  readonly guard: Guard | undefined;
  /**
   * A preallocated array that contains only this transition, because most events select a single
   * transition.
   */
  readonly alone: readonly Transition[];
}

/**
 * The candidate transitions for an event in a state. The state's regions are tried first; the state
 * and its ancestors are tried only if no region handles the event.
 */
export interface Choice {
  readonly inner: readonly Choice[];
  readonly own: readonly Candidate[];
}

/** The precomputed result of taking a set of transitions together. */
export interface Move {
  /** The exit, transition and entry actions, in execution order. */
  readonly actions: readonly Action[];
  readonly next: Configuration;
}

/**
 * A trie node that caches the microstep for a sequence of transitions. Its children extend the
 * sequence with a transition from another region.
 */
interface Moves {
  move: Move | undefined;
  readonly with: Map<Transition, Moves>;
}

const noMoves = (): Moves => ({ move: undefined, with: new Map() });

/**
 * Maximum number of event types to cache. The cache is bounded because event types may come from
 * external input.
 */
const TYPES_MAX = 1000;

const isAtomic = ({ type }: ChartState) => type === 'atomic' || type === 'final';
const byOrder = (a: ChartState, b: ChartState) => a.order - b.order;

export class Configuration {
  readonly states: readonly ChartState[];
  readonly value: unknown;
  readonly tags: ReadonlySet<string>;
  /** The candidate eventless transitions for each active atomic state. */
  readonly eventless: readonly (readonly Candidate[])[];
  readonly #chart: CompiledChart;
  readonly #choices = new Map<string, Choice | null>();
  readonly #moves = noMoves();

  constructor(chart: CompiledChart, states: readonly ChartState[]) {
    this.#chart = chart;
    this.states = states;
    this.value = this.#valueOf(chart.root);
    this.tags = new Set(states.flatMap(({ tags }) => tags));
    this.eventless = states
      .filter(isAtomic)
      .map((state) =>
        [state, ...statesAround(state)].flatMap(({ always = [] }) => chart.candidates(always)),
      )
      .filter((candidates) => candidates.length > 0);
  }

  /** Returns the candidate transitions for an event type, or null if there are none. */
  choiceFor(type: string): Choice | null {
    const known = this.#choices.get(type);
    if (known !== undefined) return known;
    if (this.#choices.size >= TYPES_MAX) this.#choices.clear();
    const choice = this.#choiceIn(this.#chart.root, type);
    this.#choices.set(type, choice);
    return choice;
  }

  /** Returns the cached microstep for a set of selected transitions. */
  moveFor(chosen: readonly Transition[]): Move {
    let moves = this.#moves;
    for (const transition of chosen) {
      const known = moves.with.get(transition);
      const more = known ?? noMoves();
      if (!known) moves.with.set(transition, more);
      moves = more;
    }
    moves.move ??= this.#moveOf(this.#withoutConflicts(chosen));
    return moves.move;
  }

  /**
   * Removes conflicting transitions. If two transitions exit the same state, the one with the
   * deeper source wins, or otherwise the first.
   */
  #withoutConflicts(chosen: readonly Transition[]): readonly Transition[] {
    let kept: Transition[] = [];
    for (const one of chosen) {
      const left = new Set(this.#leftBy(one));
      const rivals = kept.filter((other) => this.#leftBy(other).some((state) => left.has(state)));
      if (rivals.some((other) => !isWithin(one.source, other.source))) continue;
      kept = [...kept.filter((other) => !rivals.includes(other)), one];
    }
    return kept;
  }

  #choiceIn(state: ChartState, type: string): Choice | null {
    const inner = this.#activeIn(state).flatMap((child) => this.#choiceIn(child, type) ?? []);
    const own = this.#chart.answering(state, type);
    const [only] = inner;
    // Without parallel regions, the candidates of a state and its ancestors can be flattened into
    // one list.
    if (only && inner.length === 1) return { inner: only.inner, own: [...only.own, ...own] };
    return inner.length + own.length > 0 ? { inner, own } : null;
  }

  #activeIn(state: ChartState): ChartState[] {
    return this.states.filter(({ parent }) => parent === state);
  }

  /** Computes XState's state value: a state key, or an object with one key per active child. */
  #valueOf(state: ChartState): unknown {
    const children = this.#activeIn(state);
    const [only] = children;
    if (state.type === 'compound' && only && isAtomic(only)) return only.key;
    return Object.fromEntries(children.map((child) => [child.key, this.#valueOf(child)]));
  }

  #leftBy(transition: Transition): ChartState[] {
    if (!transition.target?.length) return [];
    const domain = domainOf(transition);
    return this.states.filter(
      (state) =>
        isWithin(state, domain) ||
        (transition.reenter && transition.source === domain && state === domain),
    );
  }

  #moveOf(transitions: readonly Transition[]): Move {
    const left = new Set(transitions.flatMap((one) => this.#leftBy(one)));
    const { entered, byDefault } = enteredBy(transitions);
    const exits = [...left].sort((a, b) => byOrder(b, a)).flatMap(({ exit }) => exit);
    const entries = [...entered]
      .sort(byOrder)
      .flatMap((state) => [...state.entry, ...(byDefault.has(state) ? state.initial.actions : [])]);
    const after = new Set(this.states.filter((state) => !left.has(state)));
    for (const state of [...entered].sort(byOrder)) after.add(state);
    const isSame = after.size === this.states.length && this.states.every((one) => after.has(one));
    const own = transitions.flatMap(({ actions }) => actions);
    return {
      actions: this.#chart.actions([...exits, ...own, ...entries]),
      next: isSame ? this : this.#chart.configurationOf([...after]),
    };
  }
}

/**
 * Returns the transition domain: the state that contains all exited and entered states. Returns
 * undefined if the root is exited too.
 */
const domainOf = ({ source, target = [], reenter }: Transition): ChartState | undefined => {
  const isInner = target.every((one) => one === source || isWithin(one, source));
  if (!reenter && isInner) return source;
  const [first = source, ...others] = [...target, source];
  const common = statesAround(first).find((state) => others.every((one) => isWithin(one, state)));
  if (common || reenter) return common;
  return [source, ...statesAround(source)].at(-1);
};

/**
 * Computes the states that the transitions enter, and the subset whose initial transition is taken.
 */
const enteredBy = (transitions: readonly Transition[]) => {
  const entered = new Set<ChartState>();
  const byDefault = new Set<ChartState>();
  const hasAnyIn = (region: ChartState) => [...entered].some((state) => isWithin(state, region));
  const enterWithin = (state: ChartState): void => {
    if (state.type === 'compound') {
      for (const first of state.initial.target) {
        enter(first);
        around(first, state);
      }
    }
    if (state.type === 'parallel') {
      for (const region of Object.values(state.states)) if (!hasAnyIn(region)) enter(region);
    }
  };
  const enter = (state: ChartState): void => {
    entered.add(state);
    byDefault.add(state);
    enterWithin(state);
  };
  /**
   * Enters the ancestors of `inner` below `outer`, and the remaining regions of any parallel
   * ancestors.
   */
  const around = (inner: ChartState, outer: ChartState | undefined): void => {
    if (inner === outer) return;
    for (const state of statesAround(inner)) {
      if (state === outer) break;
      entered.add(state);
      enterOthers(state);
    }
  };
  const enterOthers = (state: ChartState): void => {
    if (state.type !== 'parallel') return;
    for (const region of Object.values(state.states)) {
      if (hasAnyIn(region)) continue;
      entered.add(region);
      enterWithin(region);
    }
  };
  for (const transition of transitions) {
    const { source, target = [], reenter } = transition;
    const domain = domainOf(transition);
    for (const state of target) {
      if (state !== source || source !== domain || reenter) enter(state);
      else enterWithin(state);
    }
    for (const state of target) {
      around(state, domain);
      if (domain) enterOthers(domain);
    }
  }
  return { entered, byDefault };
};

/** The compiled data that all configurations of a machine share. */
export class CompiledChart {
  readonly root: ChartState;
  readonly #chart: Chart;
  readonly #known = new WeakMap<readonly ChartState[], Configuration>();
  readonly #byStates = new Map<string, Configuration>();
  /**
   * The most recently used configuration. Most steps start in the same configuration as the
   * previous step.
   */
  #last: Configuration | undefined;

  constructor(chart: Chart) {
    this.#chart = chart;
    this.root = chart.root;
  }

  of({ _nodes }: Snapshot): Configuration {
    if (this.#last?.states === _nodes) return this.#last;
    const known = this.#known.get(_nodes);
    this.#last = known ?? this.configurationOf(_nodes);
    if (!known) this.#known.set(_nodes, this.#last);
    return this.#last;
  }

  /**
   * Returns the cached configuration for a list of states. The order matters, because regions
   * handle events in that order.
   */
  configurationOf(states: readonly ChartState[]): Configuration {
    const key = states.map(({ order }) => order).join(' ');
    const known = this.#byStates.get(key);
    if (known) return known;
    const made = new Configuration(this, states);
    this.#byStates.set(key, made);
    this.#known.set(states, made);
    return made;
  }

  candidates(transitions: readonly Transition[]): Candidate[] {
    return transitions.map((transition) => ({
      transition,
      alone: [transition],
      guard: transition.guard === undefined ? undefined : guardOf(this.#chart, transition.guard),
    }));
  }

  /**
   * Returns a state's candidate transitions for an event type: exact matches first, then wildcard
   * descriptors from longest to shortest.
   */
  answering({ transitions }: ChartState, type: string): Candidate[] {
    const wild = [...transitions.keys()]
      .filter((name) => name !== type && isMatch(type, name))
      .sort((a, b) => b.length - a.length);
    return [type, ...wild].flatMap((name) => this.candidates(transitions.get(name) ?? []));
  }

  actions(references: readonly Reference[]): Action[] {
    return references.map((reference) => actionOf(this.#chart, reference));
  }
}

/** Returns true if a wildcard descriptor, such as `*` or `a.b.*`, matches an event type. */
const isMatch = (type: string, descriptor: string): boolean => {
  if (descriptor === '*') return true;
  if (!descriptor.endsWith('.*')) return false;
  const start = descriptor.slice(0, -2);
  return type === start || type.startsWith(`${start}.`);
};
