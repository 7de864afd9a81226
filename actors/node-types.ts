/** The public types of a node: the options that it is created with, and its interface. */
import type { InspectionEvent } from 'xstate';
import type { concerns } from '../machines/node.ts';
import type { Forecast } from '../machines/vehicle-detection/platoon-forecast.ts';
import type { decode } from '../protocol/cluster/codec.ts';
import type { Emitted } from '../protocol/cluster/event.ts';
import type { Command, State } from '../protocol/cluster/log-commands.ts';
import type { Seal } from '../protocol/cluster/message-authentication.ts';
import type { District } from '../protocol/district/whole-district.ts';
import type { JournalLine } from '../protocol/journal/journal.ts';
import type { GroupForecast } from '../protocol/signal-forecast.ts';
import type { Transport } from '../transport/transport.ts';
import type { Stopwatch } from './bus/bus.ts';
import type { Clock, WatchSuspension } from './bus/clock.ts';
import type { OpenLamps } from './lamps.ts';
import type { AlarmWatch } from './observability/alarm-watch.ts';
import type { Answer } from './request-client.ts';
import type { OpenSensors } from './sensors.ts';
import type { Store } from './storage.ts';
import type { RejectionLog } from './wire/rejection-log.ts';

/** Everything through which a node touches the outside world. */
export interface NodeOptions {
  /** The node's name, unique in its district. */
  readonly id: string;
  readonly district: District;
  readonly transport: Transport;
  readonly store: Store;
  /** Connects to the lamp driver of the node's intersection. */
  readonly lamps: OpenLamps;
  /**
   * Connects to the sensors of the node's intersection. Without sensors the intersection runs by
   * its plan.
   */
  readonly sensors?: OpenSensors;
  readonly clock?: Clock;
  /**
   * Reports that the host was suspended and its clock stood still. Without it, the node assumes
   * that this never happens.
   */
  readonly suspension?: WatchSuspension;
  /**
   * Milliseconds since the Unix epoch, for journals and message headers. The only decision that
   * depends on it is which plan is due at this hour.
   */
  readonly wall?: () => number;
  /**
   * Minutes since midnight, for plans with hours of the day. By default the time in the district's
   * time zone, or in the host's where the district names none.
   */
  readonly minute?: () => number;
  readonly journal?: (line: JournalLine) => void;
  /** Whether the journal includes the content of messages. */
  readonly hasContents?: boolean;
  readonly inspect?: (event: InspectionEvent) => void;
  /** Measures how long each event of the bus takes. */
  readonly stopwatch?: Stopwatch | undefined;
  /**
   * Called when a part of the node failed. Its lamps end in red, and the node does nothing more.
   */
  readonly failed?: (reason: string) => void;
  /**
   * Turns bytes into messages. A simulation that sends the same bytes to hundreds of nodes can
   * decode them once and share the frozen result.
   */
  readonly decode?: typeof decode;
  /**
   * With keys, outgoing messages are authenticated and all others are rejected. The transport needs
   * the same keys for its connections.
   */
  readonly seal?: Seal | undefined;
  /**
   * The node has left its group for another. The caller must end it and start it again on the same
   * store.
   */
  readonly yielded?: (group: string) => void;
  /**
   * Other nodes know a later incarnation of this node, `by`, and no other node answers to its id.
   * The caller must end the node and start it again with an incarnation above `by`.
   */
  readonly outlived?: (by: number) => void;
  /** How often this process has already restarted for that reason. */
  readonly outbids?: number;
  /** Whether the node only observes: it follows the group without taking part. */
  readonly isObserver?: boolean;
  /** @deprecated Has no effect: every node forecasts its signals. */
  readonly foresight?: unknown;
}

/** Receives every event on a node's bus, with the name of the actor that emitted it. */
export type BusListener = (event: Emitted & { at: number }, by?: string) => void;

/** What a survey requests in addition to each node's signal status. */
export interface SurveyOptions {
  /** Requests active alarms and operator orders, which arrive as `node.alarms` events. */
  readonly alarms?: boolean;
  /** Requests signal forecasts, which arrive as `node.forecast` events. */
  readonly forecasts?: boolean;
}

/** A node. After `stop` or `kill` it cannot be started again. */
export interface GreenwaveNode {
  readonly id: string;
  start(): void;
  /**
   * Says goodbye, transfers leadership and leaves the lamps to end in red. Then everything ends.
   */
  stop(): Promise<void>;
  /** Ends everything at once without a message, as a killed process does. */
  kill(): void;
  /** The snapshot of one machine, or undefined when it does not run. */
  stateOf(concern: keyof typeof concerns): { value: unknown; context: unknown } | undefined;
  /**
   * Proposes `command` for the log. Resolves when the leader has appended or rejected it. That is
   * not yet a commit, and the answer can be lost together with the leader: watch
   * `replica.committed` for what is committed.
   */
  propose(command: Command): Promise<Answer>;
  /**
   * Reads the committed state under the leader's lease. Other nodes reject the read and name the
   * leader. A later read never returns an earlier state, whichever node answers.
   */
  read(): Promise<Reading>;
  /**
   * Requests the signal status of all nodes and subscribes to its changes. The responses arrive as
   * `phases.tell` events; see `watch`. The request can be lost, so repeat it.
   *
   * @param forMs How long the subscription lasts.
   * @example
   * node.survey(60_000, { forecasts: true });
   */
  survey(forMs: number, options?: SurveyOptions): void;
  /** @deprecated Use `survey(forMs, { alarms, forecasts })`. */
  survey(forMs: number, alarms?: boolean, forecasts?: boolean): void;
  /**
   * When the signal groups of this node turn green, and when their greens end; null while its lamps
   * follow nothing that is known ahead.
   */
  forecast(): GroupForecast[] | null;
  /**
   * Calls `heard` for every fact and request on the node's bus, with the name of the actor that
   * emitted it.
   */
  watch(heard: BusListener): void;
  /**
   * Tells all nodes that `by` sees to what is wrong with an intersection, a sensor or a node. Watch
   * `node.alarms` for the answers, and repeat it until there is one.
   */
  acknowledge(about: string, by: string): void;
  /** Tells all nodes of vehicles on their way from another district. */
  tell(forecast: Forecast): void;
  /** What is wrong now. A caller may add what only it can see, such as a broken disk. */
  readonly alarms: Pick<AlarmWatch, 'standing' | 'raise' | 'end'>;
  /** How many messages were rejected, by reason and source. */
  rejections(): ReturnType<RejectionLog['counts']>;
}

/** The state after all entries up to `index`, or the reason why it cannot be read. */
export type Reading =
  | { readonly state: State; readonly index: number }
  | Pick<Answer, 'problems' | 'transient'>;
