/** The input of a member's supervisor, which that of a district's node extends. */

import type { Voter } from '../../../protocol/cluster/log-commands.ts';
import type { StoredLog } from '../../../protocol/cluster/stored-log.ts';
import type { Contract, Timing } from '../../../protocol/cluster/timing.ts';
import type { ContractState } from '../../../protocol/cluster/timing-change.ts';
import type { LogPosition } from '../consensus/log.ts';
import type { StoredBallot } from '../membership/genesis-ballot.ts';

/** What the cluster's machines read from a store. */
export interface MemberStored {
  readonly group: { readonly group: string; readonly voters: readonly Voter[] } | null;
  readonly ballot: StoredBallot | null;
  /**
   * The latest cluster configuration known to this node, or null if the cluster has never changed
   * its configuration.
   */
  readonly contract: { readonly group: string; readonly contract: ContractState } | null;
  readonly vote: { readonly term: number; readonly votedFor: string | null };
  readonly log: StoredLog;
  /** Set if this store has replaced one that was damaged or unreadable. */
  readonly loss?: string;
  /** True if the store is a copy, which may lack votes and entries that the original has confirmed. */
  readonly isCopy?: boolean;
  /** The last entry that the node knew to be committed, if its host records that. */
  readonly commit?: LogPosition | undefined;
}

/** The identity, configuration and persisted state of a node of any cluster. */
export interface MemberInput {
  readonly id: string;
  /** Incarnation number, which increases with every start of this node. */
  readonly incarnation: number;
  /**
   * Number of times that this process has restarted the node because a higher incarnation was
   * reported.
   */
  readonly outbids: number;
  /**
   * Id of the node's store. A node that has lost its disk gets a new store id and counts as a
   * different voter.
   */
  readonly store: string;
  /** The name that the nodes share, even while they are in separate clusters. */
  readonly district: string;
  /**
   * The cluster configuration to start with: the one in the store if there is one, otherwise the
   * configured one.
   */
  readonly contract: Contract;
  /** The configured timing parameters. */
  readonly filed: Timing;
  /** Oldest and newest protocol version that the node supports. */
  readonly versions: readonly [number, number];
  /** The features that the node announces. Defaults to all that it has. */
  readonly features?: readonly string[];
  /** Expected number of nodes at cluster bootstrap. */
  readonly expect: number;
  /** If `expect` is only a default, how long the bootstrap waits for a majority of it. */
  readonly expectForMs?: number;
  /** How many nodes must agree on a cluster that holds an application's state, and never merges. */
  readonly founders?: number;
  /** True if the node follows the cluster without becoming a member. */
  readonly isObserver: boolean;
  readonly stored: MemberStored;
}

export const baseInput = ({ id, store, contract }: MemberInput) => ({
  id,
  store,
  timing: contract.timing,
});
