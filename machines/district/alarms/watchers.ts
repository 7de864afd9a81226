/** The watchers of a district's node. `machines/node.ts` adds those that need `signals/`. */

import type { AlarmOwner } from '../../../protocol/district/alarm-table.ts';
import type { AnyWatcher } from '../../cluster/alarms/watcher.ts';
import { clusterWatchers } from '../../cluster/alarms/watchers.ts';
import { clocksWatcher } from './clocks.ts';
import { descriptionWatcher } from './description.ts';
import { flashingWatcher } from './flashing.ts';
import { lampsWatcher } from './lamps.ts';
import { mergesWatcher } from './merges.ts';
import { ordersWatcher } from './order-alarms.ts';
import { rosterWatcher } from './roster.ts';
import { sensorsWatcher } from './sensors.ts';
import { verificationWatcher } from './verification.ts';

export const districtWatchers: Readonly<
  Record<Exclude<AlarmOwner, 'host' | 'schedule'>, AnyWatcher>
> = {
  clocks: clocksWatcher,
  orders: ordersWatcher,
  merges: mergesWatcher,
  ...clusterWatchers,
  roster: rosterWatcher,
  lamps: lampsWatcher,
  flashing: flashingWatcher,
  sensors: sensorsWatcher,
  description: descriptionWatcher,
  verification: verificationWatcher,
};
