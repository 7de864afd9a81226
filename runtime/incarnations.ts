/**
 * Opens and repairs the stores of a node's successive incarnations on a real host.
 * `machines/incarnations.ts` decides when.
 */
import { type Clock, realClock } from '../actors/bus/clock.ts';
import { emptyStoredState, type Store, volatileStore } from '../actors/io/storage.ts';
import type { ClusterNode } from '../actors/node/cluster-node.ts';
import type { Succession } from '../actors/node/incarnations.ts';
import {
  type Incarnation,
  Incarnations,
  type NodeFactory,
  type PreviousIncarnation,
} from '../actors/node/incarnations.ts';
import type { ClusterAlarmKind } from '../protocol/cluster/alarm-rules.ts';
import { newIncarnation, newStoreId } from './store/level-store.ts';
import type { FindUnknown } from './store/newer-release.ts';
import { isRetained, retainStore } from './store/retained-store.ts';
import { StoreInUseError } from './store/store-errors.ts';
import { isDirectoryStore, openStoreDirectory } from './store/store-opening.ts';
import { canSucceed, succeedStore } from './store/store-repair.ts';

/**
 * A restart waits this long for a store that another process has locked. That process may be a
 * second instance that has yielded to this one and is stopping, and then both would exit.
 */
const LOCK_WAIT_MS = 10_000;
const LOCK_RETRY_MS = 500;

/** Opens the store of the next incarnation. After a repair, that store is already open. */
export type OpenStore = (previous?: PreviousIncarnation, repaired?: Store) => Promise<Store>;

/**
 * Returns a function that opens the node's store in the directory `data`. If no directory is given,
 * the store is in memory. It survives a change of the description, and a merge resets it like a
 * store on disk. Any other restart creates a new one.
 */
export const createStoreOpener =
  (
    data: string | undefined,
    report: (message: string, alarm?: ClusterAlarmKind) => void,
    findUnknown?: FindUnknown,
  ): OpenStore =>
  async (previous, repaired) => {
    const keepsStore = previous?.isRedescribed || previous?.group !== undefined;
    if (keepsStore && isRetained(previous.store)) return previous.store.reopen();
    if (data !== undefined) {
      // A substitute has not stored its incarnation number.
      const known =
        previous?.supersededBy ?? (previous?.store.isSubstitute && previous.store.incarnation);
      const store = repaired ?? (await openStoreDirectory(data, report, known, findUnknown));
      if (store.isVolatile) return retainStore(store);
      return previous ? succeedStore(previous.store, store, previous.selectAdditions) : store;
    }
    const incarnation = newIncarnation(previous?.supersededBy, previous?.store.incarnation);
    const identity = { id: newStoreId(), incarnation };
    const group = previous?.group === undefined ? null : { group: previous.group, voters: [] };
    return retainStore(volatileStore(identity, { ...emptyStoredState, group }));
  };

export interface IncarnationOptions<Node, Legacy> {
  readonly create: NodeFactory<Node, Legacy>;
  readonly succession?: Succession<Node, Legacy> | undefined;
  readonly open: OpenStore;
  /** False while something else than the store forbids a substitute's node to use the directory. */
  readonly mayRepair?: () => boolean;
  readonly clock?: Clock;
  /** Called if the next incarnation fails to start. */
  readonly onError: (error: unknown) => void;
}

/** Starts the first incarnation. */
export const runIncarnations = <Node extends ClusterNode, Legacy = never>(
  first: Store,
  {
    create,
    succession,
    open,
    mayRepair = () => true,
    clock = realClock,
    onError,
  }: IncarnationOptions<Node, Legacy>,
): Incarnations<Node, Legacy> => {
  /** The store that the last repair has opened. */
  let repaired: Store | undefined;
  const repair = async ({ node, store, captureUnstored }: Incarnation<Node>) => {
    const isAcceptable = (stored: Store['recovered']) =>
      canSucceed(store, stored, captureUnstored());
    // A void attempt refuses nothing, because a refusal is reported.
    const accepts: typeof isAcceptable = (stored) =>
      !incarnations.isRepairing || isAcceptable(stored);
    const isAllowed = isDirectoryStore(store) && (!store.isSubstitute || mayRepair());
    const opened = isAllowed ? await store.repair(store.incarnation, accepts) : undefined;
    if (opened && incarnations.isRepairing && isAcceptable(opened.recovered)) {
      repaired = opened;
      node.alarms.end('storeFailed');
      return incarnations.endRepair({ isRepaired: true });
    }
    await opened?.close();
    incarnations.endRepair({ isRepaired: false });
  };
  const openWhenFree = async (previous: PreviousIncarnation): Promise<Store> => {
    const endMs = clock.now() + LOCK_WAIT_MS;
    while (true) {
      try {
        return await open(previous, previous.isRepaired ? repaired : undefined);
      } catch (error) {
        if (!(error instanceof StoreInUseError) || clock.now() >= endMs) throw error;
      }
      await new Promise<void>((resolve) => clock.setTimeout(resolve, LOCK_RETRY_MS));
    }
  };
  const restart = async (previous: PreviousIncarnation) => {
    try {
      // The store must be closed before its directory can be reopened.
      await previous.store.close();
      incarnations.start(await openWhenFree(previous), create);
    } catch (error) {
      incarnations.abortRestart();
      onError(error);
    }
  };
  const incarnations: Incarnations<Node, Legacy> = new Incarnations({
    clock,
    succession,
    repair,
    kill: ({ node }) => node.kill(),
    restart,
  });
  incarnations.start(first, create);
  return incarnations;
};
