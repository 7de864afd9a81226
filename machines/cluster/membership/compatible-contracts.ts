/**
 * Decides whether a peer's cluster configuration (`contract`) is acceptable: it must be the active
 * one, a former one or the pending one. Pure helper functions for `membership.ts`.
 *
 * Two configurations are compatible if a chain of committed changes leads from one to the other,
 * because a node that has either one learns the other from the log. A node starts with the
 * configuration in its store, regardless of its district file. Until it has read the log, it may
 * use the timing of an earlier configuration. That can cause a false suspicion, but affects neither
 * consensus nor the leases to show green.
 *
 * A peer from a different cluster is checked only against the configuration in this node's district
 * file. The node would start with that configuration after a merge, which erases its store and with
 * it the history of changes.
 *
 * Rejected alternatives:
 * - Rejecting every node with an outdated file. After a change, each crash would take a node out of
 *   service until an operator edits its file, and two clusters with a common origin could never
 *   merge.
 * - Adopting a peer's configuration without confirmation from the log.
 */
import { contractDigest, type Discovery, type Timing } from '../../../protocol/cluster/timing.ts';

/**
 * Digests of the cluster configurations that a node knows: the active one, the one in its district
 * file, the former ones and the pending one.
 */
export interface Digests {
  readonly contract: string;
  readonly filed: string;
  readonly former: readonly string[];
  readonly next: string | null;
}

export interface ContractHistory {
  readonly timing: Timing;
  readonly filed: string;
  readonly former: readonly Timing[];
  readonly next: Timing | null;
}

export const computeDigests = (
  discovery: Discovery,
  { timing, filed, former, next }: ContractHistory,
): Digests => {
  const digest = (candidate: Timing) => contractDigest({ timing: candidate, discovery });
  return {
    contract: digest(timing),
    filed,
    former: former.map(digest),
    next: next && digest(next),
  };
};

/** Returns the digests of all configurations that the node accepts within its own cluster. */
export const acceptedDigestsOf = ({ contract, former, next }: Digests): string[] => [
  contract,
  ...former,
  ...(next === null ? [] : [next]),
];

interface AnnouncedContract {
  readonly group: string;
  readonly contract: string;
  readonly former?: readonly string[];
  readonly next?: string;
}

/** True if the cluster configuration in a peer's announcement is compatible with this node's. */
export const isCompatible = (
  { group, digests }: { readonly group: string; readonly digests: Digests },
  { group: peerGroup, contract, former = [], next }: AnnouncedContract,
): boolean => {
  if (contract === digests.contract) return true;
  const isOtherCluster = group !== '' && peerGroup !== '' && group !== peerGroup;
  const accepted = isOtherCluster ? [digests.filed] : acceptedDigestsOf(digests);
  return [contract, ...former, ...(next === undefined ? [] : [next])].some((candidate) =>
    accepted.includes(candidate),
  );
};
