/** Raises the alarms about merges: one that is blocked, and values that an operator must decide on. */
import { MERGE_SUBJECT } from '../../protocol/cluster/merge-record.ts';
import type { NodeWiring } from '../node/node-wiring.ts';
import type { AlarmTracker } from './alarm-tracker.ts';

const CONFLICT_REMEDY = `see "greenwave history", then give the command that should apply, or run "greenwave acknowledge ${MERGE_SUBJECT}"`;

export const watchMerges = (wiring: Pick<NodeWiring, 'watch'>, alarms: AlarmTracker): void => {
  let reported = '';
  wiring.watch((event) => {
    if (event.type === 'merge.blocked') alarms.raise('mergeBlocked', event.reason);
    if (event.type === 'merge.unblocked') alarms.end('mergeBlocked');
    if (event.type !== 'replica.committed' && event.type !== 'replica.restored') return;
    const { merges, registers } = event.state ?? {};
    if (!merges) return;
    const texts = [...merges.conflicts, ...(registers?.conflicts ?? []).map(({ text }) => text)];
    if (texts.join('; ') === reported) return;
    reported = texts.join('; ');
    if (reported === '') alarms.end('mergeConflict', MERGE_SUBJECT);
    else alarms.raise('mergeConflict', `${CONFLICT_REMEDY}: ${reported}`, MERGE_SUBJECT);
  });
};
