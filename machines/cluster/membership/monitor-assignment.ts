/**
 * Applies a heartbeat plan (`heartbeat-plan.ts`) to the records of the monitored peers, chooses the
 * relays of indirect probes, and builds dead notices. Pure helper functions for `detector.ts`.
 */

import type { Emitted, Only } from '../../../protocol/cluster/event.ts';
import type { Send } from '../../../protocol/cluster/requests.ts';
import { ALL } from '../../../protocol/cluster/requests.ts';
import { lookUp, sortedKeys } from '../../collections/immutable-map.ts';
import { type HeartbeatPlan, type PlanInput, planHeartbeats } from './heartbeat-plan.ts';
import { findEntry, monitorsOf } from './monitor-ring.ts';
import { type MonitoredPeer, nextDeadline } from './suspicion.ts';

/** Maximum number of peers that are asked to probe an unresponsive peer (k in SWIM). */
const INDIRECT_PROBES_MAX = 3;

/** The current plan, and what it was computed from. */
export interface MonitoringState extends PlanInput, Omit<HeartbeatPlan, 'monitored'> {
  /** The leader before the current one. */
  readonly lostLeader?: string | null;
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

/**
 * Plans the heartbeats anew after a membership or leader change. Peers that remain monitored keep
 * their heartbeat history.
 */
export const reassignMonitoredPeers = (
  context: MonitoringState,
  now: number,
): {
  changes: Pick<MonitoringState, 'peers' | 'topology' | 'monitors' | 'reported'>;
  outputs: Emitted[];
} => {
  const records: [string, MonitoredPeer][] = [];
  const outputs: Emitted[] = [];
  let isChanged = false;
  const addRecord = (peer: string, record: MonitoredPeer) => {
    records.push([peer, record]);
    isChanged ||= lookUp(context.peers, peer) !== record;
  };
  const { monitored: assignments, ...plan } = planHeartbeats(context);
  const { topology } = plan;
  if (topology !== context.topology) outputs.push({ type: 'detector.topologyChanged', topology });
  for (const [peer, expectedIntervalMs] of assignments) {
    const { incarnation = 0 } = findEntry(context.ring, peer) ?? {};
    const existing = lookUp(context.peers, peer);
    if (existing?.incarnation !== incarnation) {
      addRecord(peer, createPeerRecord(now, { incarnation, expectedIntervalMs, purpose: 'duty' }));
      // Probe the new peer to open a connection. A reset of that connection will signal the peer's
      // crash. In a star, it was opened when the peer joined, so that no probe delays an election.
      if (context.topology !== 'star') outputs.push(buildProbe(peer));
    } else if (existing.expectedIntervalMs === expectedIntervalMs && existing.purpose === 'duty')
      addRecord(peer, existing);
    else addRecord(peer, { ...existing, expectedIntervalMs, intervalsMs: [], purpose: 'duty' });
  }
  for (const peer of sortedKeys(context.peers)) {
    const existing = context.peers[peer] as MonitoredPeer;
    const isInView = findEntry(context.ring, peer)?.incarnation === existing.incarnation;
    if (!isInView || assignments.has(peer)) continue;
    if (existing.purpose === 'doubt') addRecord(peer, existing);
    else if (topology === 'star') {
      // The new leader may have dropped the peer before its election, and then reports nothing. An
      // observer cannot probe, so it doubts only a former leader, whose next heartbeats go to all.
      const isSuspected = existing.status === 'suspected';
      if (peer === context.lostLeader || (isSuspected && !context.isObserver))
        addRecord(peer, { ...existing, purpose: 'doubt' });
      else if (isSuspected) outputs.push({ type: 'detector.cleared', peer });
    }
  }
  const peers = Object.fromEntries(records);
  const { timing } = context;
  return {
    changes: { ...plan, peers },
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
  const others = monitorsOf(ring, id).filter((name) => !lookUp(peers, name));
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

/** Adds a dead notice to the events if they contain a failure that this node must report. */
export const withDeadNotice = (
  { ring, reported }: MonitoringState,
  outputs: readonly Emitted[],
): readonly Emitted[] => {
  const failure = outputs.find((output) => output.type === 'detector.failed');
  if (!failure) return outputs;
  const { peer, reason } = failure;
  const entry = findEntry(ring, peer);
  if (!entry || !reported.includes(peer)) return outputs;
  const { incarnation: peerIncarnation } = entry;
  const message = { type: 'detector.obituary' as const, peer, peerIncarnation, reason };
  return [...outputs, { type: 'wire.send', to: ALL, message }];
};
