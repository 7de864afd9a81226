/** The watchers that every member of a cluster runs. */
import type { ClusterAlarmOwner } from '../../../protocol/cluster/alarm-rules.ts';
import { blockedMergesWatcher } from './blocked-merges.ts';
import { keysWatcher } from './keys.ts';
import { leaderContactWatcher } from './leader-contact.ts';
import { leadershipWatcher } from './leadership.ts';
import { linksWatcher } from './links.ts';
import { outsidersWatcher } from './outsiders.ts';
import { pausesWatcher } from './pauses.ts';
import { storeWatcher } from './store.ts';
import type { AnyWatcher } from './watcher.ts';

export const clusterWatchers: Readonly<Record<Exclude<ClusterAlarmOwner, 'host'>, AnyWatcher>> = {
  keys: keysWatcher,
  blockedMerges: blockedMergesWatcher,
  outsiders: outsidersWatcher,
  leaderContact: leaderContactWatcher,
  links: linksWatcher,
  pauses: pausesWatcher,
  leadership: leadershipWatcher,
  store: storeWatcher,
};
