/** Decides which signal groups count as blocked by the congestion that vehicle detection reports. */
import type { TrafficEstimate } from '../../vehicle-detection/lanes/traffic-estimate.ts';

/** Lists the signal groups for which green is useless or harmful. A group may occur twice. */
export const listBlockedGroups = ({ stuck, spillback = [] }: TrafficEstimate): string[] => [
  ...stuck,
  ...spillback,
];
