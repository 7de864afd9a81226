/**
 * The commands with which a leader opens its term and changes the voters. What the first two do to
 * the registers is in `replicated-state/register-upgrade.ts`.
 */

import { VOTERS_MAX, type Voter } from '../../../protocol/cluster/log-commands.ts';
import { byNode } from '../../../protocol/cluster/roster.ts';
import type { State } from '../../../protocol/district/log/log-commands.ts';
import type { CommandHandlers } from './command-handler.ts';

const validateVoterChange = ({ voters, members }: State, next: readonly Voter[]): string[] => {
  const key = ({ node, store }: Voter) => `${node} ${store}`;
  const before = new Set(voters.map(key));
  const after = new Set(next.map(key));
  const added = next.filter((voter) => !before.has(key(voter)));
  const removed = voters.filter((voter) => !after.has(key(voter)));
  const problems: string[] = [];
  if (added.length + removed.length !== 1)
    problems.push('exactly one voter must be added or removed');
  if (next.length === 0) problems.push('at least one voter is required');
  if (after.size < next.length) problems.push('a voter is listed twice');
  if (next.length > VOTERS_MAX + 1) problems.push(`at most ${VOTERS_MAX} voters are allowed`);
  for (const voter of added) {
    if (!members.some(({ node, store }) => node === voter.node && store === voter.store)) {
      problems.push(`${voter.node} with store ${voter.store} is not a member`);
    }
  }
  return problems;
};

export const leadershipHandlers: CommandHandlers<
  'term.open' | 'registers.begin' | 'voters.change'
> = {
  'term.open': { validate: () => [], apply: (state) => state, writes: null },
  'registers.begin': { validate: () => [], apply: (state) => state, writes: null },
  'voters.change': {
    validate: (state, { voters }) => validateVoterChange(state, voters),
    apply: (state, { voters }) => ({ ...state, voters: [...voters].sort(byNode) }),
    writes: null,
  },
};
