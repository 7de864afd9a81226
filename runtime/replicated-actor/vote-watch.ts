/**
 * Decides `replication.isVoter`, for which a rolling replacement waits before it stops the next member.
 *
 * A vote alone is not enough. A successor is promoted before its predecessor is removed, and one more
 * stop between those two changes would end the majority for good. The number of voters is even for
 * that long, so the member waits until a committed set is odd. Two voters cannot be replaced.
 */
import type { MemberNode } from '../../actors/node/member.ts';
import { isVoter } from '../../machines/cluster/consensus/quorum.ts';
import { votersOf } from '../../machines/cluster/consensus/replica-state.ts';
import type { BusEvent } from '../../protocol/cluster/event.ts';
import { readReplica } from '../departure/cluster-view.ts';

type Node = Pick<MemberNode, 'watch' | 'getSnapshot'>;

/** The events that can change the result. */
const CAUSES = new Set<BusEvent['type']>([
  'election.elected',
  'election.lost',
  'election.caughtUp',
  'replica.committed',
  'replica.restored',
  'replica.configured',
  'detector.storeChanged',
]);

/**
 * True if an event would be on one disk only, although more members are expected. A cluster is in
 * that state after `expect` was raised or after 0.11.0 has led it, until a second member votes.
 */
export const lacksSecondVoter = ({ getSnapshot }: Node, expect: number): boolean => {
  const replica = readReplica(getSnapshot);
  return expect > 1 && replica !== undefined && votersOf(replica).voters.length === 1;
};

const hasSettledVote = ({ getSnapshot }: Node): boolean => {
  const [replica, election] = [readReplica(getSnapshot), getSnapshot('election')?.context];
  if (!replica || !election?.leader || election.isCopy) return false;
  if (getSnapshot('electorate')?.context.cannotWrite) return false;
  const { id, store, commit } = replica;
  const { voters, index } = votersOf(replica);
  const isSettled = index <= commit && (voters.length % 2 === 1 || voters.length === 2);
  return isSettled && isVoter({ id, store, voters });
};

/** Calls `onChange` for one incarnation, first with false. */
export const watchVote = (
  node: Node,
  { expect, isCurrent }: { readonly expect: number; readonly isCurrent: () => boolean },
  onChange: (isVoter: boolean) => void,
): void => {
  let last = false;
  const isReady = () => isCurrent() && hasSettledVote(node) && !lacksSecondVoter(node, expect);
  onChange(last);
  node.watch((event: BusEvent) => {
    if (!CAUSES.has(event.type) || isReady() === last) return;
    last = !last;
    onChange(last);
  });
};
