/**
 * Computes the next flash interval (`right.rest`) of a shared intersection while a flashing or dark
 * override is active. The leader grants the interval in increments, far enough ahead to cover a
 * leader failure, so the override survives a leader change. If a node is partitioned, it flashes
 * red once the granted time has elapsed, and so do the other nodes.
 */
import type { Command } from '../../protocol/cluster/log-commands.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import { nodesOf } from '../../protocol/district/queries.ts';
import { greensClearMs, isReadyToRest, presentRest } from '../replicated-state/rest.ts';
import { newestOf } from '../replicated-state/right-of-way.ts';
import { COMMIT_MS, minAheadMs, type Outlook, tailMs } from './grant.ts';

/** Length of the increments in which a flash interval is granted. */
const PIECE_MS = 10_000;

/**
 * Returns the command that starts or extends a flash interval. Returns undefined if enough is
 * already granted, or if any node is unavailable or has not left normal signal operation.
 */
export const nextRest = (
  { state, timing, nowMs, present, here }: Outlook,
  intersection: Intersection,
): Extract<Command, { kind: 'right.rest' }> | undefined => {
  const scale = newestOf(state);
  const nodes = nodesOf(intersection);
  const areReady = nodes.every(
    (node) => here.includes(node) && isReadyToRest(state, intersection.id, node),
  );
  if (!scale || nowMs < scale.startMs || !areReady) return undefined;
  const tail = Math.max(...intersection.groups.map(tailMs));
  const leastMs = nowMs + minAheadMs(intersection, timing) + tail;
  const own = presentRest(state, intersection.id, nowMs);
  if (own && own.untilMs >= leastMs + timing.retryMs) return undefined;
  const sinceMs = Math.min(...nodes.map((node) => present[node] ?? Number.NEGATIVE_INFINITY));
  const clearMs = greensClearMs(state, intersection.id);
  const isExtended = own !== undefined && own.fromMs >= clearMs;
  const fromMs = isExtended ? own.fromMs : Math.max(nowMs + COMMIT_MS, clearMs);
  const untilMs = Math.min(Math.max(leastMs, fromMs + tail) + PIECE_MS, sinceMs + scale.horizonMs);
  if (untilMs <= Math.max(fromMs + tail, isExtended ? own.untilMs : 0)) return undefined;
  return {
    kind: 'right.rest',
    intersection: intersection.id,
    term: scale.term,
    nowMs,
    present: nodes.map((node) => ({ node, sinceMs: present[node] ?? nowMs })),
    fromMs,
    untilMs,
  };
};
