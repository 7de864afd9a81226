/** Connects the origin of a member's store (`runtime/store/store-origin.ts`) to one incarnation. */
import type { AnyActorRef } from 'xstate';
import type { Store, StoreOrigin } from '../../actors/io/storage.ts';
import type { MemberNode } from '../../actors/node/member.ts';
import { termAt } from '../../machines/cluster/consensus/log.ts';
import { readReplica } from '../departure/cluster-view.ts';

/** Returns the store with which the incarnation starts. */
export const withOrigin = (store: Store, { isCopy, commit }: StoreOrigin): Store => ({
  ...store,
  recovered: { ...store.recovered, isCopy, commit },
});

interface Options {
  readonly store: Store;
  readonly origin: StoreOrigin;
  readonly supervisor: AnyActorRef;
}

/** Updates the origin until the incarnation ends, and then closes it. */
export const keepOrigin = (node: MemberNode, { store, origin, supervisor }: Options): void => {
  supervisor.subscribe({ complete: origin.close, error: origin.close });
  let recorded = 0;
  node.watch(({ type }) => {
    // Writes are ordered, so this one completes after the entries with which the copy has caught up.
    if (type === 'election.caughtUp') store.write({ puts: [], removes: [] }, origin.adopt);
    if (type !== 'replica.committed' && type !== 'storage.written') return;
    const replica = readReplica(node.getSnapshot);
    if (!replica) return;
    const index = Math.min(replica.commit, replica.durable);
    const term = termAt(replica.log, index);
    if (index <= Math.max(recorded, replica.storedCommit ?? 0) || term === undefined) return;
    recorded = index;
    origin.recordCommit({ index, term });
  });
};
