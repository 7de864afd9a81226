/**
 * The suspicion level φ of each node, computed from the heartbeats in the leader's journal by the
 * arithmetic of the node's own detector (`machines/membership/phi-accrual.ts`).
 */

import { arrivalsOf, phiAfter } from '../../../machines/membership/phi-accrual.ts';
import { type DistrictView, leaderOf } from '../../model/district-view.ts';
import type { History } from '../../model/history.ts';

/** How far back heartbeats are read. In milliseconds and lines. */
const WINDOW_MS = 15_000;
const LINES_MAX = 20_000;
/** Fewer heartbeats say nothing about their intervals. */
const BEATS_MIN = 4;

/** The part of a moment that is needed. */
interface Looked {
  readonly t: number;
  readonly district: DistrictView;
  readonly history: History;
}

/** By node, without the leader itself. */
export const suspicionLevelsAt = ({
  district,
  history,
  t,
}: Looked): ReadonlyMap<string, number> => {
  const leader = leaderOf(district)?.node;
  const arrivals = new Map<string, number[]>();
  for (const line of history.between(t - WINDOW_MS, t, LINES_MAX)) {
    if (line.kind !== 'heard' || line.node !== leader || line.type !== 'detector.beat') continue;
    const known = arrivals.get(line.peer);
    if (known) known.push(line.t);
    else arrivals.set(line.peer, [line.t]);
  }
  const silences = new Map<string, number>();
  for (const [node, times] of arrivals) {
    if (times.length < BEATS_MIN) continue;
    const intervalsMs = times.slice(1).map((at, k) => at - (times[k] ?? at));
    const sorted = intervalsMs.toSorted((a, b) => a - b);
    const usualMs = sorted[sorted.length >> 1] ?? 0;
    const usual = arrivalsOf(intervalsMs, { expectedMs: usualMs, floorMs: usualMs / 8 });
    silences.set(node, Math.max(0, phiAfter(t - (times.at(-1) ?? t), usual)));
  }
  return silences;
};
