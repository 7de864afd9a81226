/** Finds what calls and extends each phase of an actuated controller. It does not depend on the timing. */

import { sumOf } from '../../../../protocol/arithmetic.ts';
import type { Signal } from './network.ts';
import { selectPhases } from './phases.ts';
import type { LaneGroup, Phase } from './search-input.ts';

/** The left turns that clear at the end of a permitted green, even if there was no gap. */
export const SNEAKERS = 2;

export interface PhaseDemand {
  /** A coordinated phase ends at its programmed time, and one on maximum recall after its split. */
  readonly role: 'coordinated' | 'maximum' | 'actuated';
  /** True for a phase of the main street, in which the controller rests. */
  readonly isMain: boolean;
  /** The lane groups that extend the phase. */
  readonly lanes: readonly {
    readonly group: LaneGroup;
    /** The flow that calls the phase, and the part of it that needs its green. */
    readonly flowVph: number;
    readonly queuingVph: number;
    readonly dischargeVph: number;
    readonly blockedShare: number;
  }[];
  readonly hasFixedForceOff: boolean;
}

export interface LaneDemand {
  readonly group: LaneGroup;
  readonly queuingVph: number;
  /** The rate at which the queue discharges in a permitted green. */
  readonly permittedVph: number;
  /** The share of the cycle for which the opposing queue blocks a permitted green. */
  readonly blockedShare: number;
}

/** Returns the demand in the order of the controller's phases. */
export const listPhaseDemands = (
  { timing: { phases }, control, referencePhases, isSemiActuated }: Signal,
  lanes: readonly LaneDemand[],
): PhaseDemand[] => {
  const longest = phases.toSorted((a, b) => b.splitS - a.splitS).slice(0, 1);
  const main = referencePhases.length > 0 ? selectPhases(phases, referencePhases) : longest;
  const isCoordinated = control === 'coordinated';
  const findRole = (phase: Phase): PhaseDemand['role'] => {
    if (main.includes(phase) && isCoordinated) return 'coordinated';
    const isUndetected = main.includes(phase) && isSemiActuated;
    return isUndetected || phase.recall === 'maximum' ? 'maximum' : 'actuated';
  };
  return phases.map((phase) => ({
    role: findRole(phase),
    isMain: main.includes(phase),
    lanes: lanes.flatMap((lane) => findExtension(lane, phase, phases)),
    hasFixedForceOff: isCoordinated && phase.isForcedOffByClock === true,
  }));
};

/**
 * A lane group extends its protected phases, or else its permitted ones. A right turn does not call
 * the phase of its overlap arrow. Several phases share the flow in proportion to their splits.
 */
const findExtension = (
  { group, queuingVph, permittedVph, blockedShare }: LaneDemand,
  phase: Phase,
  phases: readonly Phase[],
): PhaseDemand['lanes'] => {
  const [arrows, permitted] = [
    selectPhases(phases, group.protectedBy),
    selectPhases(phases, group.permittedBy),
  ];
  const isPermitted = arrows.length === 0 || (group.turn === 'right' && permitted.length > 0);
  const own = isPermitted ? permitted : arrows;
  if (!own.includes(phase)) return [];
  const share = phase.splitS / sumOf(own.map(({ splitS }) => splitS));
  const dischargeVph = isPermitted ? permittedVph : group.saturationVph;
  return [
    {
      group,
      flowVph: share * group.flowVph,
      queuingVph: share * queuingVph,
      dischargeVph,
      blockedShare: isPermitted ? blockedShare : 0,
    },
  ];
};
