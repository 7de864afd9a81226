/**
 * Adds to the cluster's wiring what a district's node needs: its lamps and sensors, the time of day,
 * the cabinet's verifier and the journal.
 */

import { tentativeState } from '../../../machines/cluster/consensus/replica-state.ts';
import { storeStatusOf } from '../../../machines/district/description/startup.ts';
import { districtStateMachine } from '../../../machines/district/state-machine.ts';
import { type GetSnapshot, type NodeMachines, nodeMachine } from '../../../machines/node.ts';
import type { Recipient } from '../../../protocol/cluster/requests.ts';
import { digestOf } from '../../../protocol/digest.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { BusEvent } from '../../../protocol/district/events/event.ts';
import type { Message } from '../../../protocol/district/events/messages.ts';
import type { AppendRequest } from '../../../protocol/district/events/requests.ts';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import type { TimestampedEvent } from '../../bus/bus.ts';
import type { Trace } from '../../bus/causality.ts';
import { type Resolved, Wiring } from '../../node/wiring.ts';
import { VERIFIED_MACHINES, type Verifier } from '../command-verification/command-verifier.ts';
import type { DriverSupport } from '../io/driver-support.ts';
import { lampsActor, lampsEvents } from '../io/lamps.ts';
import { noSensors, sensorsActor } from '../io/sensors.ts';
import { connectSearch } from '../io/timing-search.ts';
import type { NodeBus } from '../node-bus.ts';
import { HostTime } from '../time/host-time.ts';
import { MajorityClock } from '../time/majority-clock.ts';
import { stampOwnCommand } from '../wire/command-audit.ts';
import { createWireHooks, DISTRICT_PROTOCOL } from '../wire/wire-hooks.ts';
import { createNodeInput } from './node-input.ts';
import type { NodeOptions } from './node-types.ts';

export interface ResolvedNodeOptions extends Resolved<NodeOptions> {
  /** The file's description of the node's intersection, and its driver. Absent for an observer. */
  readonly cabinet?: {
    readonly file: Intersection;
    readonly driver: DriverSupport;
    /** The initial state of the verifier. */
    readonly verifier?: Verifier;
  };
}

/** The cluster's wiring, with the types of a district's machines, events and messages. */
export interface NodeWiring extends NodeBus, Pick<Wiring, 'supervisor' | 'send'> {
  readonly cluster: Wiring;
  readonly majorityClock: MajorityClock;
  /** For each event that the verifier has changed, what its receivers get instead. */
  readonly verifiedEvents: WeakMap<object, BusEvent>;
  /** Sends a message over the network, by default to all nodes. */
  sendMessage(message: Message, to?: Recipient): void;
}

/** True if the node has learned of its retirement from outside its own log. */
export const knowsOfRetirement = (stateOf: GetSnapshot): boolean =>
  stateOf('merge')?.context.isRetired === true;

const isAppendRequest = (event: { readonly type: string }): event is AppendRequest =>
  event.type === 'replica.request';

export const createNodeWiring = (
  options: ResolvedNodeOptions,
  machines: NodeMachines,
  trace: Trace | undefined,
): NodeWiring => {
  const { id, store, seal, cabinet, signalControl, wall } = options;
  const { decode = DISTRICT_PROTOCOL.decode, encode = DISTRICT_PROTOCOL.encode } = options;
  const majorityClock = new MajorityClock(options);
  const hostTime = new HostTime(options, majorityClock);
  const verifiedEvents = new WeakMap<object, BusEvent>();
  const verify = (receiver: string, event: TimestampedEvent) =>
    receiver === 'storage' || VERIFIED_MACHINES.includes(receiver)
      ? (verifiedEvents.get(event) ?? event)
      : event;
  const stamp = (event: { readonly type: string }) => {
    if (!isAppendRequest(event)) return event;
    const command = stampOwnCommand(event.command, () => majorityClock.read().wallMs);
    return command === event.command ? event : { ...event, command };
  };
  const writeJournal = (line: JournalLine) => options.journal?.(line);
  const logError = (message: string) =>
    writeJournal({ t: wall(), node: id, kind: 'error', message });
  const input = createNodeInput(options, cabinet);
  const stateOf: GetSnapshot = (name) => cluster.getSnapshot(name);
  const publishAs = (by: string) => (event: { readonly type: string }) => cluster.send(event, by);
  const cluster: Wiring = new Wiring(options, {
    supervisor: nodeMachine,
    input,
    machines,
    actors: {
      ...(signalControl && { phases: signalControl }),
      lamps: lampsActor(options.lamps, digestOf, publishAs('lamps'), store, seal?.records),
      sensors: sensorsActor(options.sensors ?? noSensors, publishAs('sensors')),
    },
    ioEvents: { lamps: lampsEvents },
    protocol: { ...DISTRICT_PROTOCOL, decode, encode },
    wireHooks: createWireHooks({
      node: input,
      decode,
      seal,
      majorityClock,
      getState: () => {
        const replica = stateOf('replica')?.context;
        return replica && tentativeState(districtStateMachine, replica);
      },
      isRetired: () => knowsOfRetirement(stateOf),
      hasEmptyStore: () => {
        const startup = stateOf('startup');
        return !!startup && storeStatusOf(startup) === 'emptyStore';
      },
      deliver: publishAs('wire'),
    }),
    clockReader: hostTime,
    filter: cabinet?.verifier && verify,
    complete: stamp,
    trace,
    logError,
  });
  // The bus of this node carries a district's events, which the cluster's types do not list.
  const watch = cluster.watch as NodeBus['watch'];
  watch((event) => {
    majorityClock.onEvent(event);
    hostTime.onEvent(event);
  });
  const { supervisor, send, sendMessage, onStop } = cluster;
  if (options.startSearch)
    connectSearch(options.startSearch, { watch, onStop, deliver: publishAs('search'), logError });
  return {
    cluster,
    supervisor,
    send,
    sendMessage,
    onStop,
    watch,
    stateOf,
    writeJournal,
    majorityClock,
    verifiedEvents,
  };
};
