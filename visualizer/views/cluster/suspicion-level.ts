/**
 * Computes each node's suspicion level φ from the heartbeats in the leader's journal. It uses the
 * same formula as the phi accrual failure detector in `machines/cluster/membership/phi-accrual.ts`.
 */

import {
  computeIntervalStats,
  phiAfter,
} from '../../../machines/cluster/membership/phi-accrual.ts';
import { quantile } from '../../../protocol/quantile.ts';
import { type DistrictView, leaderOf } from '../../model/district-view.ts';
import { computePhiAt } from '../../model/heartbeat-phi.ts';
import type { History } from '../../model/history.ts';

/** Limits on how far back the journal is scanned for heartbeats, in time and in lines. */
const WINDOW_MS = 15_000;
const MAX_LINES = 20_000;
/** Minimum number of heartbeats needed to estimate the heartbeat interval. */
const MIN_HEARTBEATS = 4;

/** The fields of `PlaybackFrame` that are needed to compute suspicion levels. */
interface SuspicionInput {
  readonly t: number;
  readonly district: DistrictView;
  readonly history: History;
}

/** Returns the suspicion level of each node except the leader, keyed by node id. */
export const computeSuspicionLevels = ({
  district,
  history,
  t,
}: SuspicionInput): ReadonlyMap<string, number> => {
  const leader = leaderOf(district)?.node;
  const arrivals = new Map<string, number[]>();
  for (const line of history.between(t - WINDOW_MS, t, MAX_LINES)) {
    if (line.kind !== 'heard' || line.node !== leader || line.type !== 'detector.beat') continue;
    arrivals.getOrInsert(line.peer, []).push(line.t);
  }
  const levels = new Map<string, number>();
  for (const [node, times] of arrivals) {
    if (times.length < MIN_HEARTBEATS) continue;
    const intervalsMs = times.slice(1).map((at, k) => at - (times[k] ?? at));
    const medianMs = quantile(intervalsMs, 0.5);
    const distribution = computeIntervalStats(intervalsMs, {
      expectedMs: medianMs,
      floorMs: medianMs / 8,
    });
    levels.set(node, Math.max(0, phiAfter(t - (times.at(-1) ?? t), distribution)));
  }
  return levels;
};

/**
 * Returns how strongly each follower suspects its leader, keyed by the follower's id. A follower
 * whose journal has no heartbeat of its leader is left out.
 */
export const computeLeaderSuspicions = ({
  district,
  history,
  t,
}: SuspicionInput): ReadonlyMap<string, number> => {
  const { timing, lastMs } = history;
  const nowMs = Math.min(t, lastMs);
  const arrivals = new Map<string, number[]>();
  for (const line of history.between(nowMs - WINDOW_MS, nowMs, MAX_LINES)) {
    if (line.kind !== 'heard' || line.type !== 'detector.beat') continue;
    if (line.peer !== district.nodes.get(line.node)?.leader) continue;
    arrivals.getOrInsert(line.node, []).push(line.t);
  }
  const levels = new Map<string, number>();
  for (const [node, times] of arrivals) {
    levels.set(node, computePhiAt(nowMs, times, timing));
  }
  return levels;
};
