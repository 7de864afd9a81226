/**
 * Computes the next interval of flashing or dark operation (`right.rest`) at a shared intersection
 * while an operator override requests that mode. The leader extends the interval in increments, far
 * enough ahead to cover a leader failure, so the override survives a leader change. If a node is
 * partitioned, all nodes of the intersection flash red once the scheduled interval has ended.
 */

import type { Intersection } from '../../../protocol/district/district.ts';
import type { Command } from '../../../protocol/district/log/log-commands.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import {
  computeGreensClearTimeMs,
  findOpenFlashInterval,
  isReadyToFlash,
} from '../../district/commands/flash-intervals.ts';
import { newestTimescaleOf } from '../../district/commands/right-of-way.ts';
import {
  COMMIT_ALLOWANCE_MS,
  computeFlashTailMs,
  minLookaheadMs,
  type ScheduleView,
} from './grant.ts';

/**
 * The leader extends a period of flashing or dark operation by this many milliseconds at a time.
 */
const GRANT_INCREMENT_MS = 10_000;

/**
 * Returns the command that starts or extends a period of flashing or dark operation. Returns
 * undefined if the period already extends far enough ahead, or if any node is unavailable or is
 * still in normal signal operation.
 */
export const computeNextFlashInterval = (
  { state, timing, nowMs, present, availableNodes }: ScheduleView,
  intersection: Intersection,
): Extract<Command, { kind: 'right.rest' }> | undefined => {
  const timescale = newestTimescaleOf(state);
  const nodes = nodesOf(intersection);
  const areReady = nodes.every(
    (node) => availableNodes.includes(node) && isReadyToFlash(state, intersection.id, node),
  );
  if (!timescale || nowMs < timescale.startMs || !areReady) return undefined;
  const maxTailMs = computeFlashTailMs(intersection);
  const minEndMs = nowMs + minLookaheadMs(intersection, timing) + maxTailMs;
  const openInterval = findOpenFlashInterval(state, intersection.id, nowMs);
  if (openInterval && openInterval.untilMs >= minEndMs + timing.retryMs) return undefined;
  const sinceMs = Math.min(...nodes.map((node) => present[node] ?? Number.NEGATIVE_INFINITY));
  const clearMs = computeGreensClearTimeMs(state, intersection.id);
  const isExtended = openInterval !== undefined && openInterval.fromMs >= clearMs;
  const fromMs = isExtended ? openInterval.fromMs : Math.max(nowMs + COMMIT_ALLOWANCE_MS, clearMs);
  const untilMs = Math.min(
    Math.max(minEndMs, fromMs + maxTailMs) + GRANT_INCREMENT_MS,
    sinceMs + timescale.horizonMs,
  );
  if (untilMs <= Math.max(fromMs + maxTailMs, isExtended ? openInterval.untilMs : 0))
    return undefined;
  return {
    kind: 'right.rest',
    intersection: intersection.id,
    term: timescale.term,
    nowMs,
    present: nodes.map((node) => ({ node, sinceMs: present[node] ?? nowMs })),
    fromMs,
    untilMs,
  };
};
