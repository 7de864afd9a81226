/** Keeps the control mode in the context of the `phases` machine up to date, and reports changes. */

import type { Emitted } from '../../../protocol/district/events/event.ts';
import { INITIAL_REPORT } from '../../../protocol/district/status/control-mode.ts';
import { isSameReport, type ModeDecision, selectMode } from './mode.ts';
import { areSameConditions, assessConditions } from './mode-conditions.ts';
import { activePlanOf, type Context } from './phases-context.ts';
import { buildStatusMessages, currentFields } from './phases-status.ts';

export const INITIAL_MODE: ModeDecision = { report: INITIAL_REPORT };

/** Selects the control mode again if one of its conditions has changed. */
export const withMode = (context: Context, at: number): Context => {
  const { intersection } = context;
  if (!intersection) return context;
  const plan = activePlanOf(intersection, context.plan);
  const conditions = assessConditions({ ...context, intersection, plan }, at);
  if (context.conditions && areSameConditions(conditions, context.conditions)) return context;
  return {
    ...context,
    conditions,
    mode: selectMode({ type: 'phases.assessed', ...conditions, at }),
  };
};

interface ActionArguments {
  readonly context: Context;
  readonly event: { readonly at: number };
  readonly enqueue: { assign(changes: Partial<Context>): void; emit(event: Emitted): void };
}

/** Assigns changes with the control mode that follows from them, and returns the new context. */
export const assignWithMode = (
  { context, event: { at }, enqueue }: ActionArguments,
  changes: Partial<Context>,
): Context => {
  const updated = withMode({ ...context, ...changes }, at);
  const { conditions, mode } = updated;
  enqueue.assign({ ...changes, conditions, mode });
  if (conditions && conditions !== context.conditions)
    enqueue.emit({ type: 'phases.assessed', ...conditions });
  if (!isSameReport(mode.report, context.mode.report))
    for (const message of buildStatusMessages(updated, at, currentFields(updated)))
      enqueue.emit(message);
  return updated;
};
