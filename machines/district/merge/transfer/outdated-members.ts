/**
 * Merges in which a roster has outdated members (`protocol/cluster/required-features.ts`), as that of
 * an old spare board does. Such a cluster hands over its commands, but takes in no other.
 */

import { isOutdatedNode } from '../../../../protocol/cluster/required-features.ts';
import { listOutdatedNodes, VACANT } from '../../../../protocol/cluster/roster.ts';
import type { MergedMember, State } from '../../../../protocol/district/log/log-commands.ts';
import { isFile, toValues, type Value } from '../../registers/register-values.ts';

/** Returns why a cluster takes in no other, as the node that asks to join will report it. */
export const findOutdatedMember = (state: State): string | undefined => {
  const [node] = listOutdatedNodes(state);
  return (
    node &&
    `${node} of the other cluster lacks required features: upgrade it to Greenwave 0.11.0 or later, or retire it`
  );
};

/**
 * Returns why the values of a cluster without registers cannot be merged. They say nothing about what
 * they replaced, so they must not have to be weighed against other commands.
 */
export const findInheritanceObstacle = (
  { registers }: State,
  inherited: readonly Value[],
  group: string,
): string | undefined => {
  const isOwn = ({ version }: Value) => version.some(({ cluster }) => cluster !== group);
  return inherited.some((value) => !isFile(value)) && toValues(registers?.records).some(isOwn)
    ? 'both clusters hold commands, and this one has members that lack required features'
    : undefined;
};

/** An outdated member enters another roster as a placeholder, because it would not be admitted. */
export const vacateIfOutdated = (member: MergedMember): MergedMember =>
  isOutdatedNode(member) ? { ...member, store: VACANT } : member;
