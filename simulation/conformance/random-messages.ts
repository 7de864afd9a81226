/**
 * Sends the node a random sequence of election and replication messages, including lost and
 * duplicated entries. Every sequence could occur in a real cluster: a term has at most one leader,
 * an index and a term identify one entry, and committed entries stay committed.
 */
import type { LogEnd } from '../../machines/consensus/quorum.ts';
import type { Message } from '../../protocol/cluster/event.ts';
import { type Random, random } from '../district/random.ts';
import { logEndOf, preVote, requestVote } from './elections.ts';
import { checkAnswer, checkBeat } from './exchange.ts';
import type { FakePeer } from './fake-peer.ts';
import type { Script } from './script-runner.ts';
import type { Session } from './session.ts';

/** Number of past messages that are retained for resending. */
const REPEATED_MAX = 40;

interface Envelope {
  readonly peer: FakePeer;
  readonly message: Message;
}

export interface RandomOptions {
  readonly seed: number;
  readonly steps: number;
}

/**
 * Sends `steps` random messages and checks that the node responds to each in the same way as the
 * reference node.
 */
export function* randomMessages(session: Session, { seed, steps }: RandomOptions): Script {
  const chance = random(seed, 'any order');
  const past: Envelope[] = [];
  if (steps === 0) session.verdicts.skip('order', 'no random messages were requested (--steps)');
  for (let k = 0; k < steps; k += 1) {
    const envelope = draw(session, chance, past);
    const isRight = yield* checkAnswer(session, ['order'], envelope.peer, envelope.message);
    past.push(envelope);
    if (past.length > REPEATED_MAX) past.shift();
    if (!isRight) return;
    // Heartbeats continue between the random messages, and trigger the recovery of lost entries.
    if (k % 20 === 19) yield* checkBeat(session, ['order']);
  }
}

/** Generates a random message that is valid in the current state of the cluster. */
const draw = (session: Session, chance: Random, past: readonly Envelope[]): Envelope => {
  const { cluster } = session;
  const { term = 0 } = session.reference?.status ?? {};
  if (term > cluster.term) {
    // Once the node has seen a higher term, it no longer follows the leader of the previous term.
    Object.assign(cluster, { term, leader: null });
  }
  const peer = chance.pick(cluster.peers);
  const { leader } = cluster;
  const kind = chance.next();
  if (leader && kind < 0.35) return { peer: leader, message: entries(session, chance) };
  if (kind < 0.45)
    return { peer, message: preVote(termNear(session, chance), logEndNear(session, chance)) };
  if (kind < 0.6) return { peer, message: requestVoteNear(session, chance) };
  if (leader && kind < 0.7) return { peer: leader, message: beatAhead(session, chance) };
  if (leader && kind < 0.75) {
    cluster.leader = null;
    return { peer: leader, message: cluster.beatOf(leader) };
  }
  if (kind < 0.8) {
    const round = chance.below(9);
    return { peer, message: { type: 'lease.renew', term: termNear(session, chance), round } };
  }
  const old = past.filter(({ message }) => 'term' in message && message.term < term);
  return kind < 0.9 && old.length > 0 ? chance.pick(old) : newLeader(session, peer, chance);
};

/** Returns a random term within one of the cluster's current term. */
const termNear = ({ cluster }: Session, chance: Random): number =>
  Math.max(0, cluster.term + chance.below(3) - 1);

/** Returns a random last log term and index close to those of the node's log. */
const logEndNear = (session: Session, chance: Random): LogEnd => {
  const { lastTerm, lastIndex } = logEndOf(session);
  return {
    lastTerm: Math.max(0, lastTerm + chance.below(3) - 1),
    lastIndex: Math.max(0, lastIndex + chance.below(5) - 2),
  };
};

const requestVoteNear = (session: Session, chance: Random): Message => {
  const term = termNear(session, chance);
  // A leadership transfer is valid only for the next term.
  const isTransfer = term > session.cluster.term && chance.chance(0.5);
  return requestVote(term, logEndNear(session, chance), isTransfer);
};

/**
 * Generates a replication message with new, old or no entries, which may leave a gap in the node's
 * log.
 */
const entries = ({ cluster }: Session, chance: Random): Message => {
  const { log, term } = cluster;
  for (let k = chance.below(3); k > 0; k -= 1) log.append(term);
  const { lastIndex } = log.end;
  log.commit = Math.min(lastIndex, log.commit + chance.below(3));
  const first = Math.max(log.base.index, log.commit - 3);
  const prevIndex = first + chance.below(lastIndex - first + 1);
  return log.prepare(term, prevIndex, chance.below(4));
};

/** Generates a leader heartbeat whose index may be ahead of the node's log. */
const beatAhead = ({ cluster }: Session, chance: Random): Message => {
  if (chance.chance(0.5)) cluster.sent = cluster.log.end.lastIndex;
  return cluster.beatOf(cluster.leader as FakePeer);
};

/**
 * Makes the peer the leader of the next term and returns its first heartbeat. The new leader's log
 * contains every committed entry.
 */
const newLeader = ({ cluster, reference }: Session, peer: FakePeer, chance: Random): Envelope => {
  const { log } = cluster;
  const open = log.end.lastIndex - log.commit;
  log.truncate(log.commit + chance.below(open + 1));
  const term = cluster.term + 1;
  log.append(term, { kind: 'term.open', leader: peer.id });
  Object.assign(cluster, { leader: peer, term, sent: reference?.status.commit ?? 0 });
  return { peer, message: cluster.beatOf(peer) };
};
