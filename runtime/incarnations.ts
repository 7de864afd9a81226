/**
 * Runs successive incarnations of a node in one process. The node restarts as a new incarnation
 * when its cluster merges into another, or when peers have seen a newer incarnation (which happens
 * if the node lost its disk and its clock was set back), or when the description of its
 * intersection changes, or when the disk of a failed store or of a substitute accepts writes again
 * (`store/store-repair.ts`). The lamp driver controls the lamps during the restart.
 */
import type { GreenwaveNode } from '../actors/node.ts';
import { emptyStoredState, type Store, volatileStore } from '../actors/storage.ts';
import {
  REPAIR_CHECK_MS,
  type SelectAdditions,
  watchUnstoredOrders,
} from '../actors/unstored-orders.ts';
import type { AgreedDescription } from '../machines/description/description-choice.ts';
import type { AlarmKind } from '../protocol/alarms.ts';
import { newIncarnation, newStoreId } from './store/level-store.ts';
import { isRetained, retainStore } from './store/retained-store.ts';
import { isDirectoryStore, openLevelStore } from './store/store-opening.ts';
import { canSucceed, succeedStore } from './store/store-repair.ts';

/** The state that is carried over when a node restarts as a new incarnation. */
export interface PreviousIncarnation {
  readonly store: Store;
  /** The cluster that the node joins after the restart, replacing its current cluster. */
  readonly group?: string;
  /**
   * The number of a newer incarnation of this node that peers have seen. The node must restart with
   * a higher incarnation number.
   */
  readonly supersededBy?: number;
  /** True if the node restarts only to run another description, or with another start-up status. */
  readonly isRedescribed?: boolean;
  /** The open store on disk that replaces a failed store or a substitute. */
  readonly repaired?: Store;
  /** Selects the overrides that the node followed, and that the next store may lack. */
  readonly selectAdditions?: SelectAdditions;
}

/** Opens the store of the next incarnation. */
export type OpenStore = (previous?: PreviousIncarnation) => Promise<Store>;

/**
 * Returns a function that opens the node's store in the directory `data`. If no directory is given,
 * the store is in memory. It survives a change of the description, and a merge resets it like a
 * store on disk. Any other restart creates a new one.
 */
export const createStoreOpener =
  (data: string | undefined, report: (message: string, alarm?: AlarmKind) => void): OpenStore =>
  async (previous) => {
    const keepsStore = previous?.isRedescribed || previous?.group !== undefined;
    if (keepsStore && isRetained(previous.store)) return previous.store.reopen();
    if (data !== undefined) {
      // A substitute has not stored its incarnation number.
      const known =
        previous?.supersededBy ?? (previous?.store.isSubstitute && previous.store.incarnation);
      const store = previous?.repaired ?? (await openLevelStore(data, report, known));
      if (store.isVolatile) return retainStore(store);
      return previous ? succeedStore(previous.store, store, previous.selectAdditions) : store;
    }
    const incarnation = newIncarnation(previous?.supersededBy, previous?.store.incarnation);
    const identity = { id: newStoreId(), incarnation };
    const group = previous?.group === undefined ? null : { group: previous.group, voters: [] };
    return retainStore(volatileStore(identity, { ...emptyStoredState, group }));
  };

/** The callbacks, passed as node options, through which the running node requests a restart. */
export interface RestartOptions {
  /**
   * The node calls this function after leaving its cluster to join another one. The argument is the
   * id of the new cluster.
   */
  readonly yielded: (group: string) => void;
  /**
   * The node calls this function when peers have seen a newer incarnation of it. The arguments
   * are the number of that incarnation, and `outbids` for the next one.
   */
  readonly outlived: (by: number, outbids?: number) => void;
  /**
   * The number of successive restarts because peers had seen a newer incarnation of the node.
   */
  readonly outbids: number;
  /** The node calls this function when it must run another description of its intersection. */
  readonly onConfigurationChanged: () => void;
  /** The agreed description of the intersection, as the previous incarnation knew it. */
  readonly agreed?: AgreedDescription;
}

/** Creates the node for one incarnation. */
export type NodeFactory = (store: Store, next: RestartOptions) => GreenwaveNode;

export interface IncarnationOptions {
  readonly create: NodeFactory;
  readonly open: OpenStore;
  /** False while something else than the store forbids a substitute's node to use the directory. */
  readonly mayRepair?: () => boolean;
  /** The node's monotonic clock. */
  readonly now?: () => number;
  /** Called if the next incarnation fails to start. */
  readonly onError: (error: unknown) => void;
}

/**
 * A restart interrupts the signals, so the wait before a repair doubles, up to this limit, while the
 * store keeps failing soon after one.
 */
const REPAIR_DELAY_MS_MAX = 300_000;

/**
 * Starts the first incarnation. Returns a function that gracefully stops the current incarnation.
 */
export const runIncarnations = (
  first: Store,
  {
    create,
    open,
    mayRepair = () => true,
    now = () => performance.now(),
    onError,
  }: IncarnationOptions,
): (() => Promise<void>) => {
  let isStopping = false;
  /** The current attempt to repair the store, which holds its lock. */
  let attempt: Promise<unknown> = Promise.resolve();
  let lastRepair = { atMs: Number.NEGATIVE_INFINITY, delayMs: 0 };
  const start = (store: Store, outbids: number, agreed?: AgreedDescription): GreenwaveNode => {
    let hasEnded = false;
    /** Set once the store is a substitute, has failed or has stalled. */
    let repairDelayMs: number | undefined;
    const restart = (cause: Omit<PreviousIncarnation, 'store'>, restartCount: number) => {
      // Restart only once, even if the node both changes cluster and learns of a newer incarnation.
      if (hasEnded || isStopping) return;
      hasEnded = true;
      // A merge carries the overrides over itself.
      const mayLackOrders = repairDelayMs !== undefined && cause.group === undefined;
      const previous = {
        store,
        ...cause,
        ...(mayLackOrders && { selectAdditions: captureOrders() }),
      };
      node.kill();
      const known = node.description?.agreed;
      // A log position has no meaning in another cluster.
      const carried = known && cause.group !== undefined ? { ...known, index: 0, term: 0 } : known;
      // The store must be closed before its directory can be reopened.
      const next = attempt
        .then(() => store.close())
        .then(() => open(previous))
        .then((opened) => {
          const isOtherStore = cause.repaired && opened.id !== store.id;
          return start(opened, restartCount, isOtherStore ? undefined : carried);
        });
      running = next.catch((error: unknown) => {
        onError(error);
        return undefined;
      });
    };
    const node = create(store, {
      yielded: (group) => restart({ group }, outbids),
      outlived: (supersededBy, count = outbids + 1) => restart({ supersededBy }, count),
      onConfigurationChanged: () => restart({ isRedescribed: true }, outbids),
      outbids,
      ...(agreed && { agreed }),
    });
    const captureOrders = watchUnstoredOrders(node, store, now);
    // An incarnation that has ended refuses nothing, because a refusal is reported.
    const accepts = (stored: Store['recovered']) =>
      hasEnded || canSucceed(store, stored, captureOrders());
    const tryRepair = async () => {
      if (hasEnded || isStopping || !isDirectoryStore(store)) return;
      const isAllowed = !store.isSubstitute || mayRepair();
      const repaired = isAllowed ? await store.repair(store.incarnation, accepts) : undefined;
      if (repaired && !hasEnded && !isStopping && accepts(repaired.recovered)) {
        lastRepair = { atMs: now(), delayMs: repairDelayMs ?? 0 };
        node.alarms.end('storeFailed');
        return restart({ repaired }, outbids);
      }
      await repaired?.close();
      scheduleRepair(REPAIR_CHECK_MS);
    };
    const scheduleRepair = (delayMs: number) =>
      setTimeout(() => {
        if (!hasEnded) attempt = tryRepair();
      }, delayMs).unref();
    const awaitRepair = () => {
      if (repairDelayMs !== undefined) return;
      const isRelapse = now() - lastRepair.atMs < REPAIR_DELAY_MS_MAX;
      repairDelayMs = isRelapse
        ? Math.min(2 * lastRepair.delayMs, REPAIR_DELAY_MS_MAX)
        : REPAIR_CHECK_MS;
      scheduleRepair(repairDelayMs);
    };
    node.watch(({ type }) => type === 'storage.stalled' && awaitRepair());
    if (store.isSubstitute) awaitRepair();
    node.start();
    return node;
  };
  let running: Promise<GreenwaveNode | undefined> = Promise.resolve(start(first, 0));
  return async () => {
    // A graceful stop takes time. Nothing would stop an incarnation that started meanwhile.
    isStopping = true;
    await (await running)?.stop();
    await attempt;
  };
};
