/**
 * Determines when calls for green are active and in which order they are served. Used both for
 * intersections with a single node (`signal-control/`) and for shared intersections
 * (`shared-intersection/`).
 *
 * A district preemption is timed on the clock of the node that receives it, so it depends on
 * neither cluster time nor the leader. A node that receives a preemption late, or again after a
 * restart, starts timing from that point.
 *
 * Rejected alternative: timestamps in cluster time. A node that is partitioned or has just started
 * does not know cluster time, and cluster time jumps when no node that knew it remains. The cost of
 * local timing is that a snapshot can restore calls that have already expired on this node. The
 * node then clears those calls again.
 */
import type { Preemption } from '../../protocol/cluster/log-commands.ts';

/** A call for green with its active period. Timestamps are in milliseconds on the node's clock. */
export interface TimedCall {
  readonly id: string;
  readonly group: string;
  readonly fromMs: number;
  /** End of the call, or null if the call is active until it is cancelled. */
  readonly untilMs: number | null;
}

/** Returns the active period of a preemption that was received at `receivedMs`. */
export const preemptionPeriod = ({ afterS = 0, forS }: Preemption, receivedMs: number) => {
  const fromMs = receivedMs + afterS * 1000;
  return { fromMs, untilMs: fromMs + forS * 1000 };
};

/**
 * Sorts calls into service order: cabinet inputs (rail, fire) first, otherwise first come, first
 * served.
 */
export const sortByServiceOrder = <C>(calls: readonly C[], isLocal: (call: C) => boolean): C[] => [
  ...calls.filter(isLocal),
  ...calls.filter((call) => !isLocal(call)),
];

export const isCallActive = ({ fromMs, untilMs }: TimedCall, at: number): boolean =>
  fromMs <= at && (untilMs === null || at < untilMs);

/** Returns the first active call. `calls` must be in service order. */
export const firstActiveCall = <C extends TimedCall>(
  calls: readonly C[],
  at: number,
): C | undefined => calls.find((call) => isCallActive(call, at));

/** Returns the calls that have expired by `at`. */
export const findExpiredCalls = <C extends TimedCall>(calls: readonly C[], at: number): C[] =>
  calls.filter(({ untilMs }) => untilMs !== null && untilMs <= at);

/** Returns the next time at which a call starts or expires. */
export const nextBoundaryMs = (calls: readonly TimedCall[], at: number): number | undefined => {
  const instants = calls.flatMap(({ fromMs, untilMs }) => [fromMs, untilMs ?? fromMs]);
  const upcoming = instants.filter((instant) => instant > at);
  return upcoming.length > 0 ? Math.min(...upcoming) : undefined;
};
