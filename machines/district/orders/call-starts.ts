/**
 * Converts the start of a preemption from a peer's clock to this node's. Pure helper functions for
 * `counted-calls.ts`.
 *
 * Starts decide among calls of equal rank, so the delay of a message must not swap two of them. A node
 * therefore measures a start from that of a call which both sides know, if there is one.
 */

/** How long a node waits for the age of a call, and the longest round trip that it accepts. */
export const ANSWER_TIMEOUT_MS = 2_000;

/** The start of another call at the same intersection, as far as each side knows it. */
export interface KnownStart {
  readonly fromMs: number | undefined;
  readonly startsInMs: number | undefined;
}

/** Returns the start on this node's clock that a response, received at `at`, gives as `startsInMs`. */
export const convertStart = (
  startsInMs: number,
  known: readonly KnownStart[],
  at: number,
): number => {
  const [fromMs = at + startsInMs] = known.flatMap((one) =>
    one.fromMs !== undefined &&
    one.startsInMs !== undefined &&
    Math.abs(one.fromMs - at - one.startsInMs) <= ANSWER_TIMEOUT_MS
      ? one.fromMs + (startsInMs - one.startsInMs)
      : [],
  );
  // The drift of the clocks must not delay a call that has begun.
  return startsInMs <= 0 ? Math.min(fromMs, at) : fromMs;
};
