/**
 * Tests how a voter handles replicated log entries: entries in order, duplicates, entries after a
 * gap, entries beyond the end of its log, and conflicting entries.
 */
import { checkHeartbeat, checkResponse, exchange } from './exchange.ts';
import type { FakePeer } from './fake-peer.ts';
import type { Script } from './script-runner.ts';
import type { Session } from './session.ts';

/** Waits until the node's rate limit for requesting missing entries (`repairMs`) has expired. */
function* waitForRepair(session: Session): Script {
  yield* session.pause(session.cluster.timing.repairMs * 1.3);
}

const appendEntries = ({ cluster }: Session, count: number): void => {
  for (let k = 0; k < count; k += 1) cluster.log.append(cluster.term);
};

/** Tests log replication under a single leader. */
export function* testReplication(session: Session): Script {
  const { cluster } = session;
  const { log, term } = cluster;
  const [a] = cluster.peers;
  const { lastIndex: end } = log.end;
  const prepare = (after: number, count: number) => log.prepare(term, end + after, count);
  appendEntries(session, 7);
  yield* checkResponse(session, ['acknowledges'], a, prepare(0, 1));
  yield* checkResponse(session, ['acknowledges'], a, prepare(0, 1));
  yield* checkResponse(session, ['gap'], a, prepare(3, 1));
  yield* checkResponse(session, ['acknowledges'], a, prepare(1, 3), 'one');
  yield* checkResponse(session, ['acknowledges'], a, prepare(0, 2));
  yield* checkHeartbeat(session, ['gap']);
  yield* waitForRepair(session);
  log.commit = end + 7;
  cluster.sentIndex = end + 7;
  yield* checkResponse(session, ['lost'], a, cluster.createHeartbeat(a));
  yield* checkHeartbeat(session, ['commits']);
  yield* checkResponse(session, ['acknowledges'], a, prepare(4, 3), 'one');
  yield* checkHeartbeat(session, ['commits']);
  // Entries that arrive out of order must not be applied before the entries that precede them.
  yield* waitForRepair(session);
  appendEntries(session, 2);
  yield* checkResponse(session, ['gap'], a, prepare(8, 1));
  yield* checkResponse(session, ['acknowledges'], a, prepare(7, 1));
  yield* checkResponse(session, ['acknowledges'], a, prepare(8, 1));
  yield* checkHeartbeat(session, ['commits']);
}

/**
 * Tests log replication under a new leader whose log diverges from the node's log after the commit
 * index.
 */
export function* testDivergentLog(session: Session, leader: FakePeer): Script {
  const { cluster } = session;
  const { log, term } = cluster;
  const { commit } = log;
  yield* checkHeartbeat(session, ['anew', 'follows']);
  // The node has two uncommitted entries, and the new leader has only the first of them.
  yield* checkResponse(session, ['acknowledges'], leader, log.prepare(term, commit, 1));
  log.truncate(commit + 1);
  appendEntries(session, 3);
  yield* waitForRepair(session);
  yield* checkResponse(session, ['contradiction'], leader, log.prepare(term, commit + 2, 1));
  yield* checkResponse(
    session,
    ['replaces', 'acknowledges'],
    leader,
    log.prepare(term, commit + 1, 2),
    'one',
  );
  log.commit = commit + 3;
  yield* exchange(session, leader, cluster.createHeartbeat(leader));
  yield* checkHeartbeat(session, ['commits']);
}
