/**
 * A configuration is a set of active states. It caches the transitions that each event can trigger,
 * and the target states and actions of each transition. XState recomputes these on every step.
 */
import { type Action, compileAction } from './actions.ts';
import {
  ancestorsOf,
  type Chart,
  type ChartState,
  isDescendant,
  type Reference,
  type Snapshot,
  type Transition,
} from './chart.ts';
import { compileGuard, type Guard } from './guard.ts';

export interface Candidate {
  readonly transition: Transition;
  readonly guard: Guard | undefined;
  /**
   * A preallocated array that contains only this transition, because most events select a single
   * transition.
   */
  readonly singleton: readonly Transition[];
}

/**
 * The candidate transitions for an event in a state. The state's regions are tried first; the state
 * and its ancestors are tried only if no region handles the event.
 */
export interface CandidateTree {
  readonly inner: readonly CandidateTree[];
  readonly own: readonly Candidate[];
}

/** The precomputed result of taking a set of transitions together. */
export interface Microstep {
  /** The exit, transition and entry actions, in execution order. */
  readonly actions: readonly Action[];
  readonly next: Configuration;
}

/**
 * A node of the trie that caches microsteps, keyed by a sequence of transitions. Each child node
 * extends the sequence with a transition from another parallel region.
 */
interface MicrostepCache {
  microstep: Microstep | undefined;
  readonly children: Map<Transition, MicrostepCache>;
}

const createMicrostepCache = (): MicrostepCache => ({ microstep: undefined, children: new Map() });

/**
 * Maximum number of event types to cache. The cache is bounded because event types may come from
 * external input.
 */
const CACHED_EVENT_TYPES_MAX = 1000;

const isAtomic = ({ type }: ChartState) => type === 'atomic' || type === 'final';
const byOrder = (a: ChartState, b: ChartState) => a.order - b.order;

export class Configuration {
  readonly states: readonly ChartState[];
  readonly value: unknown;
  readonly tags: ReadonlySet<string>;
  /** The candidate eventless transitions for each active atomic state. */
  readonly eventless: readonly (readonly Candidate[])[];
  readonly #chart: CompiledChart;
  readonly #candidateTrees = new Map<string, CandidateTree | null>();
  readonly #microsteps = createMicrostepCache();

  constructor(chart: CompiledChart, states: readonly ChartState[]) {
    this.#chart = chart;
    this.states = states;
    this.value = this.#computeValue(chart.root);
    this.tags = new Set(states.flatMap(({ tags }) => tags));
    this.eventless = states
      .filter(isAtomic)
      .map((state) =>
        [state, ...ancestorsOf(state)].flatMap(({ always = [] }) =>
          chart.compileTransitions(always),
        ),
      )
      .filter((candidates) => candidates.length > 0);
  }

  /** Returns the candidate transitions for an event type, or null if there are none. */
  getCandidates(type: string): CandidateTree | null {
    const cached = this.#candidateTrees.get(type);
    if (cached !== undefined) return cached;
    if (this.#candidateTrees.size >= CACHED_EVENT_TYPES_MAX) this.#candidateTrees.clear();
    const tree = this.#buildCandidateTree(this.#chart.root, type);
    this.#candidateTrees.set(type, tree);
    return tree;
  }

  /** Returns the cached microstep for a set of selected transitions. */
  getMicrostep(selected: readonly Transition[]): Microstep {
    let cache = this.#microsteps;
    for (const transition of selected) {
      const cached = cache.children.get(transition);
      const child = cached ?? createMicrostepCache();
      if (!cached) cache.children.set(transition, child);
      cache = child;
    }
    cache.microstep ??= this.#computeMicrostep(this.#removeConflicts(selected));
    return cache.microstep;
  }

  /**
   * Removes conflicting transitions. If two transitions exit the same state, the one with the
   * deeper source wins, or otherwise the first.
   */
  #removeConflicts(selected: readonly Transition[]): readonly Transition[] {
    let filtered: Transition[] = [];
    for (const one of selected) {
      const exitSet = new Set(this.#computeExitSet(one));
      const conflicting = filtered.filter((other) =>
        this.#computeExitSet(other).some((state) => exitSet.has(state)),
      );
      if (conflicting.some((other) => !isDescendant(one.source, other.source))) continue;
      filtered = [...filtered.filter((other) => !conflicting.includes(other)), one];
    }
    return filtered;
  }

  #buildCandidateTree(state: ChartState, type: string): CandidateTree | null {
    const inner = this.#activeChildrenOf(state).flatMap(
      (child) => this.#buildCandidateTree(child, type) ?? [],
    );
    const own = this.#chart.findCandidates(state, type);
    const [only] = inner;
    // If there are no parallel regions, the candidate transitions of a state and its ancestors can
    // be flattened into one list.
    if (only && inner.length === 1) return { inner: only.inner, own: [...only.own, ...own] };
    return inner.length + own.length > 0 ? { inner, own } : null;
  }

  #activeChildrenOf(state: ChartState): ChartState[] {
    return this.states.filter(({ parent }) => parent === state);
  }

  /** Computes XState's state value: a state key, or an object with one key per active child. */
  #computeValue(state: ChartState): unknown {
    const children = this.#activeChildrenOf(state);
    const [only] = children;
    if (state.type === 'compound' && only && isAtomic(only)) return only.key;
    return Object.fromEntries(children.map((child) => [child.key, this.#computeValue(child)]));
  }

  #computeExitSet(transition: Transition): ChartState[] {
    if (!transition.target?.length) return [];
    const domain = computeDomain(transition);
    return this.states.filter(
      (state) =>
        isDescendant(state, domain) ||
        (transition.reenter && transition.source === domain && state === domain),
    );
  }

  #computeMicrostep(transitions: readonly Transition[]): Microstep {
    const exitSet = new Set(transitions.flatMap((one) => this.#computeExitSet(one)));
    const { entered, byDefault } = computeEntrySet(transitions);
    const exits = [...exitSet].sort((a, b) => byOrder(b, a)).flatMap(({ exit }) => exit);
    const entries = [...entered]
      .sort(byOrder)
      .flatMap((state) => [...state.entry, ...(byDefault.has(state) ? state.initial.actions : [])]);
    const after = new Set(this.states.filter((state) => !exitSet.has(state)));
    for (const state of [...entered].sort(byOrder)) after.add(state);
    const isSame = after.size === this.states.length && this.states.every((one) => after.has(one));
    const own = transitions.flatMap(({ actions }) => actions);
    return {
      actions: this.#chart.compileActions([...exits, ...own, ...entries]),
      next: isSame ? this : this.#chart.configurationOf([...after]),
    };
  }
}

/**
 * Returns the transition domain: the state that contains all exited and entered states. Returns
 * undefined if the root is exited too.
 */
const computeDomain = ({ source, target = [], reenter }: Transition): ChartState | undefined => {
  const isInner = target.every((one) => one === source || isDescendant(one, source));
  if (!reenter && isInner) return source;
  const [first = source, ...others] = [...target, source];
  const common = ancestorsOf(first).find((state) =>
    others.every((one) => isDescendant(one, state)),
  );
  if (common || reenter) return common;
  return [source, ...ancestorsOf(source)].at(-1);
};

/**
 * Computes the states that the transitions enter, and which of those states take their initial
 * transition.
 */
const computeEntrySet = (transitions: readonly Transition[]) => {
  const entered = new Set<ChartState>();
  const byDefault = new Set<ChartState>();
  const hasEnteredDescendant = (region: ChartState) =>
    [...entered].some((state) => isDescendant(state, region));
  const enterDescendants = (state: ChartState): void => {
    if (state.type === 'compound') {
      for (const first of state.initial.target) {
        enter(first);
        enterAncestors(first, state);
      }
    }
    if (state.type === 'parallel') {
      for (const region of Object.values(state.states))
        if (!hasEnteredDescendant(region)) enter(region);
    }
  };
  const enter = (state: ChartState): void => {
    entered.add(state);
    byDefault.add(state);
    enterDescendants(state);
  };
  /**
   * Enters the states that lie between the ancestor `outer` and its descendant `inner`. For each
   * parallel state among them, also enters the other regions.
   */
  const enterAncestors = (inner: ChartState, outer: ChartState | undefined): void => {
    if (inner === outer) return;
    for (const state of ancestorsOf(inner)) {
      if (state === outer) break;
      entered.add(state);
      enterOtherRegions(state);
    }
  };
  const enterOtherRegions = (state: ChartState): void => {
    if (state.type !== 'parallel') return;
    for (const region of Object.values(state.states)) {
      if (hasEnteredDescendant(region)) continue;
      entered.add(region);
      enterDescendants(region);
    }
  };
  for (const transition of transitions) {
    const { source, target = [], reenter } = transition;
    const domain = computeDomain(transition);
    for (const state of target) {
      if (state !== source || source !== domain || reenter) enter(state);
      else enterDescendants(state);
    }
    for (const state of target) {
      enterAncestors(state, domain);
      if (domain) enterOtherRegions(domain);
    }
  }
  return { entered, byDefault };
};

/**
 * The precomputed data that is shared by all state configurations (sets of active states) of a
 * machine.
 */
export class CompiledChart {
  readonly root: ChartState;
  readonly #chart: Chart;
  readonly #byIdentity = new WeakMap<readonly ChartState[], Configuration>();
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

  configurationOfSnapshot({ _nodes }: Snapshot): Configuration {
    if (this.#last?.states === _nodes) return this.#last;
    const cached = this.#byIdentity.get(_nodes);
    this.#last = cached ?? this.configurationOf(_nodes);
    if (!cached) this.#byIdentity.set(_nodes, this.#last);
    return this.#last;
  }

  /**
   * Returns the cached configuration for a list of states. The order matters, because regions
   * handle events in that order.
   */
  configurationOf(states: readonly ChartState[]): Configuration {
    const key = states.map(({ order }) => order).join(' ');
    const cached = this.#byStates.get(key);
    if (cached) return cached;
    const configuration = new Configuration(this, states);
    this.#byStates.set(key, configuration);
    this.#byIdentity.set(states, configuration);
    return configuration;
  }

  compileTransitions(transitions: readonly Transition[]): Candidate[] {
    return transitions.map((transition) => ({
      transition,
      singleton: [transition],
      guard:
        transition.guard === undefined ? undefined : compileGuard(this.#chart, transition.guard),
    }));
  }

  /**
   * Returns a state's candidate transitions for an event type: exact matches first, then wildcard
   * descriptors from longest to shortest.
   */
  findCandidates({ transitions }: ChartState, type: string): Candidate[] {
    const wildcards = [...transitions.keys()]
      .filter((name) => name !== type && matchesWildcard(type, name))
      .sort((a, b) => b.length - a.length);
    return [type, ...wildcards].flatMap((name) =>
      this.compileTransitions(transitions.get(name) ?? []),
    );
  }

  compileActions(references: readonly Reference[]): Action[] {
    return references.map((reference) => compileAction(this.#chart, reference));
  }
}

/** Returns true if a wildcard descriptor, such as `*` or `a.b.*`, matches an event type. */
const matchesWildcard = (type: string, descriptor: string): boolean => {
  if (descriptor === '*') return true;
  if (!descriptor.endsWith('.*')) return false;
  const prefix = descriptor.slice(0, -2);
  return type === prefix || type.startsWith(`${prefix}.`);
};
