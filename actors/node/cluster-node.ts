/** What the node of any cluster is given and offers. A member and a district's node both extend this. */
import type { AnyActorRef, InspectionEvent, SnapshotFrom } from 'xstate';
import type { electionMachine } from '../../machines/cluster/consensus/election.ts';
import type { electorateMachine } from '../../machines/cluster/consensus/electorate.ts';
import type { Replica } from '../../machines/cluster/consensus/replica-state.ts';
import type { membershipMachine } from '../../machines/cluster/membership/membership.ts';
import type { ClusterAlarmKind } from '../../protocol/cluster/alarm-rules.ts';
import type { Emitted } from '../../protocol/cluster/event.ts';
import type { Command } from '../../protocol/cluster/log-commands.ts';
import type { MessageAuthenticator } from '../../protocol/cluster/message-authentication.ts';
import type { Contract } from '../../protocol/cluster/timing.ts';
import type { Transport } from '../../transport/transport.ts';
import type { AlarmTracker } from '../alarm-list/alarm-tracker.ts';
import type { Stopwatch } from '../bus/bus.ts';
import type { Clock, WatchSuspension } from '../bus/clock.ts';
import type { Store } from '../io/storage.ts';
import type { Answer } from '../requests/request-client.ts';
import type { RejectionLog } from '../wire/rejection-log.ts';

/** The name and the configuration that the nodes of a cluster share. */
export interface ClusterSettings extends Contract {
  readonly name: string;
}

/** The caller provides all of a node's I/O, so that the same code runs on a host and in simulation. */
export interface ClusterNodeOptions {
  /** The node's id, which must be unique in its cluster. */
  readonly id: string;
  /** The settings of the cluster, under the name that they have on the wire. */
  readonly district: ClusterSettings;
  /** The open store for the node's vote and log. The node closes it when it stops. */
  readonly store: Store;
  /** The network transport, such as `udpTcp`. */
  readonly transport: Transport;
  /** The monotonic clock for timers and event timestamps. Defaults to `realClock`. */
  readonly clock?: Clock;
  /**
   * Detects host suspensions, during which the monotonic clock does not advance. If omitted, the
   * node assumes that the host is never suspended.
   */
  readonly suspension?: WatchSuspension;
  /**
   * Returns the wall-clock time in milliseconds since the Unix epoch, for journals and message
   * headers. A district's plans follow the time on which most of its hosts agree.
   * Defaults to `Date.now`.
   */
  readonly wall?: () => number;
  /** Receives the XState inspection events of all the node's actors. */
  readonly inspect?: (event: InspectionEvent) => void;
  /**
   * Receives the node's root actor before it starts. Unlike `inspect`, this lets a tool call
   * `system.inspect` only while it needs the events. Never send events to the node's actors.
   */
  readonly onSupervisorCreated?: (supervisor: AnyActorRef) => void;
  /** Hooks for measuring the processing time of each bus event. */
  readonly stopwatch?: Stopwatch | undefined;
  /**
   * Called when one of the node's actors fails. The node stops all activity, and a district's
   * lamps finish their sequence and turn red.
   */
  readonly failed?: (reason: string) => void;
  /**
   * The message authenticator. If set, the node authenticates outgoing messages and rejects
   * incoming messages that fail verification. The transport needs the same keys for its
   * connections.
   */
  readonly seal?: MessageAuthenticator | undefined;
  /**
   * Cluster change callback: called when the node leaves its cluster to merge into another one. The
   * caller must stop the node and create a new one on the same store.
   *
   * @param group The id of the new cluster.
   */
  readonly yielded?: (group: string) => void;
  /**
   * Called when the node has been superseded: peers have seen a newer incarnation of it, and no
   * other running node uses its id. The caller must stop the node and create a new one with an
   * incarnation greater than `by`.
   *
   * @param by The newer incarnation.
   * @param outbids The option `outbids` for the new node.
   */
  readonly outlived?: (by: number, outbids?: number) => void;
  /**
   * Number of times that this process has restarted the node in succession because peers had seen a
   * newer incarnation of it (see the `outlived` callback). Defaults to 0.
   */
  readonly outbids?: number;
  /**
   * If true, the node is an observer: it follows the cluster's state without being a member.
   * Defaults to false.
   */
  readonly isObserver?: boolean;
  /** Called when the caller must kill the node, and create a new one on the same store. */
  readonly onConfigurationChanged?: () => void;
}

/** Receives every event on a node's bus, with the name of the actor that emitted it. */
export type BusListener = (event: Emitted & { at: number }, by?: string) => void;

/** Returns the snapshot of a machine that every node has, or undefined if it is not running. */
export interface GetClusterSnapshot {
  (machine: 'membership'): SnapshotFrom<typeof membershipMachine> | undefined;
  (machine: 'election'): SnapshotFrom<typeof electionMachine> | undefined;
  (machine: 'electorate'): SnapshotFrom<typeof electorateMachine> | undefined;
  (machine: 'replica'): { readonly context: Replica } | undefined;
}

/** A node cannot be restarted after `stop` or `kill`; create a new one instead. */
export interface ClusterNode {
  /** The node's id. */
  readonly id: string;
  /** Starts the machines, and opens the transport and any other connections. */
  start(): void;
  /**
   * Stops the node gracefully: notifies its peers and transfers leadership. A district's lamps
   * finish their sequence and end in red.
   *
   * @returns A promise that resolves when the node has stopped and its store is closed.
   */
  stop(): Promise<void>;
  /** Stops the node immediately without notifying its peers, as if its process had been killed. */
  kill(): void;
  /**
   * Passes the leadership to another voter, if this node leads. A sole voter is elected again.
   *
   * @param successors The voters to choose from. Defaults to all.
   */
  stepDown(successors?: readonly string[]): void;
  /** Returns the number of rejected messages, grouped by reason and source. */
  rejections(): ReturnType<RejectionLog['counts']>;
  readonly getSnapshot: GetClusterSnapshot;
  /**
   * Proposes a command for the replicated log. Resolves when the leader has appended or rejected it,
   * which may never happen if the leader fails.
   */
  propose(command: Command): Promise<Answer>;
  /**
   * Subscribes to all events on the node's bus. A listener must ignore the types that it does not know.
   */
  watch(listener: BusListener): void;
  /** The node's active alarms, to which its host adds those that the node cannot detect. */
  readonly alarms: Pick<AlarmTracker<ClusterAlarmKind>, 'standing' | 'ended' | 'raise' | 'end'>;
}
