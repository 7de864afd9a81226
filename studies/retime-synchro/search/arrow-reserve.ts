/**
 * Protects left-turn arrows at actuated signals. An actuated phase ends with its through traffic,
 * so the gaps that its average green offers to a permitted turn are missing in many cycles.
 */
import {
  changeOf,
  type Phase,
  RECALL,
  selectPhases,
} from '../../../formats/synchro/utdf/phases.ts';
import { isLeft } from '../analysis/lane-groups.ts';
import { groupsOf, type Signal } from '../analysis/network.ts';

/**
 * Returns the split in which a phase alone serves its left turns at the existing cycle. Returns 0
 * unless they are also permitted in a phase that can gap out.
 */
export const computeArrowReserveS = (signal: Signal, phase: Phase): number => {
  const { control, phases, referencePhases, cycleS } = signal.controller;
  const canGapOut = ({ number, recall }: Phase) =>
    control !== 'fixed' && recall !== RECALL.maximum && !referencePhases.includes(number);
  const splitsS = groupsOf(signal)
    .filter(({ column }) => isLeft(column) && column.protectedBy.includes(phase.number))
    .filter(({ column }) => selectPhases(phases, column.permittedBy).some(canGapOut))
    .map(({ flowVph, saturationVph }) => (cycleS * flowVph) / saturationVph + changeOf(phase));
  return Math.max(0, ...splitsS);
};
