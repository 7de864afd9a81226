/**
 * Creates a node's actor system: the supervisor, its child machines, the I/O actors that every node has
 * (clock, storage and network), and the event bus that connects them.
 */
import {
  type AnyActorLogic,
  type AnyActorRef,
  type AnyStateMachine,
  createActor,
  type EventObject,
} from 'xstate';
import { lastIndexOf } from '../../machines/cluster/consensus/log.ts';
import type { MemberInput } from '../../machines/cluster/member/member-input.ts';
import type { ChildMachines } from '../../machines/supervisor.ts';
import type { Emitted } from '../../protocol/cluster/event.ts';
import type { AnyMessage } from '../../protocol/cluster/messages.ts';
import { ALL, type Recipient, type Send } from '../../protocol/cluster/requests.ts';
import { busActor, createBusQueue, createRoutingTable, type TimestampedEvent } from '../bus/bus.ts';
import type { Trace } from '../bus/causality.ts';
import type { Clock, Suspension } from '../bus/clock.ts';
import { storageActor, storageEvents } from '../io/storage.ts';
import { type ClockReader, clockActor } from '../io/wake-up-timers.ts';
import type { Protocol } from '../wire/admission.ts';
import { type WireHooks, wireActor, wireEvents } from '../wire/wire.ts';
import type {
  BusListener,
  ClusterNode,
  ClusterNodeOptions,
  GetClusterSnapshot,
} from './cluster-node.ts';

/** A node's options, with default clocks filled in where the caller provided none. */
export type Resolved<Options> = Options & { readonly clock: Clock; readonly wall: () => number };

/** What the user of the cluster puts into a node. */
export interface NodeParts {
  readonly supervisor: AnyStateMachine;
  readonly input: MemberInput;
  /** The supervisor's child machines, in the order in which they receive each event. */
  readonly machines: ChildMachines;
  /** Further I/O actors, and replacements that receive the events of the machine with their name. */
  readonly actors?: Readonly<Record<string, AnyActorLogic>>;
  /** The types of the events that each further I/O actor handles. */
  readonly ioEvents?: Readonly<Record<string, readonly string[]>>;
  readonly protocol: Protocol;
  readonly wireHooks: WireHooks;
  readonly clockReader?: ClockReader;
  /** Completes an event before it enters the bus. */
  readonly complete?: (event: EventObject) => EventObject;
  /** Returns what an actor receives in place of an event, or undefined for nothing. */
  readonly filter?:
    | ((receiver: string, event: TimestampedEvent) => TimestampedEvent | undefined)
    | undefined;
  readonly trace?: Trace | undefined;
  /** Receives the errors that an operator should see. */
  readonly logError?: (message: string) => void;
}

type Publish = (event: { readonly type: string; readonly at?: number }, by?: string) => void;

/**
 * Returns true if a message affects cluster time or a lease, and therefore depends on the local
 * clock.
 */
const isTimeSensitive = ({ type }: { readonly type: string }): boolean =>
  type.startsWith('timekeeper.') || type.startsWith('lease.');

export class Wiring {
  /** The root actor. It is created here and started by the node's lifecycle. */
  readonly supervisor: AnyActorRef;
  readonly logError: (message: string) => void;
  /** The detector for host suspensions. Only set while the node is running. */
  suspension: Suspension | undefined;
  /**
   * Returns the counts of rejected messages. The network actor provides this function when it
   * starts.
   */
  rejections: ClusterNode['rejections'] = () => [];
  readonly #listeners: BusListener[] = [];
  readonly #enqueue: Publish;
  readonly #stopListeners: (() => void)[] = [];

  constructor(options: Resolved<ClusterNodeOptions>, parts: NodeParts) {
    const { machines, filter, complete, clockReader, input } = parts;
    const { clock, inspect } = options;
    this.logError = parts.logError ?? (() => {});
    const enqueue = createBusQueue({
      routes: createRoutingTable(machines, {
        clock: ['clock.wake', ...(clockReader?.requests ?? [])],
        storage: storageEvents,
        ...parts.ioEvents,
        wire: wireEvents,
      }),
      receiver: (name) => {
        const actor = this.supervisor.system.get(name);
        if (!actor || !filter) return actor;
        return {
          send: (event) => {
            const filtered = filter(name, event);
            if (filtered) actor.send(filtered);
          },
        };
      },
      now: clock.now,
      trace: parts.trace,
      stopwatch: options.stopwatch,
      observe: (event, by) => {
        for (const listener of this.#listeners) listener(event as Emitted & TimestampedEvent, by);
      },
    });
    this.#enqueue = complete ? (event, by) => enqueue(complete(event), by) : enqueue;
    const actors = { ...machines, ...parts.actors, ...this.#createIoActors(options, parts) };
    this.supervisor = createActor(parts.supervisor.provide({ actors }), {
      clock,
      input,
      ...(inspect && { inspect }),
    });
  }

  /** Publishes an event on the bus, unless the node has stopped. */
  readonly send: Publish = (event, by) => {
    if (this.supervisor.system.get('bus')) this.#enqueue(event, by);
  };

  /**
   * Publishes a time-sensitive event. Checks for a host suspension first, so that the machines are
   * notified of any clock jump before they receive the event.
   */
  readonly sendTimeSensitive: Publish = (event, by) => {
    this.suspension?.look();
    this.send(event, by);
  };

  /** Sends a message over the network, by default to all nodes. */
  readonly sendMessage = (message: AnyMessage, to: Recipient = ALL): void => {
    const request: Send<AnyMessage> = { type: 'wire.send', to, message };
    this.send(request);
  };

  readonly watch = (listener: BusListener): void => {
    this.#listeners.push(listener);
  };

  /** Registers a function that releases a resource when the node is stopped or killed. */
  readonly onStop = (listener: () => void): void => {
    this.#stopListeners.push(listener);
  };

  notifyStopped(): void {
    for (const listener of this.#stopListeners) listener();
  }

  /** Returns the snapshot of any machine. A node gives it the types of its own machines. */
  readonly getSnapshot = (name: string) => this.supervisor.system.get(name)?.getSnapshot();

  readonly stateOf: GetClusterSnapshot = this.getSnapshot;

  #createIoActors(options: Resolved<ClusterNodeOptions>, parts: NodeParts) {
    const { clock, wall } = options;
    const { send, sendTimeSensitive } = this;
    return {
      bus: busActor(parts.machines, send),
      clock: clockActor(clock, (event) => sendTimeSensitive(event, 'clock'), parts.clockReader),
      storage: storageActor(options.store, clock, (event) => send(event, 'storage')),
      wire: wireActor({
        transport: options.transport,
        clock,
        timestamp: () => Math.max(0, Math.floor(wall() / 1000)),
        protocol: parts.protocol,
        hooks: parts.wireHooks,
        seal: options.seal,
        getLastLogIndex: () => {
          const replica = this.stateOf('replica')?.context;
          return replica ? lastIndexOf(replica.log) : 0;
        },
        deliver: (event) => (isTimeSensitive(event) ? sendTimeSensitive : send)(event, 'wire'),
        onFatalError: (reason) => this.supervisor.send({ type: 'node.failed', reason }),
        onError: this.logError,
        rejections: (counts) => {
          this.rejections = counts;
        },
      }),
    };
  }
}
