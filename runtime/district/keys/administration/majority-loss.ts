/** Decides whether the revocation of a board's key leaves its district without a majority. */
import { isMajority } from '../../../../machines/cluster/consensus/quorum.ts';
import type { Holder } from '../../../../protocol/cluster/key-records.ts';
import type { Voter } from '../../../../protocol/cluster/log-commands.ts';
import { isSameVoter } from '../../../../protocol/cluster/roster.ts';

/** A node that has responded, and the key with which it has. */
export interface RunningNode extends Voter {
  readonly key: string | undefined;
}

export interface MajorityLoss {
  readonly voters: readonly string[];
  /** The voters that run and keep their keys. */
  readonly remaining: readonly string[];
}

/** Returns undefined if a majority remains, or if no voter uses the key. */
export const findMajorityLoss = (
  { name, key }: Holder,
  voters: readonly Voter[],
  running: readonly RunningNode[],
): MajorityLoss | undefined => {
  const remaining = voters
    .filter((voter) => running.some((one) => isSameVoter(one, voter) && one.key !== key))
    .map(({ node }) => node);
  const losesVote = voters.some(({ node }) => node === name) && !remaining.includes(name);
  if (!losesVote || isMajority(remaining.length, { voters })) return undefined;
  return { voters: voters.map(({ node }) => node), remaining };
};
