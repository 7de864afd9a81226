/**
 * Tests how a node handles unusual input: duplicate and late messages, unknown fields and types,
 * messages from other clusters, and malformed bytes.
 */
import { describeLoss } from './connection-loss.ts';
import { waitForBarrier } from './exchange.ts';
import type { FakePeer, MessageOverride } from './fake-peer.ts';
import { isOfType } from './recorder.ts';
import type { RequirementId } from './requirements.ts';
import type { Script } from './script-runner.ts';
import type { Session } from './session.ts';

/**
 * Size of the replay window: a receiver accepts an unseen counter value only if it is within this
 * distance of the highest one.
 */
const REPLAY_WINDOW = 1024;
const MALFORMED = ['{', 'null', '[]', '"replica.ack"', '{"type":"detector.probe"}', '\u0000\ufffd'];

const encoder = new TextEncoder();

/** Counts the node's responses to probes that carried the given token. */
const countProbeResponses = ({ received }: Session, token: string): number =>
  received.filter((item) => isOfType(item, 'detector.alive') && item.message.for === token).length;

let tokenCount = 0;

/**
 * Sends a probe repeatedly and checks the number of responses. `times` is the number of probes, and
 * `expected` is the required number of responses.
 */
function* checkProbe(
  session: Session,
  id: RequirementId,
  { peer, override, times = 1, expected, description }: UnusualProbe,
): Script {
  tokenCount += 1;
  const token = `odd-${tokenCount}`;
  const bytes = peer.encode({ type: 'detector.probe', for: token }, override);
  for (let k = 0; k < times; k += 1) session.sendBytes(peer, bytes);
  yield* waitForBarrier(session, peer);
  const count = countProbeResponses(session, token);
  session.results.check(
    id,
    count === expected,
    () => `${description}: the number of responses is ${count}, expected ${expected}`,
  );
}

interface UnusualProbe {
  readonly peer: FakePeer;
  readonly override?: MessageOverride;
  readonly times?: number;
  readonly expected: number;
  readonly description: string;
}

export function* testUnusualMessages(session: Session): Script {
  const [a, b] = session.cluster.peers;
  yield* checkProbe(session, 'repeated', {
    peer: a,
    times: 3,
    expected: 1,
    description: 'the same counter sent three times',
  });
  const oldCounter = b.counter;
  // Skip a range of message counter values, so that the deliberately late messages in this test do
  // not reuse the counter of a message that is still in flight.
  b.counter += REPLAY_WINDOW * 2;
  yield* waitForBarrier(session, b);
  const late = (behind: number): MessageOverride => ({ counter: b.counter - behind });
  const insideWindow = {
    override: late(REPLAY_WINDOW - 9),
    description: 'a message whose counter is 1015 below the latest',
  };
  yield* checkProbe(session, 'window', { peer: b, ...insideWindow, expected: 1 });
  yield* checkProbe(session, 'window', {
    peer: b,
    ...insideWindow,
    expected: 0,
    description: 'a duplicate of the message whose counter is 1015 below the latest',
  });
  const outsideWindow = {
    override: late(REPLAY_WINDOW + 9),
    description: 'a message whose counter is 1033 below the latest',
  };
  yield* checkProbe(session, 'window', { peer: b, ...outsideWindow, expected: 0 });
  const oldDuplicate = {
    override: { counter: oldCounter },
    description: 'a duplicate of a much older counter',
  };
  yield* checkProbe(session, 'repeated', { peer: b, ...oldDuplicate, expected: 0 });
  const alter: MessageOverride['alter'] = ({ payload, ...header }) => ({
    ...header,
    colour: 'green',
    payload: { ...(payload as object), colour: ['green', { and: 'more' }] },
  });
  yield* checkProbe(session, 'unknown', {
    peer: a,
    override: { alter },
    expected: 1,
    description: 'unknown fields',
  });
  const type = { alter: (message: object) => ({ ...message, type: 'detector.colour' }) };
  yield* checkProbe(session, 'unknown', {
    peer: a,
    override: type,
    expected: 0,
    description: 'an unknown type',
  });
  for (const text of MALFORMED) session.sendBytes(a, encoder.encode(text));
  yield* checkProbe(session, 'unknown', {
    peer: a,
    expected: 1,
    description: 'a probe after malformed messages',
  });
  const group = `${session.cluster.name}-other`;
  yield* checkProbe(session, 'strangers', {
    peer: a,
    override: { group },
    expected: 0,
    description: 'a message from another cluster',
  });
  const earlierIncarnation = { incarnation: a.incarnation - 1000, counter: 1 };
  yield* checkProbe(session, 'strangers', {
    peer: a,
    override: earlierIncarnation,
    expected: 0,
    description: 'a message from an earlier incarnation',
  });
  // Ignore connection attempts that timed out on a busy host, because they do not show whether the
  // node handles frames correctly.
  const losses = session.connectionLosses.filter(
    (reason) => reason !== 'unreachable' || !session.isHostBusy,
  );
  session.results.check('frames', losses.length === 0, () =>
    [...new Set(losses)].map((loss) => describeLoss(loss)).join('; '),
  );
}
