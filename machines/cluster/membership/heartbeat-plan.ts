/**
 * Decides who sends heartbeats to whom, who monitors whom, and who reports a failure. Nodes with the
 * same view and the same leader compute matching plans, so no coordination is needed.
 *
 * - `mesh`: each node monitors every peer, and reports nothing. This is the plan of up to 16 nodes.
 * - `star`: the leader monitors every follower and reports its failure, and a follower monitors only
 *   the leader. It replaces the mesh where there is no multicast, for as long as there is a leader.
 * - `ring`: each node is monitored by its four successors on the hash ring, which report its failure,
 *   and the leader by all. This is the plan of more than 16 nodes.
 *
 * A heartbeat to all costs one datagram on multicast, but one for each peer with seed peers. A star
 * is limited to small clusters, because the leader's load grows with every follower.
 */
import type { Topology } from '../../../protocol/cluster/membership-messages.ts';
import { ALL_TO_ALL_MAX } from '../../../protocol/cluster/membership-messages.ts';
import type { Timing } from '../../../protocol/cluster/timing.ts';
import { findEntry, MONITORS, monitoredBy, monitorsOf, type Ring } from './monitor-ring.ts';

/** What the plan depends on. */
export interface PlanInput {
  readonly id: string;
  readonly timing: Timing;
  readonly leader: string | null;
  readonly ring: Ring;
  /** True if a broadcast is copied to each peer, as with seed peers. */
  readonly isUnicast?: boolean;
  /** An observer is on its own ring, but on no other node's. */
  readonly isObserver?: boolean;
}

export interface HeartbeatPlan {
  readonly topology: Topology;
  /** The peers that need this node's heartbeats, or null if all do. */
  readonly monitors: readonly string[] | null;
  /** The peers that this node monitors, each with its expected heartbeat interval. */
  readonly monitored: ReadonlyMap<string, number>;
  /** The peers whose failure this node reports to all. */
  readonly reported: readonly string[];
}

export const planHeartbeats = (input: PlanInput): HeartbeatPlan => {
  const { id, ring, leader, isUnicast, isObserver, timing } = input;
  const expect = (peers: readonly string[], intervalMs = timing.beatMs) =>
    peers.map((peer) => [peer, intervalMs] as const);
  const isLeader = leader === id;
  const followed = leader !== null && !isLeader && findEntry(ring, leader) ? [leader] : [];
  if (ring.length - (isObserver ? 1 : 0) > ALL_TO_ALL_MAX) {
    // No node sends ring heartbeats to an observer. Their absence counts only without a leader.
    const neighbours = isObserver && leader !== null ? [] : monitoredBy(ring, id);
    return {
      topology: 'ring',
      monitors: isLeader ? null : monitorsOf(ring, id),
      monitored: new Map([...expect(neighbours, timing.beatMs * MONITORS), ...expect(followed)]),
      reported: neighbours,
    };
  }
  const peers = ring.flatMap((entry) => (entry.id === id ? [] : entry.id));
  const monitored = new Map(expect(peers));
  if (isUnicast && isLeader)
    return { topology: 'star', monitors: null, monitored, reported: peers };
  if (isUnicast && followed.length > 0) {
    const leaderOnly = new Map(expect(followed));
    return { topology: 'star', monitors: followed, monitored: leaderOnly, reported: [] };
  }
  return { topology: 'mesh', monitors: null, monitored, reported: [] };
};
