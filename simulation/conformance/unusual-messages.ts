/**
 * Tests how a node handles unusual input: duplicate and late messages, unknown fields and types,
 * messages from other clusters, and malformed bytes.
 */
import { fence } from './exchange.ts';
import type { FakePeer, Override } from './fake-peer.ts';
import { isOfType } from './recorder.ts';
import type { RequirementId } from './requirements.ts';
import type { Script } from './script-runner.ts';
import type { Session } from './session.ts';

/**
 * Size of the replay window: a receiver accepts an unseen counter value only if it is within this
 * distance of the highest one.
 */
const WINDOW = 1024;
const MALFORMED = ['{', 'null', '[]', '"replica.ack"', '{"type":"detector.probe"}', '\u0000\ufffd'];

const encoder = new TextEncoder();

/** Counts the node's responses to probes that carried the given token. */
const aliveCount = ({ received }: Session, token: string): number =>
  received.filter((one) => isOfType(one, 'detector.alive') && one.message.for === token).length;

let tokens = 0;

/** Sends a probe `times` times and checks that the node responds `expected` times. */
function* probeAs(
  session: Session,
  id: RequirementId,
  { peer, override, times = 1, expected, description }: UnusualProbe,
): Script {
  tokens += 1;
  const token = `odd-${tokens}`;
  const bytes = peer.bytesOf({ type: 'detector.probe', for: token }, override);
  for (let k = 0; k < times; k += 1) session.sendBytes(peer, bytes);
  yield* fence(session, peer);
  const count = aliveCount(session, token);
  session.verdicts.check(
    id,
    count === expected,
    () => `${description}: received ${count} responses, expected ${expected}`,
  );
}

interface UnusualProbe {
  readonly peer: FakePeer;
  readonly override?: Override;
  readonly times?: number;
  readonly expected: number;
  readonly description: string;
}

export function* unusualMessages(session: Session): Script {
  const [a, b] = session.cluster.peers;
  yield* probeAs(session, 'repeated', {
    peer: a,
    times: 3,
    expected: 1,
    description: 'the same counter sent three times',
  });
  const known = b.counter;
  // Skip a range of counter values, so that the late messages below cannot collide with messages
  // that are still in flight.
  b.counter += WINDOW * 2;
  yield* fence(session, b);
  const late = (behind: number): Override => ({ counter: b.counter - behind });
  const inTime = { override: late(WINDOW - 9), description: 'a counter 1015 behind the latest' };
  yield* probeAs(session, 'window', { peer: b, ...inTime, expected: 1 });
  yield* probeAs(session, 'window', {
    peer: b,
    ...inTime,
    expected: 0,
    description: 'a duplicate of the counter 1015 behind',
  });
  const tooLate = { override: late(WINDOW + 9), description: 'a counter 1033 behind the latest' };
  yield* probeAs(session, 'window', { peer: b, ...tooLate, expected: 0 });
  const before = {
    override: { counter: known },
    description: 'a duplicate of a much older counter',
  };
  yield* probeAs(session, 'repeated', { peer: b, ...before, expected: 0 });
  const alter: Override['alter'] = ({ payload, ...header }) => ({
    ...header,
    colour: 'green',
    payload: { ...(payload as object), colour: ['green', { and: 'more' }] },
  });
  yield* probeAs(session, 'unknown', {
    peer: a,
    override: { alter },
    expected: 1,
    description: 'unknown fields',
  });
  const type = { alter: (message: object) => ({ ...message, type: 'detector.colour' }) };
  yield* probeAs(session, 'unknown', {
    peer: a,
    override: type,
    expected: 0,
    description: 'an unknown type',
  });
  for (const text of MALFORMED) session.sendBytes(a, encoder.encode(text));
  yield* probeAs(session, 'unknown', {
    peer: a,
    expected: 1,
    description: 'a probe after malformed messages',
  });
  const group = `${session.cluster.name}-other`;
  yield* probeAs(session, 'strangers', {
    peer: a,
    override: { group },
    expected: 0,
    description: 'a message from another cluster',
  });
  const life = { incarnation: a.incarnation - 1000, counter: 1 };
  yield* probeAs(session, 'strangers', {
    peer: a,
    override: life,
    expected: 0,
    description: 'a message from an earlier incarnation',
  });
  // Ignore connection attempts that timed out on a busy host, because they do not show whether the
  // node handles frames correctly.
  const losses = session.connectionLosses.filter((why) => why !== 'unreachable' || !session.isBusy);
  session.verdicts.check('frames', losses.length === 0, () => losses.join(', '));
}
