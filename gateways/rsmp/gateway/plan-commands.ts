/**
 * Builds the log commands for a supervisor's time plan requests: activating a named
 * plan, changing the timings of the active plan, and returning plan selection to the
 * leader.
 */

import { isAutomaticPlan, markPlanReleased } from '../../../machines/district/commands/plan-ids.ts';
import { deriveFrom } from '../../../machines/district/proposals/derived-commands.ts';
import {
  applyPlanChanges,
  isIneffectiveCycleChange,
  type PlanChanges,
} from '../../../machines/signals/coordination/plan-changes.ts';
import { checkPlan } from '../../../protocol/district/check-intersection.ts';
import { createAdoptCommand, planOf } from '../../../protocol/district/log/free-plans.ts';
import type { Command, State } from '../../../protocol/district/log/log-commands.ts';
import { intersectionsOf } from '../../../protocol/district/log/roster.ts';
import type { DistrictNumbers } from '../../../protocol/district/numbers.ts';
import type { Plan } from '../../../protocol/district/plan.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { OperatorError } from '../../../runtime/files/operator-error.ts';
import { basePlanId, numberOfPlan } from './time-plans.ts';

export interface PlanContext {
  /** The district with the agreed plans and schedule. */
  readonly district: District;
  readonly numbers: DistrictNumbers;
  readonly state: State;
}

/**
 * Returns the command that activates the plan with this number, or undefined if that plan is
 * already forced.
 */
export const buildActivatePlanCommand = (
  number: number,
  { district, numbers, state }: PlanContext,
): Command | undefined => {
  const configuredPlan = district.plans.find(({ id }) => numbers.plans.get(id) === number);
  if (!configuredPlan) {
    const availableNumbers = district.plans.flatMap(({ id }) => numbers.plans.get(id) ?? []);
    throw new OperatorError(
      `Unknown time plan ${number}; available plans: ${availableNumbers.join(',') || 'none'}`,
    );
  }
  const { hours: _, ...plan } = configuredPlan;
  // Selecting the forced plan again keeps the changes that M0014, M0015 and M0018 have made to it.
  const active = state.plan;
  return active && !isAutomaticPlan(active) && basePlanId(active) === plan.id
    ? undefined
    : createAdoptCommand(plan);
};

/**
 * Returns the command that restores automatic plan selection by the leader, or undefined if no plan
 * is forced.
 */
export const buildReleasePlanCommand = ({
  state,
}: Pick<PlanContext, 'state'>): Command | undefined => {
  const plan = planOf(state);
  return plan && !isAutomaticPlan(plan) ? createAdoptCommand(markPlanReleased(plan)) : undefined;
};

export interface PlanChangeRequest extends PlanContext {
  /**
   * Computes the timing changes. `configuredPlan` is the named plan from which the
   * active plan was derived.
   */
  readonly changes: (activePlan: Plan, configuredPlan: Plan | undefined) => Partial<PlanChanges>;
}

/** Returns the command that changes the timings of the active plan. */
export const buildChangePlanCommand = (number: number, change: PlanChangeRequest): Command => {
  const { district, numbers, state, changes } = change;
  const plan = planOf(state);
  if (!plan) throw new OperatorError('No time plan is active yet');
  const activeNumber = numberOfPlan(numbers, plan);
  if (number !== activeNumber) {
    throw new OperatorError(
      `Time plan ${number} is not active (the active plan is ${activeNumber}); activate it first`,
    );
  }
  const configuredPlan = district.plans.find(({ id }) => numbers.plans.get(id) === activeNumber);
  const intersections = intersectionsOf(state);
  const requested = { offsets: [], splits: [], ...changes(plan, configuredPlan) };
  if (isIneffectiveCycleChange(plan, requested, intersections)) {
    throw new OperatorError(
      `No intersection runs the common cycle of time plan ${number}; nothing was changed`,
    );
  }
  const changed = applyPlanChanges(plan, requested, intersections);
  const [problem] = checkPlan(changed, intersections);
  if (problem) throw new OperatorError(`Invalid time plan: ${problem.message}`);
  return { ...createAdoptCommand(changed), ...deriveFrom(state.plan) };
};
