/**
 * Derives a plan with a different cycle, offset or split from the active plan. Also restores
 * automatic plan selection by the leader.
 */

import { isAutomaticPlan, markPlanReleased } from '../../../machines/district/commands/plan-ids.ts';
import { deriveFrom } from '../../../machines/district/proposals/derived-commands.ts';
import {
  applyPlanChanges,
  isIneffectiveCycleChange,
  type PlanChanges,
} from '../../../machines/signals/coordination/plan-changes.ts';
import type { Problem } from '../../../protocol/assert.ts';
import { createAdoptCommand, planOf } from '../../../protocol/district/log/free-plans.ts';
import type { State } from '../../../protocol/district/log/log-commands.ts';
import { intersectionsOf } from '../../../protocol/district/log/roster.ts';
import type { Plan } from '../../../protocol/district/plan.ts';
import { OperatorError } from '../../files/operator-error.ts';
import { pluralise } from '../../pluralise.ts';
import type { Dispatch } from './command-runner.ts';
import type { DistrictSession } from './district-session.ts';
import { adoptPlan, listPlanUndo, type PlanResult } from './plan-adoption.ts';

/**
 * Timeout for the leader to select a plan after the operator has restored automatic plan selection.
 */
const SELECTION_TIMEOUT_MS = 2_000;

const requireActivePlan = (state: State): Plan => {
  const plan = planOf(state);
  if (plan) return plan;
  throw new OperatorError('no plan is active yet: wait a few seconds and try again');
};

/**
 * Returns the active plan with the changes applied. Throws an `OperatorError` that lists the valid
 * choices if an intersection or stage is unknown.
 */
const buildOperatorPlan = (state: State, changes: PlanChanges): Plan => {
  const plan = requireActivePlan(state);
  for (const { intersection } of [...changes.offsets, ...changes.splits]) {
    if (plan.intersections.some(({ id }) => id === intersection)) continue;
    const choices = plan.intersections.map(({ id }) => id).join(', ');
    throw new OperatorError(`${plan.id} has no intersection ${intersection}; it has ${choices}`);
  }
  for (const { intersection, stage } of changes.splits) {
    const { splits = [] } = plan.intersections.find(({ id }) => id === intersection) ?? {};
    if (splits.some((split) => split.stage === stage)) continue;
    const choices = splits.map((split) => split.stage).join(', ');
    throw new OperatorError(
      `${plan.id} has no stage ${stage} at ${intersection}; it has ${choices}`,
    );
  }
  return applyPlanChanges(plan, changes, intersectionsOf(state));
};

/**
 * Creates the error for an invalid plan change. Problems are located by intersection and stage,
 * because there is no file with line numbers.
 */
const planChangeError = (plan: Plan, problems: readonly Problem[]): OperatorError => {
  const lines = problems.map(({ path, message }) => {
    const [, k, , s] = path;
    const planned = typeof k === 'number' ? plan.intersections[k] : undefined;
    const split = typeof s === 'number' ? planned?.splits[s] : undefined;
    const location = [planned?.id, split?.stage].filter((part) => part !== undefined).join(' ');
    return `  ${location === '' ? path.join('.') : location}: ${message}`;
  });
  return new OperatorError(
    `the changed plan has ${pluralise(lines.length, 'problem')}; nothing was proposed:\n${lines.join('\n')}`,
  );
};

/** Commits a changed copy of the active plan, unless the change would reach no intersection. */
export const changePlan = async (
  session: DistrictSession,
  changes: PlanChanges,
): Promise<Dispatch<PlanResult>> => {
  await session.client.catchUp?.();
  const state = session.state();
  const active = requireActivePlan(state);
  if (isIneffectiveCycleChange(active, changes, intersectionsOf(state))) {
    const noCommit = { index: 0, term: 0, commitMs: 0, nodes: [], uncoordinated: [] };
    return { result: () => ({ plan: active.id, ...noCommit, unchanged: true }) };
  }
  const plan = buildOperatorPlan(state, changes);
  const adoption = { plan, ...deriveFrom(state.plan) };
  return adoptPlan(session, adoption, (problems) => planChangeError(plan, problems));
};

/** The result of `--automatic`, as printed with `--json`. */
export interface PlanReleaseResult {
  /**
   * The id of the manually applied plan that was active before automatic plan selection resumed.
   */
  readonly released: string;
  readonly index: number;
  readonly term: number;
  readonly commitMs: number;
  /** The id of the plan that is now active. */
  readonly plan: string;
}

/** Restores automatic plan selection, and waits until the leader has selected a plan. */
export const releasePlan = (session: DistrictSession): Dispatch<PlanReleaseResult> => {
  const { client } = session;
  const plan = requireActivePlan(client.state());
  if (isAutomaticPlan(plan)) {
    throw new OperatorError(
      `${plan.id} was selected automatically: there is no operator plan to release`,
    );
  }
  const released = markPlanReleased(plan);
  const readActiveId = () => client.state().plan?.id ?? plan.id;
  const { send, readCommit } = session.prepareEntries(createAdoptCommand(released));
  return {
    send,
    targets: ['leader'],
    limitMs: SELECTION_TIMEOUT_MS,
    observe: () => ({
      status: [plan.id, released.id].includes(readActiveId()) ? 'waiting' : 'done',
    }),
    result: () => ({ released: plan.id, ...readCommit(), plan: readActiveId() }),
    undo: listPlanUndo(session, plan),
  };
};
