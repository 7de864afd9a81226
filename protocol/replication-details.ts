/** What a replicated actor, its children and a member's own machines tell an inspector. */

export interface ReplicationDetails {
  /** The id of this member. Only the replicated actor itself has it. */
  readonly member?: string;
  /** The pending timers, with their deadlines in Unix time. */
  readonly timers: readonly { readonly event: string; readonly dueMs: number }[];
  readonly childCount: number;
}

export interface DescribedLogic {
  describeReplication(actor: object): ReplicationDetails | undefined;
  /** True for an event that brings a committed state, unlike one that is only sent to the cluster. */
  isCommitted(event: object): boolean;
}

/** The inspection events of a member's own machines have this field. */
export interface InternalMark {
  readonly greenwave$internal?: true;
}
