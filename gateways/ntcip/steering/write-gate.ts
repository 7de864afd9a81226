/**
 * The only code that writes to a controller. Whatever it is asked for, it writes nothing but phase
 * calls, holds, force-offs, omits and the request for free operation, and it writes them only
 *
 * - while no cause for suspension exists (`suspension.ts`, `write-history.ts`, `guard.ts`), and
 * - as far as they are safe in the latest status (`command.ts`).
 *
 * It repeats a command only when it is requested again, so the backup timer fires if the planner
 * stops. A write is never retransmitted: the next one is built from the latest status.
 *
 * A release clears only the bits that Greenwave set, and leaves another system's pattern in place.
 * After a release the gate is silent, so that the backup timer clears everything else.
 *
 * There is one exception. Another system's writes can keep the last command of a crashed Greenwave
 * alive. So if omits have stood unchanged since this process started, and a call exceeds its
 * waiting limit, that command is released once.
 */
import type { Clock } from '../../../actors/bus/clock.ts';
import type { Configuration } from '../controller/configuration.ts';
import { BACKUP_MODE, encodeMask, oidOf, PATTERN, SYSTEM_CONTROL } from '../controller/objects.ts';
import type { PhaseMap } from '../controller/phase-map.ts';
import {
  type Assignment,
  type Failure,
  type Session,
  splitIntoBatches,
} from '../controller/session.ts';
import { PHASE_CONTROLS, phaseGroupsOf, type Status } from '../controller/status.ts';
import { COMMAND_FIELDS, type Command, restrictCommand } from './command.ts';
import { Guard, type Limits } from './guard.ts';
import {
  BACKUP_TIME_S,
  findControllerCondition,
  findLinkCondition,
  type LinkState,
  RESUME_DELAYS_MS,
  STATUS_AGE_MS_MAX,
  type Suspension,
} from './suspension.ts';
import { WriteHistory } from './write-history.ts';

/** An unchanged command is repeated this many times within the backup time. */
const REFRESHES_PER_BACKUP_TIME = 5;
/** Allows for a poll in transit, and for a backup timer that counts whole seconds. */
const SETTLING_MARGIN_MS = 2_000;
/** The number of consecutive unconfirmed writes after which steering is suspended. */
const UNCONFIRMED_WRITES_MAX = 6;
/** In separate requests, omits take effect before force-offs. */
const COMMAND_ORDER = ['hold', 'omit', 'call', 'forceOff'] as const;
const RELEASE_ORDER = ['forceOff', 'call', 'hold', 'omit'] as const;

export interface WriteGateOptions {
  readonly session: Pick<Session, 'set'>;
  readonly configuration: Configuration;
  readonly map: PhaseMap;
  readonly limits: Limits;
  readonly readLink: () => LinkState;
  readonly clock: Pick<Clock, 'now'>;
}

export class WriteGate {
  readonly #options: WriteGateOptions;
  readonly #guard: Guard;
  #history = new WriteHistory();
  #status: Status | undefined;
  /** `engaged`: a command may be in effect. `releasing`: its release is not yet confirmed. */
  #mode: 'released' | 'engaged' | 'releasing' = 'released';
  #writing: Promise<void> | undefined;
  #batchSize = Number.POSITIVE_INFINITY;
  #unconfirmed = 0;
  #lastCommand = { text: '', atMs: Number.NEGATIVE_INFINITY };
  /** The latest of: the last write, the start of the process, an unsuitable backup time. */
  #settlingSinceMs: number;
  /** A cause that the release itself removes. The gate still stays closed for its delay. */
  #fault: { suspension: Suspension; atMs: number } | undefined;
  /** The command that has stood since the start, which an earlier process may have left. */
  #inherited: Command | undefined;

  constructor(options: WriteGateOptions) {
    this.#options = options;
    this.#guard = new Guard(options.configuration, options.limits);
    this.#settlingSinceMs = options.clock.now();
  }

  get isReleased(): boolean {
    return this.#mode === 'released';
  }

  observe(status: Status): void {
    const { controls } = status;
    const inherited = this.#status ? this.#inherited : controls;
    const isUnchanged =
      `${inherited?.omit} ${inherited?.hold}` === `${controls.omit} ${controls.hold}`;
    this.#inherited = isUnchanged && controls.omit.length > 0 ? inherited : undefined;
    this.#status = status;
    this.#guard.observe(status);
  }

  /**
   * Returns the current cause for suspension, if any, and then releases everything. Call it at
   * every poll interval, because it also repeats a release that was lost.
   */
  supervise(): Suspension | undefined {
    const suspension = this.#findSuspension();
    if (suspension && this.#mode === 'engaged' && suspension.cause === 'guard') {
      this.#fault = { suspension, atMs: this.#options.clock.now() };
    }
    if (suspension?.cause === 'backupTimer') this.#settlingSinceMs = this.#options.clock.now();
    if (suspension?.cause === 'overdueCall') this.#adoptInheritedCommand();
    if (suspension || this.#mode === 'releasing') void this.release();
    return suspension;
  }

  /** Writes the safe part of a command, if it has changed or is due to be repeated. */
  request(request: Command): void {
    const status = this.#status;
    if (this.supervise() || !status || this.#writing) return;
    const nowMs = this.#options.clock.now();
    const command = restrictCommand(request, this.#options.map, status);
    const text = JSON.stringify(command);
    const refreshMs = ((status.backupTimeS ?? 0) * 1000) / REFRESHES_PER_BACKUP_TIME;
    const isCurrent = text === this.#lastCommand.text && nowMs - this.#lastCommand.atMs < refreshMs;
    if (isCurrent && this.#mode === 'engaged' && this.#unconfirmed === 0) return;
    this.#mode = 'engaged';
    this.#lastCommand = { text, atMs: nowMs };
    this.#guard.recordHolds(command.hold, nowMs);
    const confirm = this.#history.add(command, PATTERN.free, nowMs);
    const assignments = [
      ...this.#assignPattern(PATTERN.free),
      ...COMMAND_ORDER.flatMap((field) => this.#assignPhases(field, command[field])),
    ];
    const isValid = () => this.#mode === 'engaged' && !this.#findSuspension();
    this.#write(assignments, isValid, (failure) => {
      this.#unconfirmed = failure ? this.#unconfirmed + 1 : 0;
      if (!failure) return confirm(this.#options.clock.now());
      if (failure.error === 'timeout' && this.#unconfirmed < UNCONFIRMED_WRITES_MAX) return;
      const reason = `the controller does not accept writes (${failure.message}); check that the community or user may write`;
      this.#fault = { suspension: { cause: 'writeFailed', reason }, atMs: nowMs };
    });
  }

  /** Gives control back. Resolves when the write in progress has been confirmed or has failed. */
  release(): Promise<void> {
    if (this.#mode === 'engaged') {
      this.#mode = 'releasing';
      this.#guard.recordHolds([], this.#options.clock.now());
    }
    if (this.#mode === 'releasing' && !this.#writing) this.#writeRelease();
    return this.#writing ?? Promise.resolve();
  }

  #adoptInheritedCommand(): void {
    if (!this.#inherited) return;
    const nowMs = this.#options.clock.now();
    this.#history.add(this.#inherited, PATTERN.free, nowMs);
    this.#lastCommand = { text: '', atMs: nowMs };
    this.#mode = 'releasing';
    this.#inherited = undefined;
  }

  #writeRelease(): void {
    const nowMs = this.#options.clock.now();
    const status = this.#status;
    const finish = () => {
      this.#mode = 'released';
      this.#history = new WriteHistory();
      this.#unconfirmed = 0;
    };
    if (!status) return;
    const isOwn = (field: keyof Command, phase: number) =>
      this.#history.listOwnPhases(field).includes(phase);
    if (nowMs - this.#lastCommand.atMs > this.#settlingMs()) {
      // The backup timer should have fired, and another system may be in control by now. Write only
      // if that system has kept the command alive.
      if (nowMs - status.oldestMs > STATUS_AGE_MS_MAX) return;
      const remains = (field: keyof Command) => status.controls[field].some((n) => isOwn(field, n));
      if (!COMMAND_FIELDS.some(remains)) {
        finish();
        return;
      }
    }
    const { systemPattern = PATTERN.free, controls } = status;
    const isOwnPattern = systemPattern === PATTERN.free || systemPattern === PATTERN.standby;
    const assignments = [
      ...RELEASE_ORDER.flatMap((field) =>
        this.#assignPhases(
          field,
          controls[field].filter((phase) => !isOwn(field, phase)),
        ),
      ),
      ...(isOwnPattern ? this.#assignPattern(PATTERN.standby) : []),
    ];
    this.#write(
      assignments,
      () => true,
      (failure) => {
        if (failure?.error !== 'timeout') finish();
      },
    );
  }

  #settlingMs(): number {
    const backupTimeS = Math.min(this.#status?.backupTimeS ?? 0, BACKUP_TIME_S.max);
    return backupTimeS * 1000 + SETTLING_MARGIN_MS;
  }

  #findSuspension(): Suspension | undefined {
    const nowMs = this.#options.clock.now();
    const status = this.#status;
    const condition = findControllerCondition(status, nowMs);
    const link = findLinkCondition(this.#options.readLink());
    if (condition?.cause === 'stale' && link?.cause === 'slow') return link;
    if (condition || !status) return condition;
    const fault = this.#fault;
    if (fault && nowMs - fault.atMs < RESUME_DELAYS_MS[fault.suspension.cause]) {
      return fault.suspension;
    }
    const violation = this.#guard.findViolation(nowMs);
    if (violation !== undefined) {
      return { cause: this.#mode === 'engaged' ? 'guard' : 'overdueCall', reason: violation };
    }
    return link ?? this.#findOtherWriter(status, nowMs);
  }

  #findOtherWriter(status: Status, nowMs: number): Suspension | undefined {
    const foreign = this.#history.findForeignValue(status);
    if (this.#mode === 'engaged') {
      if (foreign === undefined) return undefined;
      if (status.controlStatus !== BACKUP_MODE) return describeOtherWriter(foreign);
      return { cause: 'writeFailed', reason: 'the backup timer fired between two writes' };
    }
    const settling = { cause: 'settling', reason: 'waiting for the backup timer' } as const;
    if (this.#mode === 'releasing') return settling;
    const isCommanded = foreign !== undefined || SYSTEM_CONTROL.includes(status.controlStatus ?? 0);
    if (!isCommanded) return undefined;
    const hasSettled = nowMs - this.#settlingSinceMs > this.#settlingMs();
    return hasSettled ? describeOtherWriter(foreign) : settling;
  }

  #assignPattern(value: number): Assignment[] {
    const oid = this.#options.configuration.scalars.systemPatternControl;
    return oid === undefined ? [] : [{ oid, value }];
  }

  #assignPhases(field: keyof Command, phases: readonly number[]): Assignment[] {
    return phaseGroupsOf(this.#options.configuration).map((group) => ({
      oid: oidOf(PHASE_CONTROLS[field], group),
      value: encodeMask(phases, group),
    }));
  }

  #write(assignments: Assignment[], isValid: () => boolean, done: (failure?: Failure) => void) {
    this.#writing = this.#send(assignments, isValid).then((failure) => {
      this.#writing = undefined;
      done(failure);
    });
  }

  /** Sends the assignments in order, in as many requests as the controller needs. */
  async #send(assignments: Assignment[], isValid: () => boolean): Promise<Failure | undefined> {
    const size = Math.min(this.#batchSize, assignments.length);
    for (const batch of splitIntoBatches(assignments, size)) {
      if (!isValid()) return { error: 'timeout', message: 'the command is out of date' };
      this.#settlingSinceMs = this.#options.clock.now();
      const failure = await this.#options.session.set(batch);
      if (failure?.error === 'tooBig' && batch.length > 1) {
        this.#batchSize = Math.ceil(batch.length / 2);
        return this.#send(assignments, isValid);
      }
      if (failure) return failure;
    }
    return undefined;
  }
}

const describeOtherWriter = (object: string | undefined): Suspension => ({
  cause: 'otherWriter',
  reason: `another system ${object ? `has written the ${object}` : 'commands the controller'}`,
});
