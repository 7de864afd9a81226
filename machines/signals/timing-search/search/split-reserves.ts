/**
 * The part of each existing split that the search must leave, because the analysis cannot tell what
 * taking it would cost. The analysis lets a lane group use gaps, turns on red and the time that
 * other phases leave, all of them averages. Where one of them fails, a short split leaves vehicles
 * behind in every cycle, and their delay multiplies. The analysis also ignores what a full bay or
 * link blocks.
 */

import { sumOf } from '../../../../protocol/arithmetic.ts';
import { type Approach, groupsOf, phaseNumbersOf, type Signal } from '../model/network.ts';
import { changeOf, selectPhases } from '../model/phases.ts';
import type { LaneGroup, Phase, Timing } from '../model/search-input.ts';
import type { Splits } from './rings.ts';

/** The vehicles for which each lane has time beyond its mean arrivals. A short green serves only two or three. */
const SPARE_VEHICLES = 2;

/** Returns the split for a phase's share of a lane group. */
const computeNeededSplitS = (
  group: LaneGroup,
  { phase, phases, cycleS }: { phase: Phase } & Omit<Timing, 'offsetS'>,
): number => {
  const { flowVph, effectiveLanes, saturationVph, protectedBy, permittedBy } = group;
  const serving = selectPhases(phases, protectedBy.length > 0 ? protectedBy : permittedBy);
  if (flowVph === 0 || !serving.includes(phase)) return 0;
  // A turn with an arrow and a permitted green counts on the gaps only for its spare vehicles.
  const spare = protectedBy.length > 0 && permittedBy.length > 0 ? 0 : SPARE_VEHICLES;
  const greenS = (flowVph * cycleS + 3600 * spare * effectiveLanes) / saturationVph;
  return (greenS * phase.splitS) / sumOf(serving.map(({ splitS }) => splitS)) + changeOf(phase);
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
  signal: Signal,
  { cycleS, overflowing, isForced }: ReserveOptions,
): Splits => {
  const { phases, cycleS: existingS } = signal.timing;
  const held = signal.approaches.filter((one) => overflowing.has(one)).flatMap(listApproachPhases);
  const groups = groupsOf(signal);
  return phases.map((phase) => {
    const greenS = phase.splitS - changeOf(phase);
    const grownS = Math.trunc(greenS * (cycleS / existingS - 1));
    const presentS = phase.splitS + (isForced ? grownS : Math.max(0, grownS));
    if (held.includes(phase.number)) return presentS;
    const needsS = groups.map((group) => computeNeededSplitS(group, { phase, phases, cycleS }));
    return Math.min(presentS, Math.ceil(Math.max(0, ...needsS)));
  });
};
