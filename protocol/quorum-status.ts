/** The voters of a cluster and its fault tolerance, for `status`, the metrics and the web UI. */
import { type Static, Type } from './schema.ts';

/** Maximum length of a list of nodes, which is the size of the largest district. */
const NODES_MAX = 1000;
const nameSchema = Type.String({ maxLength: 64 });

export const quorumStatusSchema = Type.Object(
  {
    voters: Type.Array(
      Type.Object({
        node: nameSchema,
        isLive: Type.Boolean(),
        cannotWrite: Type.Optional(
          Type.Boolean({ description: 'The voter runs, but its store has failed or hangs.' }),
        ),
        hasNewStore: Type.Optional(
          Type.Boolean({ description: 'The node runs, but without the store that has the vote.' }),
        ),
      }),
      { maxItems: NODES_MAX },
    ),
    stopped: Type.Array(nameSchema, {
      maxItems: NODES_MAX,
      description: 'The members that the node has seen stop cleanly.',
    }),
    outdated: Type.Array(nameSchema, {
      maxItems: NODES_MAX,
      description: 'The members, running or not, whose release does not keep the roster.',
    }),
  },
  { title: 'Quorum status' },
);
export type QuorumStatus = Static<typeof quorumStatusSchema>;
export type VoterStatus = QuorumStatus['voters'][number];

/** Returns how many more voters may fail at once. Negative if the majority is already lost. */
export const countToleratedFailures = (voters: readonly VoterStatus[]): number =>
  voters.filter(({ isLive }) => isLive).length - (Math.floor(voters.length / 2) + 1);

const formatVoter = ({ node, isLive, cannotWrite, hasNewStore }: VoterStatus): string => {
  if (isLive) return node;
  return `${node} (${cannotWrite ? 'cannot write' : hasNewStore ? 'store lost' : 'unreachable'})`;
};

/** Formats the voters, such as `n1, n2, n3 (unreachable); tolerates 0 failures`. */
export const formatVoters = (voters: readonly VoterStatus[]): string => {
  const names = voters.map(formatVoter).sort();
  const count = countToleratedFailures(voters);
  const tolerance = `tolerates ${count} ${count === 1 ? 'failure' : 'failures'}`;
  return `${names.join(', ')}; ${count < 0 ? 'no majority' : tolerance}`;
};
