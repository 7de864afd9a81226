/**
 * Gives the planner the value of keeping a busy main street green for the side-street vehicles that
 * have yet to arrive. A pure helper function for `planner-input.ts`.
 *
 * A plan contains no such vehicles, so it cannot see that one later change would serve several of
 * them. This is the problem of the economic order quantity. If a change costs the main street K, and
 * side-street vehicles arrive at the rate μ, the best time for it is when √(2Kμ) of them wait. Each
 * second of green is therefore worth the delay of that many vehicles.
 */
import { sumOf } from '../../../../protocol/arithmetic.ts';
import { lampIn } from '../../intersection-model/green-times.ts';
import {
  AMBER_SAVING_S_MAX,
  LATER_ARRIVALS,
  STOP_COST_S,
} from '../../intersection-model/tuning.ts';
import type { AmberCost, Situation } from './amber-costs.ts';
import type { StageTable } from './stage-table.ts';

/** Returns costs only for the green of a coordinated street that has most of the traffic. */
export const listEarlyEndCosts = (
  table: StageTable,
  { stage, expected: { flows }, coordinated = [] }: Situation,
): AmberCost[] => {
  if (!coordinated.some((group) => lampIn(stage, group))) return [];
  const lit = flows.filter(({ group }) => lampIn(stage, group));
  const mainPerS = sumOf(lit.map(({ perS }) => perS));
  const sidePerS = sumOf(flows.filter((one) => !lit.includes(one)).map(({ perS }) => perS));
  const { redS, flowRatio } = LATER_ARRIVALS;
  if (mainPerS <= flowRatio * sidePerS) return [];
  const changeCost = mainPerS * redS * (redS / 2 + STOP_COST_S);
  const vehicles = Math.sqrt(2 * changeCost * sidePerS);
  return lit.map(({ group, perS }) => ({
    group: table.groups.get(group) ?? 0,
    costAt: (endS) => ((vehicles * perS) / mainPerS) * Math.max(0, AMBER_SAVING_S_MAX - endS),
  }));
};
