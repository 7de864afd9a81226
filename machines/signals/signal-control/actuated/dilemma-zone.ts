/**
 * Finds the vehicles that a stage change would catch in the dilemma zone, where some drivers stop at
 * amber and others do not. Only through traffic on fast roads is protected.
 */
import { DILEMMA_ZONE } from '../../../../protocol/district/signal-rules.ts';
import { fastMovementsOf } from '../../intersection-model/fast-movements.ts';
import { HEADWAY_S } from '../../intersection-model/lane-groups.ts';
import type { TrafficView } from '../planner/planner-input.ts';

/**
 * True if a vehicle would be in the dilemma zone when its green ends. `endOf` returns the seconds until
 * then, or undefined for a green that does not end.
 */
export const catchesVehicle = (
  { intersection, expected }: Pick<TrafficView, 'intersection' | 'expected'>,
  endOf: (group: string) => number | undefined,
): boolean => {
  // Counts tell neither a vehicle's turn, nor when it passed the sensor during the last step.
  const isTracked = expected.sensing === 'vehicles';
  const untilS = DILEMMA_ZONE.untilS + (isTracked ? 0 : expected.stepS);
  return fastMovementsOf(intersection).some(({ lane, group }) => {
    const endS = endOf(group);
    if (endS === undefined) return false;
    const vehicles = expected.lanes.find((one) => one.lane === lane)?.vehicles ?? [];
    const queueS = HEADWAY_S * vehicles.filter(({ waitedS }) => waitedS > 0).length;
    return vehicles.some(({ groups, etaS, waitedS }) => {
      // A vehicle that has stopped, or that brakes for a queue, is slow enough to stop.
      if (waitedS > 0 || etaS < queueS || (isTracked && !groups.includes(group))) return false;
      return etaS - endS >= DILEMMA_ZONE.fromS && etaS - endS <= untilS;
    });
  });
};
