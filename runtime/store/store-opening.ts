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
 * A corrupt store is not repaired, because peers may rely on a vote or an entry that it has lost.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { emptyStoredState, type Store, volatileStore } from '../../actors/storage.ts';
import { hasLog, type StoredLoss } from '../../machines/description/startup-status.ts';
import { moveCorruptStore } from './corrupt-store.ts';
import { loadLevel } from './level-module.ts';
import {
  describeStoreError,
  hasStore,
  isCorruption,
  isLocked,
  newIncarnation,
  newStoreId,
  openStore,
  StoreInUseError,
  type StoreReporter,
} from './level-store.ts';
import { NewerStoreError } from './newer-release.ts';
import { isAbsent, listContentFiles } from './store-files.ts';
import { hasHeldStore, markStore } from './store-mark.ts';

/**
 * Opens a LevelDB store on disk, and creates it if it does not exist. A corrupt store is moved
 * aside and replaced by an empty one. If the directory is unusable, a substitute is returned.
 * Both cases are reported rather than thrown, because the node must keep running.
 *
 * @param directory The directory of the store.
 * @param report Receives messages for the operator, with an alarm if a later write fails.
 * @param known The newest incarnation of this node that peers have seen, if any. The store's new
 * incarnation exceeds it.
 * @returns The open store. `recovered.loss` is set if the node may have lost an order.
 * @throws `OperatorError` if another process is using the store, a newer release wrote it, or
 * LevelDB cannot be loaded.
 * @example
 * ```ts
 * const store = await openLevelStore('data/n1', (message) => console.error(message));
 * ```
 */
export const openLevelStore = async (
  directory: string,
  report: StoreReporter,
  known?: number,
): Promise<Store> => {
  await loadLevel();
  const useMemory = (reason: string, loss?: StoredLoss): Store => {
    report(
      `${directory} cannot be used as a store: ${reason}; this node ` +
        `${loss ? 'may have lost an order, and' : 'runs its lamps but'} persists nothing until the directory is repaired`,
    );
    const identity = { id: newStoreId(), incarnation: newIncarnation(known) };
    const store = volatileStore(identity, { ...emptyStoredState, ...(loss && { loss }) });
    return loss === 'unreadableStore' ? { ...store, isSubstitute: true } : store;
  };
  try {
    return await openStore(directory, report, known);
  } catch (error) {
    if (error instanceof NewerStoreError) throw error;
    const reason = describeStoreError(error);
    if (isLocked(error)) throw new StoreInUseError(`${directory} cannot be used: ${reason}`);
    if (isCorruption(error)) {
      return replaceStore(directory, reason, report, known).catch((cause: unknown) =>
        useMemory(
          `${reason}, and it cannot be replaced: ${describeStoreError(cause)}`,
          'damagedStore',
        ),
      );
    }
    const found = await readWithoutWriting(directory, known);
    if (typeof found !== 'object') return useMemory(reason, found);
    const problem = `the store cannot be written, so this node does not vote: ${reason}; free up space or repair the disk`;
    report(`${directory}: ${problem}`);
    return {
      ...found,
      isSubstitute: true,
      write: (_, __, onFailed) => onFailed?.(problem),
      reset: () => {},
      close: async () => {},
    };
  }
};

/** Resolves to true if the store that a substitute stands for can be used now. */
export const isRepaired = async (directory: string): Promise<boolean> => {
  // An empty directory would end the wait of a cabinet whose store has disappeared.
  if (!hasStore(directory)) return false;
  try {
    await (await openStore(directory, () => {})).close();
    return true;
  } catch {
    return false;
  }
};

const replaceStore = async (
  directory: string,
  reason: string,
  report: StoreReporter,
  known?: number,
): Promise<Store> => {
  report(
    `the store ${directory} is corrupt (${reason}) and was moved to ${await moveCorruptStore(directory)}; ` +
      'this node starts with an empty store, as a new voter',
  );
  return openStore(directory, report, known);
};

type Contents = Pick<Store, 'id' | 'incarnation' | 'recovered'>;

/** Returns the log that a directory holds, or else the loss that it is evidence of, if any. */
const readWithoutWriting = async (
  directory: string,
  known?: number,
): Promise<Contents | StoredLoss | undefined> => {
  try {
    if (isAbsent(directory)) return undefined;
    const files = listContentFiles(directory);
    if (files.length === 0) return hasHeldStore(directory) ? 'damagedStore' : undefined;
    const contents = await readCopy(directory, files, known);
    const { recovered } = contents;
    return hasLog(recovered) || recovered.carried ? contents : recovered.loss;
  } catch (error) {
    if (error instanceof NewerStoreError) throw error;
    return isCorruption(error) ? 'damagedStore' : 'unreadableStore';
  }
};

/** LevelDB writes whenever it opens a store, so this opens a copy, in memory where possible. */
const readCopy = async (directory: string, files: string[], known?: number): Promise<Contents> => {
  const copy = createScratchFolder();
  try {
    for (const file of files) writeFileSync(join(copy, file), readFileSync(join(directory, file)));
    if (hasHeldStore(directory)) await markStore(copy);
    const { id, incarnation, recovered, close } = await openStore(copy, () => {}, known);
    await close();
    return { id, incarnation, recovered };
  } finally {
    rmSync(copy, { recursive: true, force: true });
  }
};

/** The temporary directory may be on the disk that is full. */
const createScratchFolder = (): string => {
  try {
    return mkdtempSync('/dev/shm/greenwave-store-');
  } catch {
    return mkdtempSync(join(tmpdir(), 'greenwave-store-'));
  }
};
