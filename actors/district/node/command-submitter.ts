/**
 * Proposes an operator command until its outcome is known or a timeout expires.
 *
 * A command counts as refused only if every proposal was explicitly rejected. A proposal without a
 * response may have been appended, and an appended entry may still be committed by a later leader,
 * so in all other cases the outcome is unknown. Retries carry the same request id, and the leader
 * appends the command only once.
 */

import { requestIdOf } from '../../../protocol/cluster/log-commands.ts';
import type { Emitted } from '../../../protocol/district/events/event.ts';
import type { AppendRequest } from '../../../protocol/district/events/requests.ts';
import type { Command } from '../../../protocol/district/log/log-commands.ts';
import type { Clock } from '../../bus/clock.ts';
import { COMMIT_TIMEOUT_MS } from '../../requests/request-client.ts';

const RETRY_INTERVAL_MS = 1_000;
/** The interval doubles up to this limit while earlier proposals may still be under way. */
const RETRY_INTERVAL_MS_MAX = 4_000;

/** Precedes the last transient rejection, which names only what one node saw at that moment. */
const NOT_ACCEPTED =
  `no leader accepted the command within ${COMMIT_TIMEOUT_MS / 1000} s; check the network and that ` +
  'a majority of the voters is running, and then repeat it. The last response was';
const OWNER = 'submitter';

/**
 * The outcome of a command. A `refused` command never takes effect, and an `unknown` one still may.
 */
export type CommandOutcome =
  | { readonly outcome: 'committed'; readonly index: number; readonly term: number }
  | { readonly outcome: 'refused'; readonly problems: readonly string[]; readonly code?: string }
  | { readonly outcome: 'unknown' };

interface Submission {
  readonly requestId: string;
  /** The proposals that have not been rejected. */
  readonly open: Set<number>;
  /** The reasons for the latest rejection. */
  problems: readonly string[];
  code?: string | undefined;
  isRejectedForGood: boolean;
  /** When the last proposal was sent, and how long it may stay open before the next. */
  sentAt: number;
  backoffMs: number;
  timer: unknown;
  readonly done: (outcome: CommandOutcome) => void;
}

export interface CommandSubmitterOptions {
  /** A prefix for request ids that no other process uses. */
  readonly idPrefix: string;
  readonly clock: Clock;
  readonly send: (request: AppendRequest) => void;
}

export class CommandSubmitter {
  readonly #options: CommandSubmitterOptions;
  readonly #submissions = new Set<Submission>();
  #lastTicket = 0;

  constructor(options: CommandSubmitterOptions) {
    this.#options = options;
  }

  submit = (command: Command, done: (outcome: CommandOutcome) => void): void => {
    const { idPrefix, clock, send } = this.#options;
    const requestId = requestIdOf(command) ?? `${idPrefix}.${++this.#lastTicket}`;
    const identified = { ...command, requestId };
    const submission: Submission = {
      requestId,
      open: new Set(),
      problems: [],
      isRejectedForGood: false,
      sentAt: Number.NEGATIVE_INFINITY,
      backoffMs: 0,
      timer: undefined,
      done,
    };
    const deadlineAt = clock.now() + COMMIT_TIMEOUT_MS;
    const attempt = () => {
      if (clock.now() >= deadlineAt) return this.#conclude(submission);
      submission.timer = clock.setTimeout(attempt, RETRY_INTERVAL_MS);
      const { isRejectedForGood, sentAt, backoffMs } = submission;
      // Timers are never exact, so this rounds to the nearest attempt.
      if (isRejectedForGood || clock.now() - sentAt + RETRY_INTERVAL_MS / 2 < backoffMs) return;
      submission.sentAt = clock.now();
      submission.backoffMs = Math.min(2 * backoffMs || RETRY_INTERVAL_MS, RETRY_INTERVAL_MS_MAX);
      const ticket = ++this.#lastTicket;
      submission.open.add(ticket);
      send({ type: 'replica.request', owner: OWNER, ticket, command: identified });
    };
    this.#submissions.add(submission);
    attempt();
  };

  onEvent = (event: Emitted): void => {
    if (this.#submissions.size === 0) return;
    for (const submission of this.#submissions) {
      if (event.type === 'replica.committed') {
        if (requestIdOf(event.command) !== submission.requestId) continue;
        this.#finish(submission, { outcome: 'committed', index: event.index, term: event.term });
      } else if (event.type === 'election.elected') {
        submission.backoffMs = 0;
      } else if (event.type === 'replica.answered' && event.owner === OWNER) {
        if (event.problems.length === 0 || !submission.open.delete(event.ticket)) continue;
        submission.backoffMs = 0;
        if (!submission.isRejectedForGood) {
          submission.problems = event.problems;
          submission.code = event.code;
        }
        submission.isRejectedForGood ||= !event.transient;
        if (submission.isRejectedForGood && submission.open.size === 0) this.#conclude(submission);
      }
    }
  };

  /** Abandons all submissions without reporting an outcome. */
  close(): void {
    for (const { timer } of this.#submissions) this.#options.clock.clearTimeout(timer);
    this.#submissions.clear();
  }

  #conclude(submission: Submission): void {
    const { open, isRejectedForGood, code } = submission;
    const problems = submission.problems.map((one) =>
      isRejectedForGood ? one : `${NOT_ACCEPTED}: ${one}`,
    );
    this.#finish(
      submission,
      open.size > 0
        ? { outcome: 'unknown' }
        : { outcome: 'refused', problems, ...(code !== undefined && { code }) },
    );
  }

  #finish(submission: Submission, outcome: CommandOutcome): void {
    this.#options.clock.clearTimeout(submission.timer);
    this.#submissions.delete(submission);
    submission.done(outcome);
  }
}
