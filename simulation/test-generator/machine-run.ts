/**
 * Runs a machine in virtual time, as a pure function from one state to the next. That state
 * consists of the machine's snapshot and its pending timers (`after` delays and `clock.wake`
 * requests). Time advances only through an explicit input, which moves the clock to the next timer.
 */
import type { AnyMachineSnapshot, AnyStateMachine, EventObject } from 'xstate';
import { canonicalText } from '../canonical-text.ts';
import { type Effect, InstrumentedMachine, type StepResult } from './instrumented-machine.ts';

export type MachineEvent = EventObject & Readonly<Record<string, unknown>>;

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

interface Timer {
  readonly id: string;
  readonly atMs: number;
  readonly event: MachineEvent;
}

export interface RunState {
  readonly snapshot: AnyMachineSnapshot;
  readonly nowMs: number;
  /**
   * The machine's pending `after` delays and `clock.wake` timers, in the order in which they were
   * started.
   */
  readonly timers: readonly Timer[];
  /** The ids of the timers that the last step started or restarted. */
  readonly startedTimers: readonly string[];
  /** The events that the machine emitted in the last step. */
  readonly emitted: readonly MachineEvent[];
  /** The transitions taken and the guard outcomes observed in the last step. */
  readonly visited: readonly string[];
  /** The message of the error that the machine threw in the last step. An error ends the run. */
  readonly throws?: string;
}

/**
 * Converts an emitted `clock.wake` event to a virtual timer, because tests run without the node's
 * clock. Returns undefined for other events.
 */
const toWakeTimer = (event: MachineEvent): Timer | undefined => {
  if (event.type !== 'clock.wake') return undefined;
  const { id, atMs } = event as unknown as { id: string; atMs: number };
  return { id: `wake ${id}`, atMs, event: { type: 'clock.due', id, atMs } };
};

const updateTimers = (
  before: readonly Timer[],
  effects: readonly Effect[],
  nowMs: number,
): Timer[] => {
  let timers = [...before];
  const arm = (timer: Timer) => {
    timers = [...timers.filter(({ id }) => id !== timer.id), timer];
  };
  for (const effect of effects) {
    if (effect.kind === 'disarm') timers = timers.filter(({ id }) => id !== effect.id);
    if (effect.kind === 'arm') {
      arm({ id: effect.id, atMs: nowMs + effect.delayMs, event: effect.event as MachineEvent });
    }
    const wake = effect.kind === 'emit' ? toWakeTimer(effect.event as MachineEvent) : undefined;
    if (wake) arm(wake);
  }
  return timers;
};

const timersStartedBy = (effects: readonly Effect[]): string[] =>
  effects.flatMap((effect) => (effect.kind === 'arm' ? [effect.id] : []));

const eventsEmittedBy = (effects: readonly Effect[]): MachineEvent[] =>
  effects.flatMap((effect) => {
    if (effect.kind === 'emit') return [effect.event as MachineEvent];
    return effect.kind === 'act' ? [{ type: 'acts', action: effect.name }] : [];
  });

export class MachineRun {
  readonly machine: InstrumentedMachine;
  readonly #input: unknown;

  constructor(machine: AnyStateMachine, input: unknown, options = { isInstrumented: true }) {
    this.#input = input;
    this.machine = new InstrumentedMachine(machine, options);
  }

  start(): RunState {
    return createRunState({ nowMs: 0, timers: [] }, this.machine.start(this.#input));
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

  #step(runState: RunState, event: MachineEvent): RunState {
    const { nowMs } = runState;
    let result: StepResult;
    try {
      result = this.machine.step(runState.snapshot, { ...event, at: nowMs } as EventObject);
    } catch (error) {
      const throws = error instanceof Error ? error.message : String(error);
      return { ...withoutEffects(runState), throws };
    }
    return createRunState(runState, result);
  }
}

const createRunState = (
  { nowMs, timers }: Pick<RunState, 'nowMs' | 'timers'>,
  { snapshot, effects, visited }: StepResult,
): RunState => ({
  snapshot,
  nowMs,
  timers: updateTimers(timers, effects, nowMs),
  startedTimers: timersStartedBy(effects),
  emitted: eventsEmittedBy(effects),
  visited,
});

const withoutEffects = ({ snapshot, nowMs, timers }: RunState): RunState => ({
  snapshot,
  nowMs,
  timers,
  startedTimers: [],
  emitted: [],
  visited: [],
});

/** Returns the timer that expires first. A tie goes to the timer that was started first. */
export const nextTimer = ({ timers }: Pick<RunState, 'timers'>): Timer | undefined =>
  timers.reduce<Timer | undefined>((a, b) => (a && a.atMs <= b.atMs ? a : b), undefined);

/**
 * Serialises a snapshot and its pending timers as a comparison key. The key excludes the absolute
 * time, the emitted events and the coverage data.
 */
export const serialiseRunState = ({ snapshot, nowMs, timers, throws }: RunState): string => {
  const { timing: _, ...context } = snapshot.context as Record<string, unknown>;
  const remainingTimers = timers.map(({ id, atMs }) => [id, atMs - nowMs]);
  return canonicalText([snapshot.value, context, remainingTimers, throws ?? '']);
};
