/** Calculations with local clocks. Pure helper functions for `timebase.ts`. */

import { DATE_MS_MAX, DAY_MS, type LocalClock } from '../../../protocol/cluster/time-base.ts';
import type { FactOf } from '../../../protocol/district/events/event.ts';

/** A smaller error is not corrected, because each correction moves every signal. */
const ERROR_MS_MAX = 500;

/** Returns the distance of a local clock's UTC from the clock to which it refers. */
export const utcAheadOf = ({ aheadMs, zoneMs }: LocalClock): number => aheadMs - zoneMs;

/** Returns the difference between two clocks' UTC, which disregards their zones. */
export const computeUtcErrorMs = (a: LocalClock, b: LocalClock): number =>
  Math.abs(utcAheadOf(a) - utcAheadOf(b));

/** Relates a clock in a message to the node's clock. A time that no calendar has counts as unset. */
export const fromClusterTime = (
  clock: LocalClock | undefined,
  clusterOffsetMs: number,
): LocalClock | null => {
  const aheadMs = clusterOffsetMs + (clock?.aheadMs ?? 0);
  return clock && Math.abs(aheadMs) < DATE_MS_MAX ? { aheadMs, zoneMs: clock.zoneMs } : null;
};

export const isWithin = (a: LocalClock, b: LocalClock, toleranceMs: number): boolean =>
  a.zoneMs === b.zoneMs && Math.abs(a.aheadMs - b.aheadMs) <= toleranceMs;

export const withZone = (clock: LocalClock, zoneMs: number): LocalClock =>
  zoneMs === clock.zoneMs ? clock : { aheadMs: utcAheadOf(clock) + zoneMs, zoneMs };

/**
 * Applies a recent change of this host's time zone rules, such as daylight saving time. A clock in
 * another zone than the one that the rules have left came from a host with other rules, and stays.
 */
export const applyZoneChange = (
  clock: LocalClock,
  change: FactOf<'clock.sampled'>['zoneChange'],
): LocalClock => (change?.fromMs === clock.zoneMs ? withZone(clock, change.toMs) : clock);

/** Returns `clock` in the zone of `reference`, or `reference` itself if `clock` is too far off. */
export const correct = (clock: LocalClock | null, reference: LocalClock): LocalClock =>
  clock && computeUtcErrorMs(clock, reference) <= ERROR_MS_MAX
    ? withZone(clock, reference.zoneMs)
    : reference;

/** Returns the time since the last local midnight, minus the node's clock. */
export const computeMidnightOffsetMs = ({ aheadMs }: LocalClock, atMs: number): number =>
  aheadMs - Math.floor((atMs + aheadMs) / DAY_MS) * DAY_MS;
