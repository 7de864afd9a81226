/**
 * Sends a message to the node under test, waits for the answer, and compares it with the reference
 * node's.
 */
import type { HeardAs, Message } from '../../protocol/cluster/event.ts';
import { type Exchange, faultOf, fieldsOf, isAnswer, isComplete, messageText } from './answers.ts';
import type { FakePeer } from './fake-peer.ts';
import { isOfType, type ReceivedMessage } from './recorder.ts';
import type { NodeStatus } from './reference-node.ts';
import type { RequirementId } from './requirements.ts';
import type { Script } from './script-runner.ts';
import type { Session } from './session.ts';

/** How long an answer may take after the node has received everything; a disk may be slow. */
const ANSWER_MS = 2_000;
/** How much later than due something may arrive, because a host may be busy. */
export const PATIENCE_MS = 8_000;
/** How long to wait for a message that should not come. */
const QUIET_MS = 60;
/** After this many unanswered fences in a row the run ends. */
const UNANSWERED_MAX = 2;
/** How often the probe of a fence is sent. */
const TRIES = 3;
const FENCE_PREFIX = 'conform-fence-';

/** The node no longer answers, so the rest cannot be tested. */
export class SilentError extends Error {}

const isFence = (one: ReceivedMessage): boolean =>
  isOfType(one, 'detector.alive') && (one.message.for?.startsWith(FENCE_PREFIX) ?? false);

/**
 * Waits until the node has received everything that was sent to it: it has to answer a probe that
 * was sent last. Whatever the node sends after that answer, it sends in knowledge of all earlier
 * messages.
 */
export function* fence(session: Session, peer: FakePeer): Script {
  const token = `${FENCE_PREFIX}${peer.counter}`;
  const answers = () =>
    session.received.filter((one) => isOfType(one, 'detector.alive') && one.message.for === token);
  let isAnswered = false;
  // If a connection cannot be made in time, the messages queued for it are lost.
  for (let tried = 0; tried < TRIES && !isAnswered; tried += 1) {
    session.send(peer, { type: 'detector.probe', for: token });
    isAnswered = yield* session.until(PATIENCE_MS / TRIES, () => answers().length > 0);
  }
  session.verdicts.check('probed', isAnswered, () => `nothing in ${PATIENCE_MS} ms`);
  const [answer] = answers();
  if (answer) session.fence = { counter: answer.counter, at: answer.message.at };
  session.unanswered = isAnswered ? 0 : session.unanswered + 1;
  if (session.unanswered >= UNANSWERED_MAX) {
    throw new SilentError(
      `it answers no probe any more: ${session.connectionLosses.at(-1) ?? 'silence'}`,
    );
  }
}

/** Sends a message and collects the answers to it. */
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
    // A message that was lost with its connection is sent again. The same message gets the same
    // answer.
    session.send(peer, asked, via);
    yield* fence(session, peer);
  }
  yield* session.until(ANSWER_MS, () => hasJustRequestedEntries || isComplete(answers()));
  if (expected.length === 0 || hasJustRequestedEntries) yield* session.pause(QUIET_MS);
  cluster.hold(false);
  return answers();
}

/** Sends a message, and checks that the node answers as the reference node does. */
export function* checkAnswer(
  session: Session,
  ids: readonly RequirementId[],
  ...[peer, message, via]: [FakePeer, Message, ('all' | 'one')?]
): Script<boolean> {
  const fault = faultOf(yield* exchange(session, peer, message, via));
  for (const id of ids) session.verdicts.check(id, fault === undefined, () => fault ?? '');
  return fault === undefined;
}

/** The first heartbeat that the node sends after a fence. */
export function* nextBeat(session: Session): Script<HeardAs<'detector.beat'> | undefined> {
  yield* fence(session, session.cluster.peers[0]);
  const beat = () =>
    session.received.find((one) => isOfType(one, 'detector.beat') && session.isAfterFence(one));
  yield* session.until(session.cluster.timing.beatMs + PATIENCE_MS, () => beat() !== undefined);
  const found = beat();
  return found && isOfType(found, 'detector.beat') ? found.message : undefined;
}

/**
 * How many heartbeats to examine on a busy host, where a node may lose its leader and find it again
 * in between.
 */
const BEATS_MAX = 3;

/** Checks that the next heartbeat shows the same state as the reference node's. */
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
  const words = beat ? messageText(fieldsOf(beat)) : 'no more';
  return `it beats ${words}; the machines stand at ${JSON.stringify(should)}`;
};
