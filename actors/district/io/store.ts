/** The store of a district's node. */
import type { Stored } from '../../../machines/district/input/stored-state.ts';
import type { Store as ClusterStore } from '../../io/storage.ts';

/**
 * An open key-value store for a node's persistent state. Use `openLevelStore` for a store on disk,
 * or `volatileStore` for one in memory.
 */
export type Store = ClusterStore<Stored>;

/** Restores the type of a store that has passed through the cluster's host. */
export const toDistrictStore = (store: ClusterStore) => store as Store;
