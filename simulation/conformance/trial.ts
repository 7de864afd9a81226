/**
 * Tests one node against the protocol, from its first announcement to its goodbye. The caller
 * provides the network and the clock.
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
  /** How long the node may take to announce itself. In milliseconds. */
  readonly waitMs: number;
  /** How long to wait until somebody stops the node. Undefined if nobody will. In milliseconds. */
  readonly leaveMs?: number;
  /** Receives a note on what happens next. */
  readonly tell?: (what: string) => void;
}

export interface Findings {
  readonly node: string | null;
  readonly verdicts: readonly Verdict[];
  /** Why the run ended early. */
  readonly ended?: string;
  /** The longest time between two heartbeats, if a node may lose its leader by it. */
  readonly pauseMs?: number;
  /** Other nodes that announced themselves, with their addresses. */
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
  tell(`waits for ${options.target.host}:${options.target.port}`);
  yield* waitForNode(session, waitMs);
  tell(`${session.subject.id} is there`);
  yield* stateTransfer(session);
  const committedMs = yield* admission(session);
  tell('it is a voter');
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
  tell(`${chance.steps} messages by chance, from seed ${chance.seed}`);
  yield* randomMessages(session, chance);
  checkAdmitted(session, committedMs);
  checkBeatInterval(session);
  if (leaveMs === undefined) {
    verdicts.skip('leaves', 'nobody was to stop it (--leave)');
    return;
  }
  tell('stop it now');
  yield* leaving(session, leaveMs);
}

/** How long after the first goodbye the second may come, because a host may be busy. */
const AGAIN_MS = 2_000;

/** Waits until somebody stops the node, which then has to say goodbye twice. */
function* leaving(session: Session, waitMs: number): Script {
  const { received, verdicts } = session;
  const farewells = () => received.filter((one) => isOfType(one, 'membership.goodbye'));
  yield* session.until(waitMs, () => farewells().length > 0);
  const isTwice = yield* session.until(AGAIN_MS, () => farewells().length > 1);
  verdicts.check('leaves', isTwice, () => `it said goodbye ${farewells().length} times`);
}
