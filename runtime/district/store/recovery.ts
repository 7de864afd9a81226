/**
 * Inspects the store of a stopped node, and rewrites it as a single-voter cluster after the
 * permanent loss of a majority. `new-cluster.ts` computes the new contents.
 */

import { replayLog } from '../../../machines/district/replicated-state/log-replay.ts';
import { isRetired } from '../../../protocol/cluster/roster.ts';
import { describeStartupStatus } from '../../../protocol/district/status/startup-status.ts';
import { OperatorError } from '../../files/operator-error.ts';
import { withExistingStore } from './existing-store.ts';
import { buildRecoveredStore, type StoreSummary, summariseStore } from './new-cluster.ts';

export interface RecoveryOptions {
  /** The directory of the store. */
  readonly data: string;
  /** If true, the store is rewritten. Otherwise it is only read. */
  readonly yes?: true;
  /**
   * If true, the committed cluster configuration is discarded and the configuration in the district
   * file is used instead.
   */
  readonly byFile?: true;
}

export interface RecoveryResult extends StoreSummary {
  readonly store: string;
  /** The ids of the new cluster and the new store. Set only if the store was recovered. */
  readonly recovered?: { readonly group: string; readonly store: string };
}

/**
 * Returns a summary of the store. If the `yes` option is set, also rewrites the store as a new
 * single-node cluster.
 */
export const recoverStore = (
  node: string,
  { data, yes, byFile }: RecoveryOptions,
): Promise<RecoveryResult> =>
  withExistingStore(data, async (store) => {
    const summary = { ...summariseStore(store.recovered), store: store.id };
    const { loss } = store.recovered;
    if (loss !== undefined && loss !== 'accepted') {
      throw new OperatorError(
        `${node} may have lost an order, because ${describeStartupStatus(loss)}: recover another node's store, or first run "greenwave clear --accept-lost-orders"`,
      );
    }
    if (summary.group === '' && !store.recovered.ballot?.accepted) {
      throw new OperatorError(
        `${data} belongs to no cluster, so there is nothing to recover: start ${node} normally`,
      );
    }
    const { state } = replayLog(store.recovered.log);
    if (store.recovered.isRetired || isRetired(state, { node, store: store.id })) {
      throw new OperatorError(
        `${node} was retired, so its store cannot be recovered: recover a member's store, or start ${node} with an empty data directory`,
      );
    }
    if (!yes) return summary;
    let recovered = { group: '', store: '' };
    await store.reset((id) => {
      const { group, puts } = buildRecoveredStore(store.recovered, { node, store: id }, byFile);
      recovered = { group, store: id };
      return puts;
    });
    return { ...summary, recovered };
  });
