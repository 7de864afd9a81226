/**
 * Gives an ad hoc node a free id and its store. A running node holds a lock on its id, and the
 * processes of one host choose one at a time. Hosts that choose the same id at the same instant are
 * separated later, by the membership machine's duplicate check.
 *
 * A store without a process belongs to a killed node. It is taken first, because it may hold a vote
 * that its cluster needs. If no node of that cluster runs any more, the store is deleted, so that
 * today's first node does not wait for yesterday's majority.
 */

import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { makePrivateFolder } from '../../../platform/private-folder.ts';
import { createClusterName } from '../../../protocol/cluster/cluster-name.ts';
import { OperatorError } from '../../files/operator-error.ts';
import { prepareStateFolder } from '../../files/state-folder.ts';
import { hasStore } from '../../store/store-files.ts';
import { openLevelStore } from '../store/district-store.ts';
import { readExistingStore } from '../store/existing-store.ts';
import { AD_HOC_IDS } from './district.ts';
import { type ProcessLock, tryLock } from './process-lock.ts';

const TURN_POLL_MS = 25;
const TURN_TIMEOUT_MS = 30_000;

/** What the network has reported. */
export interface Surroundings {
  readonly clusters: readonly string[];
  readonly running: readonly string[];
  /** Ids that a node may take only together with their store, such as those of dead voters. */
  readonly reserved: readonly string[];
}

export interface IdClaim extends ProcessLock {
  readonly id: string;
  /** The directory of the store. */
  readonly data: string;
  /** True if the store is that of an earlier process. */
  readonly isResumed: boolean;
}

export const removeFolder = (folder: string): void =>
  rmSync(folder, { recursive: true, force: true, maxRetries: 5 });

const storeOf = (folder: string, id: string) => join(folder, 'stores', id);
const lockOf = (folder: string, name = '') => join(folder, 'locks', name);
const listStoredIds = (folder: string) => AD_HOC_IDS.filter((id) => hasStore(storeOf(folder, id)));

const waitForTurn = async (folder: string): Promise<ProcessLock> => {
  const deadlineMs = performance.now() + TURN_TIMEOUT_MS;
  while (performance.now() < deadlineMs) {
    const lock = await tryLock(lockOf(folder, 'turn'));
    if (lock) return lock;
    await wait(TURN_POLL_MS);
  }
  throw new OperatorError(`a node hangs while it chooses its id in ${folder}; resume or stop it`);
};

const hasRunningNode = async (folder: string): Promise<boolean> => {
  for (const id of readdirSync(lockOf(folder)).filter((name) => AD_HOC_IDS.includes(name))) {
    const lock = await tryLock(lockOf(folder, id));
    if (!lock) return true;
    await lock.release();
  }
  return false;
};

/** Returns the cluster that a closed store belongs to, if any. */
export const readCluster = async (data: string): Promise<string | undefined> => {
  const store = await readExistingStore(data).catch(() => undefined);
  return store?.recovered.group?.group;
};

/** A store that cannot be read may belong to one of `clusters`, so its node decides about it. */
const isOfOtherCluster = (data: string, clusters: readonly string[]): Promise<boolean> =>
  readExistingStore(data).then(
    ({ recovered }) => !clusters.includes(recovered.group?.group ?? ''),
    () => false,
  );

/** Makes a new store the only voter of a new cluster, as if its node had started alone. */
export const bootstrapAlone = async ({
  id: node,
  data,
}: Pick<IdClaim, 'id' | 'data'>): Promise<void> => {
  const store = await openLevelStore(data, () => {});
  const voter = { node, store: store.id };
  const group = createClusterName({ generation: 1, founders: 1, round: 1, ...voter });
  const puts = [{ key: 'group', value: { group, voters: [voter] } }];
  await new Promise<void>((done) => store.write({ puts, removes: [] }, done));
  await store.close();
};

/**
 * Tries `ids` in order, or only `ownId`, which a board's key names. Throws an `OperatorError` if all
 * are taken or `folder` is unusable.
 */
export const claimId = async (
  folder: string,
  { clusters, running, reserved }: Surroundings,
  ids: readonly string[] = AD_HOC_IDS,
  ownId?: string,
): Promise<IdClaim> => {
  const problem = prepareStateFolder(folder);
  if (problem !== undefined) {
    throw new OperatorError(`${problem}; set XDG_STATE_HOME to a writable directory`);
  }
  makePrivateFolder(lockOf(folder));
  const turn = await waitForTurn(folder);
  try {
    // A node on this host counts even if it was too busy to respond.
    if (!(await hasRunningNode(folder))) {
      for (const data of listStoredIds(folder).map((id) => storeOf(folder, id))) {
        if (clusters.length === 0 || (await isOfOtherCluster(data, clusters))) removeFolder(data);
      }
    }
    const unreserved = ids.filter((id) => !reserved.includes(id));
    const candidates = ownId === undefined ? [...listStoredIds(folder), ...unreserved] : [ownId];
    for (const id of new Set(candidates)) {
      const lock = running.includes(id) ? undefined : await tryLock(lockOf(folder, id));
      const data = storeOf(folder, id);
      if (lock) return { ...lock, id, data, isResumed: hasStore(data) };
    }
  } finally {
    await turn.release();
  }
  if (ownId !== undefined)
    throw new OperatorError(`${ownId} is already running: give each node a key file of its own`);
  throw new OperatorError(
    `all ${AD_HOC_IDS.length} ids for ad hoc nodes are taken; stop a node, or use a district file`,
  );
};
