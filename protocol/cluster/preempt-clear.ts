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
import type { Decoded } from './decoded-command.ts';
import type { Command } from './log-commands.ts';
import type { MergeRecord } from './merge-record.ts';

const ACKNOWLEDGEMENT_ID = '(acknowledgement)';
const MERGE_STEP_ID = '(merge)';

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

/** Refuses any other id than the reserved one, because an earlier release would end that preemption. */
export const validateReservedId = ({
  kind,
  id,
}: Decoded<'alarm.acknowledge' | 'merge.step'>): string[] => {
  if (kind === 'merge.step') return id === MERGE_STEP_ID ? [] : ['a merge ends no preemption'];
  return id === ACKNOWLEDGEMENT_ID ? [] : ['an acknowledgement ends no preemption'];
};
