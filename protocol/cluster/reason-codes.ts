/** The codes with which events state their reasons. Programs match these instead of the wording. */
import { type Static, Type } from '../schema.ts';

export const suspicionCodeSchema = Type.Enum(['heartbeatsOverdue', 'connectionRefused']);

export const failureCodeSchema = Type.Enum(['heartbeatTimeout', 'connectionRefused', 'deadNotice']);

/** The first five are a follower's reasons, the last three a leader's, and two apply to both. */
export const leaderLossCodeSchema = Type.Enum([
  'leaderSuspected',
  'leaderLeft',
  'heartbeatTimeout',
  'leaderSteppedDown',
  'leaderStale',
  'leadershipTransferred',
  'higherTerm',
  'noQuorum',
  'commitsStalled',
  'clockJumped',
]);

export const voteRefusalCodeSchema = Type.Enum(
  ['leaderAlive', 'termOutdated', 'logOutdated', 'alreadyVoted', 'voteNotStored', 'candidateStale'],
  { description: 'Why a response refuses the requested vote or pre-vote.' },
);

export type SuspicionCode = Static<typeof suspicionCodeSchema>;
export type FailureCode = Static<typeof failureCodeSchema>;
export type VoteRefusalCode = Static<typeof voteRefusalCodeSchema>;
export type LeaderLossCode = Static<typeof leaderLossCodeSchema>;

/** True if a follower with this reason has not missed its leader, but turns to a successor. */
export const isSuccession = (code: LeaderLossCode | undefined): boolean =>
  code === 'leadershipTransferred' || code === 'higherTerm';
