/** Raises `nodeUnreachable` for a peer that runs behind a link which `progress` has found broken. */
import { end, isOwnKeyRevoked, raise, type Watcher } from './watcher.ts';

export const linksWatcher: Watcher<'links'> = {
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
