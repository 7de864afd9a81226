/**
 * Two commands travel as a `preempt.clear` whose id matches no preemption. Stored logs hold
 * this form, signatures cover it, and the previous release decodes no other.
 *
 * - `alarm.acknowledge` records an operator's acknowledgement, so that it appears in the history.
 * - `merge.step` records a step of a merge in a cluster without registers. Only stored logs
 *   contain it.
 *
 * `./decoded-command.ts` tells them apart.
 */
import type { Audit } from '../../cluster/audit.ts';
import type { Command } from './log-commands.ts';

export const ACKNOWLEDGEMENT_ID = '(acknowledgement)';
export const MERGE_STEP_ID = '(merge)';

export const buildAcknowledgementRecord = (about: string, by: Audit): Command => ({
  kind: 'preempt.clear',
  id: ACKNOWLEDGEMENT_ID,
  acknowledges: about,
  by,
});
