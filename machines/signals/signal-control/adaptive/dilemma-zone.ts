/**
 * Finds the vehicles that a stage change would catch in the dilemma zone, where some drivers stop at
 * amber and others do not. Only through traffic on fast roads is protected. Pure helper functions
 * for `green-rules.ts` and `actuated-change.ts`.
 */
import {
  DEFAULT_DILEMMA_EXTENSION_S,
  DILEMMA_ZONE,
} from '../../../../protocol/district/signal-rules.ts';
import { fastMovementsOf } from '../../intersection-model/fast-movements.ts';
import { type GreenTimes, openGreenOf } from '../../intersection-model/green-times.ts';
import { HEADWAY_S } from '../../intersection-model/lane-groups.ts';
import type { TrafficView } from '../planner/planner-input.ts';
import type { DueChange, Update } from './sensor-update.ts';

/** The greens before and after a stage change that is decided for `atMs`. */
interface Ends {
  readonly before: GreenTimes;
  readonly after: GreenTimes;
  readonly atMs: number;
}

/** True if a change would catch a vehicle, and the stage has extension time left. */
export const needsDilemmaExtension = (
  { view, current, atMs }: Update,
  { next }: DueChange,
): boolean => {
  const { dilemmaExtensionS = DEFAULT_DILEMMA_EXTENSION_S } = view.intersection;
  const canExtend = (current.dilemmaMs ?? 0) / 1000 + view.expected.stepS <= dilemmaExtensionS;
  return canExtend && catchesVehicle(view, { before: current.times, after: next.times, atMs });
};

/** True if a detected vehicle would be in the dilemma zone when its green ends. */
const catchesVehicle = (
  { intersection, expected }: TrafficView,
  { before, after, atMs }: Ends,
): boolean => {
  // Counts tell neither a vehicle's turn, nor when it passed the sensor during the last step.
  const isTracked = expected.sensing === 'vehicles';
  const untilS = DILEMMA_ZONE.untilS + (isTracked ? 0 : expected.stepS);
  return fastMovementsOf(intersection).some(({ lane, group }) => {
    const endMs = after[group]?.findLast(({ untilMs }) => untilMs !== null)?.untilMs ?? 0;
    const continues = openGreenOf(after, group)?.fromMs === endMs;
    if (!openGreenOf(before, group) || endMs < atMs || continues) return false;
    const vehicles = expected.lanes.find((one) => one.lane === lane)?.vehicles ?? [];
    const queueS = HEADWAY_S * vehicles.filter(({ waitedS }) => waitedS > 0).length;
    return vehicles.some(({ groups, etaS, waitedS }) => {
      // A vehicle that has stopped, or that brakes for a queue, is slow enough to stop.
      if (waitedS > 0 || etaS < queueS || (isTracked && !groups.includes(group))) return false;
      const remainingS = etaS - (endMs - atMs) / 1000;
      return remainingS >= DILEMMA_ZONE.fromS && remainingS <= untilS;
    });
  });
};
