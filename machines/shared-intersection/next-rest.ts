/**
 * The next rest of a shared intersection while flashing or dark lamps are ordered: the leader grants
 * it piece by piece, as far ahead as a failed leader may be missed. So an order outlasts its leader,
 * and a node that is cut off flashes red after that time, as the others do without it.
 */
import type { Command } from '../../protocol/cluster/log-commands.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import { nodesOf } from '../../protocol/district/queries.ts';
import { greensClearMs, isReadyToRest, presentRest } from '../replicated-state/rest.ts';
import { newestOf } from '../replicated-state/right-of-way.ts';
import { COMMIT_MS, minAheadMs, type Outlook, tailMs } from './grant.ts';

/** The length of the pieces in which a rest is granted. */
const PIECE_MS = 10_000;

/** Undefined while enough is granted, or while a node is away or has not left its signals. */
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
