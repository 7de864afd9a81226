/**
 * Determines the lamp output of one node at a shared intersection while an operator override
 * requests flashing or dark lamps. Pure helper functions for `holder.ts`.
 *
 * The lamps show the requested mode only during an interval that the leader has scheduled for it
 * (`right.rest`). They flash red outside such intervals, and until all nodes have left normal
 * signal operation. The requested mode ends early enough for traffic to clear the intersection
 * before the interval ends.
 */

import type { Flash } from '../../../protocol/district/events/requests.ts';
import { orderedLamps } from '../../../protocol/district/log/operator-orders.ts';

import { findFlashOrder } from '../../district/commands/flash-intervals.ts';
import { rightOf } from '../../district/commands/right-of-way.ts';
import { computeFlashTailMs, MIN_LEAD_TIME_MS } from './grant.ts';
import { type LeaseholderView, toLocalSpan } from './granted-greens.ts';

/**
 * Time until a red flash command to the lamp driver expires. Expiry does not change the lamps,
 * because a shared intersection also flashes red when its driver has no command.
 */
const RED_FLASH_DURATION_MS = 240_000;

export interface FlashOverride {
  readonly flash: Flash;
  /**
   * The next time at which the lamps may have to switch between flashing modes, even if no new log
   * entry arrives.
   */
  readonly nextMs?: number;
}

/**
 * Returns the flash command for time `nowMs`, or null if no flashing or dark override is active.
 */
export const computeFlashOverride = (
  view: LeaseholderView,
  nowMs: number,
): FlashOverride | null => {
  const { state, intersection } = view;
  const order = findFlashOrder(state, intersection.id);
  const lamps = order && orderedLamps([order]);
  if (!lamps) return null;
  const maxTailMs = computeFlashTailMs(intersection);
  const flashSpans = (rightOf(state, intersection.id)?.intervals ?? [])
    .filter(({ byOrder }) => byOrder)
    .flatMap((interval) => toLocalSpan(view, interval) ?? [])
    .sort((a, b) => a.fromMs - b.fromMs);
  let untilMs = nowMs;
  for (const span of flashSpans) {
    if (span.fromMs <= untilMs) untilMs = Math.max(untilMs, span.untilMs - maxTailMs);
  }
  if (untilMs > nowMs + MIN_LEAD_TIME_MS) return { flash: { lamps, untilMs } };
  const nextMs = flashSpans.find(({ fromMs }) => fromMs > nowMs)?.fromMs;
  const flash = { lamps: 'red', untilMs: nowMs + RED_FLASH_DURATION_MS } as const;
  return { flash, ...(nextMs !== undefined && { nextMs }) };
};

/** A flash command is resent if its end time has been extended by more than this tolerance. */
const RESEND_TOLERANCE_MS = 1_000;

export const isSameFlash = (a: Flash | null, b: Flash): boolean =>
  a !== null &&
  a.lamps === b.lamps &&
  (a.lamps === 'red' || b.untilMs - a.untilMs <= RESEND_TOLERANCE_MS);
