/**
 * Decides which store a node runs with if its data directory has a problem. The node must keep
 * running, so no such problem is thrown.
 *
 * | The directory                  | The node runs with                  | Start-up status   |
 * |--------------------------------|-------------------------------------|-------------------|
 * | has a corrupt store            | a new store, or one in memory       | `damagedStore`    |
 * | cannot be read                 | a store in memory                   | `unreadableStore` |
 * | can be read, but not written   | what it holds; every write fails    | as stored         |
 * | is unusable, and has no store  | a store in memory                   | `emptyStore`      |
 *
 * A corrupt store is not mended, because peers may rely on a vote or an entry that it has lost. A
 * substitute, like a store whose write has failed, keeps the lock, and can try the directory again.
 */
import { statfs } from 'node:fs/promises';
import { emptyStoredState, type Store, volatileStore } from '../../actors/io/storage.ts';
import type { Stored } from '../../machines/cluster/member/stored-state.ts';
import { hasLog, type StoredLoss } from '../../machines/cluster/member/stored-state.ts';
import { isPrivateFolder, makePrivateFolder } from '../../platform/private-folder.ts';
import { OperatorError } from '../files/operator-error.ts';
import { moveCorruptStore } from './corrupt-store.ts';
import { loadLevel } from './level-module.ts';
import { newIncarnation, newStoreId, openStore, type StoreReporter } from './level-store.ts';
import type { FindUnknown } from './newer-release.ts';
import { CorruptError, describeStoreError } from './store-errors.ts';
import { isAbsent } from './store-files.ts';
import { type Inspection, inspectStore, mayHoldStore } from './store-inspection.ts';
import { StoreLock } from './store-lock.ts';

/** A store in a data directory, or the substitute for one. */
export interface DirectoryStore extends Store {
  /**
   * Opens the directory for the next incarnation, if this store is a substitute or has failed.
   * Resolves to undefined if the directory cannot be used yet, or if `accepts` refuses what it holds.
   */
  repair(known: number, accepts: (stored: Stored) => boolean): Promise<DirectoryStore | undefined>;
}

export const isDirectoryStore = (store: Store): store is DirectoryStore => 'repair' in store;

/** True if a store holds more than a new one, so that a node must start from it. */
export const holdsHistory = (stored: Stored): boolean =>
  hasLog(stored) || (stored.carried ?? stored.added) !== undefined;

/** A disk with less room counts as full. The store would fail soon, and take the latch's last block. */
const SPARE_BYTES = 64 * 1024;

const DAMAGED: Stored = { ...emptyStoredState, loss: 'damagedStore' };

interface Directory {
  readonly lock: StoreLock;
  readonly report: StoreReporter;
  readonly findUnknown: FindUnknown | undefined;
}

/**
 * Opens a LevelDB store on disk, and creates it if it does not exist. A corrupt store is moved
 * aside and replaced by an empty one. If the directory is unusable, a substitute is returned.
 * Both cases are reported rather than thrown, because the node must keep running. No other process
 * can use the store until it is closed.
 *
 * @param known The newest incarnation of this node that peers have seen, if any.
 * @throws `OperatorError` if another process is using the store, a newer release wrote it, or
 * LevelDB cannot be loaded.
 */
export const openStoreDirectory = async (
  directory: string,
  report: StoreReporter,
  known?: number,
  findUnknown?: FindUnknown,
): Promise<Store> => {
  await loadLevel();
  const place = { lock: new StoreLock(directory), report, findUnknown };
  const release = place.lock.hold();
  let found: Inspection | undefined;
  try {
    ensureDirectory(directory);
    found = await inspectStore(place.lock, findUnknown);
    if ((await measureFreeBytes(directory)) < SPARE_BYTES) throw new Error('the disk is full');
    const isPrivate = isPrivateFolder(directory);
    const store = await openInspected(place, found, known);
    if (!isPrivate)
      report(`other users can enter the store ${directory}; use a directory that this user owns`);
    return store;
  } catch (error) {
    if (error instanceof OperatorError) throw error;
    return createSubstitute(place, found, { reason: describeStoreError(error), known });
  } finally {
    await release();
  }
};

/** A directory that exists may be readable although `mkdir` fails. */
const ensureDirectory = (directory: string): void => {
  try {
    makePrivateFolder(directory);
  } catch (error) {
    if (isAbsent(directory)) throw error;
  }
};

const openInspected = async (
  place: Directory,
  inspection: Inspection,
  known?: number,
): Promise<DirectoryStore> => {
  const { lock, report } = place;
  const found = 'corruption' in inspection ? await moveAside(place, inspection) : inspection;
  let hasFailed = false;
  const onFailure = (reason: string) => {
    hasFailed = true;
    report(reason, 'storeFailed');
  };
  const store = await openStore(lock, found, onFailure, known);
  const release = lock.hold();
  const repair = createRepair(place, { mayBeNew: false });
  let closing: Promise<void> | undefined;
  const closeDatabase = () => {
    closing ??= store.close();
    return closing;
  };
  return {
    ...store,
    close: () => closeDatabase().then(release),
    repair: async (newest, accepts) => {
      if (!hasFailed) return undefined;
      await closeDatabase();
      return repair(newest, accepts);
    },
  };
};

const moveAside = async ({ lock, report }: Directory, { corruption }: { corruption: string }) => {
  lock.assertWritable();
  const backup = await moveCorruptStore(lock.directory);
  report(
    `the store ${lock.directory} is corrupt (${corruption}) and was moved to ${backup}; ` +
      'this node starts with an empty store, as a new voter',
  );
  const emptied = await inspectStore(lock);
  if ('corruption' in emptied) throw new CorruptError(emptied.corruption);
  return emptied;
};

const storedIn = (found: Inspection): Stored =>
  'corruption' in found ? DAMAGED : found.contents.recovered;

const createSubstitute = (
  place: Directory,
  found: Inspection | undefined,
  { reason, known }: { readonly reason: string; readonly known: number | undefined },
): DirectoryStore => {
  const { directory } = place.lock;
  const unread: StoredLoss | undefined = isAbsent(directory) ? undefined : 'unreadableStore';
  const loss = found ? storedIn(found).loss : unread;
  const { meta, recovered } = (found && 'contents' in found && found.contents) || {};
  const shared = {
    isSubstitute: true as const,
    repair: createRepair(place, { mayBeNew: !loss && !meta }),
  };
  const release = place.lock.hold();
  if (meta && recovered && holdsHistory(recovered)) {
    const problem = `the store cannot be written, so this node does not vote: ${reason}; free up space or repair the disk`;
    place.report(`${directory}: ${problem}`);
    return {
      ...shared,
      id: meta.id,
      incarnation: newIncarnation(known, meta.incarnation),
      recovered,
      write: (_, __, onFailed) => onFailed?.(problem),
      reset: () => {},
      close: release,
    };
  }
  const cause =
    found && 'corruption' in found
      ? `${found.corruption}, and it cannot be replaced: ${reason}`
      : reason;
  place.report(
    `${directory} cannot be used as a store: ${cause}; this node ` +
      `${loss ? 'may have lost an order, and' : 'runs its lamps but'} persists nothing until the directory is repaired`,
  );
  const identity = { id: newStoreId(), incarnation: newIncarnation(known) };
  const store = volatileStore(identity, { ...emptyStoredState, ...(loss && { loss }) });
  return { ...store, ...shared, close: () => store.close().then(release) };
};

/** The obstacles to a repair that freeing or repairing the disk does not remove. */
const WAITS = {
  missing:
    'the store has vanished; mount its disk again or, if the store is lost, restart the node',
  refused:
    'the store can be used again, but belongs to another cluster than an override that this node follows; end that override',
};

/** @param options `mayBeNew` is false if the directory has held a store, or may have. */
const createRepair = (
  place: Directory,
  { mayBeNew }: { readonly mayBeNew: boolean },
): DirectoryStore['repair'] => {
  const { lock, report } = place;
  let reported: keyof typeof WAITS | undefined;
  return async (known, accepts) => {
    const release = lock.hold();
    // An error proves nothing. The alarm names the first one, and stands until an attempt succeeds.
    const result = await reopen(place, { known, accepts, mayBeNew }).catch(
      async (error: unknown) => {
        await lock.releaseFailedDisk(error);
        return undefined;
      },
    );
    await release();
    if (typeof result !== 'string') return result;
    if (result !== reported) report(`${lock.directory}: ${WAITS[result]}`, 'storeFailed');
    reported = result;
    return undefined;
  };
};

interface Repair {
  readonly known: number;
  readonly accepts: (stored: Stored) => boolean;
  readonly mayBeNew: boolean;
}

/** A disk without room is not tried, because each attempt would wear it, and fill it completely. */
const reopen = async (
  place: Directory,
  { known, accepts, mayBeNew }: Repair,
): Promise<DirectoryStore | keyof typeof WAITS | undefined> => {
  const { lock } = place;
  const { directory } = lock;
  if (mayBeNew) ensureDirectory(directory);
  // What looks empty may be a mount point whose disk is missing.
  else if (isAbsent(directory) || !(await mayHoldStore(directory))) return 'missing';
  await lock.acquire();
  lock.assertWritable();
  const freeBytes = await measureFreeBytes(directory);
  if (freeBytes < SPARE_BYTES) return undefined;
  const found = await inspectStore(lock, place.findUnknown);
  if (freeBytes < found.logBytes + SPARE_BYTES) return undefined;
  return accepts(storedIn(found)) ? openInspected(place, found, known) : 'refused';
};

/** Some file systems report no size. */
const measureFreeBytes = async (directory: string): Promise<number> => {
  const stats = await statfs(directory).catch(() => undefined);
  if (!stats?.blocks) return Number.POSITIVE_INFINITY;
  return stats.bsize * (process.geteuid?.() === 0 ? stats.bfree : stats.bavail);
};
