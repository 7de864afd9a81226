/** Applies and queries merge records (`protocol/district/log/merge-record.ts`). */

import { HISTORY_MAX } from '../../../protocol/cluster/audit.ts';
import { CLUSTERS_MAX, MEMBERS_MAX } from '../../../protocol/cluster/log-commands.ts';
import { digestOf } from '../../../protocol/digest.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { State } from '../../../protocol/district/log/log-commands.ts';
import {
  type Dispute,
  MERGE_SUBJECT,
  type MergeRecord,
  type Merges,
  type Receipt,
} from '../../../protocol/district/log/merge-record.ts';
import { ACKNOWLEDGEMENT_ID, MERGE_STEP_ID } from '../../../protocol/district/log/preempt-clear.ts';
import { NO_MERGES, recordDirection } from '../../cluster/commands/cluster-commands.ts';
import type { CommandHandlers } from './command-handler.ts';

export const mergesOf = ({ merges }: Pick<State, 'merges'>): Merges => merges ?? NO_MERGES;

/** True if a merge found several descriptions of an intersection, and no change followed. */
export const isDisputed = (state: State, id: string): boolean =>
  mergesOf(state).disputes.some(({ description }) => description.id === id);

/** True if files disagree about an intersection, which then shows no green until the next change. */
export const isUndecided = (state: State, id: string): boolean =>
  mergesOf(state).disputes.some(({ description, isFile }) => isFile && description.id === id);

/** Returns the description that a node runs during a dispute, unless that is the agreed one. */
export const keptDescriptionOf = (
  state: State,
  id: string,
  node: string,
): Intersection | undefined =>
  mergesOf(state).disputes.find(
    ({ description, nodes, isFile }) => !isFile && description.id === id && nodes.includes(node),
  )?.description;

const upsert = <T>(items: readonly T[], updates: readonly T[], keyOf: (item: T) => string): T[] => {
  const keys = new Set(updates.map(keyOf));
  return [...items.filter((item) => !keys.has(keyOf(item))), ...updates];
};

const receiptKeyOf = ({ group, lacksFiles = false }: Receipt) => `${group} ${lacksFiles}`;
const disputeKeyOf = ({ group, description }: Dispute) => `${group} ${digestOf(description)}`;

export const applyMergeRecord = (state: State, record: MergeRecord): State => {
  const { direction, receipts = [], disputes = [], conflicts = [], history } = record;
  const before = mergesOf(state);
  const merges = {
    ...recordDirection(before, direction),
    receipts: upsert(before.receipts, receipts, receiptKeyOf).slice(-CLUSTERS_MAX),
    disputes: upsert(before.disputes, disputes, disputeKeyOf),
    conflicts: [...before.conflicts, ...conflicts].slice(-HISTORY_MAX),
  };
  const retired = [...(state.retired ?? []), ...(record.retired ?? [])].slice(-MEMBERS_MAX);
  return { ...state, merges, ...(retired.length > 0 && { retired }), ...(history && { history }) };
};

/** Ends the dispute about an intersection that an operator has changed or retired. */
export const endDispute = (state: State, id = ''): State => {
  if (!isDisputed(state, id)) return state;
  const merges = mergesOf(state);
  const disputes = merges.disputes.filter(({ description }) => description.id !== id);
  return { ...state, merges: { ...merges, disputes } };
};

const acknowledgeConflicts = (state: State, about: string): State =>
  about === MERGE_SUBJECT && state.merges
    ? { ...state, merges: { ...state.merges, conflicts: [] } }
    : state;

/** Both refuse any other id than the reserved one, which would name a real preemption. */
export const mergeRecordHandlers: CommandHandlers<'merge.step' | 'alarm.acknowledge'> = {
  'merge.step': {
    validate: (_, { id }) => (id === MERGE_STEP_ID ? [] : ['a merge ends no preemption']),
    apply: (state, { merge }) => applyMergeRecord(state, merge),
    writes: null,
  },
  'alarm.acknowledge': {
    validate: (_, { id }) =>
      id === ACKNOWLEDGEMENT_ID ? [] : ['an acknowledgement ends no preemption'],
    apply: (state, { acknowledges }) => acknowledgeConflicts(state, acknowledges),
    writes: null,
  },
};
