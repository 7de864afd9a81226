/**
 * Determines which peers a node monitors, which peers relay its indirect probes, and which nodes it
 * notifies of a failure. Pure helper functions for `detector.ts`.
 */
import { ALL, type Emitted, type Only, type Send } from '../../protocol/cluster/event.ts';
import type { Timing } from '../../protocol/district/timing.ts';
import { lookUp, sortedKeys } from '../collections/immutable-map.ts';
import { entryIn, isSmall, MONITORS, monitoredBy, monitorsOf, type Ring } from './monitor-ring.ts';
import { type MonitoredPeer, nextDeadline } from './suspicion.ts';

/** Maximum number of peers that are asked to probe an unresponsive peer (k in SWIM). */
const HELPERS_MAX = 3;

/** The state that determines which peers a node monitors. */
export interface MonitoringState {
  readonly id: string;
  readonly timing: Timing;
  readonly leader: string | null;
  readonly ring: Ring;
  /** The peers that this node currently monitors. */
  readonly peers: Readonly<Record<string, MonitoredPeer>>;
}

export const WAKE = 'detector:look';

/** Requests a timer for the earliest deadline of any peer, but not before `soonestMs`. */
export const nextWake = (
  { timing, peers }: Pick<MonitoringState, 'timing' | 'peers'>,
  soonestMs = Number.NEGATIVE_INFINITY,
): Only<Emitted, 'clock.wake'>[] => {
  let firstMs = Number.POSITIVE_INFINITY;
  for (const peer in peers) {
    firstMs = Math.min(firstMs, nextDeadline(timing, peers[peer] as MonitoredPeer));
  }
  if (firstMs === Number.POSITIVE_INFINITY) return [];
  return [{ type: 'clock.wake', id: WAKE, atMs: Math.max(soonestMs, firstMs) }];
};

export const probeOf = (peer: string): Send => ({
  type: 'wire.send',
  to: peer,
  message: { type: 'detector.probe' },
});

/** Returns the peers that this node must monitor, each with its expected heartbeat interval. */
const assignmentsOf = ({
  id,
  ring,
  leader,
  timing: { beatMs },
}: MonitoringState): Map<string, number> => {
  if (isSmall(ring)) {
    return new Map(ring.filter((life) => life.id !== id).map((life) => [life.id, beatMs]));
  }
  const duties = new Map(monitoredBy(ring, id).map((peer) => [peer, beatMs * MONITORS]));
  if (leader !== null && leader !== id && entryIn(ring, leader)) duties.set(leader, beatMs);
  return duties;
};

/**
 * Updates the set of monitored peers after a change of view or leader. Peers that remain monitored
 * keep their records.
 */
export const reassign = (
  context: MonitoringState,
  now: number,
): { peers: MonitoringState['peers']; outputs: Emitted[] } => {
  const watching: [string, MonitoredPeer][] = [];
  const outputs: Emitted[] = [];
  let isChanged = false;
  const take = (peer: string, watched: MonitoredPeer) => {
    watching.push([peer, watched]);
    isChanged ||= lookUp(context.peers, peer) !== watched;
  };
  const duties = assignmentsOf(context);
  for (const [peer, everyMs] of duties) {
    const { incarnation = 0 } = entryIn(context.ring, peer) ?? {};
    const known = lookUp(context.peers, peer);
    if (known?.incarnation !== incarnation) {
      take(peer, newRecord(now, { incarnation, everyMs, why: 'duty' }));
      // Probe the new peer to open a connection. A reset of that connection will signal the peer's
      // crash.
      outputs.push(probeOf(peer));
    } else if (known.everyMs === everyMs && known.why === 'duty') take(peer, known);
    else take(peer, { ...known, everyMs, intervalsMs: [], why: 'duty' });
  }
  for (const peer of sortedKeys(context.peers)) {
    const known = context.peers[peer] as MonitoredPeer;
    const isHere = entryIn(context.ring, peer)?.incarnation === known.incarnation;
    if (known.why === 'doubt' && isHere && !duties.has(peer)) take(peer, known);
  }
  const peers = Object.fromEntries(watching);
  const { timing } = context;
  return { peers, outputs: isChanged ? [...outputs, ...nextWake({ timing, peers })] : outputs };
};

export const newRecord = (
  lastAt: number,
  rest: Pick<MonitoredPeer, 'incarnation' | 'everyMs' | 'why'>,
): MonitoredPeer => ({ ...rest, lastAt, intervalsMs: [], standing: 'trusted', probe: 'none' });

/**
 * Chooses the peers that relay an indirect probe to `peer`. Peers known to be alive are preferred.
 */
export const helpersFor = ({ id, peers, ring }: MonitoringState, peer: string): string[] => {
  const trusted = sortedKeys(peers).filter((name) => peers[name]?.standing === 'trusted');
  const others = isSmall(ring) ? [] : monitorsOf(ring, id).filter((name) => !lookUp(peers, name));
  return [...trusted, ...others].filter((name) => name !== peer).slice(0, HELPERS_MAX);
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

/**
 * Builds the events for a failed peer: a local `detector.failed` and, in a large view, a multicast
 * dead notice.
 */
export const failureEvents = (
  context: MonitoringState,
  peer: string,
  reason: string,
): Emitted[] => {
  const outputs: Emitted[] = [{ type: 'detector.failed', peer, reason }];
  const { id, ring } = context;
  const life = entryIn(ring, peer);
  // Only the peer's ring monitors send the dead notice. Otherwise every node that monitors the peer
  // for another reason would send one at the same time.
  if (!life || isSmall(ring) || !monitorsOf(ring, peer).includes(id)) return outputs;
  const { incarnation: peerIncarnation } = life;
  const message = { type: 'detector.obituary' as const, peer, peerIncarnation, reason };
  return [...outputs, { type: 'wire.send', to: ALL, message }];
};
