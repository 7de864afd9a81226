/**
 * Escalation for an unresponsive peer (suspicion, direct probe, indirect probes, failure) and the
 * deadline of each step. Pure helper functions for `detector.ts`.
 */
import type { Emitted } from '../../../protocol/cluster/event.ts';
import type { Timing } from '../../../protocol/district/timing.ts';
import { computeIntervalStats, type IntervalStats, phiAfter, timeToPhiMs } from './phi-accrual.ts';

/**
 * A peer is declared failed this long before the heartbeat timeout (T_hb), so that the bound holds
 * even if the timer is late.
 */
const MARGIN_MS = 100;

export interface MonitoredPeer {
  readonly incarnation: number;
  /** Expected interval between the peer's heartbeats. */
  readonly expectedIntervalMs: number;
  /**
   * Local time at which the peer was last known to be alive. If the local event loop stalls, the
   * duration of the stall is added to this time.
   */
  readonly lastAt: number;
  readonly intervalsMs: readonly number[];
  readonly status: 'trusted' | 'suspected';
  readonly probe: 'none' | 'direct' | 'indirect';
  /**
   * Why this node monitors the peer. The value `duty` means that this node is one of the peer's
   * assigned monitors. The value `doubt` means that the leader does not list the peer as a member;
   * the peer is then monitored only until it responds.
   */
  readonly purpose: 'duty' | 'doubt';
}

export const intervalStatsOf = (
  timing: Timing,
  { intervalsMs, expectedIntervalMs }: Pick<MonitoredPeer, 'intervalsMs' | 'expectedIntervalMs'>,
): IntervalStats => {
  const limits = { expectedMs: expectedIntervalMs, floorMs: timing.deviationFloorMs };
  const { meanMs, deviationMs } = computeIntervalStats(intervalsMs, limits);
  return { meanMs: meanMs + timing.acceptablePauseMs, deviationMs };
};

/**
 * Returns the time at which an unresponsive peer will next be suspected, probed or declared failed.
 */
export const nextDeadline = (timing: Timing, record: MonitoredPeer): number => {
  const { suspicionPhi, heartbeatTimeoutMs, probeTimeoutMs } = timing;
  let waitMs = heartbeatTimeoutMs - MARGIN_MS;
  if (record.status === 'trusted') {
    waitMs = Math.min(waitMs, timeToPhiMs(suspicionPhi, intervalStatsOf(timing, record)));
  }
  if (record.probe === 'none') waitMs = Math.min(waitMs, heartbeatTimeoutMs / 2);
  if (record.probe === 'direct') {
    waitMs = Math.min(waitMs, heartbeatTimeoutMs / 2 + probeTimeoutMs);
  }
  return record.lastAt + waitMs;
};

type Output = Extract<Emitted, { type: 'detector.suspected' | 'detector.failed' | 'wire.send' }>;

/** A monitored peer, and the nodes that can relay an indirect probe to it. */
export interface Suspect {
  readonly peer: string;
  readonly record: MonitoredPeer;
  readonly relays: () => readonly string[];
}

/**
 * Performs the escalation steps that are due for an unresponsive peer. Returns the updated record,
 * the events to emit, and the failure reason if the peer has failed.
 */
export const escalateSuspicion = (
  timing: Timing,
  { peer, record, relays }: Suspect,
  now: number,
): { next: MonitoredPeer; outputs: Output[]; failed?: string } => {
  const { heartbeatTimeoutMs, probeTimeoutMs, suspicionPhi } = timing;
  const silenceMs = now - record.lastAt;
  const outputs: Output[] = [];
  let next = record;
  if (next.status === 'trusted') {
    const stats = intervalStatsOf(timing, next);
    const phi = phiAfter(silenceMs, stats);
    if (phi >= suspicionPhi - 1e-6) {
      next = { ...next, status: 'suspected' };
      const reason = formatSuspicionReason(timing, { silenceMs, phi }, stats);
      outputs.push({
        type: 'detector.suspected',
        peer,
        reason,
        phi,
        code: 'heartbeatsOverdue',
        silenceMs: Math.round(silenceMs),
      });
    }
  }
  if (next.probe === 'none' && silenceMs >= heartbeatTimeoutMs / 2) {
    next = { ...next, probe: 'direct' };
    outputs.push({ type: 'wire.send', to: peer, message: { type: 'detector.probe' } });
  }
  if (next.probe === 'direct' && silenceMs >= heartbeatTimeoutMs / 2 + probeTimeoutMs) {
    next = { ...next, probe: 'indirect' };
    for (const relay of relays()) {
      outputs.push({ type: 'wire.send', to: relay, message: { type: 'detector.ask', peer } });
    }
  }
  if (silenceMs < heartbeatTimeoutMs - MARGIN_MS) return { next, outputs };
  const timeoutText = `no heartbeat for ${Math.round(silenceMs)} ms`;
  const failed = `${timeoutText}; no response to direct or indirect probes`;
  return { next, outputs, failed };
};

const formatSuspicionReason = (
  { acceptablePauseMs }: Timing,
  { silenceMs, phi }: { silenceMs: number; phi: number },
  { meanMs, deviationMs }: IntervalStats,
): string => {
  const intervalText = `every ${Math.round(meanMs - acceptablePauseMs)} ± ${Math.round(deviationMs)} ms`;
  return `no heartbeat for ${Math.round(silenceMs)} ms, expected ${intervalText}, φ ${phi.toFixed(1)}`;
};
