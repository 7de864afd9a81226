/** What distinguishes a node with signals from an application's member, when each is assembled. */

import type { AnyWatcher } from '../../machines/cluster/alarms/watcher.ts';
import type { GetSnapshot } from '../../machines/node.ts';
import type { NodeInput } from '../../machines/node-input.ts';
import type { ChildMachines, Supervisor } from '../../machines/supervisor.ts';
import type { StatusValues } from '../../protocol/district/events/status-fields.ts';
import type { ScheduleStatus } from '../../protocol/district/schedule-status.ts';
import type { RetimingExclusion } from '../../protocol/district/status/retiming-exclusion.ts';
import type { GroupForecast } from '../../protocol/district/status/signal-forecast.ts';

export interface NodeKind {
  readonly supervisor: Supervisor | Supervisor<NodeInput>;
  /** The supervisor's child machines, in the order in which they receive each event. */
  readonly machines: ChildMachines;
  readonly watchers: Readonly<Record<string, AnyWatcher>>;
  /** Forecasts the signals. */
  forecast?(stateOf: GetSnapshot, nowMs: number): GroupForecast[] | null;
  /** Returns the fields of `greenwave status` that the node reports about itself. */
  readStatusValues?(stateOf: GetSnapshot): StatusValues;
  /** Returns what a leader reports about the plans. */
  readPlanning?(
    stateOf: GetSnapshot,
  ): { notRetimed: RetimingExclusion[]; schedule?: ScheduleStatus } | undefined;
}
