/**
 * Tests that a node responds to probes, announcements, challenges and lease requests, performs
 * indirect probes, and sends its heartbeats on time.
 */
import type { Message } from '../../protocol/cluster/event.ts';
import { logEndOf, requestVote } from './elections.ts';
import { checkAnswer, checkBeat, exchange, PATIENCE_MS } from './exchange.ts';
import { isOfType } from './recorder.ts';
import type { Script } from './script-runner.ts';
import type { Session } from './session.ts';

/**
 * Maximum factor by which the node's heartbeat interval may deviate from the configured `beatMs`.
 */
const SLOW = 1.5;

/** Tests direct and indirect probes. */
export function* probes(session: Session): Script {
  const { peers } = session.cluster;
  const [a, b] = peers;
  yield* checkAnswer(session, ['probed'], a, { type: 'detector.probe' }, 'one');
  yield* checkAnswer(session, ['probed'], b, { type: 'detector.probe', for: a.id }, 'one');
  yield* checkAnswer(session, ['helps'], a, { type: 'detector.ask', peer: b.id }, 'one');
  yield* checkAnswer(session, ['helps'], b, { type: 'detector.alive', for: a.id }, 'one');
}

/** Tests lease requests for the current, the previous and the next term. */
export function* leases(session: Session): Script {
  const { term, peers } = session.cluster;
  const [a] = peers;
  for (const [round, of] of [term, term - 1, term + 1].entries()) {
    yield* checkAnswer(session, ['lease'], a, { type: 'lease.renew', term: of, round: round + 1 });
  }
  yield* checkBeat(session, ['lease']);
  // A voter that has voted in a newer term must not grant a lease for the previous term.
  yield* exchange(session, a, requestVote(term + 1, logEndOf(session), true));
  yield* checkAnswer(session, ['lease'], a, { type: 'lease.renew', term, round: 9 });
  session.cluster.term = term + 1;
  yield* exchange(session, a, session.cluster.beatOf(a));
}

/**
 * Tests that the node responds to an announcement with `asks` set, and to a challenge from another
 * node with the same id.
 */
export function* announcementsAndChallenges(session: Session): Script {
  const { cluster, subject, received, verdicts } = session;
  const [a] = cluster.peers;
  let mark = received.length;
  session.send(a, cluster.announcementOf(a, true), 'all');
  const answered = () => received.slice(mark).some((one) => isOfType(one, 'membership.announce'));
  const isAnswered = yield* session.until(PATIENCE_MS, answered);
  verdicts.check('asked', isAnswered, () => `no response within ${PATIENCE_MS} ms`);
  mark = received.length;
  const store = `${subject.store.slice(0, 40)}-not`;
  const { name: district } = session.options.district;
  const challenge: Message = {
    type: 'membership.challenge',
    district,
    store,
    reply: a.address,
  };
  // Send the challenge as if it came from a second node with the same id.
  const override = { id: subject.id, group: '', incarnation: subject.incarnation + 1, counter: 1 };
  session.send(a, challenge, 'one', override);
  const present = () => received.slice(mark).find((one) => isOfType(one, 'membership.present'));
  yield* session.until(PATIENCE_MS, () => present() !== undefined);
  const { message } = present() ?? {};
  const told = message && 'store' in message ? message.store : 'nothing';
  verdicts.check(
    'challenged',
    told === subject.store,
    () => `the node responded with ${told} instead of its own store id`,
  );
}

/** Checks the intervals between the heartbeats that the node has sent so far. */
export const checkBeatInterval = (session: Session): void => {
  const { beatMs } = session.cluster.timing;
  const times = session.received.flatMap((one) =>
    isOfType(one, 'detector.beat') && one.via === 'all' ? [one.message.at] : [],
  );
  const intervals = times.slice(1).map((at, k) => at - (times[k] as number));
  intervals.sort((x, y) => x - y);
  const [short, median, long] = [0.25, 0.5, 0.75].map(
    (part) => intervals[Math.floor(intervals.length * part)] ?? Number.POSITIVE_INFINITY,
  ) as [number, number, number];
  // Compare quartiles instead of the mean: on a busy host, some heartbeats are delayed and the next
  // ones follow in a burst.
  const isRight = short <= beatMs * SLOW && long >= beatMs / SLOW;
  const detail = () =>
    `the median interval of ${times.length} heartbeats is ${Math.round(median)} ms; expected ${beatMs} ms`;
  session.verdicts.check('beats', isRight, detail);
};
