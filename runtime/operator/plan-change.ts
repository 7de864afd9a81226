/**
 * Derives a plan with another cycle, offset or split from the active plan, and returns plan
 * selection to the district.
 */

import { changedPlan, type PlanChanges } from '../../machines/coordination/plan-changes.ts';
import { isOwnChoice, releasedPlan } from '../../machines/coordination/plan-selection.ts';
import { intersectionsOf } from '../../machines/replicated-state/apply-command.ts';
import type { Problem } from '../../protocol/assert.ts';
import type { State } from '../../protocol/cluster/log-commands.ts';
import type { Plan } from '../../protocol/district/plan.ts';
import { OperatorError } from '../files/operator-error.ts';
import type { DistrictClient } from './district-client.ts';

/** A leader that is free to choose adopts another plan within this time. In milliseconds. */
const CHOICE_MS = 2_000;

const presentPlan = ({ plan }: State): Plan => {
  if (plan) return plan;
  throw new OperatorError('no plan is in force yet: wait some seconds, and try again');
};

/** The plan in force with these changes. Throws an `OperatorError` that lists what exists. */
export const orderPlan = (state: State, changes: PlanChanges): Plan => {
  const plan = presentPlan(state);
  for (const { intersection } of [...changes.offsets, ...changes.splits]) {
    if (plan.intersections.some(({ id }) => id === intersection)) continue;
    const known = plan.intersections.map(({ id }) => id).join(', ');
    throw new OperatorError(`${plan.id} plans no intersection ${intersection}; it has ${known}`);
  }
  for (const { intersection, stage } of changes.splits) {
    const { splits = [] } = plan.intersections.find(({ id }) => id === intersection) ?? {};
    if (splits.some((split) => split.stage === stage)) continue;
    const known = splits.map((split) => split.stage).join(', ');
    throw new OperatorError(`${plan.id} has no stage ${stage} at ${intersection}; it has ${known}`);
  }
  return changedPlan(plan, changes, intersectionsOf(state));
};

/** An error that names intersections and stages, because there is no file with lines. */
export const changeError = (plan: Plan, problems: readonly Problem[]): OperatorError => {
  const lines = problems.map(({ path, message }) => {
    const [, k, , s] = path;
    const planned = typeof k === 'number' ? plan.intersections[k] : undefined;
    const split = typeof s === 'number' ? planned?.splits[s] : undefined;
    const place = [planned?.id, split?.stage].filter((part) => part !== undefined).join(' ');
    return `  ${place === '' ? path.join('.') : place}: ${message}`;
  });
  const count = lines.length === 1 ? '1 problem' : `${lines.length} problems`;
  return new OperatorError(
    `this change makes a plan with ${count}; nothing was proposed:\n${lines.join('\n')}`,
  );
};

/** The result of `--automatic`, as printed with `--json`. */
export interface Released {
  /** The operator's plan that was given back. */
  readonly released: string;
  readonly index: number;
  readonly term: number;
  readonly commitMs: number;
  /** The plan in force now. */
  readonly plan: string;
}

/** Lets the leader choose again, and waits for its choice. */
export const releasePlan = async (observer: DistrictClient): Promise<Released> => {
  const plan = presentPlan(observer.state());
  if (isOwnChoice(plan)) {
    throw new OperatorError(`the district chose ${plan.id} itself: there is nothing to give back`);
  }
  const chosen = new Promise<void>((resolve) => {
    const given = releasedPlan(plan);
    observer.onCommit((command, before) => {
      if (command.kind === 'plan.adopt' && before.plan?.id === given.id) resolve();
    });
  });
  const { index, term, ms } = await observer.commit({
    kind: 'plan.adopt',
    plan: releasedPlan(plan),
  });
  await Promise.race([chosen, new Promise((resolve) => setTimeout(resolve, CHOICE_MS))]);
  const now = observer.state().plan?.id ?? plan.id;
  return { released: plan.id, index, term, commitMs: ms, plan: now };
};
