/**
 * The persisted state that a node loads from its store on start-up. A store has one format for all users
 * of the cluster, so it reads a district's values too, and leaves their meaning to `district/stored-state.ts`.
 */
import type { Write } from '../../../protocol/cluster/requests.ts';
import type { StoredLog } from '../../../protocol/cluster/stored-log.ts';
import type { MemberStored } from './member-input.ts';

/** Why a node may have lost something that it had stored, or `accepted` once that no longer matters. */
export type StoredLoss = 'damagedStore' | 'unreadableStore' | 'lockedOut' | 'accepted';

/** What a store records about start-up. It survives a merge. */
export interface StartupRecord {
  /** True once a peer has supplied the node while it waited, or an operator has recovered it. */
  readonly isSupplied?: boolean;
  /** Removed once the store has its cluster's log again. */
  readonly loss?: StoredLoss;
}

/** All state that must survive a node restart. */
export interface Stored extends Omit<MemberStored, 'loss'>, StartupRecord {
  readonly settled: object | null;
  readonly orders?: object;
  readonly carried?: object;
  readonly added?: object;
  readonly followed?: object;
  readonly isRetired?: boolean;
  readonly isUnused?: boolean;
  readonly version?: number;
}

export const LOSS_KEY = 'loss';
const SUPPLIED_KEY = 'supplied';

export const hasLog = ({ log }: { readonly log: StoredLog }): boolean =>
  log.base !== null || log.entries.length > 0;

export const toStartupPuts = ({ isSupplied, loss }: StartupRecord): Write['puts'] => [
  ...(isSupplied ? [{ key: SUPPLIED_KEY, value: true }] : []),
  ...(loss ? [{ key: LOSS_KEY, value: loss }] : []),
];

/** Assembles the state from a store's log and its other values, which `read` returns by key. */
export const toStored = (read: (key: string) => unknown, log: StoredLog): Stored => {
  // Each key holds what its machine wrote, so the values have the types that `Stored` declares.
  const get = <K extends keyof Stored>(key: string) => read(key) as Stored[K] | undefined;
  const orders = get<'orders'>('orders');
  const carried = get<'carried'>('carried');
  const added = get<'added'>('added');
  const followed = get<'followed'>('followed');
  const version = get<'version'>('version');
  const loss = get<'loss'>('loss');
  return {
    group: get<'group'>('group') ?? null,
    ballot: get<'ballot'>('genesis') ?? null,
    settled: get<'settled'>('settled') ?? null,
    contract: get<'contract'>('contract') ?? null,
    vote: get<'vote'>('vote') ?? { term: 0, votedFor: null },
    log,
    ...(orders && { orders }),
    ...(carried && { carried }),
    ...(added && { added }),
    ...(followed && { followed }),
    ...(read('retired') === true && { isRetired: true }),
    ...(read('supplied') === true && { isSupplied: true }),
    ...(read('unused') === true && { isUnused: true }),
    ...(version !== undefined && { version }),
    ...(loss && { loss }),
  };
};
