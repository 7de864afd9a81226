/**
 * Time plans by order of a supervisor: a plan of the district file, other timings for the plan in
 * force, and the way back to the leader’s choice.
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

/** The plan with this number, unless it is in force by order already. */
export const planByNumber = (
  number: number,
  { district, numbers, state }: Planning,
): Command | undefined => {
  const filed = district.plans.find(({ id }) => numbers.plans.get(id) === number);
  if (!filed) {
    const known = district.plans.flatMap(({ id }) => numbers.plans.get(id) ?? []);
    throw new OperatorError(`Unknown time plan ${number}; there are ${known.join(',') || 'none'}`);
  }
  const { hours: _, ...plan } = filed;
  return state.plan?.id === plan.id ? undefined : adopt(plan);
};

/** Lets the leader choose again, unless it does already. */
export const leadersChoice = ({ state: { plan } }: Planning): Command | undefined =>
  plan && !isOwnChoice(plan) ? adopt(releasedPlan(plan)) : undefined;

interface Change extends Planning {
  /** `filed`: the plan of the district file from which the present one was made. */
  readonly changes: (present: Plan, filed: Plan | undefined) => Partial<PlanChanges>;
}

/**
 * The plan in force with other timings. In the exchange list 0 stands for no plan, so nothing is to
 * be changed.
 */
export const changedByNumber = (number: number, change: Change): Command | undefined => {
  if (number === 0) return undefined;
  const { district, numbers, state, changes } = change;
  const { plan } = state;
  if (!plan) throw new OperatorError('No time plan is in force yet');
  const present = numberOfPlan(numbers, plan);
  if (number !== present) {
    throw new OperatorError(`Time plan ${number} is not in force, but ${present}: order it first`);
  }
  const filed = district.plans.find(({ id }) => numbers.plans.get(id) === present);
  const known = intersectionsOf(state);
  const changed = changedPlan(plan, { offsets: [], splits: [], ...changes(plan, filed) }, known);
  const [problem] = checkPlan(changed, known);
  if (problem) throw new OperatorError(`The time plan cannot be like this: ${problem.message}`);
  return adopt(changed);
};
