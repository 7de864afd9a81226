/**
 * What `calls.ts` needs to know about uncommitted entries: when a call entered the log, because it may
 * be committed much later, and whether it has been renewed. Pure helper functions for `replica.ts`.
 */

import type { InboundMessageOf } from '../../../protocol/district/events/event.ts';
import { isNetworkCall } from '../../../protocol/district/log/calls.ts';
import type { Command, Entry } from '../../../protocol/district/log/log-commands.ts';
import type { LogPosition } from '../replicated-state/log-replay.ts';

/** The entries after index `offset`. */
interface Log {
  readonly offset: number;
  readonly entries: readonly Entry[];
}

const entryAt = ({ offset, entries }: Log, index: number) => entries[index - offset - 1];

export interface TimedLog {
  readonly log: Log;
  /** When this node appended each uncommitted call, on its own clock. */
  readonly appendTimes?: readonly (LogPosition & { readonly at: number })[];
}

/** Records the time of the entry that the leader has appended for a proposal, if any. */
export const recordProposalTime = <R extends TimedLog>(before: R, next: R, at: number): R => {
  const index = before.log.offset + before.log.entries.length + 1;
  const entry = entryAt(next.log, index);
  if (!entry || !isNetworkCall(entry.command)) return next;
  return { ...next, appendTimes: [...(next.appendTimes ?? []), { index, term: entry.term, at }] };
};

/**
 * Records the time of the entries that a follower has received while they were new. An entry that is
 * already committed, or stems from an earlier term, may have any age.
 */
export const recordReceiptTimes = <R extends TimedLog>(
  before: R,
  next: R,
  { entries, prevIndex, commit, term, at }: InboundMessageOf<'replica.prepare'>,
): R => {
  const received = entries.flatMap((entry, k) => {
    const index = prevIndex + 1 + k;
    if (!isNetworkCall(entry.command) || entry.term !== term || index <= commit) return [];
    const isAppended =
      entryAt(before.log, index)?.term !== term && entryAt(next.log, index)?.term === term;
    return isAppended ? [{ index, term, at }] : [];
  });
  if (received.length === 0) return next;
  return { ...next, appendTimes: [...(next.appendTimes ?? []), ...received] };
};

/** Returns the field of `replica.committed` that says when a call was appended, if that is known. */
export const findAppendTime = ({ appendTimes }: TimedLog, { index, term }: LogPosition) => {
  const appended = appendTimes?.find((one) => one.index === index && one.term === term);
  return appended && { appendedAtMs: appended.at };
};

export const dropAppendTimes = <R extends TimedLog>(replica: R, commit: number): R => {
  const appendTimes = replica.appendTimes?.filter(({ index }) => index > commit);
  return appendTimes ? { ...replica, appendTimes } : replica;
};

/** Refuses to clear an expired call that has been renewed since, even by an uncommitted entry. */
export const findRenewal = (log: Log, command: Command): string[] => {
  if (command.kind !== 'preempt.clear' || command.unlessRenewedAfter === undefined) return [];
  const { id, unlessRenewedAfter: index } = command;
  if (index < log.offset) return [`preemption ${id} may have been renewed`];
  const isRenewed = log.entries
    .slice(index - log.offset)
    .some(({ command: later }) => later.kind === 'preempt.call' && later.id === id);
  return isRenewed ? [`preemption ${id} has been renewed`] : [];
};
