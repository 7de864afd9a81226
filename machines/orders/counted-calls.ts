/**
 * The calls over the network that a node counts down, and what the log and its peers tell it about
 * their age. Pure helper functions for `calls.ts`.
 */
import { PRIORITY_CALLS_MAX } from '../../protocol/cluster/calls.ts';
import type { FactOf, InboundMessageOf } from '../../protocol/cluster/event.ts';
import { isNetworkCall, type NetworkCall } from '../../protocol/cluster/log-commands.ts';
import { canonicalJson } from '../../protocol/digest.ts';
import { type Countdown, computeLeftMs } from './countdowns.ts';

export interface CountedCall {
  /** The call, without audit data. */
  readonly command: NetworkCall;
  /** The index of its entry, or of the snapshot in which the node found it. */
  readonly index: number;
  /** Since when the node has been waiting to hear of its age. */
  readonly waitsSince: number;
  /** Null while the node does not know its age. */
  readonly countdown: Countdown | null;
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
  const others = calls.filter(
    (one) => one.command.kind !== call.kind || one.command.id !== call.id,
  );
  if (!isNetworkCall(call)) return others;
  const countdown =
    appendedAtMs === undefined ? null : { endsAt: appendedAtMs + computeLifetimeMs(call) };
  const status = countdown && term === ledTerm ? 'confirmed' : 'unconfirmed';
  const all: CountedCall[] = [
    ...others,
    { command: call, index, waitsSince: at, countdown, status },
  ];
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
  calls.map(({ command, index, countdown, status }) => {
    const isStated = countdown !== null && !(isLeader && status === 'unconfirmed');
    const left = isStated && { leftMs: computeLeftMs(countdown, at) };
    return { kind: kindOf(command), id: command.id, index, ...left };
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
      return [{ ...call, countdown: { endsAt }, status: isFromLeader ? 'confirmed' : status }];
    }
    if (!isFromLeader) return [call];
    // No entry ends a priority call, so the leader's silence about it is the only sign.
    return reported || isPreemption(call) ? [{ ...call, waitsSince: tell.at }] : [];
  });
