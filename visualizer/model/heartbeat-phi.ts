/** Repeats the failure detector's calculation for the heartbeats in a journal. */
import { phiAfter } from '../../machines/cluster/membership/phi-accrual.ts';
import { intervalStatsOf } from '../../machines/cluster/membership/suspicion.ts';
import type { Timing } from '../../protocol/cluster/timing.ts';

/** Returns the suspicion level that a node's detector has, given the arrival times of heartbeats. */
export const computePhiAt = (nowMs: number, times: readonly number[], timing: Timing): number => {
  const intervalsMs = times
    .slice(1)
    .map((at, k) => at - (times[k] ?? at))
    .filter((ms) => ms < timing.heartbeatTimeoutMs);
  const stats = intervalStatsOf(timing, { intervalsMs, expectedIntervalMs: timing.beatMs });
  return Math.max(0, phiAfter(nowMs - (times.at(-1) ?? nowMs), stats));
};
