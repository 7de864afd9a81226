/** Adds a node to the roster, if its description agrees with that of the district. */

import { formatProblemPath } from '../../../protocol/assert.ts';
import { MEMBERS_MAX, type Member, type State } from '../../../protocol/cluster/log-commands.ts';
import { byNode, descriptionOf, isRetired } from '../../../protocol/cluster/roster.ts';
import { checkIntersection } from '../../../protocol/district/check-intersection.ts';
import { nodesOf } from '../../../protocol/district/queries.ts';
import { contractDifferences } from '../../../protocol/district/timing.ts';
import type { CommandHandlers } from './command-handler.ts';
import { digestDescription } from './file-values.ts';

const validateAdmission = (state: State, { node, store, intersection }: Member): string[] => {
  if (isRetired(state, { node, store })) {
    // `enrolment.ts` and released nodes match the wording of the refusals of an admission.
    return [`${node} was retired; to add it again, start it with an empty data directory`];
  }
  const problems: string[] = [];
  const former = state.members.find((member) => member.node === node);
  if (!former && state.members.length >= MEMBERS_MAX)
    problems.push('the district already has the maximum number of members');
  if (!intersection) return problems;
  if (!nodesOf(intersection).includes(node)) {
    problems.push(`${intersection.id} is not served by ${node}`);
  }
  if (former?.intersection && former.intersection.id !== intersection.id) {
    problems.push(
      `${node} serves ${former.intersection.id} in this district, not ${intersection.id}`,
    );
  }
  const agreed = descriptionOf(state, intersection.id);
  if (agreed && !nodesOf(agreed).includes(node)) {
    problems.push(`${intersection.id} is served by ${nodesOf(agreed).join(', ')} in this district`);
  } else if (agreed) {
    problems.push(
      ...contractDifferences(agreed, intersection).map(
        (difference) =>
          `the description of ${intersection.id} differs from the district's: ${difference}`,
      ),
    );
  }
  for (const { path, message } of checkIntersection(intersection)) {
    problems.push(`${intersection.id}.${formatProblemPath(path)}: ${message}`);
  }
  return problems;
};

export const admissionHandlers: CommandHandlers<'member.admit'> = {
  'member.admit': {
    validate: validateAdmission,
    apply: (state, { kind: _, by: _by, requestId: _requestId, ...member }) => {
      const others = state.members.filter(({ node }) => node !== member.node);
      return { ...state, members: [...others, member].sort(byNode) };
    },
    // A file is never a command. `file-values.ts` derives its value when a merge needs one.
    writes: {
      listTargets: () => [],
      contentOf: ({ intersection }) => intersection && digestDescription(intersection),
    },
  },
};
