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
 * In a node, `orders/calls.ts` determines the age of a call over the network, and clears it when it
 * has expired. A machine that runs without it times a call from its commit, and clears it itself.
 */
import type { FactOf } from '../../protocol/cluster/event.ts';
import {
  type Command,
  isNetworkCall,
  type Preemption,
} from '../../protocol/cluster/log-commands.ts';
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

export interface CallTiming {
  /** True if a call over the network waits for `calls.started`. Otherwise it starts at its commit. */
  readonly awaitsCallStart?: boolean;
}

/** Returns the command that an event puts in effect, and the time from which its durations run. */
export const findEffectiveCommand = (
  event: FactOf<'replica.committed' | 'calls.started'>,
  { awaitsCallStart }: CallTiming,
): { readonly command: Command; readonly sinceMs: number } | undefined => {
  const { command, at } = event;
  if (event.type === 'calls.started') return { command, sinceMs: at - event.ageMs };
  return awaitsCallStart && isNetworkCall(command) ? undefined : { command, sinceMs: at };
};

/** Returns the active period of a preemption whose time runs from `receivedMs`. */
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
