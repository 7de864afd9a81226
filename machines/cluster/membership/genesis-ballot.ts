/**
 * Paxos data structures for the cluster bootstrap: ballot ordering, proposals and the tally of
 * acceptances. Pure helper functions for `genesis.ts`.
 */

import type { Voter } from '../../../protocol/cluster/log-commands.ts';
import type { Ballot, Proposal } from '../../../protocol/cluster/membership-messages.ts';

/** The Paxos acceptor state that a node must persist while the bootstrap is in progress. */
export interface StoredBallot {
  /** The highest ballot promised. Lower ballots are no longer promised or accepted. */
  readonly promised: Ballot | null;
  /** The accepted proposal with the highest ballot. */
  readonly accepted: Proposal | null;
}

/** The nodes known to have accepted a ballot. */
export interface Tally {
  readonly ballot: Ballot;
  readonly acceptors: readonly Voter[];
}

/**
 * Compares two ballots. Returns a negative number if `a` is lower than `b`. `null` is lower than
 * every ballot.
 */
export const compareBallots = (a: Ballot | null, b: Ballot | null): number => {
  if (a === null || b === null) return Number(a !== null) - Number(b !== null);
  if (a.round !== b.round) return a.round - b.round;
  if (a.node !== b.node) return a.node < b.node ? -1 : 1;
  return a.store === b.store ? 0 : a.store < b.store ? -1 : 1;
};

export const isSameBallot = (a: Ballot | null, b: Ballot | null): boolean =>
  compareBallots(a, b) === 0;

/** Returns the majority quorum size for the given number of nodes. */
export const quorumOf = (nodes: number): number => Math.floor(nodes / 2) + 1;

/**
 * Returns a copy of the sorted list with the node inserted. If the node is already listed, its
 * store id is replaced.
 */
export const withNode = (nodes: readonly Voter[], { node, store }: Voter): Voter[] => {
  const next = nodes.findIndex((other) => other.node >= node);
  const index = next < 0 ? nodes.length : next;
  const rest = nodes.slice(nodes[index]?.node === node ? index + 1 : index);
  return [...nodes.slice(0, index), { node, store }, ...rest];
};

/** Adds an acceptance of `ballot` to the tally. Only the highest ballot is tallied. */
export const addAcceptance = (tally: Tally | null, ballot: Ballot, acceptor: Voter): Tally => {
  const order = compareBallots(ballot, tally?.ballot ?? null);
  if (tally && order < 0) return tally;
  return { ballot, acceptors: withNode(tally && order === 0 ? tally.acceptors : [], acceptor) };
};

/**
 * True if the proposal is chosen: it has been accepted by a quorum of nodes and by a majority of
 * its proposed voters.
 */
export const isChosen = (proposal: Proposal | null, tally: Tally | null): boolean => {
  if (!proposal || !tally || !isSameBallot(proposal.ballot, tally.ballot)) return false;
  return tally.acceptors.length >= proposal.quorum && hasMajorityAmong(proposal, tally.acceptors);
};

/** True if a majority of the proposed voters is among `nodes`, each with its store. */
export const hasMajorityAmong = ({ voters }: Proposal, nodes: readonly Voter[]): boolean => {
  const isAmong = ({ node, store }: Voter) =>
    nodes.some((other) => other.node === node && other.store === store);
  return voters.filter(isAmong).length * 2 > voters.length;
};

/**
 * True if a majority of the proposed voters is permanently lost, because their stores have been
 * replaced since the proposal was made.
 */
export const isVoid = ({ voters }: Proposal, present: readonly Voter[]): boolean => {
  const hasLostStore = ({ node, store }: Voter) =>
    present.some((other) => other.node === node && other.store !== store);
  return voters.filter(hasLostStore).length * 2 > voters.length;
};
