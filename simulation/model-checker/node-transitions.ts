/**
 * Computes and caches the transitions of single nodes. Node states, inputs and messages are
 * interned, and the result for each pair of state and input is computed only once. The cache is
 * effective because many global states share the same node states.
 */

import { canonicalText } from '../../protocol/canonical-text.ts';
import type { Emitted } from '../../protocol/district/events/event.ts';
import { isLate } from './discrete-time.ts';
import type { Envelope } from './envelope.ts';
import { type FaultKind, faultKinds } from './fault-budget.ts';
import { affectsHistory } from './history-variables.ts';
import { Interner } from './interner.ts';
import { isHeartbeatTimer, type Model } from './model.ts';
import {
  type NodeModel,
  type NodeState,
  NodeView,
  type Stimulus,
  type Transition,
} from './node-model.ts';

/** A local step that a node can take without receiving a message. */
export interface LocalStep {
  readonly stimulus: number;
  /**
   * The index of the fault type (such as a crash or a timeout) that the step involves, or -1 if it
   * involves no fault.
   */
  readonly fault: number;
}

/** One amount by which a node's clock can advance in a tick, with the resulting state. */
export interface Tick {
  readonly by: number;
  readonly stimulus: number;
  /** Id of the local state after the tick. */
  next: number;
  /** True if the tick delays one of the node's timers by more than the model allows. */
  readonly isStalled: boolean;
}

/** The cached result of a local transition. */
export interface TransitionResult {
  readonly local: number;
  readonly stimulus: number;
  next: number;
  readonly envelopes: readonly number[];
  /**
   * True if the transition updates the history variables or affects the simplified log that
   * replaces Raft.
   */
  readonly affectsHistory: boolean;
  readonly isWithinBounds: boolean;
  isStuttering: boolean;
  readonly violation: string | undefined;
  /** Unique id of this result. */
  readonly id: number;
  /**
   * True once the search has evaluated the reachability properties (`sometimes`) on this
   * transition.
   */
  isSeen: boolean;
}

/** Maps each local state id to the smallest id in its equivalence class. */
export type Representatives = ReadonlyMap<number, number>;

export class NodeTransitions {
  readonly stimuli = new Interner<Stimulus>();
  readonly envelopes = new Interner<Envelope>();
  /**
   * Two lookup tables indexed by the id of an in-flight message: the first holds the id of the
   * event that delivers the message, and the second holds the index of the receiving node.
   */
  readonly deliveries: number[] = [];
  readonly receivers: number[] = [];
  readonly #model: Model;
  readonly #nodes: NodeModel;
  readonly #locals = new Interner<NodeState>();
  /** Cached transition results, indexed by node state and input. */
  readonly #results: Map<number, TransitionResult>[] = [];
  #count = 0;
  readonly #texts = new WeakMap<object, string>();
  #representatives: Representatives | undefined;
  readonly #choices: (readonly LocalStep[])[] = [];
  readonly #ticks: (readonly Tick[] | undefined)[] = [];

  readonly #onStep: (() => void) | undefined;

  /** `onStep` is called whenever the machines of a node take a step, where most time is spent. */
  constructor(model: Model, nodes: NodeModel, onStep?: () => void) {
    this.#onStep = onStep;
    this.#model = model;
    this.#nodes = nodes;
  }

  internState(local: NodeState): number {
    return this.representativeOf(this.#locals.intern(this.#textOf(local), () => local));
  }

  /**
   * Serialises a node's state canonically. The text of each part is cached by object identity, so
   * unchanged parts are not serialised again.
   */
  #textOf({
    node,
    isUp,
    snapshots,
    timers,
    clockTimers,
    deadlines,
    writes,
    disk,
    ...local
  }: NodeState): string {
    const rest = `${node} ${isUp} ${snapshots} ${clockTimers} ${local.group} `;
    return (
      rest +
      (deadlines ? canonicalText(deadlines) : '') +
      (local.nowMs === undefined ? '' : `${local.nowMs} `) +
      (local.environment === undefined ? '' : canonicalText(local.environment)) +
      this.#cachedText(timers) +
      this.#cachedText(writes) +
      this.#cachedText(disk)
    );
  }

  #cachedText(part: object): string {
    return this.#texts.getOrInsertComputed(part, () => canonicalText(part));
  }

  /** Returns the representative of a local state's equivalence class. */
  representativeOf(id: number): number {
    return this.#representatives?.get(id) ?? id;
  }

  isUp(local: number): boolean {
    return this.#locals.get(local).isUp;
  }

  view(local: number): NodeView {
    return new NodeView(this.#nodes, this.#locals.get(local));
  }

  internEnvelope(envelope: Envelope): number {
    const id = this.envelopes.intern(envelope.text, () => envelope);
    this.deliveries[id] ??= this.#internStimulus({ kind: 'receive', envelope });
    this.receivers[id] ??= this.#model.setup.nodes.indexOf(envelope.to);
    return id;
  }

  apply(local: number, stimulus: number): TransitionResult {
    const results = this.#results[local] ?? new Map<number, TransitionResult>();
    const cached = results.get(stimulus);
    if (cached) return cached;
    const result = this.#compute(local, stimulus);
    this.#count += 1;
    this.#results[local] = results.set(stimulus, result);
    return result;
  }

  enabledSteps(local: number): readonly LocalStep[] {
    const cached = this.#choices[local];
    if (cached) return cached;
    const { bounds } = this.#model;
    const possible = this.#listEnabledSteps(this.view(local)).filter(
      ([, fault]) => fault === null || (bounds[fault] ?? 0) > 0,
    );
    const choices = possible.map(([stimulus, fault]) => ({
      stimulus: this.#internStimulus(stimulus),
      fault: fault === null ? -1 : faultKinds.indexOf(fault),
    }));
    this.#choices[local] = choices;
    return choices;
  }

  /**
   * Returns the transition in which a node receives an event from the simplified log that replaces
   * Raft.
   */
  logEventStep(event: Emitted, fault: FaultKind | null): LocalStep {
    const stimulus = this.#internStimulus({ kind: 'inject', event });
    return { stimulus, fault: fault === null ? -1 : faultKinds.indexOf(fault) };
  }

  /**
   * Returns the amounts by which a node's clock can advance. The clock does not advance in untimed
   * models. It also does not advance while the node is down, unless the node has external
   * components such as lamps.
   */
  ticksOf(local: number): readonly Tick[] {
    const cached = this.#ticks[local];
    if (cached) return cached;
    const { time, environment } = this.#model.setup;
    const { node, isUp, deadlines = {} } = this.#locals.get(local);
    const advances =
      time && (isUp || environment) ? (time.advancesByNode?.[node] ?? time.advances) : [0];
    const ticks = advances.map((by) => {
      const stimulus = this.#internStimulus({ kind: 'tick', by });
      const isStalled = time !== undefined && isLate(deadlines, by, time);
      return { by, stimulus, next: this.apply(local, stimulus).next, isStalled };
    });
    this.#ticks[local] = ticks;
    return ticks;
  }

  /**
   * Enables state merging: from now on, each local state is replaced by the representative of its
   * equivalence class.
   */
  merge(representatives: Representatives): void {
    this.#representatives = representatives;
    for (const ticks of this.#ticks) {
      for (const tick of ticks ?? []) tick.next = this.representativeOf(tick.next);
    }
    this.#results.forEach((results, local) => {
      for (const result of results.values()) {
        result.next = this.representativeOf(result.next);
        const isSame = result.next === this.representativeOf(local);
        result.isStuttering = isSame && result.envelopes.length === 0 && !result.affectsHistory;
      }
    });
  }

  #listEnabledSteps(view: NodeView): [Stimulus, FaultKind | null][] {
    const { isUp, timers, clockTimers, deadlines, writes } = view.local;
    const { mayFire, mayFireClockTimer, mayCrash, requests } = this.#model;
    if (!isUp) return [[{ kind: 'start' }, null]];
    const choices: [Stimulus, FaultKind | null][] = [];
    for (const timer of timers) {
      const fault = isHeartbeatTimer(timer) ? 'beats' : 'timeouts';
      if (mayFire?.(view, timer) ?? true) choices.push([{ kind: 'fire', timer }, fault]);
    }
    for (const timerId of clockTimers) {
      const due = deadlines?.[timerId];
      if (due !== undefined) {
        if (due <= 0) choices.push([{ kind: 'ring', timerId }, null]);
      } else if (mayFireClockTimer?.(view, timerId) ?? true)
        choices.push([{ kind: 'ring', timerId }, 'timeouts']);
    }
    if (writes.length > 0) choices.push([{ kind: 'write' }, null]);
    for (const event of requests?.(view) ?? [])
      choices.push([{ kind: 'inject', event }, 'requests']);
    if (mayCrash?.(view) ?? true) {
      // Batches are written in order, so a crash persists a prefix of the pending writes.
      for (let durable = 0; durable <= writes.length; durable += 1) {
        choices.push([{ kind: 'crash', durable }, 'crashes']);
      }
    }
    return choices;
  }

  /**
   * Recomputes the details of a transition from its cached result. The details are not cached,
   * because they are rarely needed.
   */
  transitionOf({ local, stimulus }: Pick<TransitionResult, 'local' | 'stimulus'>): Transition {
    this.#onStep?.();
    const before = this.view(local);
    const input = this.stimuli.get(stimulus);
    try {
      const { local: after, envelopes, events } = this.#nodes.apply(before.local, input);
      return {
        before,
        stimulus: input,
        after: new NodeView(this.#nodes, after),
        envelopes,
        events,
      };
    } catch (error) {
      const violation = `${before.local.node} threw an error: ${error instanceof Error ? error.stack : error}`;
      return { before, stimulus: input, after: before, envelopes: [], events: [], violation };
    }
  }

  #compute(local: number, stimulus: number): TransitionResult {
    const transition = this.transitionOf({ local, stimulus });
    const { node } = transition.before.local;
    const next = this.internState(transition.after.local);
    const envelopes = transition.envelopes
      .map((envelope) => this.internEnvelope(envelope))
      .sort((a, b) => a - b);
    const isRecorded = this.#model.abstractLog?.isRelevant ?? affectsHistory;
    const hasRecordedEvent = transition.events.some((event) => isRecorded(event, node));
    return {
      local,
      stimulus,
      next,
      envelopes,
      affectsHistory: hasRecordedEvent && !this.#model.hasSeveralClusters,
      isWithinBounds: this.#model.isWithinBounds?.(transition.after) ?? true,
      isStuttering: next === local && envelopes.length === 0 && !hasRecordedEvent,
      violation: transition.violation ?? this.#checkStepProperties(transition),
      id: this.#count,
      isSeen: false,
    };
  }

  #checkStepProperties(transition: Transition): string | undefined {
    for (const property of this.#model.stepProperties) {
      const violation = property(transition);
      if (violation !== undefined) return violation;
    }
    return undefined;
  }

  #internStimulus(stimulus: Stimulus): number {
    return this.stimuli.intern(stimulusText(stimulus), () => stimulus);
  }
}

const stimulusText = (stimulus: Stimulus): string =>
  stimulus.kind === 'receive' ? stimulus.envelope.text : canonicalText(stimulus);
