/**
 * How many members of a cluster vote. The bootstrap chooses the first voters by this policy, and the
 * leader's electorate maintains them. The policy is not replicated: that of the leader applies.
 */
import { VOTERS_MAX } from '../../protocol/cluster/log-commands.ts';

export interface VoterPolicy {
  /** No voter is removed below this number, even if it is dead. Until then, every member votes. */
  readonly votersMin: number;
  /** A bootstrap needs at least this many nodes, even if a majority is smaller. */
  readonly foundersMin: number;
  /** True if both of two members vote. They then tolerate no failure, but each has every entry. */
  readonly bothOfTwoVote: boolean;
  /**
   * True if no operator removes the members that never return. A bootstrap then abandons a proposal
   * whose voters are absent, and a dead voter is removed before one that is about to stop.
   */
  readonly isUnattended: boolean;
}

/** Prefers availability: the voters shrink with the live members. */
export const OPERATED_VOTERS: VoterPolicy = {
  votersMin: 1,
  foundersMin: 1,
  bothOfTwoVote: false,
  isUnattended: false,
};

/** The same for a cluster without an operator. */
export const UNATTENDED_VOTERS: VoterPolicy = { ...OPERATED_VOTERS, isUnattended: true };

/** An even number of voters tolerates no more failures than one voter fewer. */
const roundToVoters = (members: number, bothOfTwoVote: boolean): number =>
  bothOfTwoVote && members === 2
    ? 2
    : Math.min(VOTERS_MAX, members % 2 === 0 ? members - 1 : members);

/**
 * Prefers durability, for a cluster whose log is the only copy of its state. Any majority of the
 * `expect` members can elect a leader, and one surviving store prevents a second bootstrap.
 */
export const createDurableVoters = (expect: number): VoterPolicy => ({
  votersMin: roundToVoters(expect, true),
  foundersMin: expect,
  bothOfTwoVote: true,
  isUnattended: true,
});

/** Returns how many of the live `members` should vote. */
export const countVoters = ({ votersMin, bothOfTwoVote }: VoterPolicy, members: number): number =>
  Math.max(Math.min(members, votersMin), roundToVoters(members, bothOfTwoVote));
