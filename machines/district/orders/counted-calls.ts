/**
 * The calls over the network that a node counts down, and what the log and its peers tell it about
 * their age. Pure helper functions for `calls.ts`.
 */

import { canonicalJson } from '../../../protocol/digest.ts';
import type { FactOf, InboundMessageOf } from '../../../protocol/district/events/event.ts';
import {
  isNetworkCall,
  type NetworkCall,
  PRIORITY_CALLS_MAX,
} from '../../../protocol/district/log/calls.ts';
import { computeCallPeriod, isSameTarget, type Period } from './active-calls.ts';
import { convertStart, type KnownStart } from './call-starts.ts';
import { type Countdown, computeLeftMs } from './countdowns.ts';

/** Far below any delay that matters, and far above rounding errors. */
const ARRIVAL_GAP_MS = 0.001;

export interface CountedCall {
  /** The call, without audit data. */
  readonly command: NetworkCall;
  /** The index of its entry, or of the snapshot in which the node found it. */
  readonly index: number;
  /** Since when the node has been waiting to hear of its age. */
  readonly waitsSince: number;
  /** Null while the node does not know its age. */
  readonly countdown: Countdown | null;
  /** The period that a preemption had before this entry, if the node has seen it. */
  readonly former?: Period;
  /** The start of a preemption, if a peer has reported it. */
  readonly fromMs?: number;
  /** The node serves a call once it is `confirmed`, and has then published it as `started`. */
  readonly status: 'unconfirmed' | 'confirmed' | 'started';
}

type Tell = InboundMessageOf<'calls.tell'>;

export const kindOf = ({ kind }: NetworkCall) =>
  kind === 'preempt.call' ? ('preemption' as const) : ('priority' as const);

/** Returns the time from the append of a call to its expiry. */
export const computeLifetimeMs = (command: NetworkCall): number =>
  ((command.kind === 'preempt.call' ? (command.afterS ?? 0) : 0) + command.forS) * 1000;

export const isPreemption = ({ command }: CountedCall): boolean => command.kind === 'preempt.call';

/** Returns when a call starts and ends, or undefined while its age is unknown. */
export const findPeriod = ({
  command,
  countdown,
  former,
  fromMs,
}: CountedCall): Period | undefined => {
  if (!countdown) return undefined;
  const sinceMs = countdown.endsAt - computeLifetimeMs(command);
  return computeCallPeriod(command, { sinceMs, fromMs }, former);
};

/** Moves the times of a call into the past, after a suspension in which the clock stood still. */
export const ageCall = (
  { countdown, former, fromMs, ...call }: CountedCall,
  byMs: number,
): CountedCall => ({
  ...call,
  countdown: countdown && { ...countdown, endsAt: countdown.endsAt - byMs },
  ...(former && { former: { fromMs: former.fromMs - byMs, untilMs: former.untilMs - byMs } }),
  ...(fromMs !== undefined && { fromMs: fromMs - byMs }),
});

/** Preemptions that were appended in the same instant count as arriving in the order of the log. */
const separateArrival = (
  calls: readonly CountedCall[],
  call: NetworkCall,
  appendedAtMs: number,
): number =>
  Math.max(
    appendedAtMs,
    ...calls.flatMap(({ command, countdown }) =>
      countdown && command.kind === 'preempt.call' && command.intersection === call.intersection
        ? countdown.endsAt - computeLifetimeMs(command) + ARRIVAL_GAP_MS
        : [],
    ),
  );

/**
 * Adds the call that an entry places or renews, and removes those that have ended.
 *
 * @param ledTerm The term that this node leads, if any. It knows the age of its own entries.
 */
export const applyEntry = (
  calls: readonly CountedCall[],
  { command, index, term, appendedAtMs, at, state }: FactOf<'replica.committed'>,
  ledTerm: number | null,
): CountedCall[] => {
  const isInForce = (call: CountedCall) =>
    !isPreemption(call) || !state || state.preemptions?.some(({ id }) => id === call.command.id);
  if (command.kind !== 'preempt.call' && command.kind !== 'priority.call')
    return calls.filter(isInForce);
  const { by: _by, requestId: _requestId, ...call } = command;
  const isSame = (one: CountedCall) => one.command.kind === call.kind && one.command.id === call.id;
  if (!isNetworkCall(call)) return calls.filter((one) => !isSame(one));
  const previous = calls.find(
    (one) => isSame(one) && isPreemption(one) && isSameTarget(one.command, call),
  );
  const former = previous && (findPeriod(previous) ?? previous.former);
  const countdown =
    appendedAtMs === undefined
      ? null
      : { endsAt: separateArrival(calls, call, appendedAtMs) + computeLifetimeMs(call) };
  // A leader that renews a call of unknown age must still ask its peers when that call began.
  const isKnown = countdown && term === ledTerm && previous?.countdown !== null;
  const status = isKnown ? 'confirmed' : 'unconfirmed';
  const counted: CountedCall = {
    command: call,
    index,
    waitsSince: at,
    countdown,
    status,
    ...(former && { former }),
  };
  const all = [...calls.filter((one) => !isSame(one)), counted];
  const excess = all.filter((one) => !isPreemption(one)).slice(0, -PRIORITY_CALLS_MAX);
  return all.filter((one) => isInForce(one) && !excess.includes(one));
};

/**
 * Replaces the preemptions with those of a snapshot. If it skips entries after `commit`, one of them
 * may have renewed a call, so no countdown survives.
 */
export const applySnapshot = (
  calls: readonly CountedCall[],
  { state, index, at }: FactOf<'replica.restored'>,
  commit: number,
): CountedCall[] => {
  const restored = (state.preemptions ?? [])
    .map((call): NetworkCall => ({ kind: 'preempt.call', ...call }))
    .filter(isNetworkCall)
    .map((command): CountedCall => {
      const known = calls.find((one) => canonicalJson(one.command) === canonicalJson(command));
      if (known && index === commit) return known;
      return { command, index, waitsSince: at, countdown: null, status: 'unconfirmed' };
    });
  return [...calls.filter((call) => !isPreemption(call)), ...restored];
};

/** Lists the calls for `calls.tell`. A leader states a time only once it is settled. */
export const describeCalls = (
  calls: readonly CountedCall[],
  { at, isLeader }: { at: number; isLeader: boolean },
): Tell['calls'] =>
  calls.map((call) => {
    const { command, index, countdown, status } = call;
    const isStated = countdown !== null && !(isLeader && status === 'unconfirmed');
    const left = isStated && { leftMs: computeLeftMs(countdown, at) };
    const period = isStated && isPreemption(call) && findPeriod(call);
    const start = period && { startsInMs: period.fromMs - at };
    return { kind: kindOf(command), id: command.id, index, ...left, ...start };
  });

const findReported = ({ calls }: Tell, { command }: CountedCall) =>
  calls.find(({ kind, id }) => kind === kindOf(command) && id === command.id);

/** Lists the starts that the signals of an intersection already follow. */
const listKnownStarts = (
  calls: readonly CountedCall[],
  tell: Tell,
  intersection: string,
): KnownStart[] =>
  calls
    .filter(({ command }) => command.intersection === intersection)
    .map((call) => {
      const { status, former, waitsSince } = call;
      const begun = former && former.fromMs <= waitsSince ? former : undefined;
      const { fromMs } = (status === 'unconfirmed' ? begun : findPeriod(call)) ?? {};
      return { fromMs, startsInMs: findReported(tell, call)?.startsInMs };
    });

/**
 * Adopts the times that a peer has reported. Every countdown starts at or after the append, so the
 * one that ends first is the most accurate.
 *
 * Each side knows a range of indices in which a call was not renewed. Only if the two ranges overlap
 * do both mean the same call.
 */
export const applyReport = (
  calls: readonly CountedCall[],
  tell: Tell,
  { commit, isFromLeader }: { commit: number; isFromLeader: boolean },
): CountedCall[] =>
  calls.flatMap((call): CountedCall[] => {
    const { command, index, countdown, status } = call;
    if (status !== 'unconfirmed' || tell.commit < index) return [call];
    const reported = tell.calls.find(
      (one) => one.kind === kindOf(command) && one.id === command.id && one.index <= commit,
    );
    if (reported?.leftMs !== undefined) {
      const endsAt = Math.min(tell.at + reported.leftMs, countdown?.endsAt ?? Infinity);
      const timed: CountedCall = {
        ...call,
        countdown: { endsAt },
        status: isFromLeader ? 'confirmed' : status,
      };
      if (reported.startsInMs === undefined) return [timed];
      const known = listKnownStarts(calls, tell, command.intersection);
      const fromMs = convertStart(reported.startsInMs, known, tell.at);
      // A follower may have missed the call that an entry renews.
      const ownMs = isFromLeader ? undefined : findPeriod(timed)?.fromMs;
      return [{ ...timed, fromMs: Math.min(fromMs, ownMs ?? fromMs) }];
    }
    if (!isFromLeader) return [call];
    // No entry ends a priority call, so the leader's silence about it is the only sign.
    return reported || isPreemption(call) ? [{ ...call, waitsSince: tell.at }] : [];
  });
