/**
 * Tests how a node joins a cluster: it announces itself, fetches a snapshot, requests admission and
 * becomes a voter.
 */

import { listMissingFeatures } from '../../protocol/cluster/required-features.ts';
import { contractDigest } from '../../protocol/cluster/timing.ts';
import type { Message, MessageType } from '../../protocol/district/events/messages.ts';
import { checkHeartbeat, checkResponse, exchange, GRACE_PERIOD_MS } from './exchange.ts';
import { isOfType, type ReceivedMessage } from './recorder.ts';
import type { Script } from './script-runner.ts';
import type { Session } from './session.ts';

/**
 * Thrown if no node announces itself with the address under test, or if that node does not join the
 * fake cluster.
 */
export class NodeNotFoundError extends Error {}

const receivedOfType = <K extends MessageType>({ received }: Session, type: K) =>
  received.flatMap((item) => (isOfType(item, type) ? [item] : []));

const announcements = (session: Session) => receivedOfType(session, 'membership.announce');

/** Waits until a node announces itself with the address under test and joins the fake cluster. */
export function* waitForNode(session: Session, waitMs: number): Script {
  const { cluster, recorder, results } = session;
  const { joinAnnounceMs, discoveryMs } = cluster.timing;
  const openedMs = session.now;
  const isFound = yield* session.until(waitMs, () => recorder.nodeUnderTest !== undefined);
  if (!isFound)
    throw new NodeNotFoundError(`no node announced this address within ${waitMs / 1000} s`);
  const isFromOtherCluster = ({ message }: ReceivedMessage) =>
    message.group !== '' && message.group !== cluster.name;
  const isFromFakeCluster = (item: ReceivedMessage) => item.message.group === cluster.name;
  const limitMs = joinAnnounceMs * 8 + discoveryMs + GRACE_PERIOD_MS;
  yield* session.until(limitMs, () =>
    announcements(session).some((item) => isFromFakeCluster(item) || isFromOtherCluster(item)),
  );
  const otherClusterAnnouncement = announcements(session).find(isFromOtherCluster);
  if (otherClusterAnnouncement) {
    const remedy =
      'restart it while this command is running, or set `expect: 3` in its district file';
    throw new NodeNotFoundError(
      `the node already belongs to cluster ${otherClusterAnnouncement.message.group}: ${remedy}`,
    );
  }
  const digest = contractDigest(session.options.district.contract);
  const [first] = announcements(session);
  const item = first?.message.contract;
  results.check(
    'contract',
    item === digest,
    () => `the node announced the digest ${item}; expected ${digest}`,
  );
  session.startReference();
  const hasJoined = yield* session.until(GRACE_PERIOD_MS, () =>
    announcements(session).some((item) => isFromFakeCluster(item) && item.message.asks),
  );
  results.check(
    'group',
    hasJoined,
    () => `the node sent no announcement for cluster ${cluster.name} with \`asks\` set`,
  );
  // If the node started before the test, the test may have missed its first announcements.
  const joining = announcements(session).filter(({ message }) => message.phase === 'joining');
  const hasStartedLater = first !== undefined && first.message.at - openedMs > joinAnnounceMs * 2;
  if (hasStartedLater || joining.length > 1) checkJoining(session);
  else results.skip('joins', 'the node was already running; start it after this command');
  if (announcements(session).some(isFromFakeCluster)) return;
  const remedy =
    item === digest
      ? 'check that it uses the same key as this command, receives multicast messages, and adopts the `group` of an announcement'
      : 'its cluster configuration differs, so use one district file that states every setting of `timing` and `discovery`';
  throw new NodeNotFoundError(`the node did not join the simulated cluster: ${remedy}`);
}

const checkJoining = (session: Session): void => {
  const all = announcements(session).map(({ message }) => message);
  const firstMemberIndex = all.findIndex(({ phase }) => phase === 'member');
  const before = all.slice(0, firstMemberIndex);
  const isValid =
    firstMemberIndex >= 2 &&
    before.every(({ phase, asks }) => phase === 'joining' && asks) &&
    all[firstMemberIndex]?.asks === true;
  const phases = all.map(({ phase, asks }) => (asks ? `${phase} (with asks)` : phase));
  session.results.check(
    'joins',
    isValid,
    () => `the node announced the phases ${phases.join(', ')}`,
  );
};

/**
 * Tests that the node follows the leader, fetches the snapshot in chunks, and accepts no log
 * entries until the snapshot is complete.
 */
export function* testSnapshotTransfer(session: Session): Script {
  const { cluster, results } = session;
  const { log, timing, term } = cluster;
  const [a] = cluster.peers;
  yield* session.pause(timing.beatMs * 1.5);
  yield* checkHeartbeat(session, ['follows']);
  const fetches = () => receivedOfType(session, 'replica.fetch');
  const isFetch = (index: number, offset: number) => (item: ReturnType<typeof fetches>[number]) =>
    item.peer === a && item.message.index === index && item.message.offset === offset;
  const requestCount = () => fetches().filter(isFetch(0, 0)).length;
  yield* session.until(timing.retryMs * 3 + GRACE_PERIOD_MS, () => requestCount() > 1);
  results.check(
    'fetches',
    requestCount() > 1,
    () =>
      `snapshot requests from the node: ${requestCount()}; requests: ${formatFetches(fetches())}`,
  );
  log.append(term);
  yield* checkResponse(session, ['empty', 'learner'], a, log.prepare(term, log.base.index, 1));
  yield* checkHeartbeat(session, ['empty']);
  const { index, term: indexTerm, state } = log.base;
  const text = JSON.stringify(state);
  const half = Math.ceil(text.length / 2);
  const chunk = (offset: number, data: string): Message => ({
    type: 'replica.chunk',
    term,
    index,
    indexTerm,
    offset,
    total: text.length,
    data,
  });
  session.sendToBoth(a, chunk(0, text.slice(0, half)), 'one');
  const hasRequestedNextChunk = yield* session.until(GRACE_PERIOD_MS, () =>
    fetches().some(isFetch(index, half)),
  );
  const detail = () =>
    `the node requested ${formatFetches(fetches())}; expected offset ${half} of snapshot ${index}`;
  results.check('parts', hasRequestedNextChunk, detail);
  session.sendToBoth(a, chunk(half, text.slice(half)), 'one');
  yield* checkHeartbeat(session, ['parts']);
}

const formatFetches = (
  fetches: readonly { message: { index: number; offset: number } }[],
): string =>
  fetches
    .map(({ message: { index, offset } }) => `offset ${offset} of snapshot ${index}`)
    .join(', ') || 'nothing';

const admissionRequests = (session: Session) =>
  receivedOfType(session, 'replica.propose').filter(
    ({ message }) => message.command.kind === 'district.admit',
  );

/**
 * Tests that the node retries its admission request, then admits the node and promotes it to voter.
 * Returns the time at which the admission was committed.
 */
export function* testAdmission(session: Session): Script<number> {
  const { cluster, results } = session;
  const { log, timing, term } = cluster;
  const [a] = cluster.peers;
  const { id: node, store } = session.nodeUnderTest;
  const count = () => admissionRequests(session).length;
  yield* session.until(timing.retryMs * 3 + GRACE_PERIOD_MS, () => count() > 1);
  const lastRequest = admissionRequests(session).at(-1);
  const command = lastRequest?.message.command;
  const isOwnAdmission =
    command?.kind === 'district.admit' && command.node === node && command.store === store;
  const detail = () =>
    `admission requests from the node: ${count()}; last command: ${JSON.stringify(command)}`;
  results.check('admits', count() > 1 && isOwnAdmission && lastRequest?.peer === a, detail);
  const lists = [
    ...announcements(session).map(({ message }) => message),
    ...(isOwnAdmission ? [command] : []),
  ];
  const missing = [...new Set(lists.flatMap(listMissingFeatures))];
  results.check('features', missing.length === 0, () => `missing: ${missing.join(', ')}`);
  const from = log.base.index;
  log.append(term, isOwnAdmission ? command : { kind: 'district.admit', node, store, links: [] });
  const index = log.end.lastIndex;
  if (lastRequest) {
    const { ticket } = lastRequest.message;
    session.sendToBoth(
      a,
      { type: 'replica.answer', ticket, index, problems: [], transient: false },
      'one',
    );
  }
  yield* checkResponse(session, ['learner'], a, log.prepare(term, from, index - from), 'one');
  log.commit = index;
  yield* exchange(session, a, cluster.createHeartbeat(a));
  yield* checkHeartbeat(session, ['commits']);
  const committedMs = session.now;
  const others = cluster.peers.map((peer) => ({ node: peer.id, store: peer.store }));
  const voters = [...others, { node, store }].sort((x, y) => (x.node < y.node ? -1 : 1));
  log.append(term, { kind: 'voters.change', voters });
  yield* checkResponse(session, ['voter', 'acknowledges'], a, log.prepare(term, index, 1));
  log.commit = log.end.lastIndex;
  yield* exchange(session, a, cluster.createHeartbeat(a));
  yield* checkHeartbeat(session, ['commits']);
  return committedMs;
}

/** Checks that the node stopped requesting admission after it was admitted. */
export const checkAdmitted = (session: Session, committedMs: number): void => {
  const { retryMs } = session.cluster.timing;
  const isObservable = session.now - committedMs > retryMs * 2;
  const lateRequests = admissionRequests(session).filter(
    ({ message: { at } }) => at > committedMs + retryMs / 2,
  );
  const detail = () =>
    `admission requests from the node after it was admitted: ${lateRequests.length}`;
  if (isObservable) session.results.check('admitted', lateRequests.length === 0, detail);
};
