/** An episode that can be replayed, as the district's model keeps it. `episodes.ts` finds them. */

export type Fault =
  /** A node that is `lost` or `silent` may still run: only its connection or its lines have ended. */
  | {
      readonly kind: 'killed' | 'stopping' | 'exited' | 'lost' | 'suspended' | 'silent';
      readonly node: string;
      /** The length of an injected suspension. */
      readonly forMs?: number;
    }
  /** A node that has `returned` reports to an observer again, and may never have stopped. */
  | { readonly kind: 'restarted' | 'returned'; readonly node: string }
  | { readonly kind: 'cut' | 'reconnected' };

/**
 * The kinds of episode, from the weakest explanation to the strongest. An episode has the title of
 * the strongest that is recorded, so the loss of a leader is an election only once a term begins.
 * An `attempt` is an operator's command that is refused, or not committed so far. A `violation` is
 * not recorded, but spans the episodes that led to it (`replay/violation-episode.ts`).
 */
export const EPISODE_KINDS = [
  'leaderLoss',
  'election',
  'transfer',
  'fault',
  'attempt',
  'command',
  'retirement',
  'violation',
] as const;

/** What the title of an episode names. A retirement has the consequences of a fault. */
export type Incident = Fault | { readonly kind: 'retired'; readonly node: string };

export interface Episode {
  readonly kind: (typeof EPISODE_KINDS)[number];
  /** Completes the words "Replay the". */
  readonly title: string;
  readonly fromMs: number;
  /** The log index of the command. */
  readonly index?: number;
  /** When its last fault was recorded, its command was committed, or the violation occurred. */
  readonly settledMs?: number;
  /** The faults that the title names: the first of each node, and each kind of network fault. */
  readonly faults?: readonly Incident[];
  /** The node that is leaving. Its retirement, its transfer and its shutdown are one episode. */
  readonly leaver?: string | undefined;
}
