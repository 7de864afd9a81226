/**
 * A set of active states, and what is known of it for good: which transitions an event can cause,
 * and which states and actions each of them leads to. XState works this out at every step.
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
  /** The list of this transition alone, which is what most events choose. */
  readonly alone: readonly Transition[];
}

/** What can answer an event in a state: first its regions, and if none does, the states around. */
export interface Choice {
  readonly inner: readonly Choice[];
  readonly own: readonly Candidate[];
}

/** What taking some transitions together does. */
export interface Move {
  /** Of exits, transitions and entries, in their order. */
  readonly actions: readonly Action[];
  readonly next: Configuration;
}

/** The move of some transitions, and the moves of these together with one of another region. */
interface Moves {
  move: Move | undefined;
  readonly with: Map<Transition, Moves>;
}

const noMoves = (): Moves => ({ move: undefined, with: new Map() });

/** Types of events are remembered up to this number: they may come from outside. */
const TYPES_MAX = 1000;

const isAtomic = ({ type }: ChartState) => type === 'atomic' || type === 'final';
const byOrder = (a: ChartState, b: ChartState) => a.order - b.order;

export class Configuration {
  readonly states: readonly ChartState[];
  readonly value: unknown;
  readonly tags: ReadonlySet<string>;
  /** For each innermost state, what can happen without an event. */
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

  /** What can answer events of a type; null if nothing can. */
  choiceFor(type: string): Choice | null {
    const known = this.#choices.get(type);
    if (known !== undefined) return known;
    if (this.#choices.size >= TYPES_MAX) this.#choices.clear();
    const choice = this.#choiceIn(this.#chart.root, type);
    this.#choices.set(type, choice);
    return choice;
  }

  /** What these transitions do that were chosen together. */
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

  /** Of transitions that leave the same states, the inner one is taken, and else the first. */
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
    // Without regions, the candidates of all states are one list.
    if (only && inner.length === 1) return { inner: only.inner, own: [...only.own, ...own] };
    return inner.length + own.length > 0 ? { inner, own } : null;
  }

  #activeIn(state: ChartState): ChartState[] {
    return this.states.filter(({ parent }) => parent === state);
  }

  /** The value as XState has it: a key, or an object with a key for each region. */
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

/** The state within which everything is left and entered; undefined if the root is left too. */
const domainOf = ({ source, target = [], reenter }: Transition): ChartState | undefined => {
  const isInner = target.every((one) => one === source || isWithin(one, source));
  if (!reenter && isInner) return source;
  const [first = source, ...others] = [...target, source];
  const common = statesAround(first).find((state) => others.every((one) => isWithin(one, state)));
  if (common || reenter) return common;
  return [source, ...statesAround(source)].at(-1);
};

/** The states that transitions enter, and those whose initial transition is taken. */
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
  /** Enters the states between `inner` and `outer`, and the other regions of parallel ones. */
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

/** What all configurations of a machine share. */
export class CompiledChart {
  readonly root: ChartState;
  readonly #chart: Chart;
  readonly #known = new WeakMap<readonly ChartState[], Configuration>();
  readonly #byStates = new Map<string, Configuration>();
  /** Most steps begin in the states of the one before. */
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

  /** The order of the states matters: regions answer events in it. */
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

  /** The transitions of a state for events of a type: exact ones first, then the longest names. */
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

/** Whether a descriptor with a wildcard, `*` or `a.b.*`, stands for events of a type. */
const isMatch = (type: string, descriptor: string): boolean => {
  if (descriptor === '*') return true;
  if (!descriptor.endsWith('.*')) return false;
  const start = descriptor.slice(0, -2);
  return type === start || type.startsWith(`${start}.`);
};
