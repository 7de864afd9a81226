/**
 * Fixtures for tests of traffic-actuated control: traffic estimates and a matching intersection.
 */
import type { TrafficEstimate } from '../../../../machines/signals/vehicle-detection/lanes/traffic-estimate.ts';
import type { Intersection } from '../../../../protocol/district/district.ts';
import { crossroads } from './two-stage-intersection.ts';

/** An intersection with long maximum greens and no red clearance. */
export const junction: Intersection = {
  ...crossroads,
  groups: crossroads.groups.map((group) => ({
    ...group,
    minGreenS: 5,
    maxGreenS: 50,
    redClearanceS: 0,
  })),
};

/**
 * Creates a traffic estimate with one lane each for signal groups `a` and `b`. Each number is a
 * vehicle's earliest arrival at the stop line, in seconds.
 */
export const traffic = (
  a: readonly number[],
  b: readonly number[],
  rest: Partial<TrafficEstimate> = {},
): TrafficEstimate => ({
  sensing: 'vehicles',
  stepS: 1,
  lanes: [
    { lane: 'A_0', vehicles: a.map((etaS) => ({ groups: ['a'], etaS, waitedS: 0 })) },
    { lane: 'B_0', vehicles: b.map((etaS) => ({ groups: ['b'], etaS, waitedS: 0 })) },
  ].filter(({ vehicles }) => vehicles.length > 0),
  flows: [],
  inside: 0,
  stuck: [],
  barred: [],
  overdue: [],
  ...rest,
});

export const expecting = (expected: TrafficEstimate) =>
  ({ type: 'arrivals.expected', ...expected }) as const;
