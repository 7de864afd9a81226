/** Reads from a leader's machines which plan is due, and what deviates from the agreed plans. */

import { operatorPlanOf, planNameOf } from '../../../machines/district/commands/plan-ids.ts';
import { listOtherPlanFiles } from '../../../machines/district/commands/plan-set.ts';
import type { GetSnapshot } from '../../../machines/node.ts';
import {
  isSamePlan,
  selectDuePlan,
} from '../../../machines/signals/coordination/plan-selection.ts';
import { withHolidays } from '../../../protocol/district/calendar.ts';
import { planOf } from '../../../protocol/district/log/free-plans.ts';
import { intersectionsOf } from '../../../protocol/district/log/roster.ts';
import { findScheduledPlan, listScheduledPlans } from '../../../protocol/district/schedule.ts';
import {
  listUncoordinated,
  type PlanSetStatus,
  type ScheduleStatus,
} from '../../../protocol/district/schedule-status.ts';

/** Returns undefined unless the node is the leader, and a schedule is in force. */
export const readScheduleStatus = (stateOf: GetSnapshot): ScheduleStatus | undefined => {
  const coordination = stateOf('coordination');
  if (!coordination || coordination.value === 'following') return undefined;
  const { filed, state, minute, days = { today: [], yesterday: [] } } = coordination.context;
  if (minute === null || listScheduledPlans(filed).length === 0) return undefined;
  const active = planOf(state);
  // The leader does not adopt a plan with the same timings again under another name.
  const usable = selectDuePlan(coordination.context);
  const running = usable && isSamePlan(active, usable) ? usable : active;
  const due = findScheduledPlan(filed, minute, withHolidays(days, coordination.context.holidays));
  return {
    ...(due && { due: due.id }),
    ...(running && { running: planNameOf(running) }),
    uncoordinated: listUncoordinated(intersectionsOf(state)),
  };
};

/** Returns undefined unless the node is the leader, and has something to report. */
export const readPlanSetStatus = (stateOf: GetSnapshot): PlanSetStatus | undefined => {
  const coordination = stateOf('coordination');
  if (!coordination || coordination.value === 'following') return undefined;
  const { state } = coordination.context;
  const [otherFiles, plan] = [listOtherPlanFiles(state), operatorPlanOf(state)];
  if (otherFiles.length === 0 && !plan) return undefined;
  const { untilMs } = state.planExpiry ?? {};
  return {
    ...(otherFiles.length > 0 && { otherFiles }),
    ...(plan && { byHand: { plan: plan.id, ...(untilMs !== undefined && { untilMs }) } }),
  };
};
