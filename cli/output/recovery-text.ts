/** Formats the result of `greenwave recover`. */
import type { RecoveryResult } from '../../runtime/store/recovery.ts';

export const recoveryText = (node: string, result: RecoveryResult, data: string): string => {
  const { group, generation, lastTerm, lastIndex, snapshotIndex, voters, members, plan } = result;
  const names = (list: readonly string[]) => (list.length === 0 ? 'none' : list.join(' '));
  const held = [
    `${data} held of ${node}:`,
    `  group    ${group === '' ? 'none, but a ballot that was under way' : group} (generation ${generation})`,
    `  log      up to entry ${lastIndex} of term ${lastTerm}; committed for sure up to ${snapshotIndex}`,
    `  voters   ${names(voters.map((voter) => voter.node))}`,
    `  members  ${names(members)}`,
    `  plan     ${plan ?? 'none'}`,
  ];
  const next = result.recovered
    ? `It is group ${result.recovered.group} now, with ${node} as its only voter. Start ${node}, then the others.`
    : `Nothing was changed. With --yes ${node} begins generation ${generation + 1} as its only voter.`;
  return [...held, next].join('\n');
};
