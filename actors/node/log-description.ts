/**
 * The members of an application's cluster describe their log when they announce themselves and when
 * they leave. From that, the others tell whether their cluster is dead (`machines/cluster/member-lifecycle/rejoin.ts`).
 */
import { lastIndexOf, lastTermOf } from '../../machines/cluster/consensus/log.ts';
import type { Replica } from '../../machines/cluster/consensus/replica-state.ts';
import { votersOf } from '../../machines/cluster/consensus/replica-state.ts';
import type { Message } from '../../protocol/cluster/messages.ts';
import type { Store } from '../io/storage.ts';

const describeEnd = ({ log, base }: Replica) => {
  const lastIndex = lastIndexOf(log);
  // The founders of a cluster know its voters before their log has an entry.
  const awaitsLog = lastIndex === 0 && base.state.voters.length === 0;
  return { log: { lastIndex, lastTerm: lastTermOf(log) }, ...(awaitsLog && { awaitsLog }) };
};

/** Both the committed voters and the latest ones count, because either can elect a leader. */
const isSoleVoter = (replica: Replica): boolean =>
  [replica.state.voters, votersOf(replica).voters].every(
    (voters) => voters.length === 1 && voters[0]?.store === replica.store,
  );

export const createLogDescriber =
  ({ isVolatile }: Store, getReplica: () => Replica | undefined) =>
  (message: Message): Message => {
    if (message.type !== 'membership.announce' && message.type !== 'membership.goodbye')
      return message;
    const replica = getReplica();
    if (!replica) return message;
    if (message.type === 'membership.announce') return { ...message, ...describeEnd(replica) };
    return isVolatile && isSoleVoter(replica) ? { ...message, endsCluster: true } : message;
  };
