/** The voters of a cluster and its fault tolerance, for `status`, the metrics and the web UI. */
import type { DistrictAlarm } from './alarms.ts';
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
      description: 'The members, running or not, that lack a required feature.',
    }),
  },
  { title: 'Quorum status' },
);
export type QuorumStatus = Static<typeof quorumStatusSchema>;
export type VoterStatus = QuorumStatus['voters'][number] & {
  /** The running voters with which this one cannot exchange both TCP and UDP. */
  readonly cannotReach?: readonly string[];
};

/** Adds the broken links between live voters that the alarms of either end report. */
export const withBrokenLinks = <Voter extends VoterStatus>(
  voters: readonly Voter[],
  alarms: readonly Pick<DistrictAlarm, 'node' | 'alarm' | 'about'>[],
): (Voter & VoterStatus)[] => {
  const faults = alarms.filter(({ alarm }) => alarm === 'nodeUnreachable' || alarm === 'nodeLost');
  const reports = (from: string, to: string) =>
    faults.some(({ node, about }) => node === from && about === to);
  const live = voters.filter(({ isLive }) => isLive).map(({ node }) => node);
  return voters.map((voter) => {
    const cannotReach = live.filter(
      (peer) => reports(voter.node, peer) || reports(peer, voter.node),
    );
    return voter.isLive && cannotReach.length > 0 ? { ...voter, cannotReach } : voter;
  });
};

/** True if there are `size` voters that all reach each other. */
const hasConnectedSet = (voters: readonly VoterStatus[], size: number): boolean =>
  size === 0 ||
  voters.some(({ cannotReach = [] }, index) =>
    hasConnectedSet(
      voters.slice(index + 1).filter(({ node }) => !cannotReach.includes(node)),
      size - 1,
    ),
  );

const survives = (voters: readonly VoterStatus[], failures: number, majority: number): boolean =>
  failures === 0
    ? hasConnectedSet(voters, majority)
    : voters.every((_, index) => survives(voters.toSpliced(index, 1), failures - 1, majority));

/**
 * Returns how many more voters may fail at once, whichever they are, so that a majority still reach
 * each other. The result is negative if fewer than a majority run. Broken links alone lower it only
 * to 0, because a leader needs no links between its followers.
 */
export const countToleratedFailures = (voters: readonly VoterStatus[]): number => {
  const majority = Math.floor(voters.length / 2) + 1;
  const running = voters.filter(({ isLive, cannotReach }) => isLive || cannotReach);
  if (running.length < majority) return running.length - majority;
  const live = voters.filter(({ isLive }) => isLive);
  const hasBrokenLink = live.some(({ cannotReach }) => cannotReach);
  let failures = Math.max(0, live.length - majority);
  while (hasBrokenLink && failures > 0 && !survives(live, failures, majority)) failures -= 1;
  return failures;
};

const formatVoter = (voter: VoterStatus): string => {
  const { node, isLive, cannotWrite, hasNewStore, cannotReach } = voter;
  if (isLive) return cannotReach ? `${node} (no link to ${cannotReach.join(', ')})` : node;
  return `${node} (${cannotWrite ? 'cannot write' : hasNewStore ? 'store lost' : 'unreachable'})`;
};

/** Formats the voters, such as `n1, n2, n3 (unreachable); tolerates 0 failures`. */
export const formatVoters = (voters: readonly VoterStatus[]): string => {
  const names = voters.map(formatVoter).sort();
  const count = countToleratedFailures(voters);
  const tolerance = `tolerates ${count} ${count === 1 ? 'failure' : 'failures'}`;
  return `${names.join(', ')}; ${count < 0 ? 'no majority' : tolerance}`;
};
