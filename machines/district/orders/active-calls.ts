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
 * A *renewal* repeats a call before its end. It sets the end anew, and the call starts at the earlier
 * of its two start times. A call that has begun therefore keeps its place, and is never interrupted.
 *
 * In a node, `orders/calls.ts` determines the age of a call over the network, and clears it when it
 * has expired. A machine that runs without it times a call from its commit, and clears it itself.
 */

import type { Intersection } from '../../../protocol/district/district.ts';
import type { FactOf } from '../../../protocol/district/events/event.ts';
import { isNetworkCall } from '../../../protocol/district/log/calls.ts';
import type { Command, Preemption } from '../../../protocol/district/log/log-commands.ts';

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

export interface EffectiveCommand {
  readonly command: Command;
  /** The time from which the command's durations run. */
  readonly sinceMs: number;
  /** The start of a preemption, if `orders/calls.ts` has determined it. */
  readonly fromMs?: number | undefined;
}

/** Returns the command that an event puts in effect, if any. */
export const findEffectiveCommand = (
  event: FactOf<'replica.committed' | 'calls.started'>,
  { awaitsCallStart }: CallTiming,
): EffectiveCommand | undefined => {
  const { command, at } = event;
  if (event.type === 'calls.started')
    return { command, sinceMs: at - event.ageMs, fromMs: event.fromMs };
  return awaitsCallStart && isNetworkCall(command) ? undefined : { command, sinceMs: at };
};

export interface Period {
  readonly fromMs: number;
  readonly untilMs: number;
}

/** True if two commands with the same id ask for the same green, so that one can renew the other. */
export const isSameTarget = (
  a: Pick<Preemption, 'intersection' | 'group'>,
  b: Pick<Preemption, 'intersection' | 'group'>,
): boolean => a.intersection === b.intersection && a.group === b.group;

/**
 * Returns the active period of a call.
 *
 * @param former The period of the previous call with the same id and target, if there was one.
 */
export const computeCallPeriod = (
  { afterS = 0, forS }: Pick<Preemption, 'afterS' | 'forS'>,
  { sinceMs, fromMs }: Omit<EffectiveCommand, 'command'>,
  former?: Pick<TimedCall, 'fromMs' | 'untilMs'>,
): Period => {
  const ownMs = sinceMs + afterS * 1000;
  const isRenewal = former !== undefined && sinceMs < (former.untilMs ?? Infinity);
  return {
    fromMs: fromMs ?? (isRenewal ? Math.min(former.fromMs, ownMs) : ownMs),
    untilMs: ownMs + forS * 1000,
  };
};

/** Replaces the first item that matches, or else appends. A renewal thus keeps its place in a tie. */
export const replaceOrAppend = <T>(
  items: readonly T[],
  item: T,
  matches: (one: T) => boolean,
): T[] => {
  const index = items.findIndex(matches);
  return index < 0 ? [...items, item] : items.with(index, item);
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
