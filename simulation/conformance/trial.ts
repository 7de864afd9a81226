/**
 * Runs the protocol conformance test against one node, from its first announcement until it leaves
 * the cluster. The caller provides the transports and the clock.
 */

import {
  becomeLeader,
  electionInOneTerm,
  electionsByLog,
  leaderSilence,
  logEndOf,
  requestVote,
} from './elections.ts';
import { entriesInOrder, entriesOfNewLeader } from './entries.ts';
import { checkAnswer, SilentError } from './exchange.ts';
import { AbsentError, admission, checkAdmitted, stateTransfer, waitForNode } from './joining.ts';
import { announcementsAndChallenges, checkBeatInterval, leases, probes } from './liveness.ts';
import { type RandomOptions, randomMessages } from './random-messages.ts';
import { isOfType } from './recorder.ts';
import type { Script } from './script-runner.ts';
import { Session, type SessionOptions } from './session.ts';
import { unusualMessages } from './unusual-messages.ts';
import type { Verdict } from './verdicts.ts';

export interface TrialOptions extends SessionOptions {
  readonly chance: RandomOptions;
  /** Timeout for the node's first announcement. */
  readonly waitMs: number;
  /**
   * Time to wait for the operator to stop the node. If undefined, the test of leaving the cluster
   * is skipped.
   */
  readonly leaveMs?: number;
  /** Called with a progress message at each stage of the test. */
  readonly tell?: (what: string) => void;
}

export interface Findings {
  readonly node: string | null;
  readonly verdicts: readonly Verdict[];
  /** The reason why the run was aborted, if it was. */
  readonly ended?: string;
  /**
   * The longest interval between two heartbeats. Present only if it was long enough to make the
   * node lose its leader.
   */
  readonly pauseMs?: number;
  /** The ids and addresses of the other nodes that announced themselves. */
  readonly others: readonly string[];
}

export const tryNode = async (options: TrialOptions): Promise<Findings> => {
  const session = new Session(options);
  let ended: string | undefined;
  try {
    await session.open();
    await session.play(trialScript(session, options));
  } catch (error) {
    if (!(error instanceof SilentError || error instanceof AbsentError)) throw error;
    ended = error.message;
  } finally {
    await session.close();
  }
  return {
    node: session.recorder.subject?.id ?? null,
    verdicts: session.verdicts.list(),
    ...(ended !== undefined && { ended }),
    ...(session.isBusy && { pauseMs: Math.round(session.pauseMs) }),
    others: [...session.recorder.others].map(([id, address]) => `${id} at ${address}`),
  };
};

function* trialScript(session: Session, options: TrialOptions): Script {
  const { chance, waitMs, leaveMs, tell = () => {} } = options;
  const { cluster, verdicts } = session;
  const [, b] = cluster.peers;
  tell(`waiting for a node at ${options.target.host}:${options.target.port}`);
  yield* waitForNode(session, waitMs);
  tell(`found node ${session.subject.id}`);
  yield* stateTransfer(session);
  const committedMs = yield* admission(session);
  tell('the node is now a voter');
  yield* probes(session);
  yield* entriesInOrder(session);
  yield* electionInOneTerm(session);
  const end = logEndOf(session);
  yield* checkAnswer(session, ['votes'], b, requestVote(cluster.term + 1, end));
  yield* becomeLeader(session, b, cluster.term + 1);
  yield* entriesOfNewLeader(session, b);
  yield* electionsByLog(session);
  yield* leaderSilence(session);
  yield* leases(session);
  yield* announcementsAndChallenges(session);
  yield* unusualMessages(session);
  tell(`sending ${chance.steps} random messages (seed ${chance.seed})`);
  yield* randomMessages(session, chance);
  checkAdmitted(session, committedMs);
  checkBeatInterval(session);
  if (leaveMs === undefined) {
    verdicts.skip('leaves', 'the test of leaving the cluster was not requested (--leave)');
    return;
  }
  tell('stop the node now');
  yield* leaving(session, leaveMs);
}

/** Timeout for the second `membership.goodbye` after the first. Allows for a busy host. */
const AGAIN_MS = 2_000;

/**
 * Waits for the operator to stop the node, and checks that the node sends `membership.goodbye`
 * twice.
 */
function* leaving(session: Session, waitMs: number): Script {
  const { received, verdicts } = session;
  const farewells = () => received.filter((one) => isOfType(one, 'membership.goodbye'));
  yield* session.until(waitMs, () => farewells().length > 0);
  const isTwice = yield* session.until(AGAIN_MS, () => farewells().length > 1);
  verdicts.check(
    'leaves',
    isTwice,
    () => `the node sent membership.goodbye ${farewells().length} times`,
  );
}
