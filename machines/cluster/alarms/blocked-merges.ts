/** Raises `mergeBlocked` while this node stays apart from another cluster. */
import { type ClusterWatcher, end, raise } from './watcher.ts';

export const blockedMergesWatcher: ClusterWatcher<'blockedMerges'> = {
  initial: null,
  on: {
    'merge.blocked': ({ reason }) => ({
      changes: [raise('mergeBlocked', { cause: 'mergeRefused', reason })],
    }),
    'merge.unblocked': () => ({ changes: [end('mergeBlocked')] }),
  },
};
