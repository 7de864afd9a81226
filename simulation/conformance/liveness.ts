/**
 * Tests that a node responds to probes, announcements, duplicate-id challenges and lease requests,
 * performs indirect probes, and sends its heartbeats on time.
 */
import type { Message } from '../../protocol/district/events/messages.ts';
import { quantile } from '../../protocol/quantile.ts';
import { logEndOf, requestVote } from './elections.ts';
import { checkHeartbeat, checkResponse, exchange, GRACE_PERIOD_MS } from './exchange.ts';
import { isOfType } from './recorder.ts';
import type { Script } from './script-runner.ts';
import type { Session } from './session.ts';

/**
 * Maximum factor by which the node's heartbeat interval may deviate from the configured `beatMs`.
 */
const INTERVAL_TOLERANCE_FACTOR = 1.5;

/** Tests direct and indirect probes. */
export function* testProbes(session: Session): Script {
  const { peers } = session.cluster;
  const [a, b] = peers;
  yield* checkResponse(session, ['probed'], a, { type: 'detector.probe' }, 'one');
  yield* checkResponse(session, ['probed'], b, { type: 'detector.probe', for: a.id }, 'one');
  yield* checkResponse(session, ['helps'], a, { type: 'detector.ask', peer: b.id }, 'one');
  yield* checkResponse(session, ['helps'], b, { type: 'detector.alive', for: a.id }, 'one');
}

/** Tests lease requests for the current, the previous and the next term. */
export function* testLeases(session: Session): Script {
  const { term, peers } = session.cluster;
  const [a] = peers;
  for (const [round, leaseTerm] of [term, term - 1, term + 1].entries()) {
    yield* checkResponse(session, ['lease'], a, {
      type: 'lease.renew',
      term: leaseTerm,
      round: round + 1,
    });
  }
  yield* checkHeartbeat(session, ['lease']);
  // A voter that has voted in a newer term must not grant a lease for the previous term.
  yield* exchange(session, a, requestVote(term + 1, logEndOf(session), true));
  yield* checkResponse(session, ['lease'], a, { type: 'lease.renew', term, round: 9 });
  session.cluster.term = term + 1;
  yield* exchange(session, a, session.cluster.createHeartbeat(a));
}

/**
 * Tests that the node responds to an announcement that requests a reply (`asks`), and to a
 * duplicate-id challenge from another node with the same id.
 */
export function* testAnnouncementsAndChallenges(session: Session): Script {
  const { cluster, nodeUnderTest, received, results } = session;
  const [a] = cluster.peers;
  let startIndex = received.length;
  session.send(a, cluster.createAnnouncement(a, true), 'all');
  const hasAnnounced = () =>
    received.slice(startIndex).some((item) => isOfType(item, 'membership.announce'));
  const isAnswered = yield* session.until(GRACE_PERIOD_MS, hasAnnounced);
  results.check('asked', isAnswered, () => `no response within ${GRACE_PERIOD_MS} ms`);
  startIndex = received.length;
  const store = `${nodeUnderTest.store.slice(0, 40)}-not`;
  const { name: district } = session.options.district;
  const challenge: Message = {
    type: 'membership.challenge',
    district,
    store,
    reply: a.address,
  };
  // Impersonate a second node that has the same id as the node under test, and send the challenge
  // that detects duplicate ids.
  const override = {
    id: nodeUnderTest.id,
    group: '',
    incarnation: nodeUnderTest.incarnation + 1,
    counter: 1,
  };
  session.send(a, challenge, 'one', override);
  const findResponse = () =>
    received.slice(startIndex).find((item) => isOfType(item, 'membership.present'));
  yield* session.until(GRACE_PERIOD_MS, () => findResponse() !== undefined);
  const { message } = findResponse() ?? {};
  const reportedStore = message && 'store' in message ? message.store : 'nothing';
  results.check(
    'challenged',
    reportedStore === nodeUnderTest.store,
    () => `the node responded with ${reportedStore} instead of its own store id`,
  );
}

/** Checks the intervals between the heartbeats that the node has sent so far. */
export const checkHeartbeatInterval = (session: Session): void => {
  const { beatMs } = session.cluster.timing;
  const times = session.received.flatMap((item) =>
    isOfType(item, 'detector.beat') && item.via === 'all' ? [item.message.at] : [],
  );
  const intervals = times.slice(1).map((at, k) => at - (times[k] as number));
  const [lowerQuartile, median, upperQuartile] = [0.25, 0.5, 0.75].map((fraction) =>
    intervals.length > 0 ? quantile(intervals, fraction) : Number.POSITIVE_INFINITY,
  ) as [number, number, number];
  // Check the quartiles of the heartbeat intervals instead of their mean. On a busy host, some
  // heartbeats are delayed and the next ones follow in a burst.
  const isWithinTolerance =
    lowerQuartile <= beatMs * INTERVAL_TOLERANCE_FACTOR &&
    upperQuartile >= beatMs / INTERVAL_TOLERANCE_FACTOR;
  const detail = () =>
    `the median heartbeat interval is ${Math.round(median)} ms (n = ${times.length}); expected ${beatMs} ms`;
  session.results.check('beats', isWithinTolerance, detail);
};
