/**
 * Determines which peers a node monitors, which peers relay its indirect probes, and which nodes it
 * notifies of a failure. Pure helper functions for `detector.ts`.
 */

import type { Emitted, Only } from '../../../protocol/cluster/event.ts';
import { ALL, type Send } from '../../../protocol/cluster/requests.ts';
import type { Timing } from '../../../protocol/district/timing.ts';
import { lookUp, sortedKeys } from '../../collections/immutable-map.ts';
import {
  findEntry,
  isSmall,
  MONITORS,
  monitoredBy,
  monitorsOf,
  type Ring,
} from './monitor-ring.ts';
import { type MonitoredPeer, nextDeadline } from './suspicion.ts';

/** Maximum number of peers that are asked to probe an unresponsive peer (k in SWIM). */
const INDIRECT_PROBES_MAX = 3;

/** The state that determines which peers a node monitors. */
export interface MonitoringState {
  readonly id: string;
  readonly timing: Timing;
  readonly leader: string | null;
  readonly ring: Ring;
  /** The peers that this node currently monitors. */
  readonly peers: Readonly<Record<string, MonitoredPeer>>;
}

export const CHECK_TIMER_ID = 'detector:look';

/** Requests a timer for the earliest deadline of any peer, but not before `soonestMs`. */
export const scheduleNextCheck = (
  { timing, peers }: Pick<MonitoringState, 'timing' | 'peers'>,
  soonestMs = Number.NEGATIVE_INFINITY,
): Only<Emitted, 'clock.wake'>[] => {
  let firstMs = Number.POSITIVE_INFINITY;
  for (const peer in peers) {
    firstMs = Math.min(firstMs, nextDeadline(timing, peers[peer] as MonitoredPeer));
  }
  if (firstMs === Number.POSITIVE_INFINITY) return [];
  return [{ type: 'clock.wake', id: CHECK_TIMER_ID, atMs: Math.max(soonestMs, firstMs) }];
};

export const buildProbe = (peer: string): Send => ({
  type: 'wire.send',
  to: peer,
  message: { type: 'detector.probe' },
});

/** Returns the peers that this node must monitor, each with its expected heartbeat interval. */
const computeAssignments = ({
  id,
  ring,
  leader,
  timing: { beatMs },
}: MonitoringState): Map<string, number> => {
  if (isSmall(ring)) {
    return new Map(ring.filter((entry) => entry.id !== id).map((entry) => [entry.id, beatMs]));
  }
  const assignments = new Map(monitoredBy(ring, id).map((peer) => [peer, beatMs * MONITORS]));
  if (leader !== null && leader !== id && findEntry(ring, leader)) assignments.set(leader, beatMs);
  return assignments;
};

/**
 * Updates the set of monitored peers after a membership or leader change. Peers that remain
 * monitored keep their heartbeat history.
 */
export const reassignMonitoredPeers = (
  context: MonitoringState,
  now: number,
): { peers: MonitoringState['peers']; outputs: Emitted[] } => {
  const records: [string, MonitoredPeer][] = [];
  const outputs: Emitted[] = [];
  let isChanged = false;
  const addRecord = (peer: string, record: MonitoredPeer) => {
    records.push([peer, record]);
    isChanged ||= lookUp(context.peers, peer) !== record;
  };
  const assignments = computeAssignments(context);
  for (const [peer, expectedIntervalMs] of assignments) {
    const { incarnation = 0 } = findEntry(context.ring, peer) ?? {};
    const existing = lookUp(context.peers, peer);
    if (existing?.incarnation !== incarnation) {
      addRecord(peer, createPeerRecord(now, { incarnation, expectedIntervalMs, purpose: 'duty' }));
      // Probe the new peer to open a connection. A reset of that connection will signal the peer's
      // crash.
      outputs.push(buildProbe(peer));
    } else if (existing.expectedIntervalMs === expectedIntervalMs && existing.purpose === 'duty')
      addRecord(peer, existing);
    else addRecord(peer, { ...existing, expectedIntervalMs, intervalsMs: [], purpose: 'duty' });
  }
  for (const peer of sortedKeys(context.peers)) {
    const existing = context.peers[peer] as MonitoredPeer;
    const isInView = findEntry(context.ring, peer)?.incarnation === existing.incarnation;
    if (existing.purpose === 'doubt' && isInView && !assignments.has(peer))
      addRecord(peer, existing);
  }
  const peers = Object.fromEntries(records);
  const { timing } = context;
  return {
    peers,
    outputs: isChanged ? [...outputs, ...scheduleNextCheck({ timing, peers })] : outputs,
  };
};

export const createPeerRecord = (
  lastAt: number,
  rest: Pick<MonitoredPeer, 'incarnation' | 'expectedIntervalMs' | 'purpose'>,
): MonitoredPeer => ({ ...rest, lastAt, intervalsMs: [], status: 'trusted', probe: 'none' });

/**
 * Chooses the peers that relay an indirect probe to `peer`. Peers known to be alive are preferred.
 */
export const chooseProbeRelays = ({ id, peers, ring }: MonitoringState, peer: string): string[] => {
  const trusted = sortedKeys(peers).filter((name) => peers[name]?.status === 'trusted');
  const others = isSmall(ring) ? [] : monitorsOf(ring, id).filter((name) => !lookUp(peers, name));
  return [...trusted, ...others].filter((name) => name !== peer).slice(0, INDIRECT_PROBES_MAX);
};

/**
 * True if this node has recently received a message from any peer other than `peer`. If not, this
 * node is probably partitioned.
 */
export const isConnected = (
  { peers, timing }: MonitoringState,
  peer: string,
  now: number,
): boolean =>
  sortedKeys(peers).some(
    (name) =>
      name !== peer && now - (peers[name] as MonitoredPeer).lastAt <= timing.heartbeatTimeoutMs / 2,
  );

/** In a large cluster, adds a multicast dead notice to the events if they report a failure. */
export const withDeadNotice = (
  { id, ring }: MonitoringState,
  outputs: readonly Emitted[],
): readonly Emitted[] => {
  const failure = outputs.find((output) => output.type === 'detector.failed');
  if (!failure) return outputs;
  const { peer, reason } = failure;
  const entry = findEntry(ring, peer);
  // Only the peer's assigned monitors on the hash ring multicast its failure. Otherwise every node
  // that monitors the peer for another reason would send the same notification at the same time.
  if (!entry || isSmall(ring) || !monitorsOf(ring, peer).includes(id)) return outputs;
  const { incarnation: peerIncarnation } = entry;
  const message = { type: 'detector.obituary' as const, peer, peerIncarnation, reason };
  return [...outputs, { type: 'wire.send', to: ALL, message }];
};
