/**
 * Two commands travel as a `preempt.clear` whose id matches no preemption. Every release can decode
 * that and ignores it, whereas a new kind of command would block the logs of earlier observers.
 *
 * - `alarm.acknowledge` records an operator's acknowledgement, so that it appears in the history.
 * - `merge.step` records a step of a merge in a cluster without registers. Release 0.3.0 recorded
 *   all merges in this way.
 *
 * `./decoded-command.ts` tells them apart.
 */
import type { Audit } from './audit.ts';
import type { Command } from './log-commands.ts';
import type { MergeRecord } from './merge-record.ts';

export const ACKNOWLEDGEMENT_ID = '(acknowledgement)';
export const MERGE_STEP_ID = '(merge)';

export const buildAcknowledgementRecord = (about: string, by: Audit): Command => ({
  kind: 'preempt.clear',
  id: ACKNOWLEDGEMENT_ID,
  acknowledges: about,
  by,
});

export const buildMergeStep = (merge: MergeRecord): Command => ({
  kind: 'preempt.clear',
  id: MERGE_STEP_ID,
  merge,
});
