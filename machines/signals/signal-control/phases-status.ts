/** Builds the status messages with which the `phases` machine informs subscribed operators. */
import type { Emitted } from '../../../protocol/district/events/event.ts';
import { isShared } from '../../../protocol/district/queries.ts';
import { type StatusMessage, statusMessages } from '../../district/operator/status-subscribers.ts';
import type { Green } from '../intersection-model/stage-sequence.ts';
import type { Context } from './phases-context.ts';

/**
 * Builds the status messages for all subscribers. Returns none for a shared intersection, whose
 * status is reported by `witness.ts`.
 */
export const buildStatusMessages = (
  context: Context,
  at: number,
  status: Partial<StatusMessage>,
): Emitted[] => {
  const { intersection, subscribers } = context;
  if (!intersection || isShared(intersection)) return [];
  return statusMessages(subscribers, at, {
    intersection: intersection.id,
    moment: 'asked',
    ...context.mode.report,
    ...status,
  });
};

export const currentFields = ({ plan, current }: Context) => ({
  ...(plan && { plan: plan.id }),
  ...(current && { stage: current.stage.id }),
});

/** Returns the stage, plan and call of a green interval, for use in a status message. */
export const greenFields = ({ stage, plan, call }: Green) => ({
  stage: stage.id,
  ...(plan !== undefined && { plan }),
  ...(call !== undefined && { call }),
});
