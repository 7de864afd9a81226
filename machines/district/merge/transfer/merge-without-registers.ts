/**
 * Merges in which a cluster has no registers, because one of its members runs a release before 0.4.0.
 * Its commands then say nothing about what they replaced, so the two clusters merge only if no
 * command has to be weighed against another.
 */

import { isCommonFeature, listOutdatedNodes } from '../../../../protocol/cluster/features.ts';
import type { Command, Member, State } from '../../../../protocol/cluster/log-commands.ts';
import type { MergeRecord } from '../../../../protocol/cluster/merge-record.ts';
import { buildMergeStep } from '../../../../protocol/cluster/preempt-clear.ts';
import { descriptionOf, VACANT } from '../../../../protocol/cluster/roster.ts';
import { digestDescription, toDescription } from '../../commands/file-values.ts';
import { isFile, toValues, type Value } from '../../registers/register-values.ts';
import type { ReceivedPart } from './part-entry.ts';

/** Returns the reason why a part cannot be merged by the rule, because one side has no registers. */
export const findUpgradeObstacle = (state: State, part: ReceivedPart): string | undefined => {
  const theirs = toValues(part.records);
  const hasCommands = theirs.some((value) => !isFile(value));
  if (state.registers) {
    const isOwn = ({ version }: Value) => version.some(({ cluster }) => cluster !== part.group);
    return part.isInherited && hasCommands && toValues(state.registers.records).some(isOwn)
      ? 'both clusters hold commands, and this one has members of an earlier release'
      : undefined;
  }
  const differs = theirs
    .flatMap((value) => toDescription(value) ?? [])
    .some(
      (one) => digestDescription(descriptionOf(state, one.id) ?? one) !== digestDescription(one),
    );
  if (!hasCommands && !differs) return undefined;
  const [outdated = 'a member'] = listOutdatedNodes(state);
  return `${outdated} of the other cluster runs an earlier release`;
};

/** Builds the entry for a direction or a receipt, in the form that all members of `state` apply. */
export const buildMergeRecord = (
  state: State,
  merge: Pick<MergeRecord, 'direction' | 'receipts'>,
): Command => (state.registers ? { kind: 'merge.record', ...merge } : buildMergeStep(merge));

/** Members before release 0.3.0 would not follow their cluster's decision to yield. */
export const mayYield = (state: State): boolean => isCommonFeature(state, 'roster');

/**
 * Returns the store under which a member enters the roster of another cluster. One that is not
 * upgraded becomes a placeholder, because its record would suspend that cluster's registers.
 */
export const selectTransferredStore = ({
  store,
  features,
}: Pick<Member, 'store' | 'features'>): string =>
  features?.includes('registers') ? store : VACANT;
