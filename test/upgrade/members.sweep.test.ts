/** Upgrades the members of an application's cluster from 0.6.0, the first release that has them. */
import { expect, test } from 'vitest';
import * as current from '../../library/cluster.ts';
import { hasRelease } from '../e2e/earlier-releases.ts';
import { createCluster, IDS, loadRelease, upgradeMembers } from './members.ts';

test.skipIf(!hasRelease('0.6.0')).each([false, true])(
  'members keep their cluster and a leader through a rolling upgrade (with data: %s)',
  (hasData) => upgradeMembers('0.6.0', { hasData }),
);

test.skipIf(!hasRelease('0.6.0'))(
  'members of 0.6.0 get votes, and one that has made room on the roster returns with its store',
  async () => {
    const { running, replicaOf, start, stop, expectComplete } = createCluster(true);
    const earlier = loadRelease('0.6.0');
    await start(current, 'a');
    await expectComplete(['a']);
    await start(earlier, 'b');
    await expectComplete(['a', 'b']);
    const store = replicaOf('b')?.store;
    await stop('b');
    await running.get('a')?.currentNode.propose({ kind: 'district.dismiss', node: 'b' });
    await expectComplete(['a']);
    for (const id of ['b', 'c']) await start(earlier, id);
    await expectComplete(IDS);
    expect(replicaOf('b')?.store).toBe(store);
  },
);
