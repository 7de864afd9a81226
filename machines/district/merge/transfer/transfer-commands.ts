/** Decides which commands the leader appends for the state transfer of a node of another cluster. */
import type { InboundMessageOf } from '../../../../protocol/cluster/event.ts';
import type { Command, State } from '../../../../protocol/cluster/log-commands.ts';
import type { Timing } from '../../../../protocol/district/timing.ts';
import { mergesOf } from '../../commands/merge-records.ts';
import { toValues } from '../../registers/register-values.ts';
import { isWellFormed } from '../outcome/merged-state.ts';
import { buildMergeRecord, findUpgradeObstacle } from './merge-without-registers.ts';
import { buildEntry, type ReceivedPart } from './part-entry.ts';
import { splitOffer } from './state-offer.ts';
import { buildReceipt, hasReceipt } from './state-transfer.ts';

export type Transfer = InboundMessageOf<'merge.offer' | 'merge.part'>;

/** Given the state so far, returns the next command if one is needed, or why the transfer fails. */
export type TransferStep = (state: State) => {
  readonly command?: Command | undefined;
  readonly obstacle?: string;
};

export const isTransferred = (state: State, { group, version }: Transfer): boolean =>
  hasReceipt(mergesOf(state), group, version);

/** Returns one step for each part of a message, and one for the receipt after the last part. */
export const listTransferSteps = (message: Transfer, timing: Timing): TransferStep[] => {
  const addPart =
    (part: ReceivedPart): TransferStep =>
    (state) => {
      const obstacle = toValues(part.records).every(isWellFormed)
        ? findUpgradeObstacle(state, part)
        : 'the state transfer is malformed';
      if (obstacle !== undefined) return { obstacle };
      const entry = buildEntry(state, part);
      return { command: entry && { ...entry, timing } };
    };
  const addReceipt: TransferStep = (state) => ({
    command: buildMergeRecord(state, { receipts: [buildReceipt(message.group, message.version)] }),
  });
  if (message.type === 'merge.offer') return [...splitOffer(message).map(addPart), addReceipt];
  return message.isLast ? [addPart(message), addReceipt] : [addPart(message)];
};
