/**
 * A watcher decides when the alarms of one concern begin and end. It is a pure function from a state
 * and an event to a state, changes of alarms and a timeout. `actors/alarm-list/alarm-runner.ts`
 * runs all watchers and owns their timers.
 *
 * Watchers are not statecharts, because most have a single mode, and no decision depends on them.
 */
import type { Alarm } from '../../../protocol/alarms.ts';
import type {
  AlarmRules,
  ClusterAlarmOwner,
  clusterAlarms,
  OwnedBy,
} from '../../../protocol/cluster/alarm-rules.ts';
import type { BusEvent, Only, Stamped } from '../../../protocol/cluster/event.ts';
import type { State, Voter } from '../../../protocol/cluster/log-commands.ts';
import type { Timing } from '../../../protocol/cluster/timing.ts';
import type { QuorumStatus } from '../../../protocol/quorum-status.ts';

export interface RosterView<S = State> {
  /** The state after the whole log, because a node without a leader cannot know what is committed. */
  readonly state: S;
  readonly voters: readonly Voter[];
  /** Returns the store with which a node is running, or undefined if it is not in the view. */
  readonly liveStoreOf: (node: string) => string | undefined;
}

/**
 * What a watcher may read of its node. Costly values are functions, so that they are read on
 * demand.
 */
export interface MemberView {
  readonly id: string;
  /** The number of nodes that are expected to form the cluster. */
  readonly expect: number;
  /** The cluster's current timing, which may differ from the one that the node started with. */
  readonly timing: Timing;
  /** The active alarms, before the changes of this step. */
  readonly alarms: readonly Alarm[];
  /** Returns undefined while the node belongs to no cluster. */
  readQuorum(): QuorumStatus | undefined;
  /** Returns the ids of the peers in the membership view. */
  listPeers(): readonly string[];
  /** Returns `HOST:PORT` of a peer, or undefined if it is not in the membership view. */
  readAddress(peer: string): string | undefined;
}

export type Timeout = Stamped<{ readonly type: 'timeout' }>;

export interface Raise<Kind = string> {
  readonly type: 'raise';
  readonly alarm: Kind;
  readonly about?: string | undefined;
  readonly cause: string;
  /** What was observed, and then one remedy. */
  readonly reason: string;
  /**
   * What distinguishes faults with the same `cause`. An active alarm is reported again if either
   * changes. Defaults to the reason, so a reason that contains a measurement needs this field.
   */
  readonly details?: unknown;
}

export interface End<Kind = string> {
  readonly type: 'end';
  readonly alarm: Kind;
  readonly about?: string | undefined;
}

export type Change<Kind = string> = Raise<Kind> | End<Kind>;

/** The result of an event. Whatever is omitted stays as it is. */
export interface Step<State, Kind = string> {
  readonly state?: State;
  /** An active alarm may be raised again, and an inactive one may be ended. */
  readonly changes?: readonly Change<Kind>[];
  /** Restarts the watcher's timer, which sends the event `timeout`. Null stops the timer. */
  readonly timeoutMs?: number | null;
}

/** A watcher of the events `E`, which reads `View` and changes only alarms of `Kind`. */
export interface WatcherOf<E extends { type: string }, View, Kind, State> {
  readonly initial: State;
  readonly on: {
    readonly [Type in E['type']]?: (
      event: Only<E, Type>,
      node: View,
      state: State,
    ) => Step<State, Kind> | undefined;
  };
}

/** A watcher can change only the kinds whose row in `clusterAlarms` names it as the owner. */
export type ClusterWatcher<Owner extends ClusterAlarmOwner, State = null> = WatcherOf<
  BusEvent | Timeout,
  MemberView,
  OwnedBy<typeof clusterAlarms, Owner>,
  State
>;

/** A watcher whose state is opaque. */
export interface AnyWatcher {
  readonly initial: unknown;
  readonly on: object;
}

type Handler = (
  event: Stamped<{ readonly type: string }>,
  node: MemberView,
  state: unknown,
) => Step<unknown> | undefined;

/** The transition function. `state` must be the watcher's initial state, or one that it returned. */
export const stepWatcher = (
  { on }: AnyWatcher,
  state: unknown,
  event: Stamped<{ readonly type: string }>,
  node: MemberView,
): Step<unknown> | undefined =>
  (on as Partial<Record<string, Handler>>)[event.type]?.(event, node, state);

/** The type of `raise`, which accepts only the causes that `Rules` lists for an alarm. */
export type RaiseOf<Rules extends AlarmRules> = <Kind extends keyof Rules>(
  alarm: Kind,
  fields: Omit<Raise, 'type' | 'alarm'> & { readonly cause: Rules[Kind]['causes'][number] },
) => Raise<Kind>;

export const createRaise =
  <Rules extends AlarmRules>(): RaiseOf<Rules> =>
  (alarm, fields) => ({ type: 'raise', alarm, ...fields });

export const raise = createRaise<typeof clusterAlarms>();

export const end = <Kind extends string>(alarm: Kind, about?: string): End<Kind> => ({
  type: 'end',
  alarm,
  about,
});

export const isActive = ({ alarms }: MemberView, kind: string): boolean =>
  alarms.some(({ alarm }) => alarm === kind);

/** True if the node's own key is revoked. Its peers then refuse it, so no link is to blame. */
export const isOwnKeyRevoked = ({ alarms }: MemberView): boolean =>
  alarms.some(({ alarm, about }) => alarm === 'revokedKey' && about === undefined);

/** Ends the active alarms of a kind, except those about the given subjects. */
export const endOthers = <Kind extends string>(
  { alarms }: MemberView,
  kind: Kind,
  subjects: readonly string[],
): End<Kind>[] =>
  alarms.flatMap(({ alarm, about }) =>
    alarm === kind && !subjects.includes(about ?? '') ? end(kind, about) : [],
  );
