/**
 * Inspects the store of a stopped node, and rewrites it as a single-voter cluster after the
 * permanent loss of a majority. `new-cluster.ts` computes the new contents.
 */

import type { Store } from '../../actors/storage.ts';
import { OperatorError } from '../files/operator-error.ts';
import { openStoreThatIs } from './level-store.ts';
import { type Holding, holdingOf, recovered } from './new-group.ts';

export interface RecoveryOptions {
  /** The directory of the store. */
  readonly data: string;
  /** Rewrites the store. Without this option the store is only read. */
  readonly yes?: true;
  /** Discards the committed cluster configuration, so that the district file applies. */
  readonly byFile?: true;
}

export interface RecoveryResult extends Holding {
  readonly store: string;
  /** The new cluster and store, if the store was recovered. */
  readonly recovered?: { readonly group: string; readonly store: string };
}

/**
 * Returns a summary of the store. With `yes`, also rewrites the store as a new single-node cluster.
 */
export const recover = async (
  node: string,
  { data, yes, byFile }: RecoveryOptions,
): Promise<RecoveryResult> => {
  let fail = (_: Error) => {};
  const failed = new Promise<never>((_, reject) => {
    fail = reject;
  });
  const store = await openStoreThatIs(data, (message) => fail(new OperatorError(message)));
  try {
    const holding = { ...holdingOf(store.recovered), store: store.id };
    if (holding.group === '' && !store.recovered.ballot?.accepted) {
      throw new OperatorError(
        `${data} belongs to no cluster, so there is nothing to recover: start ${node} normally`,
      );
    }
    if (!yes) return holding;
    return {
      ...holding,
      recovered: await Promise.race([startNewGroup(node, store, byFile), failed]),
    };
  } finally {
    await store.close();
  }
};

const startNewGroup = (node: string, from: Store, isByFile = false) =>
  new Promise<{ group: string; store: string }>((resolve) => {
    let now = { group: '', store: '' };
    from.reset(
      (store) => {
        const { group, puts } = recovered(from.recovered, { node, store }, isByFile);
        now = { group, store };
        return puts;
      },
      () => resolve(now),
    );
  });
