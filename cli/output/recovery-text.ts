/** Formats the result of `greenwave recover`. */
import type { RecoveryResult } from '../../runtime/district/store/recovery.ts';
import type { ActorRecovery } from '../../runtime/replicated-actor/recovery.ts';

export const formatActorRecovery = ({ member, revision, recovered }: ActorRecovery): string =>
  recovered
    ? `Created cluster ${recovered.cluster} from revision ${revision}, with ${member} as its only voter. ` +
      `Start ${member} with this directory, and the other members with empty ones.`
    : 'Nothing was changed. Use --yes to create a new cluster from this store.';

export const formatRecoveryResult = (
  node: string,
  result: RecoveryResult,
  data: string,
): string => {
  const { group, generation, lastTerm, lastIndex, snapshotIndex, voters, members, plan } = result;
  const formatNodeIds = (list: readonly string[]) => (list.length === 0 ? 'none' : list.join(' '));
  const contents = [
    `Contents of ${data} (node ${node}):`,
    '  cluster  ' +
      `${group === '' ? 'none; a bootstrap ballot was in progress' : group} ` +
      `(generation ${generation})`,
    `  log      up to entry ${lastIndex} of term ${lastTerm}; ` +
      `known to be committed up to ${snapshotIndex}`,
    `  voters   ${formatNodeIds(voters.map((voter) => voter.node))}`,
    `  members  ${formatNodeIds(members)}`,
    `  plan     ${plan ?? 'none'}`,
  ];
  const next = result.recovered
    ? `Created cluster ${result.recovered.group} with ${node} as its ` +
      `only voter. Start ${node}, then the other nodes.`
    : 'Nothing was changed. Use --yes to create a new cluster ' +
      `(generation ${generation + 1}) with ${node} as its only voter.`;
  return [...contents, next].join('\n');
};
