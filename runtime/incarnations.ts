/**
 * Runs successive incarnations of a node in one process. The node restarts as a new incarnation
 * when its cluster merges into another, or when peers have seen a newer incarnation (which happens
 * if the node lost its disk and its clock was set back). The lamp driver controls the lamps during
 * the restart.
 */
import type { GreenwaveNode } from '../actors/node.ts';
import { nothingStored, type Store, volatileStore } from '../actors/storage.ts';
import type { AlarmKind } from '../protocol/alarms.ts';
import { newIncarnation, newStoreId, openLevelStore } from './store/level-store.ts';

/** The state that an incarnation passes on to its successor. */
export interface Former {
  readonly store: Store;
  /** The cluster that the node decided to join in place of its own. */
  readonly group?: string;
  /** A newer incarnation of this node that peers have seen. The next incarnation must exceed it. */
  readonly known?: number;
}

/** Opens the store of the next incarnation. */
export type OpenStore = (former?: Former) => Promise<Store>;

/**
 * Returns a function that opens the store in the directory `data`. Without a directory, each store
 * is in memory, and only the cluster to join is carried over from the previous incarnation.
 */
export const storesIn =
  (data: string | undefined, trouble: (message: string, alarm?: AlarmKind) => void): OpenStore =>
  async (former) => {
    if (data !== undefined) return openLevelStore(data, trouble, former?.known);
    const incarnation = newIncarnation(former?.known, former?.store.incarnation);
    const identity = { id: newStoreId(), incarnation };
    const group = former?.group === undefined ? null : { group: former.group, voters: [] };
    return volatileStore(identity, { ...nothingStored, group });
  };

/** The node options through which an incarnation requests a restart. */
export interface Next {
  /** Must be called when the node has left its cluster to join the cluster `group`. */
  readonly yielded: (group: string) => void;
  /** Must be called when peers have seen the newer incarnation `by` of this node. */
  readonly outlived: (by: number) => void;
  /** Number of restarts caused by `outlived` so far. */
  readonly outbids: number;
}

/** Creates the node for one incarnation. */
export type Create = (store: Store, next: Next) => GreenwaveNode;

export interface Living {
  readonly create: Create;
  readonly open: OpenStore;
  /** Called if the next incarnation fails to start. */
  readonly failed: (error: unknown) => void;
}

/**
 * Starts the first incarnation. Returns a function that gracefully stops the current incarnation.
 */
export const live = (first: Store, { create, open, failed }: Living): (() => Promise<void>) => {
  const begin = (store: Store, outbids: number): GreenwaveNode => {
    let isOver = false;
    const follow = (why: Omit<Former, 'store'>, after: number) => {
      // Restart only once, even if both restart conditions occur.
      if (isOver) return;
      isOver = true;
      node.kill();
      // The store must be closed before its directory can be reopened.
      const next = store.close().then(async () => begin(await open({ store, ...why }), after));
      running = next.catch((error: unknown) => {
        failed(error);
        return undefined;
      });
    };
    const node = create(store, {
      yielded: (group) => follow({ group }, outbids),
      outlived: (known) => follow({ known }, outbids + 1),
      outbids,
    });
    node.start();
    return node;
  };
  let running: Promise<GreenwaveNode | undefined> = Promise.resolve(begin(first, 0));
  return async () => (await running)?.stop();
};
