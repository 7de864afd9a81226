/**
 * Sends a message to the node under test, waits for its responses, and compares them with the
 * responses of the reference node.
 */
import type { HeardAs, Message } from '../../protocol/cluster/event.ts';
import { type Exchange, faultOf, fieldsOf, isAnswer, isComplete, messageText } from './answers.ts';
import type { FakePeer } from './fake-peer.ts';
import { isOfType, type ReceivedMessage } from './recorder.ts';
import type { NodeStatus } from './reference-node.ts';
import type { RequirementId } from './requirements.ts';
import type { Script } from './script-runner.ts';
import type { Session } from './session.ts';

/**
 * Timeout for a response, measured from when the node has received the request. Allows for a slow
 * disk.
 */
const ANSWER_MS = 2_000;
/** Grace period for an expected message, because a busy host may delay it. */
export const PATIENCE_MS = 8_000;
/** Time to wait before concluding that the node sends no response. */
const QUIET_MS = 60;
/** Number of consecutive unanswered barrier probes after which the run is aborted. */
const UNANSWERED_MAX = 2;
/** Maximum number of times that one barrier probe is sent. */
const TRIES = 3;
const FENCE_PREFIX = 'conform-fence-';

/** Thrown when the node stops responding, so that the remaining requirements cannot be tested. */
export class SilentError extends Error {}

const isFence = (one: ReceivedMessage): boolean =>
  isOfType(one, 'detector.alive') && (one.message.for?.startsWith(FENCE_PREFIX) ?? false);

/**
 * Synchronisation barrier: sends a probe and waits for the response, which proves that the node has
 * received all earlier messages. Every message that the node sends after that response reflects
 * those earlier messages.
 */
export function* fence(session: Session, peer: FakePeer): Script {
  const token = `${FENCE_PREFIX}${peer.counter}`;
  const answers = () =>
    session.received.filter((one) => isOfType(one, 'detector.alive') && one.message.for === token);
  let isAnswered = false;
  // Retry the probe, because the transport drops queued messages if it cannot connect in time.
  for (let tried = 0; tried < TRIES && !isAnswered; tried += 1) {
    session.send(peer, { type: 'detector.probe', for: token });
    isAnswered = yield* session.until(PATIENCE_MS / TRIES, () => answers().length > 0);
  }
  session.verdicts.check('probed', isAnswered, () => `no response within ${PATIENCE_MS} ms`);
  const [answer] = answers();
  if (answer) session.fence = { counter: answer.counter, at: answer.message.at };
  session.unanswered = isAnswered ? 0 : session.unanswered + 1;
  if (session.unanswered >= UNANSWERED_MAX) {
    throw new SilentError(
      `the node stopped responding to probes: ${session.connectionLosses.at(-1) ?? 'timeout'}`,
    );
  }
}

/** Sends a message to the node and collects its responses. */
export function* exchange(
  session: Session,
  peer: FakePeer,
  asked: Message,
  via: 'all' | 'one' = 'all',
): Script<Exchange> {
  const { cluster, received } = session;
  cluster.hold(true);
  const mark = received.length;
  const repairedMs =
    received.findLast((one) => isOfType(one, 'replica.nack'))?.message.at ?? -Infinity;
  const hasJustRequestedEntries = session.now - repairedMs < cluster.timing.repairMs * 1.2;
  const expected = session.ask(peer, asked, via).filter(({ message }) => isAnswer(message));
  const answers = (): Exchange => ({
    asked,
    expected,
    received: received.slice(mark).filter((one) => isAnswer(one.message) && !isFence(one)),
    hasJustRequestedEntries,
  });
  const lossesBefore = session.connectionLosses.length;
  yield* fence(session, peer);
  if (session.connectionLosses.length > lossesBefore && !isComplete(answers())) {
    // Resend the message, which may have been lost with the connection. A duplicate message
    // produces the same response.
    session.send(peer, asked, via);
    yield* fence(session, peer);
  }
  yield* session.until(ANSWER_MS, () => hasJustRequestedEntries || isComplete(answers()));
  if (expected.length === 0 || hasJustRequestedEntries) yield* session.pause(QUIET_MS);
  cluster.hold(false);
  return answers();
}

/** Sends a message and checks that the node responds in the same way as the reference node. */
export function* checkAnswer(
  session: Session,
  ids: readonly RequirementId[],
  ...[peer, message, via]: [FakePeer, Message, ('all' | 'one')?]
): Script<boolean> {
  const fault = faultOf(yield* exchange(session, peer, message, via));
  for (const id of ids) session.verdicts.check(id, fault === undefined, () => fault ?? '');
  return fault === undefined;
}

/**
 * Returns the first heartbeat that the node sends after it has received all pending messages, or
 * undefined on timeout.
 */
export function* nextBeat(session: Session): Script<HeardAs<'detector.beat'> | undefined> {
  yield* fence(session, session.cluster.peers[0]);
  const beat = () =>
    session.received.find((one) => isOfType(one, 'detector.beat') && session.isAfterFence(one));
  yield* session.until(session.cluster.timing.beatMs + PATIENCE_MS, () => beat() !== undefined);
  const found = beat();
  return found && isOfType(found, 'detector.beat') ? found.message : undefined;
}

/**
 * Maximum number of heartbeats to examine on a busy host, where the node may lose its leader
 * temporarily.
 */
const BEATS_MAX = 3;

/**
 * Checks that the node's next heartbeat matches the term, leader and log indices of the reference
 * node.
 */
export function* checkBeat(session: Session, ids: readonly RequirementId[]): Script {
  let fault: string | undefined;
  for (let look = 0; look < BEATS_MAX; look += 1) {
    fault = beatFault(yield* nextBeat(session), session.reference?.status);
    if (fault === undefined || !session.isBusy) break;
  }
  for (const id of ids) session.verdicts.check(id, fault === undefined, () => fault ?? '');
}

const beatFault = (
  beat: HeardAs<'detector.beat'> | undefined,
  should: NodeStatus | undefined,
): string | undefined => {
  const isRight =
    beat !== undefined &&
    should !== undefined &&
    beat.term === should.term &&
    (beat.leader ?? null) === should.leader &&
    beat.commit === should.commit &&
    beat.index <= should.index &&
    beat.index >= should.commit;
  if (isRight) return undefined;
  const words = beat ? messageText(fieldsOf(beat)) : 'missing';
  return `the node's heartbeat is ${words}; expected the state ${JSON.stringify(should)}`;
};
