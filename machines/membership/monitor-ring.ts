/**
 * Assigns monitors in a large view, and computes the checksums used to compare views. Pure helper
 * functions for `detector.ts` and `membership.ts`. All nodes with the same view compute the same
 * assignment, so no coordination is needed.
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

import { PARTS } from '../../protocol/cluster/event.ts';

/** Maximum view size, including this node, at which heartbeats are sent all-to-all. */
export const ALL_TO_ALL_MAX = 16;
/** Number of monitors per node in a view larger than `ALL_TO_ALL_MAX`. */
export const MONITORS = 4;

/** One incarnation of a node in the view. */
export interface RingEntry {
  readonly id: string;
  readonly incarnation: number;
  /** The node's position on the ring: the hash of its id. */
  readonly place: number;
  /** The node's contribution to the view checksum: the hash of its id and incarnation. */
  readonly print: number;
}

/** All nodes in the view, including this node, sorted by ring position. */
export type Ring = readonly RingEntry[];

/** Computes a 32-bit hash: FNV-1a followed by the MurmurHash3 finaliser. */
const hashOf = (text: string): number => {
  let hash = 0x811c9dc5;
  for (let k = 0; k < text.length; k += 1) {
    hash = Math.imul(hash ^ text.charCodeAt(k), 0x01000193);
  }
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return (hash ^ (hash >>> 16)) >>> 0;
};

/** Caches ring entries by node id, because hashing two strings on every heartbeat would be slow. */
const lives = new Map<string, RingEntry>();
const LIVES_MAX = 4096;

export const entryOf = (id: string, incarnation: number): RingEntry => {
  const known = lives.get(id);
  if (known?.incarnation === incarnation) return known;
  const print = hashOf(`${id} ${incarnation}`);
  const life = Object.freeze({ id, incarnation, place: known?.place ?? hashOf(id), print });
  if (lives.size >= LIVES_MAX) lives.clear();
  lives.set(id, life);
  return life;
};

const placeFor = (id: string): number => lives.get(id)?.place ?? hashOf(id);

/**
 * Binary search: returns the index of `id` in the ring, or the index at which it would be inserted.
 */
const indexFor = (ring: Ring, id: string, place: number): number => {
  let [low, high] = [0, ring.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    const life = ring[middle] as RingEntry;
    const isBefore = life.place < place || (life.place === place && life.id < id);
    if (isBefore) low = middle + 1;
    else high = middle;
  }
  return low;
};

const indexOf = (ring: Ring, id: string): number => {
  const index = indexFor(ring, id, placeFor(id));
  return ring[index]?.id === id ? index : -1;
};

/** Returns the ring entry of `id`, or undefined if the node is not in the view. */
export const entryIn = (ring: Ring, id: string): RingEntry | undefined => ring[indexOf(ring, id)];

/**
 * Returns a copy of the ring with the entry added, replacing any other incarnation of the same
 * node.
 */
export const withEntry = (ring: Ring, life: RingEntry): Ring => {
  const index = indexFor(ring, life.id, life.place);
  const next = [...ring];
  next.splice(index, ring[index]?.id === life.id ? 1 : 0, life);
  return next;
};

export const withoutEntry = (ring: Ring, id: string): Ring => {
  const index = indexOf(ring, id);
  return index < 0 ? ring : ring.toSpliced(index, 1);
};

export const isSmall = (ring: Ring): boolean => ring.length <= ALL_TO_ALL_MAX;

/** Returns the nodes at the given ring distances from `id`, without duplicates. */
const around = (ring: Ring, id: string, distances: readonly number[]): string[] => {
  const index = indexOf(ring, id);
  const { length } = ring;
  if (index < 0) return [];
  return distances
    .slice(0, length - 1)
    .map((distance) => (ring[(index + distance + length) % length] as RingEntry).id);
};

const AFTER = Array.from({ length: MONITORS }, (_, k) => k + 1);
const BEFORE = AFTER.map((distance) => -distance);

/**
 * Caches the last `monitorsOf` result for each ring, because a node looks up its own monitors on
 * every heartbeat.
 */
const monitors = new WeakMap<Ring, { readonly id: string; readonly names: readonly string[] }>();

/** Returns the nodes that monitor `id` in a large view. */
export const monitorsOf = (ring: Ring, id: string): readonly string[] => {
  const known = monitors.get(ring);
  if (known?.id === id) return known.names;
  const names = around(ring, id, AFTER);
  monitors.set(ring, { id, names });
  return names;
};

/** Returns the nodes that `id` monitors in a large view. */
export const monitoredBy = (ring: Ring, id: string): string[] => around(ring, id, BEFORE);

/**
 * Computes an order-independent checksum of a set of ring entries. Different sets almost always
 * have different checksums.
 */
export const checksumOf = (lives: Iterable<Pick<RingEntry, 'print'>>): number => {
  let sum = 0;
  for (const { print } of lives) sum = (sum + print) >>> 0;
  return sum;
};

/**
 * Returns the index of the view part (hash bucket) that contains `id`. Views are compared part by
 * part.
 */
export const partOf = (id: string): number => Math.floor((placeFor(id) / 2 ** 32) * PARTS);

/** Computes the checksum of each part of a view. */
export const partChecksums = (lives: Iterable<RingEntry>): number[] => {
  const prints = new Array<number>(PARTS).fill(0);
  for (const { id, print } of lives) {
    const part = partOf(id);
    prints[part] = ((prints[part] as number) + print) >>> 0;
  }
  return prints;
};

/**
 * Returns a fraction in [0, 1) derived from the node id. It serves as deterministic jitter for
 * actions that many nodes would otherwise perform at once.
 */
export const shareOf = (id: string): number => placeFor(id) / 2 ** 32;
