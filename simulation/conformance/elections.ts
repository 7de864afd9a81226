/**
 * Tests how a voter responds to pre-vote and vote requests: with and without a leader, for older
 * and newer terms, and for candidates with shorter, longer, older and newer logs.
 */
import type { LogEnd } from '../../machines/cluster/consensus/quorum.ts';
import type { Message } from '../../protocol/district/events/messages.ts';
import { checkHeartbeat, checkResponse, exchange, GRACE_PERIOD_MS } from './exchange.ts';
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

/**
 * Helpers that compute a candidate's last log term and index relative to the log of the node under
 * test.
 */
const shorter = ({ lastTerm, lastIndex }: LogEnd) => ({ lastTerm, lastIndex: lastIndex - 1 });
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
  yield* exchange(session, peer, session.cluster.createHeartbeat(peer));
}

/** Makes the leader step down by sending a heartbeat that has no `leader` field. */
export function* stepDown(session: Session, ids: readonly RequirementId[] = []): Script {
  const { cluster } = session;
  const leader = cluster.leader as FakePeer;
  cluster.leader = null;
  yield* checkResponse(session, ids, leader, cluster.createHeartbeat(leader));
}

/**
 * Returns the term and index of the reference node's last log entry. The node under test is
 * expected to have the same last entry.
 */
export const logEndOf = ({ reference }: Session): LogEnd =>
  reference?.logEnd ?? { lastTerm: 0, lastIndex: 0 };

/**
 * Tests an election in which the leader steps down and two peers become candidates in the same
 * term.
 */
export function* testCompetingCandidates(session: Session): Script {
  const { cluster } = session;
  const [a, b] = cluster.peers;
  const end = logEndOf(session);
  const { term } = cluster;
  yield* checkResponse(session, ['led'], b, preVote(term + 1, end));
  yield* checkResponse(session, ['heeds'], b, requestVote(term + 1, end));
  yield* checkHeartbeat(session, ['heeds', 'led']);
  yield* stepDown(session, ['late']);
  yield* checkResponse(session, ['leans'], b, preVote(term + 1, shorter(end)));
  yield* checkResponse(session, ['leans'], b, preVote(term + 1, longerButOlder(end)));
  yield* checkResponse(session, ['leans'], b, preVote(term, end));
  yield* checkResponse(session, ['leans'], b, preVote(term + 1, end));
  yield* checkHeartbeat(session, ['polled', 'resigned']);
  yield* checkResponse(session, ['votes', 'enters'], b, requestVote(term + 1, shorter(end)));
  cluster.term = term + 1;
  yield* checkResponse(session, ['votes'], a, requestVote(term + 1, end));
  yield* checkResponse(session, ['once'], b, requestVote(term + 1, end));
  yield* checkResponse(session, ['again'], a, requestVote(term + 1, end));
  yield* checkResponse(session, ['old'], b, requestVote(term, end));
  yield* checkResponse(session, ['stale'], a, cluster.log.prepare(term, end.lastIndex - 1, 1));
  yield* checkHeartbeat(session, ['stale', 'enters']);
}

/** Tests leadership transfers, and votes for candidates whose logs are newer or longer. */
export function* testLogComparison(session: Session): Script {
  const { cluster } = session;
  const { log } = cluster;
  const [a, b] = cluster.peers;
  let { term } = cluster;
  const end = logEndOf(session);
  yield* checkResponse(session, ['transfer'], a, requestVote(term + 1, end, true));
  term += 1;
  yield* becomeLeader(session, a, term);
  log.truncate(end.lastIndex);
  log.append(term, { kind: 'term.open', leader: a.id });
  yield* checkResponse(session, ['follows'], a, log.prepare(term, end.lastIndex, 1));
  yield* checkResponse(session, ['transfer'], b, requestVote(term + 1, end, true));
  yield* checkHeartbeat(session, ['transfer', 'follows']);
  yield* stepDown(session);
  const newEnd = logEndOf(session);
  yield* checkResponse(session, ['votes'], b, requestVote(term + 1, longerButOlder(newEnd)));
  yield* checkResponse(session, ['votes'], b, requestVote(term + 2, shorterButNewer(newEnd)));
  yield* checkResponse(session, ['once'], a, requestVote(term + 2, newEnd));
  yield* checkResponse(session, ['votes'], a, requestVote(term + 3, newEnd));
  yield* becomeLeader(session, a, term + 3);
  log.append(term + 3, { kind: 'term.open', leader: a.id });
  log.commit = log.end.lastIndex;
  yield* checkResponse(session, ['acknowledges'], a, log.prepare(term + 3, newEnd.lastIndex, 1));
  yield* checkHeartbeat(session, ['follows', 'terms']);
}

/**
 * Tests that the node stops following a leader whose heartbeats stop, and follows that leader again
 * when the heartbeats resume.
 */
export function* testLeaderTimeout(session: Session): Script {
  const { cluster, reference } = session;
  const [a] = cluster.peers;
  const { leaderSilenceMs, beatMs } = cluster.timing;
  cluster.isLeaderSilent = true;
  const limitMs = leaderSilenceMs + beatMs * 2 + GRACE_PERIOD_MS / 2;
  const startIndex = session.received.length;
  const hasReportedNoLeader = () =>
    session.received
      .slice(startIndex)
      .some(({ message }) => message.type === 'detector.beat' && !('leader' in message));
  const hasDroppedLeader = yield* session.until(limitMs, hasReportedNoLeader);
  session.results.check(
    'silence',
    hasDroppedLeader,
    () => `the node still follows ${a.id} after ${limitMs} ms`,
  );
  reference?.applyLocalEvent({ type: 'detector.suspected', peer: a.id, reason: 'silent', phi: 8 });
  cluster.isLeaderSilent = false;
  yield* exchange(session, a, cluster.createHeartbeat(a));
  yield* checkHeartbeat(session, ['silence', 'follows']);
}
