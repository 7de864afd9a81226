/** The watchers of a district, which see more than those of its cluster (`cluster/alarms/watcher.ts`). */

import type { Stamped } from '../../../protocol/cluster/event.ts';
import type {
  AlarmOwner,
  alarmTable,
  KindOwnedBy,
} from '../../../protocol/district/alarm-table.ts';
import type { BusEvent } from '../../../protocol/district/events/event.ts';
import type { Command, State } from '../../../protocol/district/log/log-commands.ts';
import type { Order } from '../../../protocol/district/log/operator-orders.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import {
  createRaise,
  type MemberView,
  type RosterView,
  type Timeout,
  type WatcherOf,
} from '../../cluster/alarms/watcher.ts';
import type { PlanSources } from '../commands/plan-sources.ts';
import type { ClockFault } from '../time-base/majority-time.ts';

/** What a cabinet's verifier refuses, and what it follows although the key is revoked. */
export interface Findings {
  readonly refusedOrders: readonly Order[];
  readonly refused: readonly ('description' | 'retirement')[];
  readonly revoked: readonly Command[];
}

export interface NodeView extends MemberView {
  /** Undefined for an observer. */
  readonly intersection: string | undefined;
  /** The signal groups of this node, if it shares its intersection with others. */
  readonly sharedGroups?: readonly string[] | undefined;
  readonly district: Pick<District, 'fallbackCycle'>;
  readonly store: { readonly id: string; readonly isRetired: boolean };
  /** True if the lamp driver cannot carry out a flash or dark order. */
  driverLacksFlash(): boolean;
  /** Returns undefined while the node belongs to no cluster. */
  readRoster(): RosterView<State> | undefined;
  /** Returns the plans of the node's file with the committed state. */
  readPlans(): PlanSources | undefined;
  /** Returns the faults that this comparison of the hosts' clocks and the previous one have found. */
  compareClocks(): readonly ClockFault[];
}

/** Input from a part of the node that is not on the bus. It is not written to the journal. */
export type Observation = { readonly type: 'verifier.judged'; readonly findings: Findings };

export type WatchedEvent = BusEvent | Stamped<Observation> | Timeout;

/** A watcher can change only the kinds whose row in `alarmTable` names it as the owner. */
export type Watcher<Owner extends AlarmOwner, State = null> = WatcherOf<
  WatchedEvent,
  NodeView,
  KindOwnedBy<Owner>,
  State
>;

export const raise = createRaise<typeof alarmTable>();
