/**
 * Commits an edit of the plans that `plan-proposal.ts` has computed. Also restores automatic plan
 * selection by the leader.
 */

import {
  isAutomaticPlan,
  markPlanReleased,
  runsNamedPlan,
} from '../../../machines/district/commands/plan-ids.ts';
import { deriveFrom } from '../../../machines/district/proposals/derived-commands.ts';
import {
  batchSettings,
  type SettingChange,
  toEdits,
} from '../../../protocol/district/log/agreed-plans.ts';
import { createAdoptCommand } from '../../../protocol/district/log/free-plans.ts';
import type { Command } from '../../../protocol/district/log/log-commands.ts';
import type { Plan } from '../../../protocol/district/plan.ts';
import type { District } from '../../../protocol/district/resolved-district.ts';
import { OperatorError } from '../../files/operator-error.ts';
import type { Dispatch } from './command-runner.ts';
import type { DistrictSession } from './district-session.ts';
import { readClockOffsetMs } from './order-expiry.ts';
import { adoptPlan, commitAndWatch, listPlanUndo, type PlanResult } from './plan-adoption.ts';
import {
  createPlanError,
  type PlanProposal,
  requireActivePlan,
  requireNamedPlan,
  restrictToRoster,
} from './plan-proposal.ts';

/**
 * Timeout for the leader to select a plan after the operator has restored automatic plan selection.
 */
const SELECTION_TIMEOUT_MS = 2_000;

/** Commits a proposal, and waits until the lamps follow whatever it changes in the running plan. */
export const commitProposal = (
  session: DistrictSession,
  { changes, copy, undo, forS = readRemainingS(session) }: PlanProposal,
): Dispatch<PlanResult> => {
  if (!copy) return { ...commitSettings(session, changes), ...(undo && { undo: [undo] }) };
  const adoption = { plan: copy, ...deriveFrom(session.state().plan), ...(forS && { forS }) };
  return adoptPlan(session, adoption, createPlanError(copy));
};

/** A changed copy of a plan that runs for a limited time ends when that plan would have. */
const readRemainingS = (session: DistrictSession): number | undefined => {
  const { untilMs } = session.state().planExpiry ?? {};
  const nowMs = Date.now() + readClockOffsetMs(session);
  return untilMs && Math.max(1, Math.round((untilMs - nowMs) / 1000));
};

/** Commits changes of the named plans or the schedule. Each is refused if its old value is outdated. */
export const commitSettings = (
  session: DistrictSession,
  changes: readonly SettingChange[],
): Dispatch<PlanResult> => {
  const running = requireActivePlan(session.state());
  const timings = changes.flatMap(({ after }) =>
    after.kind === 'timing' && after.value && runsNamedPlan(running, after.plan)
      ? { ...after.value, id: after.intersection }
      : [],
  );
  const batches = changes.length === 0 ? [] : batchSettings(toEdits(changes));
  const commands = batches.map((settings): Command => ({ kind: 'plans.edit', settings }));
  return commitTimings(session, commands, { ...running, intersections: timings });
};

/**
 * Commits commands, and waits until the lamps follow the timings that they set.
 *
 * @param plan The plan that runs afterwards, with only the intersections whose timing changes.
 */
export const commitTimings = (
  session: DistrictSession,
  commands: readonly Command[],
  plan: Plan,
): Dispatch<PlanResult> => {
  if (commands.length === 0) {
    const noCommit = { index: 0, term: 0, commitMs: 0, nodes: [], uncoordinated: [] };
    return { result: () => ({ plan: plan.id, ...noCommit, unchanged: true }) };
  }
  const formerId = session.state().plan?.id;
  const dispatch = commitAndWatch(session, {
    commands,
    plan,
    ids: new Set(plan.intersections.map(({ id }) => id)),
    findReplacement: () => {
      const id = session.state().plan?.id;
      return id === formerId || id === plan.id ? undefined : id;
    },
  });
  return {
    ...dispatch,
    result: () => {
      const result = dispatch.result();
      // If the schedule has started another plan than the edited one, no lamps have anything to confirm.
      const isSuperseded = result.replacedBy !== undefined && plan.id === formerId;
      return isSuperseded ? { ...result, nodes: [] } : result;
    },
  };
};

/** Runs a named plan by hand, at those of its intersections that the district has. */
export const adoptNamedPlan = (
  session: DistrictSession,
  district: District,
  { id, forS }: { readonly id: string; readonly forS?: number | undefined },
): Dispatch<PlanResult> => {
  const state = session.state();
  const plan = restrictToRoster(requireNamedPlan({ state, district }, id), state);
  return adoptPlan(session, { plan, ...(forS && { forS }) }, createPlanError(plan));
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
