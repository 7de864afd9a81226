/**
 * Runs one machine as a pure function: sends it events, advances virtual time, and returns the
 * events that it emits. The runner tracks the machine's delayed transitions and `clock.wake`
 * timers.
 */
import {
  type AnyActorLogic,
  type AnyStateMachine,
  type EventFrom,
  type InputFrom,
  initialTransition,
  type SnapshotFrom,
  transition,
} from 'xstate';
import type { Emitted as ClusterEmitted, Only } from '../../protocol/cluster/event.ts';
import type { Contract } from '../../protocol/cluster/timing.ts';
import { discoveryDefault, lan } from '../../protocol/cluster/timing.ts';
import type { Emitted } from '../../protocol/district/events/event.ts';
import type { Message } from '../../protocol/district/events/messages.ts';

type Unstamped<E> = E extends unknown ? Omit<E, 'at'> : never;

type AnyEvent = { readonly type: string } & Readonly<Record<string, unknown>>;

interface Timer {
  readonly id: string;
  readonly atMs: number;
  readonly event: AnyEvent;
}

/**
 * Maximum number of timers that may fire at one timestamp before the runner assumes an endless
 * loop.
 */
const TIMERS_PER_INSTANT_MAX = 1_000;

export interface RunnerOptions {
  readonly nowMs?: number;
  /** Returns how late the next `clock.wake` timer fires, in milliseconds. */
  readonly lateMs?: () => number;
}

export class MachineRunner<M extends AnyStateMachine> {
  nowMs: number;
  snapshot: SnapshotFrom<M>;
  /** All events emitted so far, with their timestamps. */
  readonly emitted: { atMs: number; event: Emitted }[] = [];
  readonly #logic: AnyActorLogic;
  readonly #lateMs: () => number;
  #timers: Timer[] = [];
  #batch: Emitted[] = [];

  constructor(
    machine: M,
    input: InputFrom<M>,
    { nowMs = 0, lateMs = () => 0 }: RunnerOptions = {},
  ) {
    this.#lateMs = lateMs;
    this.nowMs = nowMs;
    const [snapshot, actions] = initialTransition(machine, input);
    // XState's `transition` creates an actor for every event. With the machine itself as the logic,
    // that actor would compute an initial snapshot, which costs more than most transitions.
    this.#logic = {
      transition: (...args) => machine.transition(...args),
      getInitialSnapshot: () => snapshot,
      getPersistedSnapshot: (current) => current,
    };
    this.snapshot = snapshot as SnapshotFrom<M>;
    this.#applyActions(actions);
  }

  /** Sends one event at the current time, and returns the events that the machine emits. */
  send(event: Unstamped<EventFrom<M>>): Emitted[] {
    this.#batch = [];
    this.#step(event as unknown as AnyEvent);
    return this.#batch;
  }

  /** Advances time and fires every timer that is due. Returns the events that the machine emits. */
  pass(ms: number): Emitted[] {
    this.#batch = [];
    const untilMs = this.nowMs + ms;
    let firedAtInstant = 0;
    for (let next = this.#next(untilMs); next; next = this.#next(untilMs)) {
      const { atMs, event } = next;
      this.#timers = this.#timers.filter((timer) => timer !== next);
      firedAtInstant = atMs > this.nowMs ? 1 : firedAtInstant + 1;
      if (firedAtInstant > TIMERS_PER_INSTANT_MAX)
        throw new Error(`timer loop at ${this.nowMs} ms: ${event.type}`);
      this.nowMs = Math.max(this.nowMs, atMs);
      this.#step(event);
    }
    this.nowMs = Math.max(this.nowMs, untilMs);
    return this.#batch;
  }

  /** Advances time without firing timers, to simulate a paused process. */
  stall(ms: number): void {
    this.nowMs += ms;
  }

  get value(): unknown {
    return (this.snapshot as { value: unknown }).value;
  }

  #next(untilMs: number): Timer | undefined {
    return this.#timers
      .filter(({ atMs }) => atMs <= untilMs)
      .reduce<Timer | undefined>((a, b) => (a && a.atMs <= b.atMs ? a : b), undefined);
  }

  #step(event: AnyEvent): void {
    const stamped = { ...event, at: this.nowMs };
    const [snapshot, actions] = transition<AnyActorLogic>(this.#logic, this.snapshot, stamped);
    this.snapshot = snapshot as SnapshotFrom<M>;
    this.#applyActions(actions);
  }

  #applyActions(actions: readonly { type: string; params: unknown }[]): void {
    for (const { type, params } of actions) {
      if (type === 'xstate.cancel') this.#drop(params as string);
      if (type === 'xstate.raise') {
        const { id, delay, event } = params as Timer & { delay: number };
        this.#arm({ id, atMs: this.nowMs + delay, event });
      }
      if (type === 'xstate.emit') this.#emit((params as { event: Emitted }).event);
    }
  }

  #emit(event: Emitted): void {
    this.#batch.push(event);
    this.emitted.push({ atMs: this.nowMs, event });
    if (event.type !== 'clock.wake') return;
    const { id, atMs: requestedMs } = event;
    const atMs = Math.max(this.nowMs, requestedMs) + this.#lateMs();
    this.#arm({ id: `wake ${id}`, atMs, event: { type: 'clock.due', id, atMs: requestedMs } });
  }

  #arm(timer: Timer): void {
    this.#drop(timer.id);
    this.#timers.push(timer);
  }

  #drop(id: string): void {
    this.#timers = this.#timers.filter((timer) => timer.id !== id);
  }
}

/** Adds the envelope fields of a message received from the node `from`. */
export const receivedFrom = <M extends Message>(from: string, message: M, incarnation = 1) => ({
  ...message,
  from,
  group: 'g',
  incarnation,
  bytes: 100,
});

/** Returns the outgoing messages among the emitted events, with their recipients. */
export const sent = (emitted: readonly Emitted[]) =>
  emitted.flatMap((event) =>
    event.type === 'wire.send' ? [{ to: event.to, message: event.message }] : [],
  );

/** Filters the emitted events by type. */
export const only = <T extends Emitted['type']>(
  emitted: readonly Emitted[],
  type: T,
): Only<Emitted, T>[] => emitted.filter((event): event is Only<Emitted, T> => event.type === type);

/** Returns the types of the emitted events. For `wire.send`, returns the message type instead. */
export const typesOf = (emitted: readonly (Emitted | ClusterEmitted)[]): string[] =>
  emitted.map((event) => (event.type === 'wire.send' ? event.message.type : event.type));

export const contract = (): Contract => ({ timing: lan(), discovery: discoveryDefault });
