/** Decides how the leader of a cluster responds to a node of another cluster that asks to join. */

import { isRetired } from '../../../protocol/cluster/roster.ts';
import type { InboundMessageOf } from '../../../protocol/district/events/event.ts';
import type { Command, CommandRecord, State } from '../../../protocol/district/log/log-commands.ts';
import type { Merges } from '../../../protocol/district/log/merge-record.ts';
import { intersectionsOf } from '../../../protocol/district/log/roster.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import { needsDirection } from '../../cluster/merge/merge-direction.ts';
import { digestDescription } from '../commands/file-values.ts';
import { stopsSignals } from '../commands/overrides.ts';
import { toRecords, toValues } from '../registers/register-values.ts';
import { findOutdatedMember } from './transfer/outdated-members.ts';
import {
  computeWeight,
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
  request: Request,
  own: Source,
  committed: CommittedMerges,
): MergeResponse | undefined => {
  if (!needsDirection(request)) return undefined;
  const { group, weight = 0, version } = request;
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
