/**
 * Repeats a node's failure detection from the heartbeats in its journal. Whether a peer is suspected
 * is the node's own verdict.
 */
import type { DistrictView } from '../../model/district-view.ts';
import { computePhiAt } from '../../model/heartbeat-phi.ts';
import type { History } from '../../model/history.ts';
import { isMonitoredElsewhere } from './peer-states.ts';

/** Limits on how far back the journal is scanned for heartbeats, in time and in lines. */
const WINDOW_MS = 12_000;
const LINES_MAX = 20_000;
const HEARTBEATS = new Set(['detector.beat', 'detector.pulse']);

export interface PeerSuspicion {
  readonly peer: string;
  /** Undefined if the node does not monitor the peer, as in a star or a ring. */
  readonly phi: number | undefined;
  /** A node cannot tell a crashed peer from one beyond a partition, so none is called failed. */
  readonly verdict: 'trusted' | 'suspected' | 'unreachable' | 'left';
  /** Undefined if the peer is trusted. */
  readonly reason: string | undefined;
}

interface JournalPosition {
  readonly t: number;
  readonly district: DistrictView;
  readonly history: History;
}

export const listPeerSuspicions = (
  node: string,
  { t, district, history }: JournalPosition,
): PeerSuspicion[] => {
  const { timing, lastMs } = history;
  // Heartbeats after the end of the journal have not been reported yet; they are not missing.
  const nowMs = Math.min(t, lastMs);
  const heartbeats = history
    .between(nowMs - WINDOW_MS, nowMs, LINES_MAX)
    .flatMap((line) =>
      line.kind === 'heard' && line.node === node && HEARTBEATS.has(line.type) ? [line] : [],
    );
  const own = district.nodes.get(node);
  const computePhi = (peer: string): number | undefined => {
    if (own && isMonitoredElsewhere(own, peer)) return undefined;
    // In a ring, the heartbeats of other followers serve the quorum check or the check of a path.
    const isPulsed = own?.topology === 'ring' && own.leader !== peer;
    const times = heartbeats
      .filter((line) => line.peer === peer && (!isPulsed || line.type === 'detector.pulse'))
      .map((line) => line.t);
    return times.length === 0 ? undefined : computePhiAt(nowMs, times, timing);
  };
  const members = [...(own?.view.values() ?? [])].map(
    ({ peer, suspected }): PeerSuspicion => ({
      peer,
      phi: computePhi(peer) ?? suspected?.phi,
      verdict: suspected ? 'suspected' : 'trusted',
      reason: suspected?.reason,
    }),
  );
  const former = [...(own?.departures ?? [])].map(
    ([peer, { hasFailed, reason }]): PeerSuspicion => ({
      peer,
      phi: undefined,
      verdict: hasFailed ? 'unreachable' : 'left',
      reason,
    }),
  );
  return [...members, ...former].sort((a, b) =>
    a.peer.localeCompare(b.peer, 'en', { numeric: true }),
  );
};
