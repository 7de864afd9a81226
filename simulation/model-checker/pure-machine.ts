/**
 * Runs one machine as a pure function of snapshot and event. XState's `transition()` does the same
 * (xstate 5.33, `createInertActorScope`), but creating its actor scope costs more than the step
 * itself. Here, all steps share one inert scope, and their results are cached. The machine's side
 * effects are returned as data.
 */
import {
  type AnyActorScope,
  type AnyMachineSnapshot,
  type AnyStateMachine,
  createActor,
  type EventObject,
  type ExecutableActionObject,
} from 'xstate';
import { canonicalText } from '../../protocol/canonical-text.ts';
import type { Emitted } from '../../protocol/district/events/event.ts';
import { compileCopy } from '../../xstate-tools/compiler/compiled-copies.ts';
import type { Normalise } from './context-normal-form.ts';
import { Interner } from './interner.ts';

/** A side effect that a step requests. Effects are listed in execution order. */
export type Effect =
  | { readonly kind: 'emit'; readonly event: Emitted }
  | { readonly kind: 'arm'; readonly timer: string; readonly event: EventObject }
  | { readonly kind: 'disarm'; readonly timer: string };

export interface Step {
  /** Interned id of the next snapshot. */
  readonly snapshot: number;
  readonly effects: readonly Effect[];
}

/**
 * Returns the key by which snapshots are compared. It omits `timing`, which is the same in all
 * contexts of a machine.
 */
const snapshotKey = (snapshot: AnyMachineSnapshot): string => {
  const { timing: _, ...context } = snapshot.context as Record<string, unknown>;
  return canonicalText([snapshot.value, context]);
};

const toEffect = ({ type, params }: ExecutableActionObject): Effect | undefined => {
  const { event, id, delay, sendId } = params as {
    event: EventObject;
    id: string;
    delay?: number;
    sendId: string;
  };
  if (type === 'xstate.emit') return { kind: 'emit', event: event as Emitted };
  if (type === 'xstate.cancel') return { kind: 'disarm', timer: sendId };
  // An event raised without a delay has already been processed within the step.
  if (type === 'xstate.raise') {
    return delay === undefined ? undefined : { kind: 'arm', timer: id, event };
  }
  throw new Error(`the model checker does not support the action ${type}`);
};

const SNAPSHOTS_MAX = 2 ** 24;
const TICKETS_MAX = 2 ** 12;

export class PureMachine {
  readonly #machine: AnyStateMachine;
  readonly #snapshots = new Interner<AnyMachineSnapshot>();
  readonly #normalise: Normalise | undefined;
  /** Cached steps, indexed by the event's canonical text and then by snapshot id. */
  readonly #steps = new Map<string, Map<number, Step>>();
  readonly #normalisedIds = new Map<number, number>();
  #scope: AnyActorScope | undefined;
  #effects: Effect[] = [];

  constructor(machine: AnyStateMachine, normalise?: Normalise) {
    this.#machine = compileCopy(machine);
    this.#normalise = normalise;
  }

  start(input: unknown): Step {
    const scope = this.#scopeFor(input);
    return this.#runTransition(() => this.#machine.getInitialSnapshot(scope, input));
  }

  /**
   * Applies an event to a snapshot. `text` is the canonical text of the event. Propagates any error
   * that the machine throws.
   */
  step(snapshot: number, event: EventObject, text: string): Step {
    const steps = this.#steps.get(text) ?? new Map<number, Step>();
    const cached = steps.get(snapshot);
    if (cached) return cached;
    const before = this.#snapshots.get(snapshot);
    const scope = this.#scopeFor(undefined);
    const step = this.#runTransition(() => this.#machine.transition(before, event, scope));
    this.#steps.set(text, steps.set(snapshot, step));
    return step;
  }

  /**
   * Normalises a snapshot's context and returns the id of the resulting snapshot. `ticketOffset` is
   * subtracted from every request number.
   */
  normalise(snapshot: number, ticketOffset: number, nowMs = 0): number {
    if (!this.#normalise) return snapshot;
    const key = (nowMs * TICKETS_MAX + ticketOffset) * SNAPSHOTS_MAX + snapshot;
    const cached = this.#normalisedIds.get(key);
    if (cached !== undefined) return cached;
    const context = this.contextOf(snapshot);
    const normalContext = this.#normalise(context, {
      ticketOffset,
      state: this.stateOf(snapshot),
      nowMs,
    });
    const normalId = this.withContext(snapshot, normalContext);
    this.#normalisedIds.set(key, normalId);
    return normalId;
  }

  /** Returns the id of a snapshot with the same state value and the given context. */
  withContext(snapshot: number, context: object): number {
    const { value } = this.#snapshots.get(snapshot);
    return this.#intern(this.#machine.resolveState({ value, context }) as AnyMachineSnapshot);
  }

  contextOf(snapshot: number): unknown {
    return this.#snapshots.get(snapshot).context;
  }

  /** Returns the state value as a dotted path, such as `follower.voting`. */
  stateOf(snapshot: number): string {
    const path = (value: unknown): string =>
      typeof value === 'string'
        ? value
        : Object.entries(value as object)
            .map(([name, inner]) => `${name}.${path(inner)}`)
            .join(' ');
    return path(this.#snapshots.get(snapshot).value);
  }

  #runTransition(transition: () => unknown): Step {
    this.#effects = [];
    const next = transition() as AnyMachineSnapshot;
    if (next.status === 'error') throw next.error;
    return { snapshot: this.#intern(next), effects: this.#effects };
  }

  #intern(snapshot: AnyMachineSnapshot): number {
    return this.#snapshots.intern(snapshotKey(snapshot), () => snapshot);
  }

  #scopeFor(input: unknown): AnyActorScope {
    if (this.#scope) return this.#scope;
    const self = createActor(this.#machine, { input });
    this.#scope = {
      self,
      system: self.system,
      id: '',
      sessionId: '',
      logger: () => {},
      defer: () => {},
      emit: () => {},
      stopChild: () => {},
      actionExecutor: (action) => {
        const effect = toEffect(action);
        if (effect) this.#effects.push(effect);
      },
    };
    return this.#scope;
  }
}
