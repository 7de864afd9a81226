/**
 * Tests how a node handles unusual input: repeated and late messages, unknown fields and types,
 * messages of other clusters, and invalid bytes.
 */
import { fence } from './exchange.ts';
import type { FakePeer, Override } from './fake-peer.ts';
import { isOfType } from './recorder.ts';
import type { RequirementId } from './requirements.ts';
import type { Script } from './script-runner.ts';
import type { Session } from './session.ts';

/**
 * How far behind the latest counter a receiver still accepts a message that it has not received
 * before.
 */
const WINDOW = 1024;
const MALFORMED = ['{', 'null', '[]', '"replica.ack"', '{"type":"detector.probe"}', '\u0000\ufffd'];

const encoder = new TextEncoder();

/** How often the node answered probes with this token. */
const aliveCount = ({ received }: Session, token: string): number =>
  received.filter((one) => isOfType(one, 'detector.alive') && one.message.for === token).length;

let tokens = 0;

/** Sends a probe `times` times, and checks that the node answers it `expected` times. */
function* probeAs(
  session: Session,
  id: RequirementId,
  { peer, override, times = 1, expected, what }: UnusualProbe,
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
    () => `${what}: heard ${count} times, not ${expected}`,
  );
}

interface UnusualProbe {
  readonly peer: FakePeer;
  readonly override?: Override;
  readonly times?: number;
  readonly expected: number;
  readonly what: string;
}

export function* unusualMessages(session: Session): Script {
  const [a, b] = session.cluster.peers;
  yield* probeAs(session, 'repeated', {
    peer: a,
    times: 3,
    expected: 1,
    what: 'one number, three times',
  });
  const known = b.counter;
  // Skips counters, so that the late messages below use numbers of their own and cannot collide
  // with messages that are still under way.
  b.counter += WINDOW * 2;
  yield* fence(session, b);
  const late = (behind: number): Override => ({ counter: b.counter - behind });
  const inTime = { override: late(WINDOW - 9), what: 'a number 1015 behind' };
  yield* probeAs(session, 'window', { peer: b, ...inTime, expected: 1 });
  yield* probeAs(session, 'window', { peer: b, ...inTime, expected: 0, what: 'that number again' });
  const tooLate = { override: late(WINDOW + 9), what: 'a number 1033 behind' };
  yield* probeAs(session, 'window', { peer: b, ...tooLate, expected: 0 });
  const before = { override: { counter: known }, what: 'a number of long ago' };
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
    what: 'unknown fields',
  });
  const type = { alter: (message: object) => ({ ...message, type: 'detector.colour' }) };
  yield* probeAs(session, 'unknown', {
    peer: a,
    override: type,
    expected: 0,
    what: 'an unknown type',
  });
  for (const text of MALFORMED) session.sendBytes(a, encoder.encode(text));
  yield* probeAs(session, 'unknown', {
    peer: a,
    expected: 1,
    what: 'a probe after what is no message',
  });
  const group = `${session.cluster.name}-other`;
  yield* probeAs(session, 'strangers', {
    peer: a,
    override: { group },
    expected: 0,
    what: 'another group',
  });
  const life = { incarnation: a.incarnation - 1000, counter: 1 };
  yield* probeAs(session, 'strangers', {
    peer: a,
    override: life,
    expected: 0,
    what: 'an earlier life',
  });
  // A connection that a busy host did not accept in time says nothing about how the node reads
  // frames.
  const losses = session.connectionLosses.filter((why) => why !== 'unreachable' || !session.isBusy);
  session.verdicts.check('frames', losses.length === 0, () => losses.join(', '));
}
