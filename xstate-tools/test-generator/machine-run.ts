/**
 * Runs a machine in virtual time, as a pure function from one state to the next. That state
 * consists of the machine's snapshot and its pending timers. Time advances only through an explicit
 * input, which moves the clock to the next timer.
 */
import type { AnyMachineSnapshot, AnyStateMachine, AnyStateNode } from 'xstate';
import { canonicalText } from '../../protocol/canonical-text.ts';
import { messageOf } from '../../protocol/error-message.ts';
import { listStateNodes, pathOf } from './chart-elements.ts';
import { Checkpoint, copyDeeply } from './checkpoint.ts';
import {
  describeStep,
  type MachineEvent,
  type Statement,
  type Timer,
  updateTimers,
} from './effects.ts';
import { FakeGlobals } from './fake-globals.ts';
import { InstrumentedMachine, type StepResult } from './instrumented-machine.ts';
import { findLargeValues, findSummary, serialiseValue } from './large-values.ts';
import { maskFields, toPlainValue } from './plain-value.ts';

export type { MachineEvent };

/**
 * One input to the machine under test: an event, the firing of the next timer, or a process stall
 * during which time passes but no timer fires.
 */
export type Move =
  | {
      readonly type: 'receive';
      readonly event: MachineEvent;
      /**
       * A label for the event. For a generated event, the label lists the fields that differ from
       * the default example. For a hand-written event, it is the event's index.
       */
      readonly varies?: readonly string[];
    }
  /** Advances the clock to the next timer and fires that timer. */
  | { readonly type: 'wait' }
  /** Simulates a process stall: timers that expire during the stall fire late. */
  | { readonly type: 'stall'; readonly ms: number };

/** How a machine is run and how its steps are described. A test file records these settings. */
export interface RunSettings {
  /**
   * The table format. Format 3 groups the events without effect, and reads the context's getters.
   * Format 4 also tells apart the context values that JSON writes alike, such as null and undefined.
   */
  readonly format: 2 | 3 | 4;
  /** See `Alphabet.bus`. */
  readonly bus?: boolean;
  /** See `Alphabet.fakeGlobals`. */
  readonly fakeGlobals?: boolean;
  /** See `Alphabet.masked`. */
  readonly masked?: readonly string[];
  /** If true, large values are summarised as `large-values.ts` describes. */
  readonly summarises?: boolean;
}

export interface RunState {
  readonly snapshot: AnyMachineSnapshot;
  /** The snapshot's context as plain data. */
  readonly context: unknown;
  readonly nowMs: number;
  /** The position in the fake `Math.random` sequence. */
  readonly randomIndex: number;
  /** The pending timers, in the order in which they were started. */
  readonly timers: readonly Timer[];
  /** The observable effects of the last step. */
  readonly statements: readonly Statement[];
  /** The transitions taken and the guard outcomes observed in the last step. */
  readonly visited: readonly string[];
  /** The paths of the states entered in the last step, including transient states. */
  readonly entered: readonly string[];
  /** The message of the error that the machine threw in the last step. An error ends the run. */
  readonly throws?: string;
}

const SAVED_LARGE_VALUES_MAX = 100;

type Origin = Pick<RunState, 'nowMs' | 'randomIndex' | 'timers'> & Partial<RunState>;

export class MachineRun {
  readonly machine: InstrumentedMachine;
  readonly globals: FakeGlobals | undefined;
  readonly hasBus: boolean;
  readonly groupsIgnoredEvents: boolean;
  readonly isExact: boolean;
  /** True once a large value has been summarised, so that a replay needs that setting too. */
  hasSummarised = false;
  readonly #summarises: boolean;
  /** The contents of large values when a search first saw them. A replay saves none. */
  readonly #largeValues: Map<unknown, Checkpoint> | undefined;
  readonly #readsHiddenFields: boolean;
  readonly #masked: readonly string[];
  /** The names of the `after` timers, such as `patience of open`, by timer id. */
  readonly delayNames: ReadonlyMap<string, string>;

  constructor(machine: AnyStateMachine, settings: RunSettings, { isInstrumented = true } = {}) {
    this.groupsIgnoredEvents = settings.format >= 3;
    this.#readsHiddenFields = settings.format >= 3;
    this.isExact = settings.format >= 4;
    this.#summarises = settings.summarises === true;
    this.#largeValues = isInstrumented ? new Map() : undefined;
    this.#masked = settings.masked ?? [];
    this.hasBus = settings.bus === true;
    this.globals = settings.fakeGlobals ? new FakeGlobals() : undefined;
    this.machine = new InstrumentedMachine(machine, { isInstrumented });
    this.delayNames = new Map(
      listStateNodes(machine.root).flatMap((node) =>
        node.after.map(({ eventType, delay }) => [
          eventType,
          node.parent ? `${delay} of ${pathOf(node)}` : `${delay}`,
        ]),
      ),
    );
  }

  /** Starts the machine. Rethrows any error from the machine. */
  start(input: unknown): RunState {
    const origin = { nowMs: 0, randomIndex: 0, timers: [] };
    const shared = [this.machine.machine.config.context, input];
    if (this.#summarises) shared.forEach(findLargeValues);
    return this.#perform(origin, shared, () => this.machine.start(input));
  }

  apply(runState: RunState, move: Move): RunState {
    if (move.type === 'stall')
      return { ...withoutEffects(runState), nowMs: runState.nowMs + move.ms };
    if (move.type === 'receive') return this.#step(runState, move.event);
    const next = nextTimer(runState);
    if (!next) return withoutEffects(runState);
    const nowMs = Math.max(runState.nowMs, next.atMs);
    const timers = runState.timers.filter((timer) => timer !== next);
    return this.#step({ ...runState, nowMs, timers }, next.event);
  }

  /**
   * Serialises a state as a comparison key. The key excludes the absolute time, the effects and the
   * coverage data.
   */
  serialise({ snapshot, context, nowMs, timers, throws = '' }: RunState): string {
    const remainingTimers = timers.map(({ id, atMs, event }) => [
      id,
      atMs - nowMs,
      this.hasBus || id === event.type ? '' : serialiseValue(event),
    ]);
    // The timing settings of a node are large, and do not select different behaviour.
    const compared = this.hasBus ? { ...(context as object), timing: undefined } : context;
    const children = Object.keys(snapshot.children).sort();
    const history = listHistory(snapshot);
    return canonicalText([snapshot.value, compared, remainingTimers, children, history, throws]);
  }

  /** Converts a value to plain data. */
  toPlain(value: unknown, { readsHiddenFields = false, namesFunctions = false } = {}): unknown {
    if (this.#summarises) findLargeValues(value);
    return toPlainValue(value, { readsHiddenFields, namesFunctions, summarise: this.#summarise });
  }

  readonly #summarise = (value: unknown): object | undefined => {
    const summary = this.#summarises ? findSummary(value) : undefined;
    if (summary) this.hasSummarised = true;
    return summary;
  };

  readonly #isLarge = (value: unknown): boolean => {
    if (!this.#summarise(value)) return false;
    const saved = this.#largeValues;
    if (saved && saved.size < SAVED_LARGE_VALUES_MAX && !saved.has(value))
      saved.set(value, new Checkpoint(value, () => false));
    return true;
  };

  /** Undoes the in-place changes of all steps to large values. Returns true if there were any. */
  restoreLargeValues(): boolean {
    const modified = [...(this.#largeValues?.values() ?? [])].filter((one) => one.isModified);
    for (const checkpoint of modified.reverse()) checkpoint.restore();
    return modified.length > 0;
  }

  #step(runState: RunState, event: MachineEvent): RunState {
    const { snapshot, nowMs } = runState;
    if (snapshot.status === 'done') return withoutEffects(runState);
    const delivered = this.hasBus ? { ...event, at: nowMs } : event;
    try {
      const step = () => this.machine.step(snapshot, delivered);
      return this.#perform(runState, [snapshot.context, event], step);
    } catch (error) {
      // A child's error that no guard accepts is behaviour to test. Other errors cover nothing.
      const isUnhandled = event.type.startsWith('xstate.error.actor.') && error === event['error'];
      const visited = isUnhandled ? this.machine.visited : [];
      return { ...withoutEffects(runState), visited, throws: messageOf(error) };
    }
  }

  /** Performs a step, and undoes any in-place change that it makes to the `shared` values. */
  #perform(origin: Origin, shared: unknown, step: () => StepResult): RunState {
    // The machines of a node are pure, and their contexts are plain JSON.
    const checkpoint = this.hasBus ? undefined : new Checkpoint(shared, this.#isLarge);
    let isIntact = false;
    try {
      const result = this.globals?.run(origin, step) ?? step();
      isIntact = !checkpoint?.isModified;
      const after = this.#toRunState(origin, result, { isIntact });
      if (isIntact) return after;
      const context = copyDeeply(after.snapshot.context, this.#isLarge);
      return { ...after, snapshot: { ...after.snapshot, context } };
    } finally {
      if (!isIntact) checkpoint?.restore();
    }
  }

  #toRunState(
    origin: Origin,
    { snapshot, actions, visited, entered }: StepResult,
    { isIntact }: { readonly isIntact: boolean },
  ): RunState {
    const { hasBus } = this;
    const { nowMs } = origin;
    const options = { readsHiddenFields: this.#readsHiddenFields, namesFunctions: this.isExact };
    const mask = (value: unknown) => maskFields(value, this.#masked);
    const isSameContext =
      isIntact && origin.snapshot && snapshot.context === origin.snapshot.context;
    return {
      snapshot,
      context: isSameContext
        ? origin.context
        : mask(hasBus ? snapshot.context : this.toPlain(snapshot.context, options)),
      nowMs,
      randomIndex: this.globals?.randomIndex ?? 0,
      timers: updateTimers(origin.timers, actions, { nowMs, hasBus }),
      statements: describeStep(actions, origin.snapshot, snapshot).map((clauses) =>
        clauses.map(([keyword, value]) => [keyword, mask(this.toPlain(value))]),
      ),
      visited,
      entered,
    };
  }
}

const withoutEffects = ({ throws: _, ...runState }: RunState): RunState => ({
  ...runState,
  statements: [],
  visited: [],
  entered: [],
});

/** Returns the timer that expires first. A tie goes to the timer that was started first. */
export const nextTimer = ({ timers }: RunState): Timer | undefined =>
  timers.reduce<Timer | undefined>((a, b) => (a && a.atMs <= b.atMs ? a : b), undefined);

/** Lists the states that each history state has recorded. */
export const listHistory = ({ historyValue }: AnyMachineSnapshot): string[] =>
  Object.entries<readonly AnyStateNode[]>(historyValue ?? {})
    .flatMap(([historyId, nodes]) => nodes.map(({ id }) => `${historyId} ${id}`))
    .sort();

/** True if the machine has reached a final state or has thrown an error. */
export const hasEnded = ({ snapshot, throws }: RunState): boolean =>
  throws !== undefined || snapshot.status === 'done';
