/** Derives the state with which a cluster starts that `greenwave recover` creates from one store. */

import { omit } from '../../../../protocol/collections.ts';
import type { State } from '../../../../protocol/district/log/log-commands.ts';
import { applyMergeRecord } from '../../commands/merge-records.ts';
import { buildReceipt, type Source, versionOf } from './state-transfer.ts';

/** @param group The name of the new cluster. */
export const recoverState = (source: Source, group: string): State => {
  // The old cluster's right-of-way leases are discarded, and the new one grants none until they
  // have expired.
  const { registers, ...rest } = omit(source.state, ['timescales', 'entered', 'rights']);
  // Commands of the new cluster are concurrent with those that the old one may still commit.
  const state = { ...rest, ...(registers && { registers: { ...registers, cluster: group } }) };
  // With the receipt, a node whose log is no longer than this one has nothing to hand over.
  const receipts = source.group === '' ? [] : [buildReceipt(source.group, versionOf(source))];
  return applyMergeRecord(state, { receipts });
};
