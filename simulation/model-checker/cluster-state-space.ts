/**
 * The state space of a cluster. A global state consists of the local state of each node
 * (`node-model.ts`), a bag (multiset) of in-flight messages, and the remaining fault budget.
 *
 * A message in the bag can be delivered now, later or never, so reordering and message loss need no
 * transitions of their own. A message for a node that is down stays in the bag, which is equivalent
 * to a longer delay.
 *
 * There is no symmetry reduction. The machines break ties by node id, in the order of voters and in
 * every sorted list, so states that differ only by a permutation of node ids can behave
 * differently.
 */

import { canonicalText } from '../../protocol/canonical-text.ts';
import { type AbstractLog, type LogOutcome, OUTCOMES_MAX } from './abstract-log.ts';
import type { SuccessorVisitor, TransitionSystem } from './breadth-first-search.ts';
import { FaultBudget, faultKinds } from './fault-budget.ts';
import { extendHistory, type History, type HistoryStep } from './history-variables.ts';
import { computeInitialState } from './initial-state.ts';
import { Interner } from './interner.ts';
import { MessageRelevance } from './message-relevance.ts';
import type { Model } from './model.ts';
import { NodeModel, type NodeView, type Stimulus } from './node-model.ts';
import {
  type LocalStep,
  NodeTransitions,
  type Tick,
  type TransitionResult,
} from './node-transitions.ts';
import { BY_CRASH, BY_TIMEOUT, findReachable, type SearchStart } from './reachable-node-states.ts';
import { computeLayout, MessageBagWriter, type StateVectorLayout } from './state-encoding.ts';
import { findRepresentatives } from './state-merging.ts';

/**
 * The kinds of transition of the global state:
 * - `act`: a node takes a local step, or receives a message, which is then no longer in flight.
 * - `keep`: a message is delivered and also stays in flight (duplication).
 * - `drop`: a message is lost.
 * - `tick`: all clocks advance.
 * - `arrive`: a request reaches the simplified log that replaces Raft in some models.
 * - `second`, `third`, `keepSecond`, `keepThird`: the same as `act` and `keep`, but the transition
 *   has its second or third possible effect on that log.
 */
const moveKinds = [
  ...(['act', 'keep', 'drop', 'tick', 'arrive'] as const),
  ...(['second', 'third', 'keepSecond', 'keepThird'] as const),
];
const [ACT, KEEP, DROP, TICK, ARRIVE, SECOND, KEEP_SECOND] = [0, 1, 2, 3, 4, 5, 7];
const MOVE_KINDS_MAX = 9;
const NODES_MAX = 8;
const REACHABILITY_STEPS_MAX = 300_000;
const [CRASHES, DROPS, DUPLICATES, TIMEOUTS, STALLS, TICKS] = [
  faultKinds.indexOf('crashes'),
  faultKinds.indexOf('drops'),
  faultKinds.indexOf('duplicates'),
  faultKinds.indexOf('timeouts'),
  faultKinds.indexOf('stalls'),
  faultKinds.indexOf('ticks'),
];
const NO_ENVELOPES: readonly number[] = [];

/** A transition of the global state, decoded from its numeric label. */
export interface Move {
  readonly node: string;
  readonly kind: (typeof moveKinds)[number];
  readonly stimulus: Stimulus;
  /** The result of the node's local transition. */
  readonly result: TransitionResult;
  /**
   * The amount by which each node's clock advances, if the transition is a clock tick. A tick
   * affects all nodes, but the transition's other fields describe only the first node.
   */
  readonly advances: readonly number[];
}

/**
 * The id of the state that the model tracks outside the nodes, after a transition. That state is
 * either the history variables or the simplified log that replaces Raft.
 */
interface InternedOutcome {
  readonly number: number;
  readonly violation: string | undefined;
  /**
   * The index of the fault type (such as a crash or a lost message) that this outcome involves, or
   * -1 if it involves no fault.
   */
  readonly fault: number;
}

/** A candidate transition, which may or may not be enabled in the current state. */
interface CandidateMove {
  readonly node: number;
  readonly stimulus: number;
  readonly kind: number;
  /** The fault budget after the transition, or -1 if the budget does not allow the transition. */
  readonly budget: number;
  /**
   * Index of the delivered message in the state vector, or -1 if the transition delivers no
   * message.
   */
  readonly position: number;
}

export interface StateSpaceOptions {
  /** The reductions are skipped if they would need more local states than this. */
  readonly statesMax?: number | undefined;
  /** Called often during any long computation, including that of the constructor. */
  readonly onStep?: () => void;
}

export class StateSpace implements TransitionSystem {
  readonly model: Model;
  readonly width: number;
  readonly initial: Int32Array;
  /** Names of the model's reachability properties (`sometimes`) that the search has satisfied. */
  readonly reached = new Set<string>();
  readonly transitions: NodeTransitions;
  readonly #layout: StateVectorLayout;
  readonly #bag: MessageBagWriter;
  readonly #next: Int32Array;
  readonly #budget: FaultBudget;
  /**
   * Lookup table from the remaining fault budget to a bit mask of the faults that can still be
   * injected (`BY_CRASH`, `BY_TIMEOUT`). The model checker uses the mask to discard in-flight
   * messages that could only have an effect after a fault that is no longer possible.
   */
  readonly #faultsLeft: Int32Array;
  readonly #relevance: MessageRelevance | undefined;
  readonly #histories = new Interner<History>();
  readonly #logs = new Interner<unknown>();
  readonly #outcomes = new Map<string, readonly InternedOutcome[]>();
  readonly #arrivals: (readonly InternedOutcome[])[] = [];
  readonly #offers = new Map<string, readonly LocalStep[]>();
  readonly #logPositions: string[] = [];
  readonly #summaries = new Interner<unknown>();
  readonly #summaryIds: number[] = [];
  readonly #invariantCache = new Map<string, string | undefined>();

  constructor(model: Model, options: StateSpaceOptions = {}) {
    this.model = model;
    const { setup, bounds } = model;
    const nodes = new NodeModel(setup);
    this.transitions = new NodeTransitions(model, nodes, options.onStep);
    this.#layout = computeLayout(setup.nodes.length, bounds.letters);
    this.width = this.#layout.width;
    this.#bag = new MessageBagWriter(this.#layout);
    this.#next = new Int32Array(this.width);
    this.#budget = new FaultBudget(bounds);
    this.#faultsLeft = Int32Array.from({ length: this.#budget.initial + 1 }, (_, remaining) => {
      const byCrash = this.#budget.has(remaining, CRASHES) ? BY_CRASH : 0;
      return byCrash | (this.#budget.has(remaining, TIMEOUTS) ? BY_TIMEOUT : 0);
    });
    const initialState = computeInitialState(nodes, model);
    const envelopes = initialState.envelopes.map((envelope) =>
      this.transitions.internEnvelope(envelope),
    );
    const locals = initialState.locals.map((local) => this.transitions.internState(local));
    this.#relevance = this.#reduce({ locals, envelopes }, options);
    this.#next.set(locals.map((local) => this.transitions.representativeOf(local)));
    this.#next[this.#layout.history] = model.abstractLog
      ? this.#internLog(initialState.log)
      : this.#internHistory(initialState.history);
    const start = { budget: this.#budget.initial, out: -1, envelopes };
    if (!this.#writeBudgetAndBag(this.#next, start))
      throw new Error(
        `model ${model.name} starts with more in-flight messages than its bounds allow`,
      );
    this.initial = this.#next.slice();
  }

  expand(state: Int32Array, visit: SuccessorVisitor): number {
    const pruned = this.#expandChoices(state, visit) + this.#expandDeliveries(state, visit);
    if (this.model.abstractLog) this.#expandArrivals(state, this.model.abstractLog, visit);
    if (this.model.setup.time) this.#expandTicks(state, visit);
    return pruned;
  }

  checkInvariant(state: Int32Array): string | undefined {
    const { invariant } = this.model;
    if (!invariant) return undefined;
    let key = '';
    for (let node = 0; node < this.#layout.nodes; node += 1) {
      key += `${this.#summarise(state[node] as number)} `;
    }
    const cached = this.#invariantCache.get(key);
    if (cached !== undefined || this.#invariantCache.has(key)) return cached;
    const violation = invariant(
      key
        .trim()
        .split(' ')
        .map((number) => this.#summaries.get(+number)),
    );
    this.#invariantCache.set(key, violation);
    return violation;
  }

  /** Returns a read-only accessor for each node's local state within a global state. */
  views(state: Int32Array): NodeView[] {
    return [...state.subarray(0, this.#layout.nodes)].map((local) => this.transitions.view(local));
  }

  /**
   * Decodes a transition label for a given state, and returns the transition's details and the
   * successor state.
   */
  describe(state: Int32Array, move: number): { readonly details: Move; readonly next: Int32Array } {
    const node = move % NODES_MAX;
    const stimulus = Math.floor(move / NODES_MAX / MOVE_KINDS_MAX);
    let next = state;
    this.expand(state, (reached, stimulusId) => {
      if (stimulusId === move) next = reached.slice();
    });
    const kind = moveKinds[Math.floor(move / NODES_MAX) % MOVE_KINDS_MAX] ?? 'act';
    const [tick] = this.transitions.ticksOf(state[node] as number);
    const isGlobal = kind === 'tick' || kind === 'arrive';
    const stimulusId = isGlobal ? (tick as Tick).stimulus : stimulus;
    const details: Move = {
      node: this.model.setup.nodes[node] as string,
      kind,
      stimulus: this.transitions.stimuli.get(stimulusId),
      result: this.transitions.apply(state[node] as number, stimulusId),
      advances: kind === 'tick' ? this.#advances(state, stimulus) : [],
    };
    return { details, next };
  }

  /**
   * Prepares two state-space reductions: merging equivalent local states, and dropping messages
   * that can no longer have an effect. Both are skipped if the reachability analysis exceeds a
   * limit.
   */
  #reduce(
    { locals, envelopes }: SearchStart,
    { statesMax = Number.POSITIVE_INFINITY, onStep }: StateSpaceOptions,
  ): MessageRelevance | undefined {
    const { reachabilityStepsMax = REACHABILITY_STEPS_MAX, abstractLog } = this.model;
    // Skip the state-space reductions if the model uses an abstract log instead of Raft, because
    // they do not account for the events that this log delivers.
    if (abstractLog) return undefined;
    const limits = { stepsMax: reachabilityStepsMax, statesMax };
    const reachability = findReachable(this.transitions, { locals, envelopes }, limits);
    if (!reachability) return undefined;
    this.transitions.merge(
      findRepresentatives(reachability, this.transitions, (local) => this.#summarise(local)),
    );
    onStep?.();
    const merged = locals.map((local) => this.transitions.representativeOf(local));
    const mergedReachability = findReachable(
      this.transitions,
      { locals: merged, envelopes },
      limits,
    );
    return mergedReachability && new MessageRelevance(mergedReachability, this.transitions);
  }

  #expandChoices(state: Int32Array, visit: SuccessorVisitor): number {
    const remaining = state[this.#layout.budget] as number;
    let pruned = 0;
    for (let node = 0; node < this.#layout.nodes; node += 1) {
      const choices = this.transitions.enabledSteps(state[node] as number);
      for (const { stimulus, fault } of [...choices, ...this.#offersTo(state, node)]) {
        const budget = this.#spend(remaining, fault);
        if (budget < 0) continue;
        if (!this.#tryMove(state, { node, stimulus, kind: ACT, budget, position: -1 }, visit))
          pruned += 1;
      }
    }
    return pruned;
  }

  /**
   * Returns the remaining fault budget after one more fault of the given kind. A negative `fault`
   * means no fault, and leaves the budget unchanged.
   */
  #spend(remaining: number, fault: number): number {
    return fault < 0 ? remaining : this.#budget.spend(remaining, fault);
  }

  /**
   * Returns the events that the simplified log, which replaces Raft in this model, can deliver to a
   * node.
   */
  #offersTo(state: Int32Array, node: number): readonly LocalStep[] {
    const { abstractLog } = this.model;
    if (!abstractLog) return [];
    const [local, log] = [state[node] as number, state[this.#layout.history] as number];
    const view = () => this.transitions.view(local);
    this.#logPositions[local] ??= abstractLog.positionOf(view());
    const key = `${log} ${node} ${this.#logPositions[local]}`;
    const cached = this.#offers.get(key);
    if (cached) return cached;
    const offers = abstractLog.offers(this.#logs.get(log), view());
    const choices = offers.map(({ event, fault }) => this.transitions.logEventStep(event, fault));
    this.#offers.set(key, choices);
    return choices;
  }

  /**
   * Generates the successor states in which an in-flight request reaches the simplified log that
   * replaces Raft.
   */
  #expandArrivals(state: Int32Array, { arrivals }: AbstractLog, visit: SuccessorVisitor): void {
    const log = state[this.#layout.history] as number;
    this.#arrivals[log] ??= arrivals(this.#logs.get(log)).map((outcome) =>
      this.#internOutcome(outcome),
    );
    this.#arrivals[log].forEach(({ number, fault }, index) => {
      const budget = this.#spend(state[this.#layout.budget] as number, fault);
      if (budget < 0) return;
      this.#next.set(state);
      this.#next[this.#layout.history] = number;
      this.#writeBudgetAndBag(state, { budget, out: -1, envelopes: NO_ENVELOPES });
      visit(this.#next, encodeMove(0, index, ARRIVE), undefined);
    });
  }

  #expandDeliveries(state: Int32Array, visit: SuccessorVisitor): number {
    const remaining = state[this.#layout.budget] as number;
    const budgetAfterDrop = this.#budget.spend(remaining, DROPS);
    const budgetAfterDuplicate = this.#budget.spend(remaining, DUPLICATES);
    const { bag, width } = this.#layout;
    let pruned = 0;
    for (let position = bag; position < width && state[position] !== 0; position += 1) {
      if (position > bag && state[position] === state[position - 1]) continue;
      const envelope = (state[position] as number) - 1;
      const node = this.transitions.receivers[envelope] as number;
      const stimulus = this.transitions.deliveries[envelope] as number;
      if (budgetAfterDrop >= 0) {
        this.#drop(state, { node, stimulus, position, kind: DROP, budget: budgetAfterDrop }, visit);
      }
      if (!this.transitions.isUp(state[node] as number)) continue;
      const candidate = { node, stimulus, position, kind: ACT, budget: remaining };
      if (!this.#tryMove(state, candidate, visit)) pruned += 1;
      if (budgetAfterDuplicate < 0) continue;
      if (!this.#tryMove(state, { ...candidate, kind: KEEP, budget: budgetAfterDuplicate }, visit))
        pruned += 1;
    }
    return pruned;
  }

  /**
   * Generates the successor states in which all clocks advance together, one per allowed
   * combination of increments.
   */
  #expandTicks(state: Int32Array, visit: SuccessorVisitor): void {
    const combinationCount = this.#countTickCombinations(state);
    const stalled = this.#findStalledNodes(state);
    for (let combination = 0; combination < combinationCount; combination += 1) {
      this.#next.set(state);
      let budget = state[this.#layout.budget] as number;
      if (this.model.bounds.ticks !== undefined) budget = this.#budget.spend(budget, TICKS);
      for (let node = 0, rest = combination; node < this.#layout.nodes; node += 1) {
        const ticks = this.transitions.ticksOf(state[node] as number);
        const tick = ticks[rest % ticks.length] as Tick;
        rest = Math.floor(rest / ticks.length);
        if ((tick.isStalled || stalled[node]) && budget >= 0)
          budget = this.#budget.spend(budget, STALLS);
        this.#next[node] = tick.next;
      }
      if (budget < 0) continue;
      this.#writeBudgetAndBag(state, { budget, out: -1, envelopes: NO_ENVELOPES });
      visit(this.#next, encodeMove(0, combination, TICK), undefined);
    }
  }

  /**
   * Returns, for each node, whether it has an unprocessed message or log event. In models with
   * absolute clocks, a node is considered stalled if time advances while it has unprocessed input.
   */
  #findStalledNodes(state: Int32Array): readonly boolean[] {
    const { setup } = this.model;
    if (!setup.time?.hasAbsoluteClocks) return [];
    const envelopes = [...state.subarray(this.#layout.bag)].filter((envelope) => envelope > 0);
    const receivers = envelopes.map((envelope) => this.transitions.receivers[envelope - 1]);
    return setup.nodes.map(
      (_, node) =>
        this.transitions.isUp(state[node] as number) &&
        (receivers.includes(node) || this.#offersTo(state, node).some(({ fault }) => fault < 0)),
    );
  }

  #countTickCombinations(state: Int32Array): number {
    let combinationCount = 1;
    for (let node = 0; node < this.#layout.nodes; node += 1) {
      combinationCount *= this.transitions.ticksOf(state[node] as number).length;
    }
    return combinationCount;
  }

  #advances(state: Int32Array, combination: number): number[] {
    let rest = combination;
    return [...state.subarray(0, this.#layout.nodes)].map((local) => {
      const ticks = this.transitions.ticksOf(local);
      const { by } = ticks[rest % ticks.length] as Tick;
      rest = Math.floor(rest / ticks.length);
      return by;
    });
  }

  #drop(
    state: Int32Array,
    { node, stimulus, budget, position }: CandidateMove,
    visit: SuccessorVisitor,
  ): void {
    this.#next.set(state);
    this.#writeBudgetAndBag(state, { budget, out: position, envelopes: NO_ENVELOPES });
    visit(this.#next, encodeMove(node, stimulus, DROP), undefined);
  }

  /**
   * Visits the successor states of a candidate transition. Returns false if the transition is
   * pruned because it exceeds the model's bounds.
   */
  #tryMove(
    state: Int32Array,
    { node, stimulus, kind, budget, position }: CandidateMove,
    visit: SuccessorVisitor,
  ): boolean {
    const result = this.transitions.apply(state[node] as number, stimulus);
    const consumedIndex = kind === ACT ? position : -1;
    if (result.isWithinBounds && !result.isSeen) this.#recordReached(result);
    // Skip stuttering steps: a transition that changes nothing and consumes no message would only
    // use up the fault budget.
    if (result.isStuttering && consumedIndex < 0 && result.violation === undefined) return true;
    if (!result.isWithinBounds) return false;
    const history = state[this.#layout.history] as number;
    const outcomes = result.affectsHistory ? this.#outcomesOf(history, result) : undefined;
    if (!outcomes)
      return this.#visitSuccessor(
        state,
        { node, stimulus, kind, budget, out: consumedIndex, result },
        visit,
      );
    let hasRoom = true;
    outcomes.forEach((outcome, k) => {
      const remaining = this.#spend(budget, outcome.fault);
      if (remaining < 0) return;
      const moveKind = k === 0 ? kind : (kind === KEEP ? KEEP_SECOND : SECOND) + k - 1;
      const reached = {
        node,
        stimulus,
        kind: moveKind,
        budget: remaining,
        out: consumedIndex,
        result,
        outcome,
      };
      hasRoom = this.#visitSuccessor(state, reached, visit) && hasRoom;
    });
    return hasRoom;
  }

  /**
   * Builds and visits one successor state. Returns false if the state is pruned because it has too
   * many in-flight messages.
   */
  #visitSuccessor(
    state: Int32Array,
    {
      result,
      outcome,
      out: consumedIndex,
      ...move
    }: Omit<CandidateMove, 'position'> & {
      result: TransitionResult;
      outcome?: InternedOutcome;
      out: number;
    },
    visit: SuccessorVisitor,
  ): boolean {
    const { node, stimulus, kind, budget } = move;
    this.#next.set(state);
    this.#next[node] = result.next;
    if (outcome) this.#next[this.#layout.history] = outcome.number;
    const violation = result.violation ?? outcome?.violation;
    // Report a violation even if the successor state has too many in-flight messages.
    const hasRoom = this.#writeBudgetAndBag(state, {
      budget,
      out: consumedIndex,
      envelopes: result.envelopes,
    });
    if (!hasRoom && violation === undefined) return false;
    visit(this.#next, encodeMove(node, stimulus, kind), violation);
    return true;
  }

  /**
   * Writes the fault budget, and all messages that can still have an effect, into the successor
   * state. Returns false if there are too many in-flight messages.
   */
  #writeBudgetAndBag(
    state: Int32Array,
    {
      budget,
      out: consumedIndex,
      envelopes,
    }: { budget: number; out: number; envelopes: readonly number[] },
  ): boolean {
    const next = this.#next;
    const { bag, width } = this.#layout;
    next[this.#layout.budget] = budget;
    this.#bag.begin(next);
    const kind = this.#faultsLeft[budget] as number;
    const relevance = this.#relevance;
    for (let position = bag; position < width && state[position] !== 0; position += 1) {
      const envelope = (state[position] as number) - 1;
      if (position !== consumedIndex && (!relevance || relevance.isRelevant(next, envelope, kind)))
        this.#bag.put(envelope);
    }
    for (const envelope of envelopes) {
      if (!relevance || relevance.isRelevant(next, envelope, kind)) this.#bag.put(envelope);
    }
    return this.#bag.end();
  }

  #recordReached(result: TransitionResult): void {
    result.isSeen = true;
    const { sometimes } = this.model;
    const names = Object.keys(sometimes).filter((name) => !this.reached.has(name));
    if (names.length === 0) return;
    const transition = this.transitions.transitionOf(result);
    for (const name of names) if (sometimes[name]?.(transition)) this.reached.add(name);
  }

  #outcomesOf(history: number, result: TransitionResult): readonly InternedOutcome[] {
    const key = `${history} ${result.id}`;
    const cached = this.#outcomes.get(key);
    if (cached) return cached;
    const transition = this.transitions.transitionOf(result);
    const { abstractLog } = this.model;
    const outcomes = abstractLog
      ? abstractLog
          .outcomes(this.#logs.get(history), transition)
          .map((outcome) => this.#internOutcome(outcome))
      : [
          this.#internHistoryStep(
            extendHistory(this.#histories.get(history), transition.after, transition.events),
          ),
        ];
    if (outcomes.length > OUTCOMES_MAX)
      throw new Error(
        `a transition has ${outcomes.length} outcomes, more than the move encoding supports`,
      );
    this.#outcomes.set(key, outcomes);
    return outcomes;
  }

  #internHistoryStep({ history, violation }: HistoryStep): InternedOutcome {
    return { number: this.#internHistory(history), violation, fault: -1 };
  }

  #internOutcome({ log, fault }: LogOutcome): InternedOutcome {
    const number = this.#internLog(log);
    return { number, violation: undefined, fault: fault === null ? -1 : faultKinds.indexOf(fault) };
  }

  #internLog(log: unknown): number {
    return this.#logs.intern(canonicalText(log), () => log);
  }

  #internHistory(history: History): number {
    return this.#histories.intern(canonicalText(history), () => history);
  }

  #summarise(local: number): number {
    const cached = this.#summaryIds[local];
    if (cached !== undefined) return cached;
    const summary = this.model.summary(this.transitions.view(local));
    const number = this.#summaries.intern(canonicalText(summary), () => summary);
    this.#summaryIds[local] = number;
    return number;
  }
}

const encodeMove = (node: number, stimulus: number, kind: number): number =>
  (stimulus * MOVE_KINDS_MAX + kind) * NODES_MAX + node;
