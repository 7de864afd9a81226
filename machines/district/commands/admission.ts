/** Adds a node to the roster, if its description agrees with that of the district. */

import { formatProblemPath } from '../../../protocol/assert.ts';
import { isRetired } from '../../../protocol/cluster/roster.ts';
import { contractDifferences } from '../../../protocol/cluster/timing.ts';
import { checkIntersection } from '../../../protocol/district/check-intersection.ts';
import type { Member, State } from '../../../protocol/district/log/log-commands.ts';
import { descriptionOf } from '../../../protocol/district/log/roster.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import { admitMember, validateAdmission } from '../../cluster/commands/roster.ts';
import type { CommandHandlers } from './command-handler.ts';
import { digestDescription } from './file-values.ts';

/**
 * Returns how a node's registration contradicts the roster: the node is retired, or the district
 * describes its intersection otherwise.
 */
export const findRosterDifferences = (state: State, member: Member): string[] => {
  const { node, intersection } = member;
  if (isRetired(state, member)) return validateAdmission(state, member);
  const agreed = intersection && descriptionOf(state, intersection.id);
  if (!agreed) return [];
  if (!nodesOf(agreed).includes(node))
    return [`${agreed.id} is served by ${nodesOf(agreed).join(', ')} in this district`];
  return contractDifferences(agreed, intersection).map(
    (difference) => `the description of ${agreed.id} differs from the district's: ${difference}`,
  );
};

const validateRegistration = (state: State, joining: Member): string[] => {
  const { node, intersection } = joining;
  const differences = findRosterDifferences(state, joining);
  if (isRetired(state, joining)) return differences;
  const problems = validateAdmission(state, joining);
  if (!intersection) return problems;
  const former = state.members.find((member) => member.node === node);
  if (!nodesOf(intersection).includes(node)) {
    problems.push(`${intersection.id} is not served by ${node}`);
  }
  if (former?.intersection && former.intersection.id !== intersection.id) {
    problems.push(
      `${node} serves ${former.intersection.id} in this district, not ${intersection.id}`,
    );
  }
  problems.push(...differences);
  for (const { path, message } of checkIntersection(intersection)) {
    problems.push(`${intersection.id}.${formatProblemPath(path)}: ${message}`);
  }
  return problems;
};

export const admissionHandlers: CommandHandlers<'member.admit'> = {
  'member.admit': {
    validate: validateRegistration,
    apply: admitMember,
    // A file is never a command. `file-values.ts` derives its value when a merge needs one.
    writes: {
      listTargets: () => [],
      contentOf: ({ intersection }) => intersection && digestDescription(intersection),
    },
  },
};
