/**
 * The history that the invariant checker records for one cluster. Votes, leaders and committed
 * entries must never change, so they are retained for the whole run.
 */

import type { Replica } from '../../machines/district/state-machine.ts';
import type { Voter } from '../../protocol/cluster/log-commands.ts';
import type { Log } from '../../protocol/cluster/stored-log.ts';
import type { Plan } from '../../protocol/district/plan.ts';

/** The part of a running node's state that the invariant checker reads. */
export interface ObservedNode {
  readonly id: string;
  readonly store: string;
  readonly incarnation: number;
  readonly disk: { read(key: string): unknown; lastIndex(): number };
  replica(): Replica | undefined;
  /** Returns the leader in the context of the election machine. */
  leader(): string | null;
  /** Returns the plan that the node follows, unless it replays its log or has selected one itself. */
  followedPlan?(): { readonly intersection: string; readonly plan: Plan | null } | undefined;
  now(): number;
}

/** The recorded history of one cluster. */
export interface ClusterRecord {
  readonly name: string;
  /** The node id and incarnation of each term's leader. */
  readonly leaders: Map<number, string>;
  readonly votes: Map<string, string>;
  /** `node` is the first node that committed the entry. */
  readonly committed: Map<number, { term: number; inTerm: number; command: string; node?: string }>;
  lastCommitted: number;
  /**
   * For each log entry, the hash of its command, the term of the preceding entry, and the first node
   * that had it. Keyed by index and term.
   */
  readonly entries: Map<number, { command: string; prevTerm: number; node?: string }>;
  readonly states: Map<number, string>;
  /** The highest log index that a lease-based read has returned. */
  readTo: number;
  reads: number;
  /** Every voter configuration that any node has used since the last committed configuration. */
  readonly configurations: Map<string, { index: number; voters: readonly Voter[] }>;
}

const TERMS_MAX = 2 ** 20;

/** Combines a log entry's index and term into a map key. */
export const entryKeyOf = (index: number, term: number): number => index * TERMS_MAX + term;

export const createClusterRecord = (name: string): ClusterRecord => ({
  name,
  leaders: new Map(),
  votes: new Map(),
  committed: new Map(),
  lastCommitted: 0,
  entries: new Map(),
  states: new Map(),
  readTo: 0,
  reads: 0,
  configurations: new Map(),
});

/**
 * Discards the recorded voter configurations that are obsolete once the configuration change at
 * `index` is committed.
 */
export const dropConfigurationsBefore = (
  configurations: ClusterRecord['configurations'],
  index: number,
): void => {
  for (const [key, configuration] of configurations)
    if (configuration.index < index) configurations.delete(key);
};

/**
 * Describes the first entry that was committed in an earlier term but is missing from the log of
 * the leader of `term`. Returns undefined if the log is complete.
 */
export const describeMissingEntry = (
  { committed, lastCommitted }: ClusterRecord,
  term: number,
  log: Log | undefined,
): string | undefined => {
  for (let index = (log?.offset ?? lastCommitted) + 1; index <= lastCommitted; index += 1) {
    const entry = committed.get(index);
    if (!entry || entry.inTerm >= term) continue;
    const actualTerm = log?.entries[index - log.offset - 1]?.term;
    if (actualTerm === entry.term) continue;
    const actual = actualTerm === undefined ? 'no entry' : `an entry of term ${actualTerm}`;
    return `has ${actual} instead of entry ${index} of term ${entry.term}`;
  }
  return undefined;
};
