/**
 * The event bus of a node, which delivers each event to all actors that handle its type. Machines
 * do not register: the routing table is built from `machine.events`, so a machine subscribes to an
 * event by handling it. I/O actors (`wire`, `storage`, `clock`, `lamps`) list their event types
 * explicitly, because callback actors have no such property.
 *
 * The bus is a single FIFO queue. All receivers get an event before any event that was emitted in
 * response to it; otherwise a third machine could see a response before its cause. The delivery
 * order depends only on the emitted events, so the model checker can reproduce it.
 */

import { type AnyActorRef, type AnyStateMachine, type EventObject, fromCallback } from 'xstate';
import type { BusEvent, Emitted, InboundMessage } from '../../protocol/cluster/event.ts';
import type { Trace } from './causality.ts';
import { withTimestamp } from './event-timestamp.ts';

/** Publishes an event on the bus. An event without a timestamp is stamped with the node's clock. */
export type Deliver = (event: Emitted | InboundMessage) => void;

/** Maps each event type to the ids of its receivers, in delivery order. */
export type RoutingTable = ReadonlyMap<string, readonly string[]>;

export const createRoutingTable = (
  machines: Readonly<Record<string, AnyStateMachine>>,
  ioActors: Readonly<Record<string, readonly string[]>>,
): RoutingTable => {
  const routes = new Map<string, string[]>();
  const subscribe = (id: string, types: readonly string[]) => {
    for (const type of types) routes.getOrInsert(type, []).push(id);
  };
  for (const [id, machine] of Object.entries(machines)) subscribe(id, machine.events);
  for (const [id, types] of Object.entries(ioActors)) subscribe(id, types);
  return routes;
};

const NO_RECEIVERS: readonly string[] = [];

/**
 * Returns the receivers of an event, in delivery order. Timer and write-completion events
 * (`clock.due`, `storage.written`) are delivered only to the machine that set the timer or
 * requested the write.
 */
export const receiversOf = (
  routes: RoutingTable,
  event: { readonly type: string; readonly id?: string; readonly owner?: string },
): readonly string[] => {
  const subscribers = routes.get(event.type) ?? NO_RECEIVERS;
  const requester =
    event.type === 'clock.due'
      ? event.id?.slice(0, event.id.indexOf(':'))
      : event.type === 'storage.written'
        ? event.owner
        : undefined;
  if (requester === undefined) return subscribers;
  return subscribers.includes(requester) ? [requester] : NO_RECEIVERS;
};

/**
 * Creates a FIFO queue that calls `handle` for one event at a time. `handle` may enqueue further
 * events.
 */
export const createQueue = <E>(handle: (event: E) => void): ((event: E) => void) => {
  const pending: E[] = [];
  let isHandling = false;
  return (event) => {
    pending.push(event);
    if (isHandling) return;
    isHandling = true;
    try {
      while (pending.length > 0) handle(pending.shift() as E);
    } finally {
      isHandling = false;
    }
  };
};

/** A timestamped event on the bus. */
export type TimestampedEvent = { readonly type: string; readonly at: number };

/**
 * Hooks for measuring event processing time. `begin` is called before an event is delivered, and
 * `end` after all receivers have handled it. The hooks do not affect the node's behaviour.
 */
export interface Stopwatch {
  begin(event: TimestampedEvent): void;
  end(event: TimestampedEvent): void;
}

export interface QueueOptions {
  readonly routes: RoutingTable;
  readonly receiver: (id: string) => { send(event: TimestampedEvent): void } | undefined;
  readonly now: () => number;
  /**
   * Called with every timestamped event and the name of the emitting actor, before the event is
   * delivered.
   */
  readonly observe: (event: TimestampedEvent, by?: string) => void;
  /** Tracks which received message caused each bus event. Only set if the node writes a journal. */
  readonly trace?: Trace | undefined;
  readonly stopwatch?: Stopwatch | undefined;
}

/**
 * Creates the bus queue and returns a function that timestamps and enqueues an event. The
 * function's `by` parameter names the emitting actor.
 */
export const createBusQueue = ({
  routes,
  receiver,
  now,
  observe,
  trace,
  stopwatch,
}: QueueOptions) => {
  const enqueue = createQueue<TimestampedEvent>((event) => {
    trace?.begin(event);
    stopwatch?.begin(event);
    try {
      for (const id of receiversOf(routes, event)) receiver(id)?.send(event);
    } finally {
      stopwatch?.end(event);
      trace?.end();
    }
  });
  return (event: { readonly type: string; readonly at?: number }, by?: string): void => {
    const timestamped =
      event.at === undefined ? withTimestamp(event, now()) : (event as TimestampedEvent);
    trace?.onEnqueue(timestamped);
    observe(timestamped, by);
    enqueue(timestamped);
  };
};

/**
 * Creates the bus actor that the supervisor invokes. The actor subscribes to all events that the
 * machines emit and passes each one to `post`, together with the machine's name.
 */
export const busActor = (
  machines: Readonly<Record<string, AnyStateMachine>>,
  post: (event: EventObject, by: string) => void,
) =>
  fromCallback<BusEvent>(({ system }) => {
    const subscriptions = Object.keys(machines).map((id) =>
      (system.get(id) as AnyActorRef).on('*', (event) => post(event, id)),
    );
    return () => {
      for (const subscription of subscriptions) subscription.unsubscribe();
    };
  });
