/** Adopts a plan. Only a plan that an operator has selected survives a merge. */

import { formatProblemPath } from '../../../protocol/assert.ts';
import { readAudit } from '../../../protocol/cluster/audit.ts';
import { checkPlan } from '../../../protocol/district/check-intersection.ts';
import { isCommonFeature } from '../../../protocol/district/log/features.ts';
import { planOf, withPlan } from '../../../protocol/district/log/free-plans.ts';
import type { Command, State } from '../../../protocol/district/log/log-commands.ts';
import { descriptionOf, intersectionsOf } from '../../../protocol/district/log/roster.ts';
import type { Plan } from '../../../protocol/district/plan.ts';
import type { Outcome, RegisterDefinition } from '../registers/register-definition.ts';
import type { CommandHandlers } from './command-handler.ts';
import { isPlanReleased, markPlanReleased, operatorPlanOf } from './plan-ids.ts';

/**
 * Adopts a plan and records the intersections that it omits, which a leader must be able to tell
 * from those that join later, for a corridor plan. A member without the feature
 * `roster` recorded none, and a stored log must give the state that it gave then.
 */
const applyPlan = (state: State, plan: Plan): State => {
  const { unplanned: _, ...rest } = state;
  const planned = new Set(plan.intersections.map(({ id }) => id));
  const unplanned = intersectionsOf(state).flatMap(({ id }) => (planned.has(id) ? [] : id));
  const isRecorded = unplanned.length > 0 && isCommonFeature(state, 'roster');
  return { ...withPlan(rest, plan), ...(isRecorded && { unplanned }) };
};

/** Replaces the end of the former plan with that of a command, which a merge does not postpone. */
const withExpiry = ({ planExpiry: _, ...state }: State, command: Command | undefined): State => {
  if (command?.kind !== 'plan.adopt' || command.forS === undefined) return state;
  const { forS, by } = command;
  const { atMs } = readAudit(by);
  return atMs === undefined
    ? state
    : { ...state, planExpiry: { forS, untilMs: atMs + forS * 1000 } };
};

export const planHandlers: CommandHandlers<'plan.adopt'> = {
  'plan.adopt': {
    validate: (state, command) =>
      checkPlan(planOf(command), intersectionsOf(state)).map(
        ({ path, message }) => `${formatProblemPath(path)}: ${message}`,
      ),
    apply: (state, command) => withExpiry(applyPlan(state, planOf(command)), command),
    writes: {
      listTargets: ({ plan }, { after }) =>
        operatorPlanOf(after) || isPlanReleased(plan) ? [['plan']] : [],
      contentOf: (command) => (isPlanReleased(command.plan) ? undefined : planOf(command)),
    },
  },
};

/** Records that an operator's plan omits the intersections of another cluster, so that it stays. */
export const withUnplanned = (state: State, ids: readonly string[]): State => {
  const plan = operatorPlanOf(state);
  if (!plan) return state;
  const omitted = ids.filter((id) => !plan.intersections.some((timing) => timing.id === id));
  const unplanned = [...new Set([...(state.unplanned ?? []), ...omitted])];
  return unplanned.length > 0 ? { ...state, unplanned } : state;
};

/** A timing that does not fit its intersection is left out. */
const selectPlan = (state: State, { command }: Outcome): State => {
  if (command?.kind !== 'plan.adopt' || isPlanReleased(command.plan)) {
    const present = operatorPlanOf(state);
    return present ? withPlan(state, markPlanReleased(present)) : state;
  }
  const plan = planOf(command);
  const intersections = plan.intersections.filter((timing) => {
    const description = descriptionOf(state, timing.id);
    return (
      description && checkPlan({ ...plan, intersections: [timing] }, [description]).length === 0
    );
  });
  const { unplanned: _, ...rest } = state;
  const ids = state.members.flatMap(({ intersection }) => intersection?.id ?? []);
  const omitted = ids.filter((id) => !plan.intersections.some((timing) => timing.id === id));
  return withUnplanned(withPlan(rest, { ...plan, intersections }), omitted);
};

export const planRegister: RegisterDefinition = {
  putInForce: (state, outcome) => withExpiry(selectPlan(state, outcome), outcome.command),
  retire: (state, served) => {
    const { plan } = state;
    if (!plan) return state;
    const intersections = plan.intersections.filter(({ id }) => served.has(id));
    return { ...state, plan: { ...plan, intersections } };
  },
  listEnded: (before, after) =>
    operatorPlanOf(before) && !operatorPlanOf(after) ? [['plan']] : [],
};
