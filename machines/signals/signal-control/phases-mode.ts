/** Keeps the control mode in the context of the `phases` machine up to date, and reports changes. */

import type { Emitted } from '../../../protocol/district/events/event.ts';
import { INITIAL_REPORT } from '../../../protocol/district/status/control-mode.ts';
import { type ModeDecision, selectMode } from './mode.ts';
import { assessConditions } from './mode-conditions.ts';
import { activePlanOf, type Context } from './phases-context.ts';
import { buildStatusMessages, currentFields } from './phases-status.ts';

export const INITIAL_MODE: ModeDecision = { report: INITIAL_REPORT };

/** Returns the context with the control mode that follows from it. */
export const withMode = (context: Context, at: number): Context => {
  const { intersection } = context;
  if (!intersection) return context;
  const plan = activePlanOf(intersection, context.plan);
  return { ...context, mode: selectMode(assessConditions({ ...context, intersection, plan }, at)) };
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
  enqueue.assign({ ...changes, mode: updated.mode });
  const [before, report] = [context.mode.report, updated.mode.report];
  if (report.mode === before.mode && report.reason === before.reason) return updated;
  enqueue.emit({ type: 'mode.changed', ...report });
  for (const message of buildStatusMessages(updated, at, currentFields(updated)))
    enqueue.emit(message);
  return updated;
};
