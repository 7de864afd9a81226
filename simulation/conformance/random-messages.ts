/**
 * Sends the node a random sequence of election and replication messages, including lost and
 * duplicated entries. Every sequence could occur in a real cluster: a term has at most one leader,
 * an index and a term identify one entry, and committed entries stay committed.
 */
import type { LogEnd } from '../../machines/cluster/consensus/quorum.ts';
import type { Message } from '../../protocol/district/events/messages.ts';
import { createRandom, type Random } from '../district/random.ts';
import { logEndOf, preVote, requestVote } from './elections.ts';
import { checkHeartbeat, checkResponse } from './exchange.ts';
import type { FakePeer } from './fake-peer.ts';
import type { Script } from './script-runner.ts';
import type { Session } from './session.ts';

/** Number of past messages that are retained for resending. */
const HISTORY_MAX = 40;

interface Envelope {
  readonly peer: FakePeer;
  readonly message: Message;
}

export interface RandomMessageOptions {
  readonly seed: number;
  readonly steps: number;
}

/**
 * Sends `steps` random messages and checks that the node responds to each in the same way as the
 * reference node.
 */
export function* testRandomMessages(
  session: Session,
  { seed, steps }: RandomMessageOptions,
): Script {
  const rng = createRandom(seed, 'any order');
  const history: Envelope[] = [];
  if (steps === 0) session.results.skip('order', 'no random messages were requested (--steps)');
  for (let k = 0; k < steps; k += 1) {
    const envelope = generateMessage(session, rng, history);
    const isMatch = yield* checkResponse(session, ['order'], envelope.peer, envelope.message);
    history.push(envelope);
    if (history.length > HISTORY_MAX) history.shift();
    if (!isMatch) return;
    // Check the node's heartbeat periodically. The leader's heartbeats continue during the test,
    // and make the node request any lost entries.
    if (k % 20 === 19) yield* checkHeartbeat(session, ['order']);
  }
}

/** Generates a random message that is valid in the current state of the cluster. */
const generateMessage = (session: Session, rng: Random, history: readonly Envelope[]): Envelope => {
  const { cluster } = session;
  const { term = 0 } = session.reference?.status ?? {};
  if (term > cluster.term) {
    // Once the node has seen a higher term, it no longer follows the leader of the previous term.
    Object.assign(cluster, { term, leader: null });
  }
  const peer = rng.pick(cluster.peers);
  const { leader } = cluster;
  const roll = rng.next();
  if (leader && roll < 0.35) return { peer: leader, message: randomEntries(session, rng) };
  if (roll < 0.45) return { peer, message: randomPreVote(session, rng) };
  if (roll < 0.6) return { peer, message: randomVoteRequest(session, rng) };
  if (leader && roll < 0.7) return { peer: leader, message: randomHeartbeat(session, rng) };
  if (leader && roll < 0.75) {
    cluster.leader = null;
    return { peer: leader, message: cluster.createHeartbeat(leader) };
  }
  if (roll < 0.8) {
    const round = rng.below(9);
    return { peer, message: { type: 'lease.renew', term: randomNearbyTerm(session, rng), round } };
  }
  const staleMessages = history.filter(({ message }) => 'term' in message && message.term < term);
  return roll < 0.9 && staleMessages.length > 0
    ? rng.pick(staleMessages)
    : electNewLeader(session, peer, rng);
};

/** Returns a random term that differs from the cluster's current term by at most 1. */
const randomNearbyTerm = ({ cluster }: Session, rng: Random): number =>
  Math.max(0, cluster.term + rng.below(3) - 1);

/**
 * Returns a random last log term and index close to those of the node's log. A candidate in `term`
 * has no entry of a later term, and a node may discard a request that claims one.
 */
const randomNearbyLogEnd = (session: Session, rng: Random, term: number): LogEnd => {
  const { lastTerm, lastIndex } = logEndOf(session);
  return {
    lastTerm: Math.min(term, Math.max(0, lastTerm + rng.below(3) - 1)),
    lastIndex: Math.max(0, lastIndex + rng.below(5) - 2),
  };
};

const randomPreVote = (session: Session, rng: Random): Message => {
  const term = randomNearbyTerm(session, rng);
  return preVote(term, randomNearbyLogEnd(session, rng, term));
};

const randomVoteRequest = (session: Session, rng: Random): Message => {
  const term = randomNearbyTerm(session, rng);
  // A leadership transfer is valid only for the next term.
  const isTransfer = term > session.cluster.term && rng.chance(0.5);
  return requestVote(term, randomNearbyLogEnd(session, rng, term), isTransfer);
};

/**
 * Generates a replication message that contains new entries, previously sent entries or no entries.
 * The message may leave a gap in the node's log.
 */
const randomEntries = ({ cluster }: Session, rng: Random): Message => {
  const { log, term } = cluster;
  for (let k = rng.below(3); k > 0; k -= 1) log.append(term);
  const { lastIndex } = log.end;
  log.commit = Math.min(lastIndex, log.commit + rng.below(3));
  const first = Math.max(log.base.index, log.commit - 3);
  const prevIndex = first + rng.below(lastIndex - first + 1);
  return log.prepare(term, prevIndex, rng.below(4));
};

/**
 * Generates a leader heartbeat. The log index that it reports may be higher than the node's last
 * index.
 */
const randomHeartbeat = ({ cluster }: Session, rng: Random): Message => {
  if (rng.chance(0.5)) cluster.sentIndex = cluster.log.end.lastIndex;
  return cluster.createHeartbeat(cluster.leader as FakePeer);
};

/**
 * Makes the peer the leader of the next term and returns its first heartbeat. The new leader's log
 * contains every committed entry.
 */
const electNewLeader = ({ cluster, reference }: Session, peer: FakePeer, rng: Random): Envelope => {
  const { log } = cluster;
  const uncommittedCount = log.end.lastIndex - log.commit;
  log.truncate(log.commit + rng.below(uncommittedCount + 1));
  const term = cluster.term + 1;
  log.append(term, { kind: 'term.open', leader: peer.id });
  Object.assign(cluster, { leader: peer, term, sentIndex: reference?.status.commit ?? 0 });
  return { peer, message: cluster.createHeartbeat(peer) };
};
