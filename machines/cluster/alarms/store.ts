/** Raises the alarms about a store that cannot be written, or that has entries which the leader lacks. */
import { type ClusterWatcher, end, raise } from './watcher.ts';

export const storeWatcher: ClusterWatcher<'store'> = {
  initial: null,
  on: {
    'storage.stalled': ({ reason }) => ({
      changes: [raise('storeFailed', { cause: 'writesStalled', reason })],
    }),
    'storage.resumed': () => ({ changes: [end('storeFailed')] }),
    // The leader emits this event too. Only the follower that has the entries raises the alarm.
    'replica.refused': ({ code, peer, reason }, { id }) =>
      code === 'entriesLost' && peer !== id
        ? { changes: [raise('entriesLost', { cause: 'leaderStale', details: null, reason })] }
        : undefined,
    'replica.diverged': ({ leaders }) =>
      leaders.length === 0 ? { changes: [end('entriesLost')] } : undefined,
  },
};
