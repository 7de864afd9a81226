/** Judges whether a traffic estimate is good enough for adaptive control to beat the program. */
import type { Intersection } from '../../../../protocol/district/district.ts';
import { programCapacitiesOf } from '../../vehicle-detection/flows/program-capacity.ts';
import type { TrafficEstimate } from '../../vehicle-detection/lanes/traffic-estimate.ts';

/**
 * Returns what makes an estimate unfit for adaptive control, if anything. Even a poor estimate does
 * better than the nominal times of an actuated program, and than an overloaded program, which never
 * clears the queues that it takes over. Without a program, nothing says how much traffic to expect.
 */
export const findEstimateDefect = (
  intersection: Intersection,
  { isUnreliable, detection }: TrafficEstimate,
): 'lowDetectionRate' | 'noDetections' | undefined => {
  if (!isUnreliable) return undefined;
  if (!detection) return 'lowDetectionRate';
  const program = intersection.programs?.[0];
  if (!program || programCapacitiesOf(intersection).length === 0) return undefined;
  if (program.actuated && detection.level !== 'complete') return undefined;
  if (detection.isSilent) return 'noDetections';
  return detection.isOverloaded ? undefined : 'lowDetectionRate';
};
