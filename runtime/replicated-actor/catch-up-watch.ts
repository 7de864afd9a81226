/** Decides when a member is current: its state includes all that was committed when it met its leader. */
import type { MemberNode } from '../../actors/node/member.ts';
import { termAt } from '../../machines/cluster/consensus/log.ts';
import type { BusEvent } from '../../protocol/cluster/event.ts';
import { readReplica } from '../departure/cluster-view.ts';

/** Watches one incarnation. Returns a function that says whether the member is current. */
export const watchCatchUp = (node: Pick<MemberNode, 'watch' | 'getSnapshot'>): (() => boolean) => {
  /** The leader's first message in its term, or since this member lost it. */
  let first = { term: 0, commit: 0 };
  node.watch((event: BusEvent) => {
    const isFromLeader =
      event.type === 'replica.prepare' ||
      (event.type === 'detector.beat' && event.leader === event.from);
    if (!isFromLeader || event.term < first.term) return;
    if (event.term > first.term || node.getSnapshot('election')?.context.leader !== event.from)
      first = { term: event.term, commit: Math.max(first.commit, event.commit) };
  });
  return () => {
    const replica = readReplica(node.getSnapshot);
    if (!replica || replica.leader === null) return false;
    return termAt(replica.log, replica.commit) === replica.term && replica.commit >= first.commit;
  };
};
