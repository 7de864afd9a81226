/**
 * *Cycle time* is the time in which offsets count: usually the time since local midnight. The
 * machines that time cycles receive it from `timebase.ts`. A program may run one of them on its own
 * and send it `timekeeper.synced`, so they count in cluster time until they have heard of a time base.
 */

import { DAY_MS } from '../../../protocol/cluster/time-base.ts';
import type { FactOf } from '../../../protocol/district/events/event.ts';

export interface CycleTime {
  /** Cycle time minus the node's clock, or null while cycle time is unknown. */
  readonly offsetMs: number | null;
  /** The next midnight on the node's clock, if cycle time restarts then. */
  readonly midnightMs?: number | undefined;
  readonly hasTimeBase?: boolean;
}

export type CycleTimeEvent = FactOf<'timebase.changed' | 'timekeeper.synced'>;

/** Returns the cycle time after an event. */
export const readCycleTime = (
  { offsetMs, hasTimeBase }: CycleTime,
  event: CycleTimeEvent,
): CycleTime => {
  if (event.type === 'timebase.changed')
    return {
      offsetMs: event.offsetMs ?? offsetMs,
      midnightMs: event.midnightMs,
      hasTimeBase: true,
    };
  return { offsetMs: hasTimeBase ? offsetMs : event.offsetMs };
};

/** Anticipates midnight, so that a forecast includes the transition that begins then. */
export const advanceCycleTime = <T extends CycleTime>(time: T, atMs: number): T => {
  const { offsetMs, midnightMs } = time;
  if (offsetMs === null || midnightMs === undefined || atMs < midnightMs) return time;
  return { ...time, offsetMs: offsetMs - DAY_MS, midnightMs: midnightMs + DAY_MS };
};
