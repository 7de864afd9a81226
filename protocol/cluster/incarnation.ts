/**
 * Incarnation numbers. Each start of a node is a new incarnation with a higher number, so that
 * peers can recognise late messages from an earlier run. The store persists the last number. The
 * wall-clock time in milliseconds is a lower bound, so a node without a store usually gets a higher
 * number too.
 *
 * If the disk was lost and the clock was set back, the number is too low. The lamp driver, the
 * peers and the log then know a newer incarnation and reject this one, and the node restarts above
 * the number that they report. The functions here limit how far such reports can raise the number.
 *
 * Rejected alternatives: incrementing the number at each rejection, because a board whose clock
 * starts in 1970 would need years; relying on NTP to set the clock before the node starts; and
 * random ids, because fencing requires an order.
 */

/**
 * Maximum amount by which an incarnation number (a timestamp in milliseconds) reported by another
 * party may exceed the node's own. No clock that counts seconds in 32 bits can be wrong by more
 * than this limit (2^42 ms is 139 years). A device whose clock starts in 1970 can therefore
 * recover, but an attacker cannot exhaust the range by reporting the highest possible number.
 */
export const INCARNATION_STEP_MAX = 2 ** 42;
/**
 * Maximum number of times that a process restarts its node because a newer incarnation was
 * reported. The lamp driver, a peer and the log can each cause one restart. Further reports
 * indicate another node with the same id.
 */
export const INCARNATION_BUMPS_MAX = 3;

/**
 * Size of the random jitter that is added when a node restarts because a newer incarnation of it
 * was reported. If the node crashes before its peers learn the new number and then receives the
 * same report again, it is very unlikely to reuse the number.
 */
export const INCARNATION_JITTER = 2 ** 20;
/**
 * Size of the range from which the next incarnation is sampled if the clock is behind the stored
 * incarnation. Without this jitter, a node and a clone of its disk that start together would choose
 * the same number, and neither would detect the other.
 */
const CLONE_JITTER = 2 ** 10;

/** Inputs for computing the next incarnation. */
export interface IncarnationInputs {
  /** The last incarnation in the store. */
  readonly stored?: number | undefined;
  /** The host's wall-clock time, in milliseconds since the Unix epoch. */
  readonly wallMs: number;
  /**
   * An incarnation number reported by a peer, the lamp driver or the log, which the next
   * incarnation must exceed.
   */
  readonly known?: number | undefined;
  /** A random number in the range [0, 1). */
  readonly draw: number;
}

/**
 * Computes the next incarnation number. It exceeds both the stored number and any number that other
 * parties have reported for this node. The wall-clock time is a lower bound, capped at
 * `INCARNATION_STEP_MAX`. Because of the cap, a node that later loses both its disk and its clock
 * setting still accepts this number when a peer reports it.
 */
export const nextIncarnation = ({
  stored = -1,
  wallMs,
  known,
  draw,
}: IncarnationInputs): number => {
  const fromClock = Math.min(INCARNATION_STEP_MAX, Math.max(0, Math.floor(wallMs)));
  const aboveReported = known === undefined ? 0 : known + 1 + Math.floor(draw * INCARNATION_JITTER);
  const aboveStored = fromClock > stored ? fromClock : stored + 1 + Math.floor(draw * CLONE_JITTER);
  return Math.max(aboveStored, aboveReported);
};

/** Identifies the last lamp sequence that a lamp driver accepted from a node. */
export interface LastSequence {
  readonly incarnation: number;
  readonly counter: number;
}

/**
 * Returns true if lamp sequence `a` is newer than lamp sequence `b`. Both must come from the same
 * node.
 */
export const isNewerSequence = (a: LastSequence, b: LastSequence): boolean =>
  a.incarnation > b.incarnation || (a.incarnation === b.incarnation && a.counter > b.counter);
