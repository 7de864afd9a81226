/** Decides which commands the leader appends for the state transfer of a node of another cluster. */

import type { Timing } from '../../../../protocol/cluster/timing.ts';
import type { InboundMessageOf } from '../../../../protocol/district/events/event.ts';
import type { Command, State } from '../../../../protocol/district/log/log-commands.ts';
import { mergesOf } from '../../commands/merge-records.ts';
import { toValues } from '../../registers/register-values.ts';
import { isWellFormed } from '../outcome/merged-state.ts';
import { findInheritanceObstacle, findOutdatedMember } from './outdated-members.ts';
import { buildEntry, type ReceivedPart } from './part-entry.ts';
import { buildReceipt, hasReceipt } from './state-transfer.ts';

export type Transfer = InboundMessageOf<'merge.part'>;

export const isTransferred = (state: State, { group, version }: Transfer): boolean =>
  hasReceipt(mergesOf(state), group, version);

/** Returns why a part cannot be merged into `state`, if that is so. */
export const findTransferObstacle = (state: State, part: ReceivedPart): string | undefined => {
  const values = toValues(part.records);
  if (!values.every(isWellFormed)) return 'the state transfer is malformed';
  const inherited = part.isInherited ? values : [];
  return findOutdatedMember(state) ?? findInheritanceObstacle(state, inherited, part.group);
};

/** Returns the entry for what is new in a part, and after the last part the receipt. */
export const listTransferCommands = (state: State, part: Transfer, timing: Timing): Command[] => {
  const entry = buildEntry(state, part);
  const receipts = [buildReceipt(part.group, part.version)];
  return [
    ...(entry ? [{ ...entry, timing }] : []),
    ...(part.isLast ? [{ kind: 'merge.record' as const, receipts }] : []),
  ];
};
