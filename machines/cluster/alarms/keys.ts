/**
 * Raises `revokedKey` while a process sends with a revoked key: a lost laptop, or a retired board
 * that has returned.
 */
import { type ClusterWatcher, raise } from './watcher.ts';

export const keysWatcher: ClusterWatcher<'keys'> = {
  initial: null,
  on: {
    'wire.revokedKeyUsed': ({ name, host }) => {
      const reason = `a process at ${host} uses the revoked key of ${name}, and is refused: stop it, or give it a new key`;
      return { changes: [raise('revokedKey', { about: name, cause: 'keyInUse', reason })] };
    },
  },
};
