/** The public types of a node: its options and its interface. */

import type { AnyActorLogic, SnapshotFrom } from 'xstate';
import type {
  AgreedDescription,
  DescriptionChoice,
} from '../../../machines/district/description/description-choice.ts';
import type { nodeMachines } from '../../../machines/node.ts';
import type { Forecast } from '../../../machines/signals/vehicle-detection/links/platoon-forecast.ts';
import type { AlarmChange } from '../../../protocol/alarms.ts';
import type { encode } from '../../../protocol/cluster/codec.ts';
import type { AlarmKind } from '../../../protocol/district/alarm-table.ts';
import type { AlarmRecord } from '../../../protocol/district/alarms/alarm-history.ts';
import type { decode } from '../../../protocol/district/events/codec.ts';
import type { ExcerptRequest } from '../../../protocol/district/events/event-log-messages.ts';
import type { Message } from '../../../protocol/district/events/messages.ts';
import type { JournalLine } from '../../../protocol/district/journal/journal.ts';
import type { NodeFeature } from '../../../protocol/district/log/features.ts';
import type { DescriptionStatus } from '../../../protocol/district/log/intersection-change.ts';
import type { Command, State } from '../../../protocol/district/log/log-commands.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import type { GroupForecast } from '../../../protocol/district/status/signal-forecast.ts';
import type { StartupStatus } from '../../../protocol/district/status/startup-status.ts';
import type { AlarmTracker } from '../../alarm-list/alarm-tracker.ts';
import type { ReadingOf } from '../../node/assembly.ts';
import type {
  BusListener as ClusterListener,
  ClusterNode,
  ClusterNodeOptions,
} from '../../node/cluster-node.ts';
import type { Answer } from '../../requests/request-client.ts';
import type { ReadExcerpt } from '../io/event-log.ts';
import type { OpenLamps } from '../io/lamps.ts';
import type { OpenSensors } from '../io/sensors.ts';
import type { Store } from '../io/store.ts';
import type { StartSearch } from '../io/timing-search.ts';
import type { BusListener } from '../node-bus.ts';
import type { CommandOutcome } from './command-submitter.ts';

/**
 * Options for `createNode`. The caller provides all of the node's I/O: network, store, lamps,
 * sensors and clocks.
 */
export interface NodeOptions extends ClusterNodeOptions {
  /**
   * The node's id, which must be unique in its district. Unless the node is an observer, the
   * district must assign it to an intersection.
   */
  readonly id: string;
  /** The district that the node belongs to, as returned by `readDistrict`. */
  readonly district: District;
  /** The open store for the node's vote and log. The node closes it when it stops. */
  readonly store: Store;
  /** Connects to the lamp driver of the node's intersection. */
  readonly lamps: OpenLamps;
  /**
   * Connects to the sensors of the node's intersection. Without sensors, the intersection follows
   * its plan.
   */
  readonly sensors?: OpenSensors;
  /** Runs the leader's search for adjustments of the plan. Defaults to a process of its own. */
  readonly startSearch?: StartSearch;
  /**
   * Replaces the `phases` machine where an external controller times the signals, as under
   * `greenwave ntcip`. The actor gets the input and the events of that machine.
   */
  readonly signalControl?: AnyActorLogic | undefined;
  /**
   * Returns the minutes since midnight, for timetables. Defaults to the local time in the
   * district's time zone, or in the host's time zone if the district specifies none.
   */
  readonly minute?: () => number;
  /** Receives each line of the node's journal. If omitted, no journal is written. */
  readonly journal?: (line: JournalLine) => void;
  /** Whether the journal includes message payloads. Defaults to false. */
  readonly hasContents?: boolean;
  /**
   * Replaces the message decoder. A simulation that sends the same bytes to hundreds of nodes can
   * decode them once and share the frozen result.
   */
  readonly decode?: typeof decode;
  /** Replaces the message encoder. It must match the decoders of all receivers. */
  readonly encode?: typeof encode<Message>;
  /**
   * Called when the node must run another description of its intersection. The caller must kill the
   * node and create a new one on the same store, with `agreed` set to `node.description.agreed`.
   */
  readonly onConfigurationChanged?: () => void;
  /**
   * The description of the node's intersection that the district has agreed on, as the previous
   * incarnation knew it. Defaults to the description in the stored log.
   */
  readonly agreed?: AgreedDescription;
  /**
   * If true, the node offers no file and shows no green until it has once compared its file with the
   * running district, and never bootstraps a cluster. Set it if several new boards start together,
   * which would otherwise form a district of their own.
   */
  readonly waitForDistrict?: boolean;
  /**
   * If true, a node with an empty store does not start alone at lamps that its driver reports as
   * real. `runNode` always sets it.
   */
  readonly mayHaveRealLamps?: boolean;
  /**
   * How long a node with an empty store listens for its district before it follows its file.
   * Defaults to 5000. Use 0 only if the whole district is known to be new, as in a simulation.
   */
  readonly districtWaitMs?: number;
  /** For an observer: fetches the replicated state without its history, which is then incomplete. */
  readonly omitsHistory?: boolean;
  /**
   * Features that the node's cabinet lacks. The district refuses commands that need them: for
   * example, flash and dark orders if `lampOverrides` is listed.
   */
  readonly lacks?: readonly NodeFeature[];
  /** Reads the cabinet's event log for observers. Without it, the node serves no event log. */
  readonly readEventLog?: ReadExcerpt | undefined;
  /** Keeps the ended alarms across incarnations, for `greenwave history`. `runNode` sets it. */
  readonly alarmRecorder?: AlarmRecorder;
}

/** The alarm history of a node. Times are Unix times. */
export interface AlarmRecorder {
  recordChange(change: AlarmChange, atMs: number): void;
  /** Ends the alarms of the previous incarnation. */
  recordRestart(atMs: number): void;
  listEnded(): AlarmRecord[];
}

/** The descriptions of a node's intersection. */
export interface NodeDescription {
  /** The description that the district has agreed on, as far as the node knows. */
  readonly agreed: AgreedDescription;
  /** The description that this incarnation runs. */
  readonly choice: DescriptionChoice;
  readonly status: DescriptionStatus;
  /** How far the node can rely on its store. */
  readonly startupStatus: StartupStatus;
  /**
   * Ends the wait of a cabinet that may have lost an order, or whose transport has not opened, as
   * `greenwave clear --accept-lost-orders` does. The node may then ask for a restart with `onConfigurationChanged`.
   */
  acceptLostOrders(): void;
  /** Records new contents of the district file. The running description does not change. */
  updateFile(district: District): void;
}

export type { BusListener };

/**
 * Options for the status query {@link GreenwaveNode.survey}. They select which data is requested in
 * addition to each node's signal status.
 */
export interface SurveyOptions {
  /** Requests active alarms and operator overrides, which arrive as `node.alarms` events. */
  readonly alarms?: boolean;
  /** Also subscribes to a `node.alarms` event after each change of an alarm. */
  readonly alarmChanges?: boolean;
  /** Requests `node.alarms` with the ended alarms that each node keeps across restarts. */
  readonly alarmHistory?: boolean;
  /** Requests signal forecasts, which arrive as `node.forecast` events. */
  readonly forecasts?: boolean;
  /** Requests the replicated state of this node, which arrives as `node.state` events. */
  readonly stateFrom?: string | undefined;
}

/**
 * A traffic signal node, as returned by `createNode`. A node cannot be restarted after `stop` or
 * `kill`; create a new one instead.
 */
export interface GreenwaveNode extends ClusterNode {
  /**
   * Returns the snapshot of one of the node's machines, or undefined if the machine is not running.
   *
   * @param machine The name of the machine, such as `election`. With `signalControl`, the
   * snapshot of `phases` is that of the replacement, whatever its type says.
   */
  getSnapshot<Name extends keyof typeof nodeMachines>(
    machine: Name,
  ): SnapshotFrom<(typeof nodeMachines)[Name]> | undefined;
  /**
   * Proposes a command for the replicated log. An appended command is not yet committed: watch for
   * `replica.committed` events to observe commits.
   *
   * @param command The command to append.
   * @returns A promise that resolves when the leader has appended or rejected the command. The
   * response can be lost if the leader fails, so apply a timeout.
   */
  propose(command: Command): Promise<Answer>;
  /**
   * Proposes a command and retries for up to 20 seconds. With the key of a board, it refuses orders,
   * changes and retirements, because no cabinet would follow them.
   *
   * @param command The command to commit.
   * @param done Called once with the outcome, unless the node stops first. A `refused` command
   * never takes effect. An `unknown` one may still be committed.
   */
  submit(command: Command, done: (outcome: CommandOutcome) => void): void;
  /**
   * Reads the committed state under the leader's lease. A node that is not the leader rejects the
   * read and identifies the leader. Reads are monotonic across all nodes: a later read never
   * returns an earlier state.
   *
   * @returns The state and its log index, or the reasons for the rejection.
   */
  read(): Promise<Reading>;
  /**
   * Requests the signal status of all nodes and subscribes to status changes. The responses arrive
   * as signal status events (`phases.tell`), which can be received with the `watch` method. The
   * request can be lost, so repeat it periodically.
   *
   * @param forMs The duration of the subscription.
   * @param options Additional data to request.
   * @example node.survey(60_000, { forecasts: true });
   */
  survey(forMs: number, options?: SurveyOptions): void;
  /**
   * Forecasts when each signal group of this node turns green and when its green ends.
   *
   * @returns One forecast per signal group, or null while the lamps are not following a predictable
   * sequence.
   */
  forecast(): GroupForecast[] | null;
  /**
   * Subscribes to all events on the node's bus.
   *
   * @param listener Called with each event and the name of the actor that emitted it.
   * @example
   * node.watch((event) => {
   *   if (event.type === 'election.elected') console.log(event.leader);
   * });
   */
  watch(listener: BusListener): void;
  watch(listener: ClusterListener): void;
  /**
   * Acknowledges the active alarms of an intersection, a sensor or a node, on all nodes. The
   * responses arrive as `node.alarms` events. Repeat the call until one arrives.
   *
   * @param about The id of the intersection, sensor or node.
   * @param by The name of the acknowledging operator.
   * @param alarm The kind of alarm to acknowledge. Defaults to all kinds.
   */
  acknowledge(about: string, by: string, alarm?: string): void;
  /** Sends a message to one peer, at most once. */
  send(message: Message, to: string): void;
  /** Asks a node for a part of its event log. It responds with `node.logPart`. */
  askForEventLog(
    node: string,
    ask: ExcerptRequest & Record<'ticket' | 'offset' | 'charsMax', number>,
  ): void;
  /** Asks every node and gateway which key records it has. They respond with `keys.report`. */
  askForKeyReports(): void;
  /**
   * Multicasts a traffic forecast to all nodes. The forecast describes vehicles that are
   * approaching from another district.
   */
  tell(forecast: Forecast): void;
  /**
   * The node's active alarms. This object has methods to list them (`standing`), raise one
   * (`raise`) and clear one (`end`). The caller can use them to report faults that the node cannot
   * detect, such as a failed disk.
   */
  readonly alarms: Pick<AlarmTracker<AlarmKind>, 'standing' | 'ended' | 'raise' | 'end'>;
  /** Tracks changes to the description of the node's intersection. Absent for an observer. */
  readonly description?: NodeDescription;
}

/**
 * The result of {@link GreenwaveNode.read}: either the replicated state after applying all log
 * entries up to `index`, or the reasons why the read was rejected.
 */
export type Reading = ReadingOf<State>;
