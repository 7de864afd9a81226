/**
 * Incarnation numbers. Each start of a node is a new incarnation with a higher number, so that
 * peers can recognise late messages from an earlier run. The store persists the last number. A new
 * number is at least the wall-clock time in milliseconds, so the number usually increases even on a
 * node without a store.
 *
 * If the disk was lost and the clock was set back, the new number is too low. The lamp driver, the
 * peers and the log then reject the node and report the newest incarnation that they have recorded.
 * The node restarts with a higher number than the reported one. The functions here limit how far
 * such reports can raise the number.
 *
 * Rejected alternatives: incrementing the number at each rejection, because a device whose clock
 * starts in 1970 would need years to catch up; relying on NTP to set the clock before the node
 * starts; and random ids, because fencing tokens must be ordered.
 */

/**
 * Limits how far a reported incarnation number may exceed the node's own number. Incarnation
 * numbers are timestamps in milliseconds, and the limit of 2^42 ms (139 years) covers any error of
 * a clock that counts seconds in 32 bits. A device whose clock starts in 1970 can therefore
 * recover, but an attacker cannot exhaust the range by reporting the highest possible number.
 */
export const INCARNATION_STEP_MAX = 2 ** 42;
/**
 * Maximum number of times that a process restarts its node in succession because a newer
 * incarnation was reported. The lamp driver, a peer and the log can each cause one restart. Further
 * reports indicate another node with the same id.
 */
export const INCARNATION_BUMPS_MAX = 3;
/**
 * An incarnation that has been a member for this long has prevailed, and the count of restarts
 * begins again. Otherwise unrelated incidents would add up until the only instance exits.
 */
export const INCARNATION_STABLE_MS = 60_000;

/**
 * Size of the random jitter that is added when a node restarts because a newer incarnation of it
 * was reported. If the node crashes before its peers learn the new number and then receives the
 * same report again, it is very unlikely to reuse the number.
 */
export const INCARNATION_JITTER = 2 ** 20;
/**
 * Range of the random jitter that is added to the next incarnation number if the wall-clock time is
 * lower than the stored number. Without jitter, two nodes that start together from copies of the
 * same disk would choose the same number, and neither would detect the other.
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
 * Computes the next incarnation number, which exceeds both the stored number and any number that
 * has been reported for this node. The result is also at least the wall-clock time, after that time
 * has been capped at `INCARNATION_STEP_MAX`. The cap ensures that the node can still accept a
 * peer's report of this number if the node later loses both its disk and its clock setting.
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
