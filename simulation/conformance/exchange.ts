/**
 * Sends a message to the node under test, waits for its responses, and compares them with the
 * responses of the reference node.
 */
import type { InboundMessageOf } from '../../protocol/district/events/event.ts';
import type { Message } from '../../protocol/district/events/messages.ts';
import { describeLoss } from './connection-loss.ts';
import type { FakePeer } from './fake-peer.ts';
import { isOfType, REORDER_WINDOW_MS, type ReceivedMessage } from './recorder.ts';
import type { ReferenceNode } from './reference-node.ts';
import type { RequirementId } from './requirements.ts';
import {
  describeMismatch,
  type Exchange,
  formatMessage,
  hasAllResponses,
  hasRequiredResponses,
  isResponse,
  stripHeader,
} from './responses.ts';
import type { Script } from './script-runner.ts';
import type { Session } from './session.ts';

/**
 * Timeout for a response, measured from when the node has received the request. Allows for a slow
 * disk.
 */
const RESPONSE_TIMEOUT_MS = 2_000;
/** Additional time to wait for an expected message, which a busy host may delay. */
export const GRACE_PERIOD_MS = 8_000;
/** Time to wait before concluding that the node sends no response. */
const QUIET_PERIOD_MS = 60;
/**
 * Maximum number of attempts to send the probe that confirms that the node has received all earlier
 * messages.
 */
const PROBE_ATTEMPTS_MAX = 3;
const BARRIER_TOKEN_PREFIX = 'conform-fence-';

/** Thrown when the node stops responding, so that the remaining requirements cannot be tested. */
export class UnresponsiveNodeError extends Error {}

const isBarrierResponse = (item: ReceivedMessage): boolean =>
  isOfType(item, 'detector.alive') && (item.message.for?.startsWith(BARRIER_TOKEN_PREFIX) ?? false);

/**
 * Synchronisation barrier: sends a probe and waits for the response, which proves that the node has
 * received all earlier messages. Every message that the node sends after that response reflects
 * those earlier messages. Without a response, the run ends, and the checks after the node's last
 * message are discarded: a stopped node neither meets nor violates a requirement.
 */
export function* waitForBarrier(session: Session, peer: FakePeer): Script {
  const token = `${BARRIER_TOKEN_PREFIX}${peer.counter}`;
  const findResponse = () =>
    session.received.find((item) => isOfType(item, 'detector.alive') && item.message.for === token);
  // Retry the probe, because the transport drops queued messages if it cannot connect in time.
  for (let attempt = 0; attempt < PROBE_ATTEMPTS_MAX && !findResponse(); attempt += 1) {
    session.send(peer, { type: 'detector.probe', for: token });
    yield* session.until(GRACE_PERIOD_MS / PROBE_ATTEMPTS_MAX, () => findResponse() !== undefined);
  }
  const response = findResponse();
  if (!response) session.results.rollBack();
  session.results.check(
    'probed',
    response !== undefined,
    () => `no response within ${GRACE_PERIOD_MS} ms`,
  );
  if (!response) {
    const loss = session.connectionLosses.at(-1);
    const cause = loss ? `: ${describeLoss(loss, 'it')}` : '';
    throw new UnresponsiveNodeError(
      `the node stopped responding to probes${cause}. Its log may show whether it has exited or hangs`,
    );
  }
  session.lastBarrier = { counter: response.counter, at: response.message.at };
}

/** Sends a message to the node and collects its responses. */
export function* exchange(
  session: Session,
  peer: FakePeer,
  request: Message,
  via: 'all' | 'one' = 'all',
): Script<Exchange> {
  const { cluster, received } = session;
  cluster.setHeartbeatsPaused(true);
  // The request must not overtake a heartbeat, because the reference node gets them in order.
  const transitMs = REORDER_WINDOW_MS - cluster.heartbeatAgeMs;
  if (transitMs > 0) yield* session.pause(transitMs);
  const startIndex = received.length;
  const lastNackMs =
    received.findLast((item) => isOfType(item, 'replica.nack'))?.message.at ?? -Infinity;
  const hasJustRequestedEntries = session.now - lastNackMs < cluster.timing.repairMs * 1.2;
  const expected = session
    .sendToBoth(peer, request, via)
    .filter(({ message }) => isResponse(message));
  const currentExchange = (): Exchange => ({
    request,
    expected,
    received: received
      .slice(startIndex)
      .filter((item) => isResponse(item.message) && !isBarrierResponse(item)),
    hasJustRequestedEntries,
  });
  const lossesBefore = session.connectionLosses.length;
  yield* waitForBarrier(session, peer);
  if (session.connectionLosses.length > lossesBefore && !hasAllResponses(currentExchange())) {
    // Resend the message, which may have been lost with the connection. A duplicate message
    // produces the same response.
    session.send(peer, request, via);
    yield* waitForBarrier(session, peer);
  }
  yield* session.until(RESPONSE_TIMEOUT_MS, () => hasRequiredResponses(currentExchange()));
  if (expected.length === 0 || hasJustRequestedEntries) yield* session.pause(QUIET_PERIOD_MS);
  cluster.setHeartbeatsPaused(false);
  return currentExchange();
}

/** Sends a message and checks that the node responds in the same way as the reference node. */
export function* checkResponse(
  session: Session,
  ids: readonly RequirementId[],
  ...[peer, message, via]: [FakePeer, Message, ('all' | 'one')?]
): Script<boolean> {
  const mismatch = describeMismatch(yield* exchange(session, peer, message, via));
  for (const id of ids) session.results.check(id, mismatch === undefined, () => mismatch ?? '');
  return mismatch === undefined;
}

/**
 * Returns the first heartbeat that the node sends after it has received all pending messages, or
 * undefined on timeout.
 */
export function* waitForHeartbeat(
  session: Session,
): Script<InboundMessageOf<'detector.beat'> | undefined> {
  yield* waitForBarrier(session, session.cluster.peers[0]);
  const findHeartbeat = () =>
    session.received.find(
      (item) => isOfType(item, 'detector.beat') && session.isAfterBarrier(item),
    );
  yield* session.until(
    session.cluster.timing.beatMs + GRACE_PERIOD_MS,
    () => findHeartbeat() !== undefined,
  );
  const found = findHeartbeat();
  return found && isOfType(found, 'detector.beat') ? found.message : undefined;
}

/**
 * Maximum number of heartbeats to examine. On a busy host, the node's leader timeout may expire, so
 * some heartbeats may report no leader.
 */
const HEARTBEAT_ATTEMPTS_MAX = 3;

/**
 * Checks that the node's next heartbeat matches the term, leader and log indices of the reference
 * node.
 */
export function* checkHeartbeat(session: Session, ids: readonly RequirementId[]): Script {
  let mismatch: string | undefined;
  for (let attempt = 0; attempt < HEARTBEAT_ATTEMPTS_MAX; attempt += 1) {
    mismatch = describeHeartbeatMismatch(yield* waitForHeartbeat(session), session.reference);
    if (mismatch === undefined || !session.isHostBusy) break;
  }
  for (const id of ids) session.results.check(id, mismatch === undefined, () => mismatch ?? '');
}

const matchesReference = (
  heartbeat: InboundMessageOf<'detector.beat'>,
  reference: ReferenceNode,
): boolean => {
  const expected = reference.status;
  return (
    heartbeat.term === expected.term &&
    reference.mayReportLeader(heartbeat.leader ?? null) &&
    heartbeat.commit === expected.commit &&
    heartbeat.index <= expected.index &&
    heartbeat.index >= expected.commit
  );
};

const describeHeartbeatMismatch = (
  heartbeat: InboundMessageOf<'detector.beat'> | undefined,
  reference: ReferenceNode | undefined,
): string | undefined => {
  if (heartbeat && reference && matchesReference(heartbeat, reference)) return undefined;
  const actual = heartbeat ? formatMessage(stripHeader(heartbeat)) : 'missing';
  return `the node's heartbeat is ${actual}; expected the state ${JSON.stringify(reference?.status)}`;
};
