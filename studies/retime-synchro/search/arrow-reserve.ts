/**
 * Protects left-turn arrows from a search that relies on gaps in the oncoming traffic. An actuated
 * phase ends with its through traffic, so the gaps that its average green offers to a permitted turn
 * are missing in many cycles. Beside any other phase, drivers may find fewer gaps than the analysis
 * expects.
 */
import {
  changeOf,
  type Phase,
  RECALL,
  selectPhases,
} from '../../../formats/synchro/utdf/phases.ts';
import { createServiceModel } from '../analysis/capacity-profiles.ts';
import { isLeft, type LaneGroup } from '../analysis/lane-groups.ts';
import { groupsOf, type Signal } from '../analysis/network.ts';

/**
 * Against heavy traffic, SUMO's drivers reach three quarters of the analysis's permitted capacity on
 * average, and little more than half in a bad hour.
 */
const RELIABLE_GAP_SHARE = 0.5;

/** Returns the capacity that a turn has outside its arrow under the existing timing. */
const estimatePermittedVph = (signal: Signal, group: LaneGroup): number => {
  const { running, services } = createServiceModel(signal)(signal.controller);
  const { protectedBy, lostTimeAdjustS } = group.column;
  const arrowS = selectPhases(running.phases, protectedBy).reduce(
    (sum, phase) => sum + phase.splitS - changeOf(phase) - lostTimeAdjustS,
    0,
  );
  const arrowVph = (group.saturationVph * arrowS) / running.cycleS;
  return Math.max(0, (services.get(group)?.capacityVph ?? 0) - arrowVph);
};

/**
 * Returns the split in which a phase serves, at the existing cycle, those of its left turns that
 * cannot rely on gaps. Returns 0 unless they are also permitted.
 */
export const computeArrowReserveS = (signal: Signal, phase: Phase): number => {
  const { control, phases, referencePhases, cycleS } = signal.controller;
  const canGapOut = ({ number, recall }: Phase) =>
    control !== 'fixed' && recall !== RECALL.maximum && !referencePhases.includes(number);
  const splitsS = groupsOf(signal)
    .filter(({ column }) => isLeft(column) && column.protectedBy.includes(phase.number))
    .flatMap((group) => {
      const permitting = selectPhases(phases, group.column.permittedBy);
      if (permitting.length === 0) return [];
      const inGapsVph = permitting.some(canGapOut)
        ? 0
        : RELIABLE_GAP_SHARE * estimatePermittedVph(signal, group);
      return (cycleS * (group.flowVph - inGapsVph)) / group.saturationVph + changeOf(phase);
    });
  return Math.max(0, ...splitsS);
};
