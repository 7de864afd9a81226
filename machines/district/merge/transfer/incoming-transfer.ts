/**
 * The leader receives the state transfer of a node of another cluster. For each part, it appends
 * what is new, and then invites the next part. The receipt comes with the last one, in the same
 * term, so once the receipt is committed, everything is. A merge is idempotent, so an interrupted
 * transfer simply starts again.
 */

import type { Emitted as ClusterEmitted } from '../../../../protocol/cluster/event.ts';
import type { Timing } from '../../../../protocol/cluster/timing.ts';
import type { Emitted, InboundMessageOf } from '../../../../protocol/district/events/event.ts';
import type { Message } from '../../../../protocol/district/events/messages.ts';
import type { Command, State } from '../../../../protocol/district/log/log-commands.ts';
import { flush, validateProposal } from '../../../cluster/consensus/replica-leader.ts';
import { type Step, tentativeState, withEntry } from '../../../cluster/consensus/replica-state.ts';
import { mergesOf } from '../../commands/merge-records.ts';
import { toValues } from '../../registers/register-values.ts';
import { districtStateMachine, type Replica } from '../../state-machine.ts';
import { isWellFormed } from '../outcome/merged-state.ts';
import { findInheritanceObstacle, findOutdatedMember } from './outdated-members.ts';
import { buildEntry, type ReceivedPart } from './part-entry.ts';
import { buildReceipt, hasReceipt } from './state-transfer.ts';

/** How long the transfer from one node keeps other nodes waiting without making progress. */
const TRANSFER_TIMEOUT_MS = 3_000;
const OBSTACLE_CHARS_MAX = 200;
const DISCARD_REMEDY = 'give up one of the two clusters, as docs/design/merging.md describes';

type Transfer = InboundMessageOf<'merge.part'>;

const isTransferred = (state: State, { group, version }: Transfer): boolean =>
  hasReceipt(mergesOf(state), group, version);

/** Returns why a part cannot be merged into `state`, if that is so. */
export const findTransferObstacle = (state: State, part: ReceivedPart): string | undefined => {
  const values = toValues(part.records);
  if (!values.every(isWellFormed)) return 'the state transfer is malformed';
  const inherited = part.isInherited ? values : [];
  return findOutdatedMember(state) ?? findInheritanceObstacle(state, inherited, part.group);
};

/** Returns the entry for what is new in a part, and after the last part the receipt. */
const listTransferCommands = (state: State, part: Transfer, timing: Timing): Command[] => {
  const entry = buildEntry(state, part);
  const receipts = [buildReceipt(part.group, part.version)];
  return [
    ...(entry ? [{ ...entry, timing }] : []),
    ...(part.isLast ? [{ kind: 'merge.record' as const, receipts }] : []),
  ];
};

/** A log with more entries, which is discarded if the transfer has an obstacle. */
interface Draft {
  readonly replica: Replica;
  readonly obstacle?: string | undefined;
}

const appendCommand = (draft: Draft, command: Command): Draft => {
  if (draft.obstacle !== undefined) return draft;
  const { replica } = draft;
  const [obstacle] = validateProposal(districtStateMachine, replica, command).problems;
  return obstacle === undefined
    ? { replica: withEntry(districtStateMachine, replica, command) }
    : { replica, obstacle };
};

const appendTransfer = (replica: Replica, message: Transfer): Draft => {
  const state = tentativeState(districtStateMachine, replica);
  const obstacle = findTransferObstacle(state, message);
  if (obstacle !== undefined) return { replica, obstacle };
  return listTransferCommands(state, message, replica.timing).reduce(appendCommand, { replica });
};

/** Returns the steps that keep a draft's entries, or that keep none of them and send a refusal. */
const conclude = (before: Replica, { replica, obstacle }: Draft, from: Transfer): Step => {
  if (obstacle === undefined) return flush(replica);
  const reason = `${obstacle.slice(0, OBSTACLE_CHARS_MAX)}; correct that, or ${DISCARD_REMEDY}`;
  const message = { type: 'merge.refuse' as const, district: from.district, reason };
  return { next: before, emits: [{ type: 'wire.send', to: from.reply, message }] };
};

/** The sender may also have reached a later incarnation of the leader, in another cluster. */
const isUnwanted = (replica: Replica, message: Transfer): boolean =>
  message.store !== replica.store ||
  isTransferred(tentativeState(districtStateMachine, replica), message);

/** All nodes of a cluster offer the same content, so one transfer at a time is enough. */
const isNextPart = ({ transfer, term }: Replica, message: Transfer): boolean => {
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

export const receivePart = (
  replica: Replica,
  message: Transfer,
): Step<Emitted | ClusterEmitted> => {
  if (isUnwanted(replica, message) || !isNextPart(replica, message))
    return { next: replica, emits: [] };
  const draft = appendTransfer(replica, message);
  const { next, emits } = conclude(replica, draft, message);
  if (message.isLast || draft.obstacle !== undefined) return { next, emits };
  const { from, district, store, leader: reply, version, part, at } = message;
  const invitation: Message = { type: 'merge.invite', district, store, reply, part: part + 1 };
  const progress: Pick<Replica, 'transfer'> = {
    transfer: { from, digest: version.digest, part, term: replica.term, at },
  };
  return {
    next: { ...next, ...progress },
    emits: [...emits, { type: 'wire.send', to: message.reply, message: invitation }],
  };
};
