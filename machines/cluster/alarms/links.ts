/** Raises `nodeUnreachable` for a peer that runs behind a link which `progress` has found broken. */
import { type ClusterWatcher, end, isOwnKeyRevoked, raise } from './watcher.ts';

export const linksWatcher: ClusterWatcher<'links'> = {
  initial: null,
  on: {
    'progress.unreachable': ({ peer, reason }, node) => ({
      changes: isOwnKeyRevoked(node)
        ? []
        : [raise('nodeUnreachable', { about: peer, cause: 'linkBroken', reason })],
    }),
    'progress.cleared': ({ peer }) => ({ changes: [end('nodeUnreachable', peer)] }),
  },
};
