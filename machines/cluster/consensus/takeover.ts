/**
 * The leader takes over the state transfer of a node of another cluster. For each part, it appends
 * what is new, and then invites the next part. The receipt comes with the last one, in the same
 * term, so once the receipt is committed, everything is. A merge is idempotent, so an interrupted
 * transfer simply starts again.
 */

import type { InboundMessageOf, Message } from '../../../protocol/cluster/event.ts';
import type { Command } from '../../../protocol/cluster/log-commands.ts';
import {
  buildMergeRecord,
  findUpgradeObstacle,
} from '../../compatibility/merge-without-registers.ts';
import { splitOffer } from '../../compatibility/state-offer.ts';
import { isWellFormed } from '../../district/replicated-state/merged-state.ts';
import { mergesOf } from '../../district/replicated-state/merges.ts';
import { toValues } from '../../district/replicated-state/register-values.ts';
import { buildEntry, type ReceivedPart } from '../../district/state-transfer/part-entry.ts';
import { buildReceipt, hasReceipt } from '../../district/state-transfer/state-transfer.ts';
import { flush, validateProposal } from './replica-leader.ts';
import { type Replica, type Step, tentativeState, withEntry } from './replica-state.ts';

type Offer = InboundMessageOf<'merge.offer'>;
type PartMessage = InboundMessageOf<'merge.part'>;

/** How long the transfer from one node keeps other nodes waiting without making progress. */
const TRANSFER_TIMEOUT_MS = 3_000;
const OBSTACLE_CHARS_MAX = 200;
const DISCARD_REMEDY = 'give up one of the two clusters, as docs/design/merging.md describes';

/** A log with more entries, which is discarded if the takeover has an obstacle. */
interface Draft {
  readonly replica: Replica;
  readonly obstacle?: string | undefined;
}

const append = (replica: Replica, command: Command): Draft => {
  const [obstacle] = validateProposal(replica, command).problems;
  return obstacle === undefined ? { replica: withEntry(replica, command) } : { replica, obstacle };
};

const appendPart = (draft: Draft, part: ReceivedPart): Draft => {
  if (draft.obstacle !== undefined) return draft;
  const { replica } = draft;
  const state = tentativeState(replica);
  const obstacle = toValues(part.records).every(isWellFormed)
    ? findUpgradeObstacle(state, part)
    : 'the state transfer is malformed';
  if (obstacle !== undefined) return { replica, obstacle };
  const entry = buildEntry(state, part);
  return entry ? append(replica, { ...entry, timing: replica.timing }) : draft;
};

const appendReceipt = (draft: Draft, { group, version }: Offer | PartMessage): Draft => {
  if (draft.obstacle !== undefined) return draft;
  const receipts = [buildReceipt(group, version)];
  return append(draft.replica, buildMergeRecord(tentativeState(draft.replica), { receipts }));
};

/** Returns the steps that keep a draft's entries, or that keep none of them and send a refusal. */
const conclude = (
  before: Replica,
  { replica, obstacle }: Draft,
  from: Offer | PartMessage,
): Step => {
  if (obstacle === undefined) return flush(replica);
  const reason = `${obstacle.slice(0, OBSTACLE_CHARS_MAX)}; correct that, or ${DISCARD_REMEDY}`;
  const message = { type: 'merge.refuse' as const, district: from.district, reason };
  return { next: before, emits: [{ type: 'wire.send', to: from.reply, message }] };
};

/** The sender may also have reached a later incarnation of the leader, in another cluster. */
const isUnwanted = (replica: Replica, { store, group, version }: Offer | PartMessage): boolean =>
  store !== replica.store || hasReceipt(mergesOf(tentativeState(replica)), group, version);

/** All nodes of a cluster offer the same content, so one transfer at a time is enough. */
const isNextPart = ({ transfer, term }: Replica, message: PartMessage): boolean => {
  const { from, version, part, isLast, at } = message;
  const isActive = transfer?.term === term && at - transfer.at < TRANSFER_TIMEOUT_MS;
  if (part === 0) return isLast || !isActive;
  return (
    isActive &&
    transfer.from === from &&
    transfer.digest === version.digest &&
    transfer.part + 1 === part
  );
};

export const takeOverPart = (replica: Replica, message: PartMessage): Step => {
  if (isUnwanted(replica, message) || !isNextPart(replica, message))
    return { next: replica, emits: [] };
  const draft = appendPart({ replica }, message);
  if (message.isLast) return conclude(replica, appendReceipt(draft, message), message);
  const { next, emits } = conclude(replica, draft, message);
  if (draft.obstacle !== undefined) return { next, emits };
  const { from, district, store, leader: reply, version, part, at } = message;
  const invitation: Message = { type: 'merge.invite', district, store, reply, part: part + 1 };
  return {
    next: { ...next, transfer: { from, digest: version.digest, part, term: replica.term, at } },
    emits: [...emits, { type: 'wire.send', to: message.reply, message: invitation }],
  };
};

/** Takes over all parts at once. */
export const takeOverState = (replica: Replica, offer: Offer): Step => {
  if (isUnwanted(replica, offer)) return { next: replica, emits: [] };
  const draft = splitOffer(offer).reduce(appendPart, { replica });
  return conclude(replica, appendReceipt(draft, offer), offer);
};
