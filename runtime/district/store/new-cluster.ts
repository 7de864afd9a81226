/**
 * Creates a new single-node cluster from one store, after a majority of a district's voters has
 * been lost permanently. The new cluster has the next generation number, so all other clusters
 * merge into it (`protocol/cluster/cluster-name.ts`).
 *
 * The store's entire log is kept, including uncommitted entries, because a single store cannot
 * determine which entries were committed (as with etcd's `--force-new-cluster`). Entries that this
 * store never received are lost, unless another node hands them over when it joins.
 *
 * Rejected alternative: manually removing voters from the old cluster, which two operators could do
 * inconsistently.
 */

import { toStartupPuts } from '../../../machines/cluster/member/stored-state.ts';
import {
  identifyOrder,
  isTimed,
  withSuspended,
} from '../../../machines/district/commands/overrides.ts';
import type { Stored } from '../../../machines/district/input/stored-state.ts';
import { findOrdersAhead } from '../../../machines/district/merge/carried.ts';
import { recoverState } from '../../../machines/district/merge/transfer/recovered-state.ts';
import { apply } from '../../../machines/district/replicated-state/apply-command.ts';
import { replayLog } from '../../../machines/district/replicated-state/log-replay.ts';
import { createClusterName, parseClusterRank } from '../../../protocol/cluster/cluster-name.ts';
import type { Voter } from '../../../protocol/cluster/log-commands.ts';
import type { State } from '../../../protocol/district/log/log-commands.ts';
import { orderedLamps } from '../../../protocol/district/log/operator-orders.ts';
import type { Snapshot } from '../../../protocol/district/log/stored-log.ts';

/** A summary of a store's contents for the operator. */
export interface StoreSummary {
  /** The cluster's name, or an empty string if the store belongs to no cluster. */
  readonly group: string;
  readonly generation: number;
  /**
   * The term and index of the last log entry, and the index of the last snapshot, which is known to
   * be committed.
   */
  readonly lastTerm: number;
  readonly lastIndex: number;
  readonly snapshotIndex: number;
  readonly voters: readonly Voter[];
  readonly members: readonly string[];
  readonly plan: string | null;
}

export const summariseStore = (stored: Stored): StoreSummary => {
  const { index, term, state } = replayLog(stored.log, stored.group?.voters);
  const group = stored.group?.group ?? '';
  return {
    group,
    generation: parseClusterRank(group).generation,
    lastTerm: term,
    lastIndex: index,
    snapshotIndex: stored.log.base?.index ?? 0,
    voters: state.voters,
    members: state.members.map(({ node }) => node),
    plan: state.plan?.id ?? null,
  };
};

/** Gives the flash and dark overrides again that the cabinet follows ahead of its log. */
const withOrdersAhead = (state: State, stored: Stored): State => {
  const known = (state.orders ?? []).flatMap(withSuspended).map(identifyOrder);
  return (findOrdersAhead(stored)?.orders ?? [])
    .flatMap((order) => withSuspended(order).toReversed())
    .filter((order) => orderedLamps([order]) && !known.includes(identifyOrder(order)))
    .reduce((before, { suspended: _, ready: __, ...order }) => {
      const suspends = isTimed(order) && { suspends: true };
      return apply(before, { kind: 'order.give', ...order, ...suspends, allowsAbsent: true });
    }, state);
};

/**
 * Builds the contents of a recovered store. They describe a cluster with the next generation number
 * and this node as its only voter. If `isByFile` is true, the committed cluster configuration is
 * discarded and the district file is used instead.
 */
export const buildRecoveredStore = (stored: Stored, self: Voter, isByFile = false) => {
  const { index, term, state } = replayLog(stored.log, stored.group?.voters);
  // If this node accepted a cluster bootstrap proposal, treat it as a member of that cluster,
  // because the bootstrap may have completed on other nodes.
  const previousCluster = stored.group?.group ?? stored.ballot?.accepted?.genesis ?? '';
  const generation = parseClusterRank(previousCluster).generation + 1;
  const group = createClusterName({ generation, founders: 1, ...self, round: index });
  const recovered = recoverState({ group: previousCluster, index, term, state }, group);
  const { contract, ...rest } = withOrdersAhead(recovered, stored);
  const retained: State = { ...rest, ...(contract && !isByFile && { contract }), voters: [self] };
  const base: Snapshot = { index, term, state: retained };
  const puts: { key: string; value: unknown }[] = [
    { key: 'group', value: { group, voters: [self] } },
    { key: 'vote', value: { term: Math.max(term, stored.vote.term), votedFor: null } },
    { key: 'base', value: base },
    // The operator declares this store to be the district, so its node waits for no other. That does
    // not bring back a lost order.
    ...toStartupPuts({ isSupplied: true, ...(stored.loss && { loss: stored.loss }) }),
    // Without their countdowns, timed overrides would start again, even those that have expired.
    ...(stored.orders ? [{ key: 'orders', value: stored.orders }] : []),
    ...(stored.followed ? [{ key: 'followed', value: stored.followed }] : []),
    ...(retained.contract
      ? [{ key: 'contract', value: { group, contract: retained.contract } }]
      : []),
  ];
  return { group, puts };
};
