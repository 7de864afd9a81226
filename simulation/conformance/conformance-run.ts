/**
 * Runs the protocol conformance test against one node, from its first announcement until it leaves
 * the cluster. The caller provides the transports and the clock.
 */

import {
  becomeLeader,
  logEndOf,
  requestVote,
  testCompetingCandidates,
  testLeaderTimeout,
  testLogComparison,
} from './elections.ts';
import { checkResponse, UnresponsiveNodeError, waitForBarrier } from './exchange.ts';
import {
  checkAdmitted,
  NodeNotFoundError,
  testAdmission,
  testSnapshotTransfer,
  waitForNode,
} from './joining.ts';
import {
  checkHeartbeatInterval,
  testAnnouncementsAndChallenges,
  testLeases,
  testProbes,
} from './liveness.ts';
import { testDivergentLog, testReplication } from './log-replication.ts';
import { type RandomMessageOptions, testRandomMessages } from './random-messages.ts';
import { isOfType } from './recorder.ts';
import type { RequirementResult } from './requirement-results.ts';
import type { Script } from './script-runner.ts';
import { Session, type SessionOptions } from './session.ts';
import { testUnusualMessages } from './unusual-messages.ts';

export interface ConformanceOptions extends SessionOptions {
  readonly randomMessages: RandomMessageOptions;
  /** Timeout for the node's first announcement. */
  readonly waitMs: number;
  /**
   * Time to wait for the operator to stop the node. If undefined, the test of leaving the cluster
   * is skipped.
   */
  readonly leaveMs?: number;
  /** Called with a progress message at each stage of the test. */
  readonly onProgress?: (message: string) => void;
}

export interface ConformanceReport {
  readonly node: string | null;
  readonly verdicts: readonly RequirementResult[];
  /** The reason why the run was aborted, if it was. */
  readonly ended?: string;
  /**
   * The longest interval between two heartbeats. Set only if it was long enough for the node to
   * consider its leader failed.
   */
  readonly pauseMs?: number;
  /** The ids and addresses of the other nodes that announced themselves. */
  readonly others: readonly string[];
}

export const runConformanceTest = async (
  options: ConformanceOptions,
): Promise<ConformanceReport> => {
  const session = new Session(options);
  let abortReason: string | undefined;
  try {
    await session.open();
    await session.run(runAllTests(session, options));
  } catch (error) {
    if (!(error instanceof UnresponsiveNodeError || error instanceof NodeNotFoundError))
      throw error;
    abortReason = error.message;
  } finally {
    await session.close();
  }
  return {
    node: session.recorder.nodeUnderTest?.id ?? null,
    verdicts: session.results.list(),
    ...(abortReason !== undefined && { ended: abortReason }),
    ...(session.isHostBusy && { pauseMs: Math.round(session.longestHeartbeatGapMs) }),
    others: [...session.recorder.others].map(([id, address]) => `${id} at ${address}`),
  };
};

function* runAllTests(session: Session, options: ConformanceOptions): Script {
  const { randomMessages: randomOptions, waitMs, leaveMs, onProgress = () => {} } = options;
  const { cluster, results } = session;
  const [, b] = cluster.peers;
  onProgress(`waiting for a node at ${options.target.host}:${options.target.port}`);
  yield* waitForNode(session, waitMs);
  onProgress(`found node ${session.nodeUnderTest.id}`);
  yield* testSnapshotTransfer(session);
  const committedMs = yield* testAdmission(session);
  onProgress('the node is now a voter');
  yield* testProbes(session);
  yield* testReplication(session);
  yield* testCompetingCandidates(session);
  const end = logEndOf(session);
  yield* checkResponse(session, ['votes'], b, requestVote(cluster.term + 1, end));
  yield* becomeLeader(session, b, cluster.term + 1);
  yield* testDivergentLog(session, b);
  yield* testLogComparison(session);
  yield* testLeaderTimeout(session);
  yield* testLeases(session);
  yield* testAnnouncementsAndChallenges(session);
  yield* testUnusualMessages(session);
  onProgress(`sending random messages (count ${randomOptions.steps}, seed ${randomOptions.seed})`);
  yield* testRandomMessages(session, randomOptions);
  // The last checks count only if the node is still running.
  yield* waitForBarrier(session, b);
  checkAdmitted(session, committedMs);
  checkHeartbeatInterval(session);
  if (leaveMs === undefined) {
    results.skip('leaves', 'the test of leaving the cluster was not requested (--leave)');
    return;
  }
  onProgress('stop the node now');
  yield* testLeaving(session, leaveMs);
}

/**
 * How long to wait for the node's second `membership.goodbye` message after the first. The timeout
 * includes a margin for a busy host.
 */
const SECOND_GOODBYE_TIMEOUT_MS = 2_000;

/**
 * Waits for the operator to stop the node, and checks that the node sends `membership.goodbye`
 * twice.
 */
function* testLeaving(session: Session, waitMs: number): Script {
  const { received, results } = session;
  const goodbyes = () => received.filter((item) => isOfType(item, 'membership.goodbye'));
  yield* session.until(waitMs, () => goodbyes().length > 0);
  const hasSentTwo = yield* session.until(SECOND_GOODBYE_TIMEOUT_MS, () => goodbyes().length > 1);
  results.check(
    'leaves',
    hasSentTwo,
    () => `membership.goodbye messages from the node: ${goodbyes().length}`,
  );
}
