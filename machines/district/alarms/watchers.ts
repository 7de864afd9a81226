/** The watchers that every member runs. `machines/node.ts` adds those that need `signals/`. */

import type { AlarmOwner } from '../../../protocol/alarm-table.ts';
import { clocksWatcher } from './clocks.ts';
import { descriptionWatcher } from './description.ts';
import { flashingWatcher } from './flashing.ts';
import { keysWatcher } from './keys.ts';
import { lampsWatcher } from './lamps.ts';
import { leaderContactWatcher } from './leader-contact.ts';
import { leadershipWatcher } from './leadership.ts';
import { linksWatcher } from './links.ts';
import { mergesWatcher } from './merges.ts';
import { ordersWatcher } from './order-alarms.ts';
import { outsidersWatcher } from './outsiders.ts';
import { pausesWatcher } from './pauses.ts';
import { rosterWatcher } from './roster.ts';
import { sensorsWatcher } from './sensors.ts';
import { storeWatcher } from './store.ts';
import { verificationWatcher } from './verification.ts';
import type { AnyWatcher } from './watcher.ts';

export const memberWatchers: Readonly<
  Record<Exclude<AlarmOwner, 'host' | 'schedule'>, AnyWatcher>
> = {
  clocks: clocksWatcher,
  orders: ordersWatcher,
  keys: keysWatcher,
  merges: mergesWatcher,
  outsiders: outsidersWatcher,
  leaderContact: leaderContactWatcher,
  links: linksWatcher,
  pauses: pausesWatcher,
  leadership: leadershipWatcher,
  roster: rosterWatcher,
  store: storeWatcher,
  lamps: lampsWatcher,
  flashing: flashingWatcher,
  sensors: sensorsWatcher,
  description: descriptionWatcher,
  verification: verificationWatcher,
};
