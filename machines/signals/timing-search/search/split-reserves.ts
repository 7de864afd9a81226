/**
 * The part of each existing split that the search must leave, because the analysis cannot tell what
 * taking it would cost. The analysis lets a lane group use gaps, turns on red and the time that
 * other phases leave, all of them averages. Where one of them fails, a short split leaves vehicles
 * behind in every cycle, and their delay multiplies. The analysis also ignores what a full bay or
 * link blocks.
 */

import { sumOf } from '../../../../protocol/arithmetic.ts';
import type { ServedTiming } from '../model/capacity-profiles.ts';
import { type Approach, phaseNumbersOf, type Signal } from '../model/network.ts';
import { changeOf, selectPhases } from '../model/phases.ts';
import type { LaneGroup, Phase } from '../model/search-input.ts';
import type { Splits } from './rings.ts';

/**
 * Against heavy traffic, SUMO's drivers reach three quarters of the analysis's permitted capacity on
 * average, and little more than half in a bad hour.
 */
const RELIABLE_GAP_SHARE = 0.5;
/** The vehicles for which each lane has time beyond its mean arrivals. A short green serves only two or three. */
const SPARE_VEHICLES = 2;

interface ExistingSignal {
  readonly signal: Signal;
  readonly existing: ServedTiming;
}

/** Returns the capacity that a turn has outside its arrow under the existing timing. */
const estimatePermittedVph = ({ running, services }: ServedTiming, group: LaneGroup): number => {
  const { protectedBy, lostTimeAdjustS = 0 } = group;
  const arrowS = selectPhases(running.phases, protectedBy).reduce(
    (sum, phase) => sum + phase.splitS - changeOf(phase) - lostTimeAdjustS,
    0,
  );
  const arrowVph = (group.saturationVph * arrowS) / running.cycleS;
  return Math.max(0, (services.get(group)?.capacityVph ?? 0) - arrowVph);
};

/** Returns the green that a lane group needs in its protected phases or, without any, in the others. */
const computeNeededGreenS = (
  { signal, existing }: ExistingSignal,
  group: LaneGroup,
  cycleS: number,
): number => {
  const {
    control,
    timing: { phases },
    referencePhases,
  } = signal;
  const { flowVph, saturationVph, effectiveLanes } = group;
  const permitting = selectPhases(phases, group.permittedBy);
  if (permitting.length > 0 && group.protectedBy.length > 0) {
    // An actuated phase ends with its through traffic, so its gaps are missing in many cycles.
    const canGapOut = ({ number, recall }: Phase) =>
      control !== 'fixed' && recall !== 'maximum' && !referencePhases.includes(number);
    const inGapsVph = permitting.some(canGapOut)
      ? 0
      : RELIABLE_GAP_SHARE * estimatePermittedVph(existing, group);
    return (cycleS * (flowVph - inGapsVph)) / saturationVph;
  }
  const dependsOnGaps = group.turn === 'left' && permitting.length > 0;
  if (dependsOnGaps && (existing.services.get(group)?.splitDegree ?? 0) > RELIABLE_GAP_SHARE)
    return Number.POSITIVE_INFINITY;
  return (flowVph * cycleS + 3600 * SPARE_VEHICLES * effectiveLanes) / saturationVph;
};

/** Returns the split that a phase needs for its share of a lane group, or 0 if it has no share. */
const computeNeededSplitS = (
  adjustable: ExistingSignal,
  { group, phase, cycleS }: { group: LaneGroup; phase: Phase; cycleS: number },
): number => {
  const { phases } = adjustable.existing;
  const arrows = selectPhases(phases, group.protectedBy);
  const serving = arrows.length > 0 ? arrows : selectPhases(phases, phaseNumbersOf(group));
  if (group.flowVph === 0 || !serving.includes(phase)) return 0;
  const share = phase.splitS / sumOf(serving.map(({ splitS }) => splitS));
  return share * computeNeededGreenS(adjustable, group, cycleS) + changeOf(phase);
};

export const listApproachPhases = ({ groups }: Approach): number[] =>
  groups.flatMap(phaseNumbersOf);

interface ReserveOptions {
  readonly cycleS: number;
  /** The approaches whose queue overflows. Their phases keep all their green. */
  readonly overflowing: ReadonlySet<Approach>;
  /** True if a requirement may force a shorter cycle, with which the greens then shrink. */
  readonly isForced: boolean;
}

/** Returns the reserved split of each phase. No reserve exceeds what the phase has today. */
export const computeReservesS = (
  adjustable: ExistingSignal,
  { cycleS, overflowing, isForced }: ReserveOptions,
): Splits => {
  const { signal, existing } = adjustable;
  const held = signal.approaches.filter((one) => overflowing.has(one)).flatMap(listApproachPhases);
  const groups = signal.approaches.flatMap((approach) => approach.groups);
  return existing.phases.map((phase) => {
    const greenS = phase.splitS - changeOf(phase);
    const grownS = Math.trunc(greenS * (cycleS / existing.cycleS - 1));
    const presentS = phase.splitS + (isForced ? grownS : Math.max(0, grownS));
    if (held.includes(phase.number)) return presentS;
    const needsS = groups.map((group) => computeNeededSplitS(adjustable, { group, phase, cycleS }));
    return Math.min(presentS, Math.ceil(Math.max(0, ...needsS)));
  });
};
