/**
 * Gives the planner the cost of ending a fast through green whose sensors do not cover the dilemma
 * zone, under a plan that coordinates no signal group. Pure helper functions for `planner-input.ts`.
 *
 * The reference is the district's plan. It shows each approach one amber in a cycle, so of random
 * arrivals it catches 3 s divided by the cycle. The price of a caught driver rises as the estimated
 * share (`dilemma-exposure.ts`) approaches that one, like the multiplier of a constraint. An
 * intersection that stays well below it pays almost nothing.
 *
 * A longer green postpones all later ambers, which no plan contains. Each second of green therefore
 * saves the drivers that the reference catches in one second.
 *
 * Rejected alternatives, which added more delay for the same share: a rule that holds the green, and
 * a cost for restarting a green within a plan.
 */
import { sumOf } from '../../../../protocol/arithmetic.ts';
import type { Stage } from '../../../../protocol/district/district.ts';
import { DILEMMA_ZONE_S } from '../../intersection-model/fast-movements.ts';
import { lampIn } from '../../intersection-model/green-times.ts';
import { AMBER_SAVING_S_MAX, AMBER_WEIGHT } from '../../intersection-model/tuning.ts';
import type { TrafficEstimate } from '../../vehicle-detection/lanes/traffic-estimate.ts';
import type { StageTable } from './stage-table.ts';

export interface AmberCost {
  /** Index of a signal group that is green now. */
  readonly group: number;
  /** Returns the cost of ending its green at a time, in weighted vehicle-seconds. */
  readonly costAt: (endS: number) => number;
}

export interface Situation {
  readonly stage: Stage;
  readonly expected: TrafficEstimate;
  readonly cycleS?: number | undefined;
  readonly coordinated?: readonly string[] | undefined;
}

/** Returns no costs without a cycle, because a free signal shows an amber for every call too. */
export const listAmberCosts = (
  table: StageTable,
  { stage, expected: { dilemma }, cycleS }: Situation,
): AmberCost[] => {
  if (!dilemma || !cycleS) return [];
  const ratio = dilemma.share / (DILEMMA_ZONE_S / cycleS);
  const { vehicles, atRatio, steepness, vehiclesMax } = AMBER_WEIGHT;
  const weight = Math.min(vehiclesMax, vehicles * Math.exp(steepness * (ratio - atRatio)));
  const flowPerS = sumOf(dilemma.groups.map(({ perS }) => perS));
  return dilemma.groups
    .filter(({ group }) => lampIn(stage, group))
    .map(({ group, perS }) => ({
      group: table.groups.get(group) ?? 0,
      costAt: (endS) =>
        ((weight * perS) / flowPerS) * (cycleS + Math.max(0, AMBER_SAVING_S_MAX - endS)),
    }));
};
