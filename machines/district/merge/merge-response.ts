/** Decides how the leader of a cluster responds to a node of another cluster that asks to join. */

import { compareGenerations, ranksAbove } from '../../../protocol/cluster/cluster-name.ts';
import { isRetired } from '../../../protocol/cluster/roster.ts';
import type { InboundMessageOf } from '../../../protocol/district/events/event.ts';
import type { Command, CommandRecord, State } from '../../../protocol/district/log/log-commands.ts';
import type { Merges } from '../../../protocol/district/log/merge-record.ts';
import { intersectionsOf } from '../../../protocol/district/log/roster.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import { digestDescription } from '../commands/file-values.ts';
import { stopsSignals } from '../commands/overrides.ts';
import { toRecords, toValues } from '../registers/register-values.ts';
import { findOutdatedMember } from './transfer/outdated-members.ts';
import {
  computeWeight,
  countMembers,
  hasReceipt,
  listCommandValues,
  type Source,
} from './transfer/state-transfer.ts';

type Request = InboundMessageOf<'merge.ask'>;

/** What the leader knows to be committed about merges, and a log position that includes it. */
export interface CommittedMerges {
  readonly merges: Merges;
  readonly held: readonly CommandRecord[];
  readonly index: number;
  readonly term: number;
}

export interface MergeResponse {
  readonly command?: Command;
  /** `confirm` is a welcome that also confirms the state transfer. */
  readonly reply?: 'welcome' | 'confirm' | 'invite' | 'refuse';
  readonly reason?: string;
  /** The commands that have retired the node. */
  readonly retirement?: CommandRecord[];
}

const RETIRED = 'this node was retired: stop it, or start it with an empty data directory';
const NOT_HELD =
  'the other cluster has no intersection for this node: if it is new, start it without --wait-for-district';
const LEADER_WAITS =
  'the leader of the other cluster still waits for its district: if this cluster is the district, ' +
  'check the network, then start its voters or recover it; otherwise start that leader without --wait-for-district';
const SMALLER = 'A smaller cluster has a leader, but this member waits for its stored one';

const findServed = (state: State, node: string) =>
  intersectionsOf(state).find((one) => nodesOf(one).includes(node));

/** True if a node follows a disputed description or a held override, and is not listed there yet. */
const isUnlisted = (from: string, follows: string[], { merges, held }: CommittedMerges): boolean =>
  merges.disputes.some(
    ({ description, nodes }) =>
      follows.includes(digestDescription(description)) && !nodes.includes(from),
  ) ||
  toValues(held)
    .filter((value) => stopsSignals(value) && follows.includes(value.id))
    .some(({ keptBy }) => !keptBy?.includes(from));

/**
 * Decides once for each pair of clusters which one yields. Returns undefined if that is decided,
 * or need not be, and the node that asks may move.
 */
const decideDirection = (
  { group, wanted, weight = 0, version, isLeaderless }: Request,
  own: Source,
  committed: CommittedMerges,
): MergeResponse | undefined => {
  if (isLeaderless || compareGenerations(wanted, group) !== 0 || !ranksAbove(wanted, group))
    return undefined;
  const { state } = own;
  const decided = committed.merges.directions.find((one) => one.group === group);
  if (decided?.yields) return {};
  // No district yields to a waiting node, whose cluster may come from a bench.
  if (decided || version?.lacksFiles) return undefined;
  if (state.merges?.directions.some((one) => one.group === group)) return {};
  const yields = own.lacksFiles === true || weight > computeWeight(own);
  const command: Command = { kind: 'merge.record', direction: { group, yields } };
  return { command, ...(version && !yields && { reply: 'invite' }) };
};

/**
 * True if the member that asks has a stored cluster that is larger, and may still elect a leader. It
 * cannot once it has begun to move here. Its majority must also consist of voters that can return:
 * those that have a store on disk, and are not on this roster.
 */
const keepsItsCluster = (
  { group, weight = 0, storedVoters = [], voterCount = 0 }: Request,
  { state }: Source,
  committed: CommittedMerges,
): boolean => {
  const hasYielded = committed.merges.directions.some((one) => one.group === group && !one.yields);
  const remaining = storedVoters.filter((id) => state.members.every(({ node }) => node !== id));
  return (
    !hasYielded && countMembers(weight) > state.members.length && 2 * remaining.length > voterCount
  );
};

/**
 * The members of an application's cluster hand nothing over, so only the direction is decided. Their
 * roster keeps the ids of past processes, so outdated ones matter only if they suspend the registers,
 * without which no direction can be recorded.
 */
export const decideMemberResponse: typeof decideResponse = (request, own, committed) => {
  if (keepsItsCluster(request, own, committed)) return { reply: 'refuse', reason: SMALLER };
  const undecided = decideDirection(request, own, committed);
  if (!undecided) return { reply: 'welcome' };
  const outdated = !own.state.registers && findOutdatedMember(own.state);
  return outdated ? { reply: 'refuse', reason: outdated } : undecided;
};

/** @param own The state at the end of the leader's log. */
export const decideResponse = (
  request: Request,
  own: Source,
  committed: CommittedMerges,
): MergeResponse => {
  const { from: node, store = '', group, weight, version, follows = [] } = request;
  const { state } = own;
  // An observer hands nothing over, and must not influence the direction.
  if (weight === undefined || !version) return { reply: 'welcome' };
  const outdated = findOutdatedMember(state);
  if (outdated) return { reply: 'refuse', reason: outdated };
  const isStoreRetired = isRetired(state, { node, store });
  if (version.lacksFiles && !isStoreRetired && !findServed(state, node))
    return { reply: 'refuse', reason: NOT_HELD };
  const undecided = decideDirection(request, own, committed);
  if (undecided) return undecided;
  // Taking in another cluster would put this node's file before that cluster.
  if (own.lacksFiles) return { reply: 'refuse', reason: LEADER_WAITS };
  if (!hasReceipt(committed.merges, group, version)) return { reply: 'invite' };
  // With the new store id that a move assigns, a retired node would join again.
  if (isStoreRetired) {
    const values = listCommandValues(own).filter(
      ({ target }) => target[0] === 'node' && target[1] === node && target[2] === store,
    );
    return { reply: 'refuse', reason: RETIRED, retirement: toRecords(values) };
  }
  if (!isUnlisted(node, follows, committed)) return { reply: 'confirm' };
  return { command: { kind: 'merge.record', keeper: { node, follows } } };
};
