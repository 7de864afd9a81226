/**
 * Derives a node's start-up status from its store, and says what each status forbids. The status of
 * the store is derived once for each incarnation, so a node that records or accepts a loss restarts.
 * The reported status is a function of it and of the state of `startup.ts`.
 */
import type { Write } from '../../../protocol/cluster/requests.ts';
import type { StoredLog } from '../../../protocol/district/log/stored-log.ts';
import type { StartupStatus } from '../../../protocol/district/status/startup-status.ts';
import type { StartupRecord, StoredLoss } from '../../cluster/member/stored-state.ts';
import { hasLog, LOSS_KEY, toStartupPuts } from '../../cluster/member/stored-state.ts';
import type { AgreedDescription } from './description-choice.ts';

/** The statuses that follow from the store and the log. The verifier and the wait for a peer add the others. */
export type StoreStatus = Exclude<StartupStatus, 'unverifiedOrder' | 'awaitingPeer'>;

export interface StartupFacts {
  readonly stored: StartupRecord & { readonly log: StoredLog; readonly carried?: object };
  readonly agreed: Pick<AgreedDescription, 'doubt'> | undefined;
  readonly waitForDistrict: boolean;
}

export const deriveStatus = ({ stored, agreed, waitForDistrict }: StartupFacts): StoreStatus => {
  const { loss, isSupplied, carried } = stored;
  const doubt = agreed?.doubt;
  if (loss !== undefined && loss !== 'accepted') return loss;
  // A log from a bench test looks like that of a district.
  if (waitForDistrict && (!isSupplied || doubt !== undefined)) return 'awaitingDistrict';
  if (doubt !== 'unverified') return doubt ?? 'verified';
  return hasLog(stored) || carried || loss ? 'unverified' : 'emptyStore';
};

/** True until the node of this store has been released with a lamp driver. */
export const isUnusedStore = (stored: { readonly isUnused?: boolean }, status: StoreStatus) =>
  stored.isUnused === true || status === 'emptyStore';

/** True if the store records a loss that only peers or a technician can make good. */
export const isStoredLoss = (status: StoreStatus): boolean =>
  status === 'damagedStore' || status === 'unreadableStore' || status === 'lockedOut';

/**
 * True if the node must not offer its file to a cluster. Otherwise the log would contain the
 * intersection only because this node has put it there, and would seem to supply it.
 */
export const withholdsFile = (status: StoreStatus): boolean =>
  status === 'awaitingDistrict' || isStoredLoss(status);

/** True if the node sends no lamp command until a peer that has its intersection supplies it. */
export const needsSupplier = (status: StoreStatus): boolean =>
  status === 'reassigned' || withholdsFile(status);

/** True if the node listens for its district, and follows its file if it reaches nobody. */
export const followsFileIfAlone = (status: string): boolean =>
  status === 'emptyStore' || status === 'unverified';

/** The states of `startup.ts` on which the status depends. */
export type Progress = 'holding' | 'awaitingPeer' | 'released' | 'checked' | 'restarting' | 'lost';

export interface StatusFacts {
  /** The status that was derived from the store when this incarnation started. */
  readonly storeStatus: StoreStatus;
  /** True once a node with an empty store has shown a green. */
  readonly hasShownGreen: boolean;
  /** True if the verifier waits for a flash or dark override to be replaced or ended. */
  readonly hasUnverifiedOrder?: boolean;
}

/** Returns the status of a node without regard to its verifier. */
export const computeStoreStatus = (
  { storeStatus, hasShownGreen }: StatusFacts,
  progress: Progress,
): StoreStatus => {
  if (progress === 'checked') return 'verified';
  if (progress === 'lost') return 'damagedStore';
  if (progress === 'released' && needsSupplier(storeStatus)) return 'supplied';
  if (storeStatus !== 'emptyStore') return storeStatus;
  if (progress === 'restarting') return 'lockedOut';
  return hasShownGreen ? 'unverified' : 'emptyStore';
};

export const computeStatus = (facts: StatusFacts, progress: Progress): StartupStatus => {
  if (progress === 'awaitingPeer') return progress;
  const status = computeStoreStatus(facts, progress);
  return facts.hasUnverifiedOrder && !isStoredLoss(status) ? 'unverifiedOrder' : status;
};

/** Marks a store that has not been used with a lamp driver yet, or removes the mark. */
export const toUnusedPut = (isUnused: boolean): Write['puts'][number] => ({
  key: 'unused',
  value: isUnused || null,
});

/** The write that ends every wait for a supplier. */
export const SUPPLY: Pick<Write, 'puts' | 'removes'> = {
  puts: [...toStartupPuts({ isSupplied: true }), { key: LOSS_KEY, value: null }],
  removes: [],
};

/** Returns the record after a write of the `startup` machine, or `record` itself if it is unaffected. */
export const applyStartupWrite = (record: StartupRecord, { puts }: Write): StartupRecord => {
  const loss = puts.find(({ key }) => key === LOSS_KEY)?.value as StoredLoss | null | undefined;
  if (loss) return { ...record, loss };
  return loss === null ? { isSupplied: true } : record;
};

/** The input of the machines that depend on the status: `startup`, `merge` and `enrolment`. */
export interface StatusInput {
  /** Defaults to `unverified`. */
  readonly status?: StoreStatus;
}
