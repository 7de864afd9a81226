/**
 * Decides whose contract a node accepts: the same one, one that was in force before, or the one
 * that comes next. Pure helper functions for `membership.ts`.
 *
 * Two contracts are compatible when one chain of committed changes leads from one to the other,
 * because a node with either of them learns the other from the log. A node starts with the contract
 * in its store, whatever its file says. Until it has read the log it may measure by an earlier
 * contract: that can cost a false suspicion, but neither agreement nor a right of way depends on
 * it. In another group, a node accepts only the contract of its own file, because it would start
 * with that one there: its store is emptied on the way, and with it what it knows of changes.
 *
 * Rejected: refusing every node with an old file, because then each crash after a change would cost
 * a node until somebody has edited its file, and two groups of one origin could never merge; and
 * believing a peer's contract without the log.
 */
import { contractDigest, type Discovery, type Timing } from '../../protocol/district/timing.ts';

/** Digests of contracts: in force, in the node's file, in force before, and next. */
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

export const digestsOf = (
  discovery: Discovery,
  { timing, filed, former, next }: ContractHistory,
): Digests => {
  const of = (one: Timing) => contractDigest({ timing: one, discovery });
  return { contract: of(timing), filed, former: former.map(of), next: next && of(next) };
};

/** All contracts that are accepted in the node's own group. */
export const acceptedBy = ({ contract, former, next }: Digests): string[] => [
  contract,
  ...former,
  ...(next === null ? [] : [next]),
];

interface Announced {
  readonly group: string;
  readonly contract: string;
  readonly former?: readonly string[];
  readonly next?: string;
}

/** Whether the contract in an announcement is compatible with ours. */
export const isCompatible = (
  { group, digests }: { readonly group: string; readonly digests: Digests },
  { group: theirs, contract, former = [], next }: Announced,
): boolean => {
  if (contract === digests.contract) return true;
  const isForeign = group !== '' && theirs !== '' && group !== theirs;
  const ours = isForeign ? [digests.filed] : acceptedBy(digests);
  return [contract, ...former, ...(next === undefined ? [] : [next])].some((one) =>
    ours.includes(one),
  );
};
