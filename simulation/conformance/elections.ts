/**
 * Tests how a voter responds to pre-vote and vote requests: with and without a leader, for older
 * and newer terms, and for candidates with shorter, longer, older and newer logs.
 */
import type { LogEnd } from '../../machines/consensus/quorum.ts';
import type { Message } from '../../protocol/cluster/event.ts';
import { checkAnswer, checkBeat, exchange, PATIENCE_MS } from './exchange.ts';
import type { FakePeer } from './fake-peer.ts';
import type { RequirementId } from './requirements.ts';
import type { Script } from './script-runner.ts';
import type { Session } from './session.ts';

export const preVote = (term: number, end: LogEnd): Message => ({
  type: 'election.poll',
  term,
  lastTerm: end.lastTerm,
  lastIndex: end.lastIndex,
});

export const requestVote = (term: number, end: LogEnd, transfer = false): Message => ({
  type: 'election.claim',
  term,
  transfer,
  lastTerm: end.lastTerm,
  lastIndex: end.lastIndex,
});

/** Helpers that derive a candidate's last log term and index from those of the node under test. */
const behind = ({ lastTerm, lastIndex }: LogEnd) => ({ lastTerm, lastIndex: lastIndex - 1 });
const longerButOlder = ({ lastTerm, lastIndex }: LogEnd) => ({
  lastTerm: lastTerm - 1,
  lastIndex: lastIndex + 9,
});
const shorterButNewer = ({ lastTerm, lastIndex }: LogEnd) => ({
  lastTerm: lastTerm + 1,
  lastIndex: lastIndex - 2,
});

/** Makes the peer the leader of `term` and sends its first heartbeat as leader. */
export function* becomeLeader(session: Session, peer: FakePeer, term: number): Script {
  Object.assign(session.cluster, { leader: peer, term });
  yield* exchange(session, peer, session.cluster.beatOf(peer));
}

/** Makes the leader step down by sending a heartbeat that has no `leader` field. */
export function* resign(session: Session, ids: readonly RequirementId[] = []): Script {
  const { cluster } = session;
  const leader = cluster.leader as FakePeer;
  cluster.leader = null;
  yield* checkAnswer(session, ids, leader, cluster.beatOf(leader));
}

/**
 * Returns the term and index of the last log entry of the reference node, which the node under test
 * should match.
 */
export const logEndOf = ({ reference }: Session): LogEnd =>
  reference?.logEnd ?? { lastTerm: 0, lastIndex: 0 };

/**
 * Tests an election in which the leader steps down and two peers become candidates in the same
 * term.
 */
export function* electionInOneTerm(session: Session): Script {
  const { cluster } = session;
  const [a, b] = cluster.peers;
  const end = logEndOf(session);
  const { term } = cluster;
  yield* checkAnswer(session, ['led'], b, preVote(term + 1, end));
  yield* checkAnswer(session, ['heeds'], b, requestVote(term + 1, end));
  yield* checkBeat(session, ['heeds', 'led']);
  yield* resign(session, ['late']);
  yield* checkAnswer(session, ['leans'], b, preVote(term + 1, behind(end)));
  yield* checkAnswer(session, ['leans'], b, preVote(term + 1, longerButOlder(end)));
  yield* checkAnswer(session, ['leans'], b, preVote(term, end));
  yield* checkAnswer(session, ['leans'], b, preVote(term + 1, end));
  yield* checkBeat(session, ['polled', 'resigned']);
  yield* checkAnswer(session, ['votes', 'enters'], b, requestVote(term + 1, behind(end)));
  cluster.term = term + 1;
  yield* checkAnswer(session, ['votes'], a, requestVote(term + 1, end));
  yield* checkAnswer(session, ['once'], b, requestVote(term + 1, end));
  yield* checkAnswer(session, ['again'], a, requestVote(term + 1, end));
  yield* checkAnswer(session, ['old'], b, requestVote(term, end));
  yield* checkAnswer(session, ['stale'], a, cluster.log.prepare(term, end.lastIndex - 1, 1));
  yield* checkBeat(session, ['stale', 'enters']);
}

/** Tests leadership transfers, and votes for candidates whose logs are newer or longer. */
export function* electionsByLog(session: Session): Script {
  const { cluster } = session;
  const { log } = cluster;
  const [a, b] = cluster.peers;
  let { term } = cluster;
  const end = logEndOf(session);
  yield* checkAnswer(session, ['transfer'], a, requestVote(term + 1, end, true));
  term += 1;
  yield* becomeLeader(session, a, term);
  log.truncate(end.lastIndex);
  log.append(term, { kind: 'term.open', leader: a.id });
  yield* checkAnswer(session, ['follows'], a, log.prepare(term, end.lastIndex, 1));
  yield* checkAnswer(session, ['transfer'], b, requestVote(term + 1, end, true));
  yield* checkBeat(session, ['transfer', 'follows']);
  yield* resign(session);
  const newEnd = logEndOf(session);
  yield* checkAnswer(session, ['votes'], b, requestVote(term + 1, longerButOlder(newEnd)));
  yield* checkAnswer(session, ['votes'], b, requestVote(term + 2, shorterButNewer(newEnd)));
  yield* checkAnswer(session, ['once'], a, requestVote(term + 2, newEnd));
  yield* checkAnswer(session, ['votes'], a, requestVote(term + 3, newEnd));
  yield* becomeLeader(session, a, term + 3);
  log.append(term + 3, { kind: 'term.open', leader: a.id });
  log.commit = log.end.lastIndex;
  yield* checkAnswer(session, ['acknowledges'], a, log.prepare(term + 3, newEnd.lastIndex, 1));
  yield* checkBeat(session, ['follows', 'terms']);
}

/**
 * Tests that the node drops a leader that stops sending heartbeats, and follows that leader again
 * when the heartbeats resume.
 */
export function* leaderSilence(session: Session): Script {
  const { cluster, reference } = session;
  const [a] = cluster.peers;
  const { leaderSilenceMs, beatMs } = cluster.timing;
  cluster.isLeaderSilent = true;
  const limitMs = leaderSilenceMs + beatMs * 2 + PATIENCE_MS / 2;
  const since = session.received.length;
  const isWithout = () =>
    session.received
      .slice(since)
      .some(({ message }) => message.type === 'detector.beat' && !('leader' in message));
  const isLost = yield* session.until(limitMs, isWithout);
  session.verdicts.check(
    'silence',
    isLost,
    () => `the node still follows ${a.id} after ${limitMs} ms`,
  );
  reference?.applyFact({ type: 'detector.suspected', peer: a.id, reason: 'silent', phi: 8 });
  cluster.isLeaderSilent = false;
  yield* exchange(session, a, cluster.beatOf(a));
  yield* checkBeat(session, ['silence', 'follows']);
}
