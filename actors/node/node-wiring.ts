/**
 * Creates a node's actor system: the supervisor machine, its child machines, the I/O actors (clock,
 * storage, lamps, sensors, network) and the event bus that connects them.
 */

import { type Actor, createActor } from 'xstate';
import { lastIndexOf } from '../../machines/cluster/consensus/log.ts';
import { tentativeState } from '../../machines/cluster/consensus/replica-state.ts';
import { storeStatusOf } from '../../machines/district/description/startup.ts';
import { districtStateMachine } from '../../machines/district/state-machine.ts';
import type { NodeInput } from '../../machines/node-input.ts';
import type { ChildMachines } from '../../machines/supervisor.ts';
import { ALL } from '../../protocol/cluster/requests.ts';
import { digestOf } from '../../protocol/digest.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import { decode } from '../../protocol/district/events/codec.ts';
import type { BusEvent, Emitted } from '../../protocol/district/events/event.ts';
import type { Message } from '../../protocol/district/events/messages.ts';
import type { Send } from '../../protocol/district/events/requests.ts';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import { busActor, createBusQueue, createRoutingTable, type TimestampedEvent } from '../bus/bus.ts';
import type { Trace } from '../bus/causality.ts';
import type { Clock, Suspension } from '../bus/clock.ts';
import {
  VERIFIED_MACHINES,
  type Verifier,
} from '../district/command-verification/command-verifier.ts';
import type { DriverSupport } from '../district/io/driver-support.ts';
import { lampsActor, lampsEvents } from '../district/io/lamps.ts';
import { noSensors, sensorsActor } from '../district/io/sensors.ts';
import type { BusListener, GreenwaveNode, NodeOptions } from '../district/node/node-types.ts';
import { HostTime } from '../district/time/host-time.ts';
import { MajorityClock } from '../district/time/majority-clock.ts';
import { storageActor, storageEvents } from '../io/storage.ts';
import { clockActor } from '../io/wake-up-timers.ts';
import { wireActor, wireEvents } from '../wire/wire.ts';
import { createLogDescriber } from './log-description.ts';
import { createNodeInput } from './node-input.ts';
import type { NodeKind } from './node-kind.ts';

/** A node's options, with default clocks filled in where the caller provided none. */
export interface ResolvedNodeOptions extends NodeOptions {
  readonly clock: Clock;
  readonly wall: () => number;
  /** The file's description of the node's intersection, and its driver. Absent for an observer. */
  readonly cabinet?: {
    readonly file: Intersection;
    readonly driver: DriverSupport;
    /** The initial state of the verifier. */
    readonly verifier?: Verifier;
  };
}

type Publish = (event: { readonly type: string; readonly at?: number }, by?: string) => void;

const IO_EVENTS = {
  clock: ['clock.wake', 'clock.ask', 'clock.sampleRequested'],
  storage: storageEvents,
  lamps: lampsEvents,
  wire: wireEvents,
};

/**
 * Returns true if a message affects cluster time or a lease, and therefore depends on the local
 * clock.
 */
const isTimeSensitive = ({ type }: { readonly type: string }): boolean =>
  type.startsWith('timekeeper.') || type.startsWith('lease.');

export class NodeWiring {
  /** The root actor. It is created here and started by the node's lifecycle. */
  readonly supervisor: Actor<NodeKind['supervisor']>;
  readonly kind: NodeKind;
  readonly majorityClock: MajorityClock;
  /** The detector for host suspensions. Only set while the node is running. */
  suspension: Suspension | undefined;
  /**
   * Returns the counts of rejected messages. The network actor provides this function when it
   * starts.
   */
  rejections: GreenwaveNode['rejections'] = () => [];
  /** For each event that the verifier has changed, what its receivers get instead. */
  readonly verifiedEvents = new WeakMap<object, BusEvent>();
  readonly #options: ResolvedNodeOptions;
  readonly #hostTime: HostTime;
  readonly #listeners: BusListener[] = [];
  readonly #enqueue: Publish;
  readonly #stopListeners: (() => void)[] = [];

  constructor(
    options: ResolvedNodeOptions,
    kind: NodeKind,
    machines: ChildMachines,
    trace: Trace | undefined,
  ) {
    this.#options = options;
    this.kind = kind;
    const { clock, inspect, signalControl } = options;
    const replaced = signalControl && { phases: signalControl };
    this.majorityClock = new MajorityClock(options);
    this.#hostTime = new HostTime(options, this.majorityClock);
    this.watch((event) => {
      this.majorityClock.onEvent(event as BusEvent);
      this.#hostTime.onEvent(event as BusEvent);
    });
    this.#enqueue = createBusQueue({
      routes: createRoutingTable(kind.machines, IO_EVENTS),
      receiver: this.#receiverOf,
      now: clock.now,
      trace,
      stopwatch: options.stopwatch,
      observe: (event, by) => {
        for (const listener of this.#listeners) listener(event as Emitted & TimestampedEvent, by);
      },
    });
    const input = createNodeInput(options, options.cabinet);
    this.supervisor = createActor(
      kind.supervisor.provide({
        actors: { ...machines, ...replaced, ...this.#createIoActors(input) },
      }),
      {
        clock,
        input,
        ...(inspect && { inspect }),
      },
    );
  }

  /** Returns an actor, behind the cabinet's verifier if there is one. */
  readonly #receiverOf = (name: string): { send(event: TimestampedEvent): void } | undefined => {
    const actor = this.supervisor.system.get(name);
    const isVerified = name === 'storage' || VERIFIED_MACHINES.includes(name);
    if (!actor || !isVerified || !this.#options.cabinet?.verifier) return actor;
    return { send: (event) => actor.send(this.verifiedEvents.get(event) ?? event) };
  };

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
  sendMessage(message: Message, to: Send['to'] = ALL): void {
    const request: Send = { type: 'wire.send', to, message };
    this.send(request);
  }

  readonly watch = (listener: BusListener): void => {
    this.#listeners.push(listener);
  };

  /** Registers a function that releases a resource when the node is stopped or killed. */
  onStop(listener: () => void): void {
    this.#stopListeners.push(listener);
  }

  notifyStopped(): void {
    for (const listener of this.#stopListeners) listener();
  }

  readonly stateOf: GreenwaveNode['getSnapshot'] = (name) =>
    this.supervisor.system.get(name)?.getSnapshot();

  /** True if the node has learned of its retirement from outside its own log. */
  readonly isRetired = (): boolean => this.stateOf('merge')?.context.isRetired === true;

  readonly writeJournal = (line: JournalLine): void => this.#options.journal?.(line);

  readonly logError = (message: string): void =>
    this.writeJournal({ t: this.#options.wall(), node: this.#options.id, kind: 'error', message });

  #createIoActors(input: NodeInput) {
    const options = this.#options;
    const { clock, wall } = options;
    const { send, sendTimeSensitive } = this;
    const getReplica = () => this.stateOf('replica')?.context;
    return {
      bus: busActor(this.kind.machines, send),
      clock: clockActor(clock, this.#hostTime, (event) => sendTimeSensitive(event, 'clock')),
      storage: storageActor(options.store, clock, (event) => send(event, 'storage')),
      lamps: lampsActor(
        options.lamps,
        digestOf,
        (event) => send(event, 'lamps'),
        options.store,
        options.seal?.records,
      ),
      sensors: sensorsActor(options.sensors ?? noSensors, (event) => send(event, 'sensors')),
      wire: wireActor({
        transport: options.transport,
        clock,
        timestamp: () => Math.max(0, Math.floor(wall() / 1000)),
        majorityClock: this.majorityClock,
        decode: options.decode ?? decode,
        encode: options.encode,
        seal: options.seal,
        getLastLogIndex: () => {
          const replica = getReplica();
          return replica ? lastIndexOf(replica.log) : 0;
        },
        hasEmptyStore: () => {
          const startup = this.stateOf('startup');
          return !!startup && storeStatusOf(startup) === 'emptyStore';
        },
        getState: () => {
          const replica = getReplica();
          return replica && tentativeState(districtStateMachine, replica);
        },
        isRetired: this.isRetired,
        ...(!input.isObserver &&
          input.intersection === null && {
            describeLog: createLogDescriber(options.store, getReplica),
          }),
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
