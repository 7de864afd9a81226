/**
 * Determines when calls for green are active and in which order they are served. Used both for
 * intersections with a single node (`signal-control/`) and for shared intersections
 * (`shared-intersection/`).
 *
 * Each call has a rank (`preemptRanks` of its signal group). A lower rank interrupts a higher one,
 * and the interrupted call resumes if it is still active. Equal ranks are served in order of
 * arrival. A delayed call (`afterS`) arrives when its delay ends, so it never interrupts its own
 * rank.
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
import type { Intersection } from '../../protocol/district/district.ts';

const DEFAULT_RANKS = { local: 10, remote: 20 } as const;
/** Rank of calls that are not preemptions. Every rank in a district file takes precedence. */
export const LOWEST_RANK = 100;

/** A call for green with its active period. Timestamps are in milliseconds on the node's clock. */
export interface TimedCall {
  readonly id: string;
  readonly group: string;
  readonly rank: number;
  /** Start of the call, which determines its position among calls of the same rank. */
  readonly fromMs: number;
  /** End of the call, or null if the call is active until it is cancelled. */
  readonly untilMs: number | null;
}

/** Returns the active period of a preemption that was received at `receivedMs`. */
export const preemptionPeriod = ({ afterS = 0, forS }: Preemption, receivedMs: number) => {
  const fromMs = receivedMs + afterS * 1000;
  return { fromMs, untilMs: fromMs + forS * 1000 };
};

/** Returns the rank of a preemption from a cabinet input (`isLocal`) or from the network. */
export const preemptionRankOf = (
  { groups }: Pick<Intersection, 'groups'>,
  { group, isLocal }: Pick<Preemption, 'group' | 'isLocal'>,
): number => {
  const source = isLocal ? 'local' : 'remote';
  return groups.find(({ id }) => id === group)?.preemptRanks?.[source] ?? DEFAULT_RANKS[source];
};

export const isCallActive = ({ fromMs, untilMs }: TimedCall, at: number): boolean =>
  fromMs <= at && (untilMs === null || at < untilMs);

/** Returns the active call to serve: by rank, then by start time, then by position in `calls`. */
export const firstActiveCall = <C extends TimedCall>(
  calls: readonly C[],
  at: number,
): C | undefined =>
  calls
    .filter((call) => isCallActive(call, at))
    .sort((a, b) => a.rank - b.rank || a.fromMs - b.fromMs)[0];

/** Returns the calls that have expired by `at`. */
export const findExpiredCalls = <C extends TimedCall>(calls: readonly C[], at: number): C[] =>
  calls.filter(({ untilMs }) => untilMs !== null && untilMs <= at);

/** Returns the next time at which a call starts or expires. */
export const nextBoundaryMs = (calls: readonly TimedCall[], at: number): number | undefined => {
  const instants = calls.flatMap(({ fromMs, untilMs }) => [fromMs, untilMs ?? fromMs]);
  const upcoming = instants.filter((instant) => instant > at);
  return upcoming.length > 0 ? Math.min(...upcoming) : undefined;
};
