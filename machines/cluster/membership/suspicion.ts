/**
 * The failure detector's record of a peer, and the deadlines at which `peer.ts` escalates: suspicion,
 * direct probe, indirect probes and failure.
 */
import type { Timing } from '../../../protocol/cluster/timing.ts';
import { computeIntervalStats, type IntervalStats, timeToPhiMs } from './phi-accrual.ts';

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
  /** The states of the two regions of `monitored` in `peer.ts`. */
  readonly status: 'trusted' | 'suspected';
  readonly probe: 'none' | 'direct' | 'indirect';
  /**
   * Why this node monitors the peer. The value `duty` means that this node is one of the peer's
   * assigned monitors. The value `doubt` means that the leader does not list the peer as a member,
   * or that it was suspected or deposed when a star formed. The peer is then monitored only until
   * it responds.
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

export const directProbeDelayMs = (timing: Timing): number => timing.heartbeatTimeoutMs / 2;
export const indirectProbeDelayMs = (timing: Timing): number =>
  directProbeDelayMs(timing) + timing.probeTimeoutMs;
export const failureDelayMs = (timing: Timing): number => timing.heartbeatTimeoutMs - MARGIN_MS;

/**
 * Returns the time at which an unresponsive peer will next be suspected, probed or declared failed.
 */
export const nextDeadline = (timing: Timing, record: MonitoredPeer): number => {
  let waitMs = failureDelayMs(timing);
  if (record.status === 'trusted') {
    waitMs = Math.min(waitMs, timeToPhiMs(timing.suspicionPhi, intervalStatsOf(timing, record)));
  }
  if (record.probe === 'none') waitMs = Math.min(waitMs, directProbeDelayMs(timing));
  if (record.probe === 'direct') waitMs = Math.min(waitMs, indirectProbeDelayMs(timing));
  return record.lastAt + waitMs;
};

export const formatSuspicionReason = (
  { acceptablePauseMs }: Timing,
  { silenceMs, phi }: { silenceMs: number; phi: number },
  { meanMs, deviationMs }: IntervalStats,
): string => {
  const intervalText = `every ${Math.round(meanMs - acceptablePauseMs)} ± ${Math.round(deviationMs)} ms`;
  return `no heartbeat for ${Math.round(silenceMs)} ms, expected ${intervalText}, φ ${phi.toFixed(1)}`;
};
