/** Upgrades the members of an application's cluster from the previous release, on real sockets. */
import { mkdtempSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import * as current from '../../library/cluster.ts';
import { votersOf } from '../../machines/cluster/consensus/replica-state.ts';
import { hasPreviousRelease, locatePrevious } from '../e2e/previous-release.ts';
import { nextPort } from '../ports.ts';
import { removeFolder } from '../remove-folder.ts';

type Build = Pick<typeof current, 'joinCluster'>;
const IDS = ['a', 'b', 'c'];

const createCluster = (hasData: boolean) => {
  const folder = mkdtempSync(join(tmpdir(), 'greenwave-members-'));
  const discovery = { port: nextPort() };
  const running = new Map<string, Awaited<ReturnType<Build['joinCluster']>>>();
  /** Every cluster that any member has joined. */
  const clusters = new Set<string>();
  /** What the members of this release have passed to `onError`. */
  const warnings: string[] = [];
  const replicaOf = (id: string) => running.get(id)?.currentNode.getSnapshot('replica')?.context;
  const start = async ({ joinCluster }: Build, id: string) => {
    const onEvent = (event: current.Fact) =>
      event.type === 'genesis.formed' && clusters.add(event.group);
    const data = hasData && { data: join(folder, id) };
    const onError = (message: string) =>
      joinCluster === current.joinCluster && warnings.push(message);
    running.set(
      id,
      await joinCluster({
        cluster: 'upgrade',
        id,
        discovery,
        insecure: true,
        onEvent,
        onError,
        ...data,
      }),
    );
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
  return { clusters, warnings, start, stop, findLeader, expectComplete };
};

test.skipIf(!hasPreviousRelease()).each([false, true])(
  'members with `insecure` keep their cluster and a leader through a rolling upgrade (with data: %s)',
  async (hasData) => {
    const { clusters, warnings, start, stop, findLeader, expectComplete } = createCluster(hasData);
    const previous: Build = createRequire(import.meta.url)(locatePrevious('dist/cluster.js'));
    await start(previous, 'a');
    await expectComplete(['a']);
    for (const id of ['b', 'c']) await start(previous, id);
    await expectComplete(IDS);
    // The leader goes second, so that a leader of each release admits a member of this one.
    for (const id of ['b', findLeader() ?? '', 'c']) {
      await stop(id);
      await start(current, id);
      await expectComplete(IDS);
    }
    expect(clusters.size).toBe(1);
    // A busy host may pause this process.
    expect(warnings.filter((one) => !one.includes('was paused'))).toEqual([]);
  },
);
