/**
 * Computes the consequences of a peer's silence, and when the next one is due. Pure helper
 * functions for `detector.ts`.
 */
import type { Emitted } from '../../protocol/cluster/event.ts';
import type { Timing } from '../../protocol/district/timing.ts';
import { type Arrivals, arrivalsOf, phiAfter, silenceUntil } from './phi-accrual.ts';

/** A failure is scheduled this long before T_hb, so that a late timer still keeps the limit. */
const MARGIN_MS = 100;

export interface MonitoredPeer {
  readonly incarnation: number;
  /** The expected interval between its heartbeats, in milliseconds. */
  readonly everyMs: number;
  /**
   * When the last sign of life arrived, on this node's clock. Time during which this node stalled
   * is added.
   */
  readonly lastAt: number;
  readonly intervalsMs: readonly number[];
  readonly standing: 'trusted' | 'suspected';
  readonly probe: 'none' | 'direct' | 'indirect';
  /**
   * `duty`: this node monitors the peer. `doubt`: the peer is watched only until it answers once.
   */
  readonly why: 'duty' | 'doubt';
}

export const arrivalsAt = (timing: Timing, { intervalsMs, everyMs }: MonitoredPeer): Arrivals => {
  const limits = { expectedMs: everyMs, floorMs: timing.deviationFloorMs };
  const { meanMs, deviationMs } = arrivalsOf(intervalsMs, limits);
  return { meanMs: meanMs + timing.acceptablePauseMs, deviationMs };
};

/** When the peer's silence has its next consequence. */
export const nextDeadline = (timing: Timing, watched: MonitoredPeer): number => {
  const { suspicionPhi, heartbeatTimeoutMs, probeTimeoutMs } = timing;
  let waitMs = heartbeatTimeoutMs - MARGIN_MS;
  if (watched.standing === 'trusted') {
    waitMs = Math.min(waitMs, silenceUntil(suspicionPhi, arrivalsAt(timing, watched)));
  }
  if (watched.probe === 'none') waitMs = Math.min(waitMs, heartbeatTimeoutMs / 2);
  if (watched.probe === 'direct') {
    waitMs = Math.min(waitMs, heartbeatTimeoutMs / 2 + probeTimeoutMs);
  }
  return watched.lastAt + waitMs;
};

type Output = Extract<Emitted, { type: 'detector.suspected' | 'detector.failed' | 'wire.send' }>;

/** A monitored peer, and the nodes that can probe it for us. */
export interface Suspect {
  readonly peer: string;
  readonly watched: MonitoredPeer;
  readonly helpers: () => readonly string[];
}

/**
 * The consequences of a peer's silence at the time `now`: its new record and the events to emit.
 */
export const judgeSilence = (
  timing: Timing,
  { peer, watched, helpers }: Suspect,
  now: number,
): { next: MonitoredPeer; outputs: Output[]; failed?: string } => {
  const { heartbeatTimeoutMs, probeTimeoutMs, suspicionPhi } = timing;
  const silenceMs = now - watched.lastAt;
  const outputs: Output[] = [];
  let next = watched;
  if (next.standing === 'trusted') {
    const arrivals = arrivalsAt(timing, next);
    const phi = phiAfter(silenceMs, arrivals);
    if (phi >= suspicionPhi - 1e-6) {
      next = { ...next, standing: 'suspected' };
      const reason = suspicionReason(timing, { silenceMs, phi }, arrivals);
      outputs.push({ type: 'detector.suspected', peer, reason, phi });
    }
  }
  if (next.probe === 'none' && silenceMs >= heartbeatTimeoutMs / 2) {
    next = { ...next, probe: 'direct' };
    outputs.push({ type: 'wire.send', to: peer, message: { type: 'detector.probe' } });
  }
  if (next.probe === 'direct' && silenceMs >= heartbeatTimeoutMs / 2 + probeTimeoutMs) {
    next = { ...next, probe: 'indirect' };
    for (const helper of helpers()) {
      outputs.push({ type: 'wire.send', to: helper, message: { type: 'detector.ask', peer } });
    }
  }
  if (silenceMs < heartbeatTimeoutMs - MARGIN_MS) return { next, outputs };
  const silent = `silent for ${Math.round(silenceMs)} ms`;
  const failed = `${silent}; probes, direct and through peers, unanswered`;
  return { next, outputs, failed };
};

const suspicionReason = (
  { acceptablePauseMs }: Timing,
  { silenceMs, phi }: { silenceMs: number; phi: number },
  { meanMs, deviationMs }: Arrivals,
): string => {
  const every = `every ${Math.round(meanMs - acceptablePauseMs)} ± ${Math.round(deviationMs)} ms`;
  return `silent for ${Math.round(silenceMs)} ms, expected ${every}, φ ${phi.toFixed(1)}`;
};
