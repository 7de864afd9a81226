/**
 * Runs a machine in virtual time, as a function from one moment to the next. A moment holds the
 * machine's snapshot, its running delays and the alarms that it asked the clock for. Time is a move
 * like any other: it passes until the next of these is due.
 */
import type { AnyMachineSnapshot, AnyStateMachine, EventObject } from 'xstate';
import { canonicalText } from '../canonical-text.ts';
import { type Effect, InstrumentedMachine, type StepResult } from './instrumented-machine.ts';

export type MachineEvent = EventObject & Readonly<Record<string, unknown>>;

/**
 * What can happen to a machine: it receives an event, or time passes, with or without what is due.
 */
export type Move =
  | {
      readonly type: 'hear';
      readonly event: MachineEvent;
      /**
       * The fields in which the event differs from an ordinary one of its type, or the number of
       * the example.
       */
      readonly varies?: readonly string[];
    }
  /** Time passes until the next delay or alarm is due, which then fires. */
  | { readonly type: 'wait' }
  /** The process stalls, and everything that falls due in the meantime is late. */
  | { readonly type: 'stall'; readonly ms: number };

interface Timer {
  readonly id: string;
  readonly atMs: number;
  readonly event: MachineEvent;
}

export interface Moment {
  readonly snapshot: AnyMachineSnapshot;
  readonly nowMs: number;
  /**
   * The machine's own delays, and the alarms that it asked the clock for, in the order in which
   * they were started.
   */
  readonly timers: readonly Timer[];
  /** The ids of the timers that the last move started or restarted. */
  readonly startedTimers: readonly string[];
  /** The events that the last move made the machine emit. */
  readonly emitted: readonly MachineEvent[];
  /** The transitions and guard outcomes that the last move went through. */
  readonly visited: readonly string[];
  /** What the machine threw at the last move. No move follows. */
  readonly throws?: string;
}

/** A machine asks for an alarm by an event, so its run has to answer in the place of the clock. */
const wakeOf = (event: MachineEvent): Timer | undefined => {
  if (event.type !== 'clock.wake') return undefined;
  const { id, atMs } = event as unknown as { id: string; atMs: number };
  return { id: `wake ${id}`, atMs, event: { type: 'clock.due', id, atMs } };
};

const timersAfter = (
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
    const wake = effect.kind === 'emit' ? wakeOf(effect.event as MachineEvent) : undefined;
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

  start(): Moment {
    return momentOf({ nowMs: 0, timers: [] }, this.machine.start(this.#input));
  }

  apply(moment: Moment, move: Move): Moment {
    if (move.type === 'stall') return { ...withoutEffects(moment), nowMs: moment.nowMs + move.ms };
    if (move.type === 'hear') return this.#step(moment, move.event);
    const next = nextTimer(moment);
    if (!next) return withoutEffects(moment);
    const nowMs = Math.max(moment.nowMs, next.atMs);
    const timers = moment.timers.filter((timer) => timer !== next);
    return this.#step({ ...moment, nowMs, timers }, next.event);
  }

  #step(moment: Moment, event: MachineEvent): Moment {
    const { nowMs } = moment;
    let stepped: StepResult;
    try {
      stepped = this.machine.step(moment.snapshot, { ...event, at: nowMs } as EventObject);
    } catch (error) {
      const throws = error instanceof Error ? error.message : String(error);
      return { ...withoutEffects(moment), throws };
    }
    return momentOf(moment, stepped);
  }
}

const momentOf = (
  { nowMs, timers }: Pick<Moment, 'nowMs' | 'timers'>,
  { snapshot, effects, visited }: StepResult,
): Moment => ({
  snapshot,
  nowMs,
  timers: timersAfter(timers, effects, nowMs),
  startedTimers: timersStartedBy(effects),
  emitted: eventsEmittedBy(effects),
  visited,
});

const withoutEffects = ({ snapshot, nowMs, timers }: Moment): Moment => ({
  snapshot,
  nowMs,
  timers,
  startedTimers: [],
  emitted: [],
  visited: [],
});

/** The timer that is due first. Of two at the same time, the one that was started first. */
export const nextTimer = ({ timers }: Pick<Moment, 'timers'>): Timer | undefined =>
  timers.reduce<Timer | undefined>((a, b) => (a && a.atMs <= b.atMs ? a : b), undefined);

/** Equal for moments that differ only in what the last move emitted and went through. */
export const momentText = ({ snapshot, nowMs, timers, throws }: Moment): string => {
  const { timing: _, ...context } = snapshot.context as Record<string, unknown>;
  const left = timers.map(({ id, atMs }) => [id, atMs - nowMs]);
  return canonicalText([snapshot.value, context, left, throws ?? '']);
};
