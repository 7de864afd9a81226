/**
 * Submits the supervisors' commands to the district, each with the supervisor as its author. A
 * command that fails is either refused, so that it never takes effect, or its outcome is uncertain.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { type Audit, toAuditName } from '../../../protocol/cluster/audit.ts';
import type { Command, State } from '../../../protocol/district/log/log-commands.ts';
import type { Observer } from '../../../runtime/district/operator/observer.ts';
import { OperatorError, UnknownOutcomeError } from '../../../runtime/files/operator-error.ts';
import { UncertainOutcomeError } from '../session/equipment.ts';

/** Commands wait for an election this long after the last leader. Later, they are refused at once. */
const ELECTION_WAIT_MS = 10_000;
const LEADER_CHECK_MS = 50;

const toAudit = (supervisor: string): Audit => ({ user: toAuditName(supervisor), via: 'rsmp' });

type Client = Pick<
  Observer,
  'state' | 'tentativeState' | 'leader' | 'commit' | 'acknowledge' | 'planTimeMs'
>;

export class DistrictAccess {
  readonly observer: Client;
  readonly #now: () => number;
  #lastLeaderMs: number;
  /** The difference between the majority time and monotonic time. */
  #wallOffsetMs: number | undefined;

  /** `now` returns monotonic time in milliseconds. */
  constructor(observer: Client, now: () => number) {
    this.observer = observer;
    this.#now = now;
    this.#lastLeaderMs = now();
  }

  /** Records the time of day that a node has reported. */
  recordTime(wallMs: number): void {
    this.#wallOffsetMs = wallMs - this.#now();
  }

  /** Returns the majority time, which does not depend on the clock of this host. */
  wallMs(): number {
    return this.#wallOffsetMs === undefined
      ? Date.now()
      : Math.round(this.#now() + this.#wallOffsetMs);
  }

  get hasLeader(): boolean {
    return this.observer.leader() !== null && this.observer.state().voters.length > 0;
  }

  /** Call this several times a second. */
  poll(): void {
    if (this.hasLeader) this.#lastLeaderMs = this.#now();
  }

  /**
   * Returns the replicated state, including entries that are not yet committed. Without a leader it
   * may be out of date, so this throws.
   */
  async currentState(): Promise<State> {
    while (!this.hasLeader) {
      if (this.#now() - this.#lastLeaderMs > ELECTION_WAIT_MS) {
        throw new OperatorError(
          'The district has no leader; check that a majority of its nodes is running',
        );
      }
      await sleep(LEADER_CHECK_MS);
    }
    return this.observer.tentativeState?.() ?? this.observer.state();
  }

  async commit(command: Command, supervisor: string): Promise<void> {
    await this.currentState();
    const audit = { by: toAudit(supervisor) };
    try {
      await this.observer.commit({ ...command, ...audit });
    } catch (error) {
      throw error instanceof UnknownOutcomeError ? new UncertainOutcomeError(error.message) : error;
    }
  }
}
