/**
 * Log commands for right-of-way leases, which allow a signal group to show green. The test
 * generator uses these commands for all machines that control shared intersections.
 */
import type { Command } from '../../../protocol/district/log/log-commands.ts';
import { admit, sharedIntersection, timing } from './shared-values.ts';

export const openTimescale = (term = 1, startMs = 0): Command => ({
  kind: 'timescale.open',
  term,
  startMs,
  clockBoundMs: timing.clockBoundMsMax,
  horizonMs: timing.rightHorizonMs,
  driftPpm: timing.clockDriftPpmMax,
});
export const registerNode = (node: string, incarnation = 1): Command => ({
  kind: 'right.enter',
  node,
  incarnation,
});
export const grantRight = (group: string, fromMs: number, untilMs: number): Command => ({
  kind: 'right.grant',
  intersection: 'x',
  term: 1,
  nowMs: fromMs,
  present: ['a', 'b'].map((node) => ({ node, sinceMs: fromMs })),
  last: {
    stage: group.toUpperCase(),
    fromMs,
    greenUntilMs: untilMs - 5_000,
    plannedMs: untilMs - 5_000,
  },
  grants: [{ group, permissive: false, fromMs, untilMs }],
});
export const callPreemption = (group: string): Command => ({
  kind: 'preempt.call',
  id: 'fire',
  intersection: 'x',
  group,
  forS: 30,
});
export const clearPreemption: Command = { kind: 'preempt.clear', id: 'fire' };
/**
 * Log commands for an operator override to flashing amber: one starts the override, one ends it,
 * and one reports that a node is ready to flash.
 */
export const flashOrder: Command = { kind: 'order.give', intersection: 'x', order: 'flash' };
export const endOrder: Command = { kind: 'order.end', intersection: 'x' };
export const reportReadyToFlash = (node: string): Command => ({
  kind: 'order.ready',
  intersection: 'x',
  node,
  incarnation: 1,
});
export const grantOrderedFlash = (fromMs: number, untilMs: number): Command => ({
  kind: 'right.rest',
  intersection: 'x',
  term: 1,
  nowMs: fromMs,
  present: ['a', 'b'].map((node) => ({ node, sinceMs: fromMs })),
  fromMs,
  untilMs,
});
/**
 * Log commands that admit both nodes of the shared intersection to the cluster and make them
 * eligible for right-of-way leases.
 */
export const startupCommands: readonly Command[] = [
  admit('a', sharedIntersection),
  admit('b', sharedIntersection),
  registerNode('a'),
  registerNode('b'),
  openTimescale(),
];
