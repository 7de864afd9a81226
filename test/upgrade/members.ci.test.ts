/** Upgrades the members of an application's cluster from 0.6.0, the first release that has them. */
import { mkdtempSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import * as current from '../../cluster.ts';
import { votersOf } from '../../machines/consensus/replica-state.ts';
import { buildRevision, RELEASES } from '../../tools/releases/releases.ts';
import { hasRelease } from '../e2e/earlier-releases.ts';
import { nextPort } from '../ports.ts';
import { removeFolder } from '../remove-folder.ts';

type Build = Pick<typeof current, 'joinCluster'>;
const IDS = ['a', 'b', 'c'];

const loadEarlier = (): Build =>
  createRequire(import.meta.url)(join(buildRevision(RELEASES['0.6.0']), 'dist/cluster.js'));

const createCluster = (hasData: boolean) => {
  const folder = mkdtempSync(join(tmpdir(), 'greenwave-members-'));
  const discovery = { port: nextPort() };
  const running = new Map<string, Awaited<ReturnType<Build['joinCluster']>>>();
  /** Every cluster that any member has joined. */
  const clusters = new Set<string>();
  const replicaOf = (id: string) => running.get(id)?.currentNode.getSnapshot('replica')?.context;
  const start = async ({ joinCluster }: Build, id: string) => {
    const onEvent = (event: current.Fact) =>
      event.type === 'genesis.formed' && clusters.add(event.group);
    const data = hasData && { data: join(folder, id) };
    running.set(id, await joinCluster({ cluster: 'upgrade', id, discovery, onEvent, ...data }));
  };
  const stop = async (id: string) => {
    await running.get(id)?.stop();
    running.delete(id);
  };
  const findLeader = () =>
    [...running.keys()].find((id) =>
      running.get(id)?.currentNode.getSnapshot('election')?.matches('leader'),
    );
  /** Returns the running members whose vote is committed, according to the leader. */
  const listVoters = () => {
    const leader = replicaOf(findLeader() ?? '');
    if (!leader || votersOf(leader).index > leader.commit) return [];
    return leader.state.voters.flatMap(({ node, store }) =>
      replicaOf(node)?.store === store ? node : [],
    );
  };
  const listRoster = () => replicaOf(findLeader() ?? '')?.state.members.map(({ node }) => node);
  const expectComplete = async (ids: readonly string[]) => {
    await expect.poll(listRoster).toEqual(ids);
    await expect.poll(() => listVoters().length).toBe(ids.length < 3 ? 1 : 3);
  };
  onTestFinished(async () => {
    await Promise.all([...running.keys()].map(stop));
    await removeFolder(folder);
  });
  return { running, clusters, replicaOf, start, stop, findLeader, expectComplete };
};

test.skipIf(!hasRelease('0.6.0')).each([false, true])(
  'members keep their cluster and a leader through a rolling upgrade (with data: %s)',
  async (hasData) => {
    const { clusters, start, stop, findLeader, expectComplete } = createCluster(hasData);
    const earlier = loadEarlier();
    await start(earlier, 'a');
    await expectComplete(['a']);
    for (const id of ['b', 'c']) await start(earlier, id);
    await expectComplete(IDS);
    // The leader goes second, so that a leader of each release admits a member of this one.
    for (const id of ['b', findLeader() ?? '', 'c']) {
      await stop(id);
      await start(current, id);
      await expectComplete(IDS);
    }
    expect(clusters.size).toBe(1);
  },
);

test.skipIf(!hasRelease('0.6.0'))(
  'members of 0.6.0 get votes, and one that has made room on the roster returns with its store',
  async () => {
    const { running, replicaOf, start, stop, expectComplete } = createCluster(true);
    const earlier = loadEarlier();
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
