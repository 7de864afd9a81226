/**
 * Delivers each event of a node to all actors that handle its type. Machines need no registration:
 * the routing table is built from `machine.events`, so a machine subscribes by handling an event.
 * Effects (`wire`, `storage`, `clock`, `lamps`) list their types themselves, because a callback has
 * no such property.
 *
 * The bus is one first-in-first-out queue. All receivers get an event before anything that was
 * emitted in response to it; otherwise a third machine would see the response before its cause. The
 * order depends on the emitted events alone, so the model checker can reproduce it.
 */
import { type AnyActorRef, type AnyStateMachine, type EventObject, fromCallback } from 'xstate';
import type { BusEvent, Emitted, Heard } from '../../protocol/cluster/event.ts';
import type { Trace } from './causality.ts';
import { stamped } from './stamps.ts';

/**
 * Puts an event on the bus. The bus stamps it with the node's clock, unless it already has a stamp.
 */
export type Deliver = (event: Emitted | Heard) => void;

/** The receivers of each event type, in order. */
export type RoutingTable = ReadonlyMap<string, readonly string[]>;

export const routingTableOf = (
  machines: Readonly<Record<string, AnyStateMachine>>,
  effects: Readonly<Record<string, readonly string[]>>,
): RoutingTable => {
  const routes = new Map<string, string[]>();
  const subscribe = (id: string, types: readonly string[]) => {
    for (const type of types) routes.set(type, [...(routes.get(type) ?? []), id]);
  };
  for (const [id, machine] of Object.entries(machines)) subscribe(id, machine.events);
  for (const [id, types] of Object.entries(effects)) subscribe(id, types);
  return routes;
};

const nobody: readonly string[] = [];

/**
 * The receivers of this event, in order. An answer that names the requester goes to the requester
 * alone: every machine has timers and writes of its own, and none handles those of another.
 */
export const receiversOf = (
  audience: RoutingTable,
  event: { readonly type: string; readonly id?: string; readonly owner?: string },
): readonly string[] => {
  const hearers = audience.get(event.type) ?? nobody;
  const asker =
    event.type === 'clock.due'
      ? event.id?.slice(0, event.id.indexOf(':'))
      : event.type === 'storage.written'
        ? event.owner
        : undefined;
  if (asker === undefined) return hearers;
  return hearers.includes(asker) ? [asker] : nobody;
};

/** A first-in-first-out queue: `handle` is called for one event at a time and may add more. */
export const createQueue = <E>(handle: (event: E) => void): ((event: E) => void) => {
  const waiting: E[] = [];
  let isHandling = false;
  return (event) => {
    waiting.push(event);
    if (isHandling) return;
    isHandling = true;
    try {
      while (waiting.length > 0) handle(waiting.shift() as E);
    } finally {
      isHandling = false;
    }
  };
};

/** An event as it travels on the bus. */
export type OnBus = { readonly type: string; readonly at: number };

/**
 * Called before an event is delivered and after all receivers have handled it, so that a caller can
 * measure the time. The node's behaviour does not depend on it.
 */
export interface Stopwatch {
  begin(event: OnBus): void;
  end(event: OnBus): void;
}

export interface QueueOptions {
  readonly audience: RoutingTable;
  readonly receiver: (id: string) => { send(event: OnBus): void } | undefined;
  readonly now: () => number;
  /** Called with every stamped event and the actor that emitted it, before any receiver gets it. */
  readonly observe: (event: OnBus, by?: string) => void;
  /** Tracks which message caused an event, if a journal asks for it. */
  readonly trace?: Trace | undefined;
  readonly stopwatch?: Stopwatch | undefined;
}

/**
 * Returns the function that stamps an event and puts it on the queue. `by` is the actor that emits
 * it.
 */
export const createBusQueue = ({
  audience,
  receiver,
  now,
  observe,
  trace,
  stopwatch,
}: QueueOptions) => {
  const put = createQueue<OnBus>((event) => {
    trace?.begin(event);
    stopwatch?.begin(event);
    try {
      for (const id of receiversOf(audience, event)) receiver(id)?.send(event);
    } finally {
      stopwatch?.end(event);
      trace?.end();
    }
  });
  return (event: { readonly type: string; readonly at?: number }, by?: string): void => {
    const timed = event.at === undefined ? stamped(event, now()) : (event as OnBus);
    trace?.put(timed);
    observe(timed, by);
    put(timed);
  };
};

/**
 * The bus as an effect of the supervisor: while it runs, it subscribes to what the machines emit
 * and passes each event to `post`, with the name of the machine.
 */
export const busActor = (
  machines: Readonly<Record<string, AnyStateMachine>>,
  post: (event: EventObject, by: string) => void,
) =>
  fromCallback<BusEvent>(({ system }) => {
    const taps = Object.keys(machines).map((id) =>
      (system.get(id) as AnyActorRef).on('*', (event) => post(event, id)),
    );
    return () => {
      for (const tap of taps) tap.unsubscribe();
    };
  });
