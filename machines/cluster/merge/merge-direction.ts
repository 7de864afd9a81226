/**
 * Decides which of two clusters of one name yields, if they were bootstrapped or recovered separately.
 * `migration.ts` applies these rules, and so does a state machine that hands over its state first.
 *
 * A node asks to join a cluster whose name ranks higher (`cluster-name.ts`). Within one generation,
 * that cluster then decides in its log, once, which of the two yields: it does so itself if the
 * other is more established. There is one decision for each pair, so two clusters never yield to
 * each other. A node that has had no leader for longer than an election can take may join any
 * cluster, except one of an earlier generation.
 *
 * Rejected alternative: comparing sizes on both sides. Sizes change, so two clusters could yield to
 * each other.
 */

import { compareGenerations, ranksAbove } from '../../../protocol/cluster/cluster-name.ts';
import type { Emitted, FactOf } from '../../../protocol/cluster/event.ts';
import type { Direction } from '../../../protocol/cluster/log-commands.ts';
import type { Timing } from '../../../protocol/cluster/timing.ts';

/** What a node knows of its own cluster, and of the one that it has asked to join. */
export interface Standing {
  readonly timing: Timing;
  readonly group: string;
  readonly leader: string | null;
  /** Local time since which this node has had no leader. */
  readonly leaderlessSinceAt: number;
  /** The cluster to which this node has sent a merge request. */
  readonly targetCluster: string;
  readonly committed: { readonly merges: { readonly directions: readonly Direction[] } };
}

type Sighting = FactOf<'membership.sighted'>;
/** An event or a message from another cluster. */
type Contact = { readonly group: string; readonly at: number };

export const UNBLOCK_TIMER_ID = 'merge:unblock';
/** A merge no longer counts as blocked if no attempt has failed for this many announcements. */
const UNBLOCK_ANNOUNCEMENTS = 4;

export const LEADERLESS =
  'this recovered cluster has no leader: check the network and start its voters; if they are lost, repeat the recovery';

/** Measures how established a cluster is. A state machine may add one, to break a tie. */
export const weighRoster = (members: readonly unknown[]): number => 2 * members.length;

export const computeLeaderTimeoutMs = ({ timing }: Standing) =>
  timing.electionTimeoutMs + timing.heartbeatTimeoutMs;

export const isLeaderless = (node: Standing, now: number) =>
  node.leader === null && now - node.leaderlessSinceAt >= computeLeaderTimeoutMs(node);

/** True if this node may ask to join the other cluster, which is known to have a leader. */
const canMergeInto = (node: Standing, { group: other, at }: Contact) =>
  ranksAbove(other, node.group) ||
  node.committed.merges.directions.some(({ group, yields }) => group === other && yields) ||
  (isLeaderless(node, at) && compareGenerations(other, node.group) >= 0);

export const isOtherLedCluster = (node: Standing, { group, leader }: Sighting) =>
  group !== '' && group !== node.group && leader !== undefined;

/** A node that has no log yet (`lacksWeight`) would understate how established its cluster is. */
export const isMergeTarget = (
  node: Standing,
  sighting: Sighting,
  { lacksWeight }: { readonly lacksWeight: boolean },
): boolean => {
  if (!isOtherLedCluster(node, sighting)) return false;
  const needsWeight =
    compareGenerations(sighting.group, node.group) === 0 && !isLeaderless(node, sighting.at);
  return !(lacksWeight && needsWeight) && canMergeInto(node, sighting);
};

export const isFromTarget = (node: Standing, contact: Contact) =>
  contact.group === node.targetCluster && canMergeInto(node, contact);

/** True if the node that sends this `merge.ask` may move only once the direction is committed. */
export const needsDirection = (request: {
  readonly group: string;
  readonly wanted: string;
  readonly isLeaderless?: boolean;
}): boolean => {
  const { group, wanted } = request;
  return (
    !request.isLeaderless && compareGenerations(wanted, group) === 0 && ranksAbove(wanted, group)
  );
};

export const buildBlockedEvents = ({ timing }: Standing, { group, at }: Contact, reason: string) =>
  [
    { type: 'merge.blocked', group, reason },
    {
      type: 'clock.wake',
      id: UNBLOCK_TIMER_ID,
      atMs: at + UNBLOCK_ANNOUNCEMENTS * timing.announceMs,
    },
  ] as const satisfies Emitted[];
