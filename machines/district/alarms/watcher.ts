/**
 * A watcher decides when the alarms of one concern begin and end. It is a pure function from a state
 * and an event to a state, changes of alarms and a timeout. `actors/alarm-list/alarm-runner.ts`
 * runs all watchers and owns their timers.
 *
 * Watchers are not statecharts, because most have a single mode, and no decision about the cluster
 * or the signals depends on them.
 */
import type { AlarmKind, AlarmOwner, CauseOf, KindOwnedBy } from '../../../protocol/alarm-table.ts';
import type { Alarm } from '../../../protocol/alarms.ts';
import type { BusEvent, Only, Stamped } from '../../../protocol/cluster/event.ts';
import type { Voter } from '../../../protocol/cluster/log-commands.ts';
import type { Command, State } from '../../../protocol/district/log/log-commands.ts';
import type { Order } from '../../../protocol/district/log/operator-orders.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import type { QuorumStatus } from '../../../protocol/quorum-status.ts';
import type { PlanSources } from '../commands/plan-sources.ts';
import type { ClockFault } from '../time-base/majority-time.ts';

export interface RosterView {
  /** The state after the whole log, because a node without a leader cannot know what is committed. */
  readonly state: State;
  readonly voters: readonly Voter[];
  /** Returns the store with which a node is running, or undefined if it is not in the view. */
  readonly liveStoreOf: (node: string) => string | undefined;
}

/** What a cabinet's verifier refuses, and what it follows although the key is revoked. */
export interface Findings {
  readonly refusedOrders: readonly Order[];
  readonly refused: readonly ('description' | 'retirement')[];
  readonly revoked: readonly Command[];
}

/**
 * What a watcher may read of its node. Costly values are functions, so that they are read on
 * demand.
 */
export interface NodeView {
  readonly id: string;
  /** Undefined for a member of an application's cluster. */
  readonly intersection: string | undefined;
  /** The signal groups of this node, if it shares its intersection with others. */
  readonly sharedGroups?: readonly string[] | undefined;
  readonly district: Pick<District, 'expect' | 'fallbackCycle'>;
  readonly store: { readonly id: string; readonly isRetired: boolean };
  /** The cluster's current timing, which may differ from that of the district file. */
  readonly timing: District['timing'];
  /** The active alarms, before the changes of this step. */
  readonly alarms: readonly Alarm[];
  /** True if the lamp driver cannot carry out a flash or dark order. */
  readonly driverLacksFlash: boolean;
  /** Returns undefined while the node belongs to no cluster, as does `readQuorum`. */
  readRoster(): RosterView | undefined;
  readQuorum(): QuorumStatus | undefined;
  /** Returns the plans of the node's file with the committed state. */
  readPlans(): PlanSources | undefined;
  /** Returns the ids of the peers in the membership view. */
  listPeers(): readonly string[];
  /** Returns `HOST:PORT` of a peer, or undefined if it is not in the membership view. */
  readAddress(peer: string): string | undefined;
  /** Returns the faults that this comparison of the hosts' clocks and the previous one have found. */
  compareClocks(): readonly ClockFault[];
}

/** Input from a part of the node that is not on the bus. It is not written to the journal. */
export type Observation = { readonly type: 'verifier.judged'; readonly findings: Findings };

export type WatchedEvent = BusEvent | Stamped<Observation | { readonly type: 'timeout' }>;

export interface Raise<Kind = AlarmKind> {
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

export interface End<Kind = AlarmKind> {
  readonly type: 'end';
  readonly alarm: Kind;
  readonly about?: string | undefined;
}

export type Change<Kind = AlarmKind> = Raise<Kind> | End<Kind>;

/** The result of an event. Whatever is omitted stays as it is. */
export interface Step<State, Kind = AlarmKind> {
  readonly state?: State;
  /** An active alarm may be raised again, and an inactive one may be ended. */
  readonly changes?: readonly Change<Kind>[];
  /** Restarts the watcher's timer, which sends the event `timeout`. Null stops the timer. */
  readonly timeoutMs?: number | null;
}

/** A watcher can change only the kinds whose row in `alarmTable` names it as the owner. */
export interface Watcher<Owner extends AlarmOwner, State = null> {
  readonly initial: State;
  readonly on: {
    readonly [Type in WatchedEvent['type']]?: (
      event: Only<WatchedEvent, Type>,
      node: NodeView,
      state: State,
    ) => Step<State, KindOwnedBy<Owner>> | undefined;
  };
}

/** A watcher whose state is opaque. */
export interface AnyWatcher {
  readonly initial: unknown;
  readonly on: object;
}

type Handler = (event: WatchedEvent, node: NodeView, state: unknown) => Step<unknown> | undefined;

/** The transition function. `state` must be the watcher's initial state, or one that it returned. */
export const stepWatcher = (
  { on }: AnyWatcher,
  state: unknown,
  event: WatchedEvent,
  node: NodeView,
): Step<unknown> | undefined =>
  (on as Partial<Record<string, Handler>>)[event.type]?.(event, node, state);

export const raise = <Kind extends AlarmKind>(
  alarm: Kind,
  fields: Omit<Raise, 'type' | 'alarm'> & { readonly cause: CauseOf<Kind> },
): Raise<Kind> => ({ type: 'raise', alarm, ...fields });

export const end = <Kind extends AlarmKind>(alarm: Kind, about?: string): End<Kind> => ({
  type: 'end',
  alarm,
  about,
});

export const isActive = ({ alarms }: NodeView, kind: AlarmKind): boolean =>
  alarms.some(({ alarm }) => alarm === kind);

/** True if the node's own key is revoked. Its peers then refuse it, so no link is to blame. */
export const isOwnKeyRevoked = ({ alarms }: NodeView): boolean =>
  alarms.some(({ alarm, about }) => alarm === 'revokedKey' && about === undefined);

/** Ends the active alarms of a kind, except those about the given subjects. */
export const endOthers = <Kind extends AlarmKind>(
  { alarms }: NodeView,
  kind: Kind,
  subjects: readonly string[],
): End<Kind>[] =>
  alarms.flatMap(({ alarm, about }) =>
    alarm === kind && !subjects.includes(about ?? '') ? end(kind, about) : [],
  );
