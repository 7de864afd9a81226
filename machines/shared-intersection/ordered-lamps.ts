/**
 * What the lamps of one node of a shared intersection show while flashing or dark lamps are ordered.
 * Pure helper function for `holder.ts`.
 *
 * They flash red until all nodes have left their signals, and whenever no rest is granted. Inside a
 * rest they show what is ordered, and stop so early that everybody who went by it has left when the
 * rest is over.
 */
import type { Flash } from '../../protocol/cluster/event.ts';
import { orderedLamps } from '../../protocol/cluster/orders.ts';

import { restOrderAt } from '../replicated-state/rest.ts';
import { rightOf } from '../replicated-state/right-of-way.ts';
import { AT_ONCE_MS, tailMs } from './grant.ts';
import { type HolderView, spanOf } from './granted-greens.ts';

/** For how long flashing red is ordered. The lamps of a shared intersection flash red afterwards too. */
const RED_MS = 240_000;

export interface OrderedFlash {
  readonly flash: Flash;
  /** When something else may be shown, though the log says nothing new. */
  readonly nextMs?: number;
}

/** Null without an order. */
export const orderedFlashAt = (holding: HolderView, nowMs: number): OrderedFlash | null => {
  const { state, intersection } = holding;
  const order = restOrderAt(state, intersection.id);
  const lamps = order && orderedLamps([order]);
  if (!lamps) return null;
  const tail = Math.max(...intersection.groups.map(tailMs));
  const rests = (rightOf(state, intersection.id)?.intervals ?? [])
    .filter(({ byOrder }) => byOrder)
    .flatMap((interval) => spanOf(holding, interval) ?? [])
    .sort((a, b) => a.fromMs - b.fromMs);
  let untilMs = nowMs;
  for (const rest of rests) {
    if (rest.fromMs <= untilMs) untilMs = Math.max(untilMs, rest.untilMs - tail);
  }
  if (untilMs > nowMs + AT_ONCE_MS) return { flash: { lamps, untilMs } };
  const nextMs = rests.find(({ fromMs }) => fromMs > nowMs)?.fromMs;
  const flash = { lamps: 'red', untilMs: nowMs + RED_MS } as const;
  return { flash, ...(nextMs !== undefined && { nextMs }) };
};

/** A flash is sent again when its end has moved by more than this. */
const MOVED_MS = 1_000;

export const isSameFlash = (a: Flash | null, b: Flash): boolean =>
  a !== null && a.lamps === b.lamps && (a.lamps === 'red' || b.untilMs - a.untilMs <= MOVED_MS);
