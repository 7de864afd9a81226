/** Upgrades the members of a replicated actor from the previous release, on real sockets and disks. */
import { mkdtempSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import * as xstate from 'xstate';
import * as cluster from '../../library/cluster.ts';
import { lan } from '../../protocol/cluster/timing.ts';
import { StoreLock } from '../../runtime/store/store-lock.ts';
import { hasPreviousRelease, locatePrevious } from '../e2e/previous-release.ts';
import { nextPort } from '../ports.ts';
import { removeFolder } from '../remove-folder.ts';

const current = { cluster, xstate };
type Build = typeof current;

const loadPrevious = (): Build => {
  const entry = locatePrevious('dist/cluster.js');
  const load = createRequire(entry);
  return { cluster: load(entry), xstate: load('xstate') };
};

const PATIENT = { timeoutMs: 60_000 };

const startMember = (build: Build, input: cluster.ReplicatedInput<xstate.AnyStateMachine>) => {
  const child = build.xstate.createMachine({ context: ({ input }) => ({ input }) });
  const machine = build.xstate.createMachine(
    {
      context: { count: 0 },
      on: {
        add: { actions: build.xstate.assign({ count: ({ context }) => context.count + 1 }) },
        spawn: { actions: build.xstate.spawnChild('child') },
      },
      invoke: { src: 'child', input: 'kept' },
    },
    { actors: { child } },
  );
  const actor = build.xstate.createActor(build.cluster.replicate(machine), { input });
  const send = (type: string) => build.cluster.commit(actor, { type }, PATIENT);
  return { actor, send };
};

const createCluster = (expected: number) => {
  const folder = mkdtempSync(join(tmpdir(), 'greenwave-actor-upgrade-'));
  const shared = { cluster: 'upgrade', expect: expected, discovery: { port: nextPort() } };
  const running = new Map<string, ReturnType<typeof startMember>>();
  const errors: unknown[] = [];
  let count = 0;
  const start = (build: Build, id: string) => {
    const data = join(folder, id);
    const member = startMember(build, { ...shared, id, data, insecure: true, onError: () => {} });
    member.actor.subscribe({ error: (error) => errors.push(error) });
    member.actor.start();
    running.set(id, member);
  };
  const stop = async (id: string) => {
    running.get(id)?.actor.stop();
    running.delete(id);
    await expect.poll(() => isUnlocked(join(folder, id)), { timeout: 30_000 }).toBe(true);
  };
  /** Commits an event through each member, checks that none is lost, and returns the leader. */
  const addEverywhere = async () => {
    let leader = '';
    for (const { send } of running.values()) {
      const { context, replication } = await send('add');
      expect([context.count, errors]).toEqual([++count, []]);
      leader = replication.leader ?? leader;
    }
    return leader;
  };
  /** Returns the inputs of the children after a spawn, which needs the present format. */
  const spawn = async (id: string) => {
    const snapshot = await running.get(id)?.send('spawn');
    const children = Object.values<xstate.AnyActorRef>(snapshot?.children ?? {});
    return children.map((child) => child.getSnapshot().context.input);
  };
  const countVoters = () =>
    [...running.values()].filter(({ actor }) => actor.getSnapshot().replication.isVoter).length;
  onTestFinished(async () => {
    await Promise.all([...running.keys()].map(stop));
    await removeFolder(folder);
  });
  return { start, stop, addEverywhere, spawn, countVoters };
};

/** A stopped actor closes its store later, and the other release does not wait for that. */
const isUnlocked = async (directory: string): Promise<boolean> => {
  const lock = new StoreLock(directory);
  const release = lock.hold();
  const isFree = await lock.acquire().then(
    () => true,
    () => false,
  );
  await release();
  return isFree;
};

test.skipIf(!hasPreviousRelease()).each([
  ['three members', 'abc', ''],
  ['two members, of which only one has voted', 'ab', ''],
  ['five members, whose voters have shrunk to three', 'abc', 'de'],
])('a rolling upgrade keeps every event of %s, and all then vote', async (_, ids, absent) => {
  const all = [...ids, ...absent];
  const { start, stop, addEverywhere, spawn, countVoters } = createCluster(all.length);
  const previous = loadPrevious();
  for (const id of all) start(previous, id);
  await addEverywhere();
  for (const id of absent) await stop(id);
  if (absent) await sleep(2 * lan().settleMs);
  const leader = await addEverywhere();
  // The leader goes second, so that a leader of each release has followers of the other.
  for (const id of [...ids].filter((one) => one !== leader).toSpliced(1, 0, leader)) {
    await expect(spawn(id)).rejects.toThrow(/cannot spawn|finish the upgrade/);
    await stop(id);
    start(current, id);
    await addEverywhere();
  }
  for (const id of absent) start(current, id);
  await expect.poll(countVoters, { timeout: 60_000 }).toBe(all.length);
  await addEverywhere();
  expect(await spawn(leader)).toEqual(['kept', undefined]);
});
