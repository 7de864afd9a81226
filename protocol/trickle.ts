/**
 * The timer of the Trickle algorithm (RFC 6206, section 4.2): a message is repeated quickly after a
 * change or a difference, and ever more rarely while the peers agree.
 *
 * Time is counted in *rounds* of the caller's own periodic timer, and Imin is one round. The
 * redundancy constant k is 1. The transmission time t is the end of the interval instead of a random
 * point in its second half, because no timer here competes with more than one other.
 */

export interface TrickleTimer {
  /** The interval I lasts 2^`doublings` rounds. */
  readonly doublings: number;
  /** The rounds that have passed in this interval. */
  readonly rounds: number;
  /** True if a consistent message has arrived in this interval (c ≥ k). */
  readonly isSuppressed: boolean;
}

/** The timer at the start, and after an inconsistent message or a local change (rules 1 and 6). */
export const TRICKLE_START: TrickleTimer = { doublings: 0, rounds: 0, isSuppressed: false };

/** Records a consistent message, which suppresses the transmission of this interval (rule 3). */
export const suppressTrickle = (timer: TrickleTimer): TrickleTimer => ({
  ...timer,
  isSuppressed: true,
});

/** Ends a round. At the end of an interval, a transmission may be due, and I doubles (rules 4 and 5). */
export const advanceTrickle = (
  timer: TrickleTimer,
  doublingsMax: number,
): { readonly timer: TrickleTimer; readonly isDue: boolean } => {
  const rounds = timer.rounds + 1;
  if (rounds < 2 ** timer.doublings) return { timer: { ...timer, rounds }, isDue: false };
  const doublings = Math.min(timer.doublings + 1, doublingsMax);
  return { timer: { ...TRICKLE_START, doublings }, isDue: !timer.isSuppressed };
};
