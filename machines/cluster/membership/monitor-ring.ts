/**
 * Assigns monitors in a large cluster, and computes the checksums used to compare membership views.
 * Pure helper functions for `detector.ts` and `membership.ts`. All nodes with the same view compute
 * the same assignment, so no coordination is needed.
 *
 * The nodes form a ring ordered by the hash of their ids, and each node is monitored by its next
 * few successors, as in Chord (Stoica et al., SIGCOMM 2001; consistent hashing). The ring is
 * ordered by hash rather than by name, because both node names and network partitions follow
 * streets, whereas hash successors are effectively random. If a fraction p of the nodes is on the
 * other side of a partition, a node has a monitor there with probability 1 - (1 - p)^4. Nodes
 * without such a monitor get new monitors as soon as their ring neighbours are marked as failed. As
 * long as the ring contains nodes from both sides, some node has a successor on the other side, so
 * detection continues until all unreachable nodes are removed.
 *
 * A join or leave changes the monitors of only a few neighbours. Rejected alternative: ring
 * distances that depend on the number of nodes, because every join would then change nearly all
 * monitors.
 */

import { VIEW_PARTS } from '../../../protocol/cluster/membership-messages.ts';

/** Number of peers that monitor each node when there are more than `ALL_TO_ALL_MAX` live nodes. */
export const MONITORS = 4;

/** One incarnation of a node in the membership view. */
export interface RingEntry {
  readonly id: string;
  readonly incarnation: number;
  /** The node's position on the ring: the hash of its id. */
  readonly position: number;
  /** The node's contribution to the membership checksum: the hash of its id and incarnation. */
  readonly checksum: number;
}

/** All nodes in the membership view, including this node, sorted by position on the hash ring. */
export type Ring = readonly RingEntry[];

/** Computes a 32-bit hash: FNV-1a followed by the MurmurHash3 finaliser. */
const hashString = (text: string): number => {
  let hash = 0x811c9dc5;
  for (let k = 0; k < text.length; k += 1) {
    hash = Math.imul(hash ^ text.charCodeAt(k), 0x01000193);
  }
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return (hash ^ (hash >>> 16)) >>> 0;
};

/** Caches ring entries by node id, because hashing two strings on every heartbeat would be slow. */
const entryCache = new Map<string, RingEntry>();
const ENTRY_CACHE_MAX = 4096;

export const entryOf = (id: string, incarnation: number): RingEntry => {
  const cached = entryCache.get(id);
  if (cached?.incarnation === incarnation) return cached;
  const checksum = hashString(`${id} ${incarnation}`);
  const entry = Object.freeze({
    id,
    incarnation,
    position: cached?.position ?? hashString(id),
    checksum,
  });
  if (entryCache.size >= ENTRY_CACHE_MAX) entryCache.clear();
  entryCache.set(id, entry);
  return entry;
};

const positionOf = (id: string): number => entryCache.get(id)?.position ?? hashString(id);

/**
 * Binary search: returns the index of `id` in the ring, or the index at which it would be inserted.
 */
const lowerBound = (ring: Ring, id: string, position: number): number => {
  let [low, high] = [0, ring.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    const entry = ring[middle] as RingEntry;
    const isBefore = entry.position < position || (entry.position === position && entry.id < id);
    if (isBefore) low = middle + 1;
    else high = middle;
  }
  return low;
};

const indexOf = (ring: Ring, id: string): number => {
  const index = lowerBound(ring, id, positionOf(id));
  return ring[index]?.id === id ? index : -1;
};

/**
 * Returns the hash ring entry of node `id`, or undefined if the node is not in the membership view.
 */
export const findEntry = (ring: Ring, id: string): RingEntry | undefined => ring[indexOf(ring, id)];

/**
 * Returns a copy of the ring with the entry added, replacing any other incarnation of the same
 * node.
 */
export const withEntry = (ring: Ring, entry: RingEntry): Ring => {
  const index = lowerBound(ring, entry.id, entry.position);
  const next = [...ring];
  next.splice(index, ring[index]?.id === entry.id ? 1 : 0, entry);
  return next;
};

export const withoutEntry = (ring: Ring, id: string): Ring => {
  const index = indexOf(ring, id);
  return index < 0 ? ring : ring.toSpliced(index, 1);
};

/** Returns the nodes at the given ring distances from `id`, without duplicates. */
const neighboursAt = (ring: Ring, id: string, distances: readonly number[]): string[] => {
  const index = indexOf(ring, id);
  const { length } = ring;
  if (index < 0) return [];
  return distances
    .slice(0, length - 1)
    .map((distance) => (ring[(index + distance + length) % length] as RingEntry).id);
};

const SUCCESSOR_DISTANCES = Array.from({ length: MONITORS }, (_, k) => k + 1);
const PREDECESSOR_DISTANCES = SUCCESSOR_DISTANCES.map((distance) => -distance);

/** Returns the nodes that monitor node `id` in a large cluster. */
export const monitorsOf = (ring: Ring, id: string): string[] =>
  neighboursAt(ring, id, SUCCESSOR_DISTANCES);

/** Returns the nodes that node `id` monitors in a large cluster. */
export const monitoredBy = (ring: Ring, id: string): string[] =>
  neighboursAt(ring, id, PREDECESSOR_DISTANCES);

/**
 * Computes an order-independent checksum of a set of ring entries. Different sets almost always
 * have different checksums.
 */
export const computeChecksum = (entries: Iterable<Pick<RingEntry, 'checksum'>>): number => {
  let sum = 0;
  for (const { checksum } of entries) sum = (sum + checksum) >>> 0;
  return sum;
};

/**
 * Returns the index of the hash bucket that contains node `id`. Nodes compare their member lists
 * one bucket at a time.
 */
export const partOf = (id: string): number => Math.floor((positionOf(id) / 2 ** 32) * VIEW_PARTS);

/** Computes the checksum of each hash bucket of a membership view. */
export const computePartChecksums = (entries: Iterable<RingEntry>): number[] => {
  const checksums = new Array<number>(VIEW_PARTS).fill(0);
  for (const { id, checksum } of entries) {
    const part = partOf(id);
    checksums[part] = ((checksums[part] as number) + checksum) >>> 0;
  }
  return checksums;
};

/**
 * Returns a fraction in [0, 1) derived from the node id. It serves as deterministic jitter for
 * actions that many nodes would otherwise perform at once.
 */
export const jitterOf = (id: string): number => positionOf(id) / 2 ** 32;
