/**
 * Builds the log commands for a supervisor's time plan requests: activating a plan from the
 * district file, changing the timings of the active plan, and returning plan selection to the
 * leader.
 */
import { changedPlan, type PlanChanges } from '../../../machines/coordination/plan-changes.ts';
import { isOwnChoice, releasedPlan } from '../../../machines/coordination/plan-selection.ts';
import { intersectionsOf } from '../../../machines/replicated-state/apply-command.ts';
import type { Command, State } from '../../../protocol/cluster/log-commands.ts';
import { checkPlan } from '../../../protocol/district/check-intersection.ts';
import type { DistrictNumbers } from '../../../protocol/district/numbers.ts';
import type { Plan } from '../../../protocol/district/plan.ts';
import type { District } from '../../../protocol/district/whole-district.ts';
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import { numberOfPlan } from './time-plans.ts';

export interface Planning {
  readonly district: District;
  readonly numbers: DistrictNumbers;
  readonly state: State;
}

const adopt = (plan: Plan): Command => ({ kind: 'plan.adopt', plan });

/**
 * Returns the command that activates the plan with this number, or undefined if that plan is
 * already forced.
 */
export const planByNumber = (
  number: number,
  { district, numbers, state }: Planning,
): Command | undefined => {
  const filed = district.plans.find(({ id }) => numbers.plans.get(id) === number);
  if (!filed) {
    const known = district.plans.flatMap(({ id }) => numbers.plans.get(id) ?? []);
    throw new OperatorError(
      `Unknown time plan ${number}; available plans: ${known.join(',') || 'none'}`,
    );
  }
  const { hours: _, ...plan } = filed;
  return state.plan?.id === plan.id ? undefined : adopt(plan);
};

/**
 * Returns the command that hands plan selection back to the leader, or undefined if no plan is
 * forced.
 */
export const leadersChoice = ({ state: { plan } }: Planning): Command | undefined =>
  plan && !isOwnChoice(plan) ? adopt(releasedPlan(plan)) : undefined;

interface Change extends Planning {
  /**
   * Computes the timing changes. `configuredPlan` is the plan in the district file from which the
   * active plan was derived.
   */
  readonly changes: (present: Plan, filed: Plan | undefined) => Partial<PlanChanges>;
}

/**
 * Returns the command that changes the timings of the active plan. Returns undefined for plan 0,
 * which means no plan in the SXL.
 */
export const changedByNumber = (number: number, change: Change): Command | undefined => {
  if (number === 0) return undefined;
  const { district, numbers, state, changes } = change;
  const { plan } = state;
  if (!plan) throw new OperatorError('No time plan is active yet');
  const present = numberOfPlan(numbers, plan);
  if (number !== present) {
    throw new OperatorError(
      `Time plan ${number} is not active (the active plan is ${present}); activate it first`,
    );
  }
  const filed = district.plans.find(({ id }) => numbers.plans.get(id) === present);
  const known = intersectionsOf(state);
  const changed = changedPlan(plan, { offsets: [], splits: [], ...changes(plan, filed) }, known);
  const [problem] = checkPlan(changed, known);
  if (problem) throw new OperatorError(`Invalid time plan: ${problem.message}`);
  return adopt(changed);
};
