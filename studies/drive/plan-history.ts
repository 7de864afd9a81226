/** Records which plans the nodes of a run adopt, so that a study reports what ran. */

import { runningPlanOf } from '../../machines/district/commands/adjustments.ts';
import { planNameOf } from '../../machines/district/commands/plan-ids.ts';
import { nodesOf } from '../../protocol/district/queries.ts';
import type { Simulation } from '../../simulation/district/simulation.ts';
import type { PlanOutcome } from './plan-choice.ts';

export class PlanHistory {
  readonly periods: { atS: number; plan: string }[] = [];
  readonly #latest = new Map<Simulation, string>();

  /** Call this at regular intervals. A change that several districts make is listed once. */
  sample(simulations: readonly Simulation[], atS: number): void {
    for (const simulation of simulations) {
      const plan = readPlanName(simulation);
      if (plan === undefined || plan === this.#latest.get(simulation)) continue;
      this.#latest.set(simulation, plan);
      if (plan !== this.periods.at(-1)?.plan) this.periods.push({ atS, plan });
    }
  }
}

/** Asks the leader, because a node that is cut off or has just restarted may lag behind. */
const readPlanName = (simulation: Simulation): string | undefined => {
  const { intersections, plans } = simulation.district;
  for (const node of intersections.flatMap(nodesOf)) {
    const coordination = simulation.node(node).getSnapshot('coordination');
    if (!coordination || coordination.value === 'following') continue;
    const plan = runningPlanOf(coordination.context.state);
    if (!plan) return undefined;
    const name = planNameOf(plan);
    const named = plans.some(({ id }) => id === name) ? name : 'computed';
    return plan.adjusted ? `${named} (adjusted)` : named;
  }
  return undefined;
};

/** Describes the plans of a run, such as `am, which is due in the hour of the counts`. */
export const describePlans = ({ selectedBy, selected, countedHour, periods }: PlanOutcome) => {
  const [first, ...later] = periods;
  const hour = `in the hour of the counts (from ${countedHour})`;
  const reason = {
    option: 'as --plan names it',
    counts: selected === undefined ? `since no plan is due ${hour}` : `which is due ${hour}`,
    timing: 'as in the scenario’s Synchro file',
    time: 'with SUMO time as the time of day',
  }[selectedBy];
  const isUnused = selected !== undefined && first?.plan !== selected;
  return [
    `${first?.plan ?? 'none'}, ${isUnused ? `although ${selected} was selected` : reason}`,
    ...later.map(({ atS, plan }) => `${plan} from ${Math.round(atS)} s`),
  ].join('; ');
};
