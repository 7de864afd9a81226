/**
 * Decides what signal control does about the congestion that vehicle detection reports: which signal
 * groups count as blocked, and which greens must continue.
 */
import type { Intersection } from '../../protocol/district/district.ts';
import { CRITICAL_STORAGE_RATIO, SPARE_STORAGE_RATIO } from '../intersection-model/tuning.ts';
import { filedCapacitiesOf } from '../vehicle-detection/filed-capacity.ts';
import type { TrafficEstimate } from '../vehicle-detection/traffic-estimate.ts';

/** Lists the signal groups for which green is useless or harmful. A group may occur twice. */
export const listBlockedGroups = ({
  stuck,
  spillback = [],
  competing = [],
}: TrafficEstimate): string[] => [...stuck, ...spillback, ...competing];

/**
 * Lists the signal groups whose green the planner must not end. A long queue that still discharges
 * keeps its green for as long as the program would give it. While a link is close to spillback,
 * approaches with room to spare do not.
 */
export const listHeldGroups = (
  intersection: Intersection,
  { discharging = [], discharges = [], competing = [], lanes }: TrafficEstimate,
): string[] => {
  const isCritical = lanes.some(({ storageRatio = 0 }) => storageRatio >= CRITICAL_STORAGE_RATIO);
  const released = discharges
    .filter(
      ({ group, greenS, storageRatio }) =>
        (isCritical && storageRatio < SPARE_STORAGE_RATIO) ||
        !filedCapacitiesOf(intersection).some((one) => one.group === group && greenS < one.greenS),
    )
    .map(({ group }) => group);
  return discharging.filter((group) => !released.includes(group) && !competing.includes(group));
};
