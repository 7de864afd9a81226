/**
 * The lamp driver of one intersection. It runs outside the nodes and has final authority over the
 * lamps. It executes timed sequences on its own clock, so a node that crashes, hangs or resumes
 * with stale commands cannot leave a lamp on or switch it back on. The driver never shows a
 * combination that the conflict table forbids, regardless of the sender. Without commands it shows
 * red, and then plays its fallback cycle (`fallback-player.ts`) or flashes.
 * Safety depends only on `SignalHeads`, which changes lamps based on their actual states and
 * durations. This file only determines the target states and when to evaluate them again. An
 * independent safety checker inspects every change before it reaches the lamps. An unsafe change is
 * blocked and latches the intersection in flashing mode. The driver shares no code with the state
 * machines, because it guards against their bugs.
 * `flasher.ts` has the displays for flash, faults and a latch, and the sequences into and out of
 * them. A latch skips the entry sequence, because unreliable lamps cannot be trusted to show it.
 * *Changeover.* The driver can load another description with the same signal groups. It first ends
 * every green and completes every clearance under the old tables, and accepts no command meanwhile.
 * It then replaces all tables in one step and discards all sequences. Until the first green, every
 * start-up all-red interval lasts for the longer of the old and the new clearance. The same applies
 * after a restart with another file, because the last description is persisted, and is replaced only
 * once the new one has shown green. A latch and the fencing tokens are unaffected.
 * The drivers of a shared intersection do not communicate with each other. A connection between
 * them would need a second protocol, with the same failure modes as the protocol between the nodes.
 */

import type { Lamps } from '../protocol/cabinet/lamp.ts';
import type {
  DriverMode,
  DriverSchedule,
  LampsFallback,
  LampsFlash,
  LampsSequence,
  Timeline,
} from '../protocol/cabinet/lamp-driver-lines.ts';
import {
  createSafetyChecker,
  type SafetyChecker,
} from '../protocol/cabinet/lamp-safety-checker.ts';
import { LATCHED_PREFIX } from '../protocol/cabinet/latch-refusal.ts';
import type { LastSequence } from '../protocol/cluster/incarnation.ts';
import { digestOf } from '../protocol/digest.ts';
import type { Intersection } from '../protocol/district/district.ts';
import { isShared } from '../protocol/district/queries.ts';
import { formatCommand } from '../protocol/suggested-command.ts';
import type { CommandRecordStore } from './command-record.ts';
import { FallbackPlayer } from './fallback-player.ts';
import { SignalHeads, type TargetLookup } from './heads.ts';
import { type DriverClock, DriverTimer, readClock } from './host/driver-timer.ts';
import { LampHistory } from './lamp-history.ts';
import { type Latch, type MaybePromise, whenResolved } from './latch.ts';
import { MAX_HORIZON_MS, validateSchedules } from './rules/check-sequence.ts';
import { CommandFence, commanderOf } from './rules/command-fence.ts';
import { isGreen } from './rules/conflict-table.ts';
import type { FlashPattern, OverrideDisplay } from './rules/flash-patterns.ts';
import {
  hasOnlyRedLeft,
  isTimelineFinished,
  nextChangeMs,
  targetStateAt,
} from './rules/timeline.ts';
import {
  computeChangeoverRedMs,
  computeStartUpRedMs,
  createTimingRules,
} from './rules/timing-rules.ts';

/**
 * A timer that is late by more than this indicates that the host was suspended or the process was
 * paused. All earlier commands are then discarded.
 */
export const SUSPENSION_THRESHOLD_MS = 3_000;

/** How long a restarted driver keeps its lamps dark for a node that has yet to renew the order. */
export const RESTORED_DARK_MS = 240_000;

export interface DriverOptions {
  readonly intersection: Intersection;
  readonly clock: DriverClock;
  readonly latch: Latch;
  /** The record that outlasts this driver. Without one, a restart forgets all commands. */
  readonly commands?: CommandRecordStore | undefined;
  /**
   * Switches the lamps. Called at start-up, and then on every change. `byOrder`
   * is true if the lamps are flashing or dark because of an operator override, and `byFallback`
   * while the fallback cycle plays.
   */
  readonly show: (lamps: Lamps, nowMs: number, byOrder: boolean, byFallback: boolean) => void;
  /**
   * Called with messages for the operator, for example about a latched fault, a host suspension or
   * a skipped green.
   */
  readonly report: (message: string) => void;
  /**
   * Returns the current lamp fault, if the hardware can detect faults. An operator cannot clear the
   * fault latch while the hardware still reports a fault.
   */
  readonly fault?: () => string | undefined;
  /** The description under which a green was last shown, before this driver started. */
  readonly previous?: Intersection | undefined;
  /**
   * Set if the stored state has not been read yet, with the reason. The driver then behaves as if it
   * were latched, and cannot be cleared, until `updateStoredState` says otherwise.
   */
  readonly unread?: string | undefined;
  /** Called when a description shows its first green. */
  readonly onFirstGreen?: (intersection: Intersection) => void;
  /** Called when the fallback cycle starts to play. */
  readonly onFallback?: () => void;
  /** Called when `load` has replaced the description. */
  readonly onLoaded?: () => void;
}

type StoredState = Pick<DriverOptions, 'previous' | 'unread'>;

/** The result of an operator's command to clear a latch. */
export interface ClearLatchResult {
  /** The fault that had latched the driver in flashing mode. Absent if no fault was latched. */
  readonly reason?: string;
  /** The reason why the latch could not be cleared. */
  readonly refused?: string;
}

/** A node's command to the driver: the payload of a `lamps.sequence` message. */
export type SequenceCommand = Omit<LampsSequence, 'type' | 'intersection'>;

/**
 * An operator override that makes the lamps flash or go dark: the payload of a `lamps.flash`
 * message.
 */
export type FlashCommand = Omit<LampsFlash, 'type' | 'intersection'>;

/** Arms or withdraws the fallback cycle: the payload of a `lamps.fallback` message. */
type FallbackCommand = Omit<LampsFallback, 'type' | 'intersection'>;

/** The current mode of a driver and its cause. */
export interface DriverStatus {
  readonly mode: DriverMode;
  /** The fault that latched the driver in flashing mode, if any. */
  readonly reason?: string;
  readonly ordered?: OverrideDisplay;
  readonly fallback?: 'armed' | 'playing';
}

export interface Driver {
  readonly intersection: Intersection;
  /**
   * Starts executing a lamp sequence. If the sequence is rejected, returns the reason and continues
   * with the previous sequence. Never throws.
   */
  accept(command: SequenceCommand): { refused?: string };
  /**
   * Ends every green, then flashes the lamps or switches them off until `untilMs` or the next lamp
   * command. If the override is rejected, returns the reason and changes nothing.
   */
  flash(node: string, override: FlashCommand): { refused?: string };
  /**
   * Arms or withdraws the fallback cycle. If a cycle is playing, ends its greens, unless the node
   * continues from them. A cycle that breaks a rule leaves the driver without one.
   */
  setFallback(node: string, command: FallbackCommand): { refused?: string };
  /** Drops the fallback cycle, and ends its greens if it is playing. */
  dropFallback(): void;
  /**
   * Returns the recent and the scheduled lamp states, or undefined if a node must begin with the
   * start-up all-red interval.
   */
  readSchedule(): DriverSchedule | undefined;
  /** Stops waiting for the first sequence of this incarnation. */
  handleDisconnect(incarnation: number): void;
  /** Ends every green, and then latches the driver in flashing mode. */
  latchAfterGreens(reason: string): void;
  /**
   * Starts the changeover to a description with the same signal groups and nodes. A latch, a host
   * suspension or a shutdown may cancel it, so repeat the call until `onLoaded` is called.
   */
  load(intersection: Intersection): { refused?: string };
  /**
   * Rejects all further commands from this incarnation of the node. Sequences that were already
   * accepted run to completion.
   */
  leave(node: string, incarnation: number): void;
  /**
   * Returns the fencing token of the last command accepted from a node. A new command must have a
   * higher incarnation or counter.
   */
  lastAcceptedFrom(node: string): LastSequence | undefined;
  /** Returns the current lamp states. */
  lamps(): Lamps;
  status(): DriverStatus;
  /**
   * Returns true if the current lamp states may allow traffic to move, or if an accepted sequence
   * has not finished. The fallback cycle does not count, because it never finishes.
   */
  isBusy(): boolean;
  /**
   * Checks the lamp states reported by the hardware's output feedback. If they conflict, latches
   * the driver in flashing mode.
   */
  checkSensedLamps(lamps: Lamps): void;
  /**
   * Latches the driver in flashing mode because the output feedback differs from the commanded
   * state.
   */
  fail(reason: string): void;
  /**
   * Discards all lamp sequences after a host suspension, during which the monotonic clock did not
   * advance.
   */
  handleSuspension(byMs: number): void;
  /**
   * Clears the latched fault after an operator has inspected the lamps. The driver then restarts
   * with steady red.
   */
  clear(): MaybePromise<ClearLatchResult>;
  /**
   * Updates a driver that started with `unread`. Once nothing is unread, it restarts with steady red,
   * unless its latch is set.
   */
  updateStoredState(state: StoredState): void;
  /**
   * Shuts the driver down. Rejects further commands, ends every green after its minimum duration,
   * completes amber and red clearance, and then calls `onStopped`.
   */
  stop(onStopped: () => void): void;
  /** Returns true once `stop` has been called. */
  isStopping(): boolean;
  /** Returns true if the lamps are dark by an order that outlasts this driver. */
  staysDark(): boolean;
}

/**
 * Creates a lamp driver. The driver starts with all signals red or the stated start-up flash. It
 * starts latched or dark instead if an earlier run has persisted a fault or a dark order.
 */
export const createDriver = (options: DriverOptions): Driver => new LampDriver(options);

class LampDriver implements Driver {
  intersection: Intersection;
  readonly #options: DriverOptions;
  readonly #clock: DriverClock;
  readonly #latch: Latch;
  readonly #show: DriverOptions['show'];
  readonly #report: DriverOptions['report'];
  readonly #readFault: () => string | undefined;
  #heads: SignalHeads;
  readonly #fence: CommandFence;
  readonly #timer: DriverTimer;
  readonly #fallback: FallbackPlayer;
  readonly #history = new LampHistory();
  #safetyChecker: SafetyChecker;
  #mode: DriverMode = 'steady';
  /** The fault that latched the driver in flashing mode. */
  #latchReason = '';
  /** Why the stored state is still unknown. While it is, the mode is `latched`. */
  #unread: string | undefined;
  /** The reason to latch once all greens have ended. */
  #pendingLatch: string | undefined;
  /**
   * Records whether a new lamp fault occurred while the persisted fault latch was being deleted.
   * Undefined when no deletion is in progress.
   */
  #clearing: { hasFailed: boolean } | undefined;
  /** The active operator override that makes the lamps flash or go dark. */
  #override: Pick<FlashCommand, 'lamps' | 'untilMs'> | undefined;
  #timelines = new Map<string, Timeline>();
  /** The end of the start-up all-red interval. No green may start before this time. */
  #greenFromMs: number;
  /** True until the next all-red after a flash, or after a suspension, when a watchdog may flash. */
  #mayBeFlashing = false;
  /** The description to load once all greens have ended. */
  #next: Intersection | undefined;
  /** The minimum all-red interval before the first green of a changed description. */
  #changeoverRedMs = 0;
  #hasShownGreen = false;
  #skippedGroups = new Set<string>();
  #onStopped: () => void = () => {};

  constructor(options: DriverOptions) {
    const { intersection, clock, latch, show, report, fault = () => undefined } = options;
    this.intersection = intersection;
    this.#options = options;
    this.#adoptStoredState(options);
    this.#clock = clock;
    this.#latch = latch;
    this.#show = show;
    this.#report = report;
    this.#readFault = fault;
    this.#safetyChecker = this.#createSafetyChecker();
    const nowMs = clock.now();
    this.#heads = new SignalHeads(intersection, nowMs);
    this.#fence = new CommandFence(intersection, (node, incarnation) =>
      this.#recordIncarnation(node, incarnation),
    );
    this.#fallback = new FallbackPlayer(report);
    this.#timer = new DriverTimer(clock, (atMs) => this.#step(atMs));
    this.#greenFromMs = Number.POSITIVE_INFINITY;
    this.#restoreCommands(nowMs);
    const reason = latch.read() ?? this.#unread;
    if (reason !== undefined) {
      this.#mode = 'latched';
      this.#latchReason = reason;
      this.#heads.flasher.show('latch', nowMs);
      if (!this.#isOnlyUnread()) this.#reportStoredLatch(reason);
    } else if (this.#override) {
      this.#mode = 'flashing';
      this.#heads.flasher.show('dark', nowMs);
    } else if (this.#heads.flasher.beginStartUpFlash(nowMs)) this.#mode = 'flashing';
    this.#checkAndSwitch(nowMs);
    this.#greenFromMs = readClock(clock) + this.#startUpRedMs;
    this.#scheduleTimer(nowMs);
  }

  #adoptStoredState({ previous, unread }: StoredState): void {
    this.#unread = unread;
    if (!previous || digestOf(previous) === digestOf(this.intersection)) return;
    const redsMs = [previous, this.intersection].map(computeChangeoverRedMs);
    this.#changeoverRedMs = Math.max(this.#changeoverRedMs, ...redsMs);
  }

  #restoreCommands(nowMs: number): void {
    if (this.#unread !== undefined) return;
    const { incarnations = {}, isDark } = this.#options.commands?.read() ?? {};
    this.#fence.restore(incarnations);
    // At a shared intersection, dark rests on a lease, which may have ended.
    if (isDark && !isShared(this.intersection))
      this.#override = { lamps: 'dark', untilMs: nowMs + RESTORED_DARK_MS };
  }

  #recordIncarnation(node: string, incarnation: number): void {
    const { commands } = this.#options;
    commands?.update({ incarnations: { ...commands.read().incarnations, [node]: incarnation } });
  }

  /** Dark is recorded only once it is shown, so that a restart never skips a clearance. */
  #recordDark(): void {
    const { commands } = this.#options;
    if (!commands || this.#unread !== undefined) return;
    const wasDark = commands.read().isDark === true;
    const isOrdered = this.#override?.lamps === 'dark' && !isShared(this.intersection);
    const isDark = isOrdered && (wasDark || this.#isOverridden());
    if (isDark !== wasDark) commands.update({ isDark });
  }

  staysDark(): boolean {
    const isDark = this.#options.commands?.read().isDark === true;
    return isDark && (this.#mode === 'flashing' || this.#mode === 'ended');
  }

  updateStoredState(state: StoredState): void {
    if (this.#unread === undefined || this.isStopping()) return;
    this.#adoptStoredState(state);
    this.#restoreCommands(this.#clock.now());
    const fault = this.#latch.read();
    if (fault !== undefined && fault !== this.#latchReason) this.#reportStoredLatch(fault);
    const reason = fault ?? this.#unread;
    if (reason === undefined) this.#leaveLatch('the stored state has been read: no latch is set');
    else this.#latchReason = reason;
  }

  /** True if the driver shows the latch display although it knows of no fault. */
  #isOnlyUnread(): boolean {
    return this.#unread !== undefined && this.#latch.read() === undefined;
  }

  #reportStoredLatch(reason: string): void {
    this.#report(`still latched to flashing: ${reason}; ${this.#remedy}`);
  }

  accept(command: SequenceCommand): { refused?: string } {
    const nowMs = this.#clock.now();
    this.#step(nowMs);
    const refused = this.#validateSequence(command, nowMs);
    if (nowMs > command.notAfterMs) this.#fallback.onLateSequence(command.incarnation);
    if (refused !== undefined) return { refused };
    this.#fence.recordAccepted(command);
    this.#options.commands?.update({ hasRun: true });
    this.#fallback.onSequence(command);
    for (const [group, timeline] of Object.entries(command.timelines)) {
      this.#timelines.set(group, timeline);
    }
    this.#override = undefined;
    if (this.#mode === 'flashing') this.#startUp(nowMs);
    this.#history.begin();
    this.#step(nowMs);
    return {};
  }

  flash(node: string, override: FlashCommand): { refused?: string } {
    const nowMs = this.#clock.now();
    this.#step(nowMs);
    const refused = this.#checkBlocked() ?? this.#validateFlash(node, override, nowMs);
    if (refused !== undefined) return { refused };
    this.#fence.advance(node, override);
    if (override.lamps !== 'red') this.#options.commands?.update({ hasRun: true });
    this.#fallback.disarm();
    const isNew = this.#override?.lamps !== override.lamps;
    this.#override = override;
    if (this.#mode === 'steady') this.#endGreensOf(node, nowMs);
    else if (isNew) this.#flash(nowMs);
    this.#step(nowMs);
    this.#scheduleTimer(nowMs);
    return {};
  }

  setFallback(node: string, command: FallbackCommand): { refused?: string } {
    const nowMs = this.#clock.now();
    this.#step(nowMs);
    const { cycle } = command;
    const blocked =
      this.#checkBlocked() ??
      this.#fence.checkStale(node, command) ??
      (cycle && this.#fence.validate({ ...command, timelines: cycle.timelines }));
    if (blocked !== undefined) return { refused: blocked };
    this.#fence.advance(node, command);
    const wasPlaying = this.#isPlaying();
    const continues = command.continues === true && this.#canResume();
    const refused = this.#fallback.replace(this.intersection, { ...command, continues });
    if (wasPlaying && !this.#isPlaying())
      this.#timelines = this.#heads.endGreens(this.#timelines, nowMs);
    this.#step(this.#clock.now());
    return refused === undefined ? {} : { refused };
  }

  dropFallback(): void {
    const nowMs = this.#clock.now();
    this.#step(nowMs);
    if (this.#isPlaying()) this.#timelines = this.#heads.endGreens(this.#timelines, nowMs);
    this.#fallback.disarm();
    this.#step(nowMs);
  }

  handleDisconnect(incarnation: number): void {
    this.#fallback.onDisconnect(incarnation);
    if (this.#fallback.state === 'armed') this.#step(this.#clock.now());
  }

  readSchedule(): DriverSchedule | undefined {
    const nowMs = this.#clock.now();
    this.#step(nowMs);
    if (!this.#canResume()) return undefined;
    const timelines = this.#history.buildTimelines(this.#timelines, nowMs);
    return { nowMs, timelines, isArmed: this.#fallback.state !== undefined };
  }

  #canResume(): boolean {
    return this.#isInNormalOperation() && this.#history.isComplete;
  }

  /** False while the driver is on its way to flash, a latch, a changeover or a shutdown. */
  #isInNormalOperation(): boolean {
    return this.#mode === 'steady' && !this.#override && this.#checkBlocked() === undefined;
  }

  #isPlaying(): boolean {
    return this.#fallback.state === 'playing';
  }

  latchAfterGreens(reason: string): void {
    const nowMs = this.#clock.now();
    this.#step(nowMs);
    if (this.#isOnlyUnread()) this.#storeLatch(reason);
    if (this.#isLatched() || this.isStopping() || this.#pendingLatch !== undefined) return;
    this.#fallback.disarm();
    this.#override = undefined;
    if (this.#mode === 'flashing' && !this.#heads.flasher.needsExitBefore('latch')) {
      this.#enterLatch(reason, nowMs);
      return;
    }
    this.#pendingLatch = reason;
    this.#timelines = this.#heads.endGreens(this.#timelines, nowMs);
    if (this.#mode === 'flashing') this.#startUp(nowMs);
    this.#step(nowMs);
  }

  #validateFlash(node: string, override: FlashCommand, nowMs: number): string | undefined {
    const { untilMs } = override;
    const [now, end, horizon] = [nowMs, untilMs, MAX_HORIZON_MS].map(
      (ms) => `${Math.round(ms)} ms`,
    );
    if (!(untilMs > nowMs)) return `the whole override is in the past (now ${now})`;
    if (untilMs > nowMs + MAX_HORIZON_MS)
      return `ends at ${end}, more than ${horizon} after the current time (${now})`;
    return this.#fence.checkStale(node, override);
  }

  /**
   * Ends the greens of the signal groups that `node` controls. Greens commanded by other nodes
   * continue, because `node` may not know about them.
   */
  #endGreensOf(node: string, nowMs: number): void {
    const ending = this.#heads.endGreens(this.#timelines, nowMs);
    for (const { id } of this.intersection.groups) {
      if (commanderOf(this.intersection, id) !== node) continue;
      const end = ending.get(id);
      if (end) this.#timelines.set(id, end);
      else this.#timelines.delete(id);
    }
  }

  load(intersection: Intersection): { refused?: string } {
    const nowMs = this.#clock.now();
    this.#step(nowMs);
    if (this.isStopping()) return { refused: 'the driver is shutting down' };
    this.#fallback.disarm();
    if (this.#mode !== 'steady') this.#changeOver(intersection, nowMs);
    else {
      if (!this.#next) this.#timelines = this.#heads.endGreens(this.#timelines, nowMs);
      this.#next = intersection;
      this.#greenFromMs = Number.POSITIVE_INFINITY;
      this.#step(nowMs);
    }
    return {};
  }

  /** Replaces the tables. All signals must be flashing, dark, or red with their clearances over. */
  #changeOver(intersection: Intersection, nowMs: number): void {
    const before = this.lamps();
    const redsMs = [this.intersection, intersection].map(computeChangeoverRedMs);
    this.#changeoverRedMs = Math.max(this.#changeoverRedMs, ...redsMs);
    this.#hasShownGreen = false;
    this.#next = undefined;
    this.intersection = intersection;
    this.#heads = new SignalHeads(intersection, nowMs);
    this.#safetyChecker = this.#createSafetyChecker();
    this.#timelines.clear();
    // At a shared intersection, flashing amber and dark rest on a lease, which the change has ended.
    if (isShared(intersection)) this.#override = undefined;
    const { flasher } = this.#heads;
    if (this.#mode === 'latched') {
      flasher.show('latch', nowMs);
      if (digestOf(before) !== digestOf(this.lamps())) this.#checkAndSwitch(nowMs);
    } else if (this.#mode === 'steady') this.#startUp(nowMs);
    else {
      flasher.adopt(before, nowMs);
      // Flashing amber must not move to other approaches without an all-red interval.
      if (flasher.addsAmber(this.#flashPattern)) this.#startUp(nowMs);
      else this.#flash(nowMs);
    }
    this.#scheduleTimer(nowMs);
    this.#options.onLoaded?.();
  }

  get #startUpRedMs(): number {
    return Math.max(computeStartUpRedMs(this.intersection), this.#changeoverRedMs);
  }

  leave(node: string, incarnation: number): void {
    this.#fence.recordLeave(node, incarnation);
    this.handleDisconnect(incarnation);
  }

  lastAcceptedFrom(node: string): LastSequence | undefined {
    return this.#fence.lastAcceptedFrom(node);
  }

  lamps(): Lamps {
    return this.#heads.lamps();
  }

  status(): DriverStatus {
    const mode = this.#mode;
    if (mode === 'latched') return { mode, reason: this.#latchReason };
    const fallback = this.#fallback.state;
    return this.#override && this.#isOverridden()
      ? { mode, ordered: this.#override.lamps }
      : { mode, ...(fallback && { fallback }) };
  }

  isBusy(): boolean {
    if (this.#isPlaying()) return false;
    const nowMs = this.#clock.now();
    const isRunning = this.#mode === 'steady' || this.#mode === 'ending';
    return isRunning && !this.#isIdle(nowMs);
  }

  checkSensedLamps(lamps: Lamps): void {
    const conflict = this.#heads.describeConflict(lamps);
    if (conflict) this.#enterLatch(`sensed conflicting lamps: ${conflict}`, readClock(this.#clock));
  }

  // The hardware may report a fault in the middle of a lamp change. Do not call `clock.now()` here,
  // because it could detect a host suspension and start a nested lamp change.
  fail(reason: string): void {
    if (this.#mode === 'latched') this.#report(`lamp fault while latched: ${reason}`);
    this.#enterLatch(reason, readClock(this.#clock));
  }

  handleSuspension(byMs: number): void {
    const nowMs = this.#clock.now();
    this.#discardSequences(`the host was suspended for ${Math.round(byMs)} ms`, nowMs);
    this.#step(nowMs);
  }

  clear(): MaybePromise<ClearLatchResult> {
    if (this.#mode !== 'latched') return {};
    const reason = this.#latchReason;
    const refuse = (cause: string) => ({
      reason,
      refused: `the latch cannot be cleared: ${cause}`,
    });
    if (this.#unread !== undefined) return refuse(this.#unread);
    const fault = this.#readFault();
    if (fault !== undefined) return { reason, refused: `the fault is still present: ${fault}` };
    if (this.#clearing) return refuse('another operator is already clearing it');
    const clearing = { hasFailed: false };
    this.#clearing = clearing;
    return whenResolved(this.#latch.write(undefined), (writeError) => {
      this.#clearing = undefined;
      if (writeError === undefined && !clearing.hasFailed) {
        if (this.#isLatched() && !this.isStopping())
          this.#leaveLatch(`an operator cleared the latch: ${this.#latchReason}`);
        return { reason };
      }
      void this.#latch.write(reason);
      return refuse(writeError ?? 'the lamps have failed again');
    });
  }

  #leaveLatch(message: string): void {
    this.#report(message);
    const nowMs = this.#clock.now();
    this.#timelines.clear();
    this.#safetyChecker = this.#createSafetyChecker();
    this.#startUp(nowMs);
    this.#step(nowMs);
  }

  stop(onStopped: () => void): void {
    const nowMs = this.#clock.now();
    this.#step(nowMs);
    this.#onStopped = onStopped;
    this.#fallback.disarm();
    if (this.#mode === 'ending' || this.#isEndingLatchDisplay()) return;
    const { flasher } = this.#heads;
    flasher.cancelStartUpFlash();
    // The outputs are left at steady red, unless they are ordered dark.
    if (this.#isLatched() && flasher.needsExitAmber()) {
      flasher.beginExit(nowMs);
      this.#switch(this.lamps(), nowMs);
      this.#scheduleTimer(nowMs);
      return;
    }
    if (this.#mode === 'flashing' && flasher.needsExitAmber() && !this.staysDark())
      this.#startUp(nowMs);
    if (this.#mode !== 'steady') {
      this.#finish();
      return;
    }
    this.#mode = 'ending';
    this.#next = undefined;
    this.#greenFromMs = Number.POSITIVE_INFINITY;
    this.#timelines = this.#heads.endGreens(this.#timelines, nowMs);
    this.#step(nowMs);
  }

  isStopping(): boolean {
    return this.#mode === 'ending' || this.#mode === 'ended' || this.#isEndingLatchDisplay();
  }

  /** A stopping driver stays latched during its exit amber, so that the fault cannot cut it short. */
  #isEndingLatchDisplay(): boolean {
    return this.#isLatched() && this.#heads.flasher.isExiting;
  }

  #endLatchDisplay(nowMs: number): void {
    if (this.#heads.flasher.advanceExit(nowMs)) {
      this.#switch(this.lamps(), nowMs);
      this.#finish();
    } else this.#scheduleTimer(nowMs);
  }

  /** Returns the reason why the driver currently rejects all commands, if there is one. */
  #checkBlocked(): string | undefined {
    if (this.#mode === 'latched') return `${LATCHED_PREFIX}${this.#latchReason}`;
    if (this.#pendingLatch !== undefined) return `${LATCHED_PREFIX}${this.#pendingLatch}`;
    if (this.#next) return 'the driver is changing over to another description';
    return this.isStopping() ? 'the driver is shutting down' : undefined;
  }

  #validateSequence(command: SequenceCommand, nowMs: number): string | undefined {
    const blockedReason = this.#checkBlocked() ?? this.#fallback.checkSequence(command);
    if (blockedReason !== undefined) return blockedReason;
    if (!(nowMs <= command.notAfterMs)) {
      return (
        `the command arrived too late: deadline ${Math.round(command.notAfterMs)} ms, ` +
        `now ${Math.round(nowMs)} ms`
      );
    }
    const fenceError = this.#fence.validate(command);
    if (fenceError) return fenceError;
    const schedules = this.#heads.buildSchedules(command.timelines, this.#timelines, nowMs);
    return validateSchedules(this.#heads, schedules, this.#heads.startTiming(nowMs));
  }

  /** Applies all lamp changes that are due at `nowMs`. */
  #step(nowMs: number): void {
    const lateMs = this.#timer.lateMs(nowMs);
    if (lateMs > SUSPENSION_THRESHOLD_MS)
      this.#discardSequences(`the process was paused for at least ${Math.round(lateMs)} ms`, nowMs);
    if (this.#override && nowMs >= this.#override.untilMs) {
      this.#override = undefined;
      if (this.#mode === 'flashing') this.#flash(nowMs);
    }
    if (this.#isEndingLatchDisplay()) this.#endLatchDisplay(nowMs);
    if (this.#mode !== 'steady' && this.#mode !== 'ending') return;
    this.#timelines = this.#fallback.buildTimelines(nowMs) ?? this.#timelines;
    const getTarget: TargetLookup = (group) => targetStateAt(this.#timelines.get(group), nowMs);
    while (this.#heads.applyTransitions(nowMs, getTarget, this.#greenFromMs)) {
      const conflict = this.#heads.describeConflict(this.lamps());
      if (conflict) {
        this.#enterLatch(`blocked conflicting lamps: ${conflict}`, nowMs);
        return;
      }
      if (!this.#checkAndSwitch(nowMs)) return;
      this.#holdAllRedAfterFlash();
    }
    if (this.#mode === 'steady')
      this.#reportSkippedGreens(this.#heads.findSkippedGreens(nowMs, getTarget));
    if (this.#startFallback(nowMs)) this.#step(nowMs);
    else if (this.#isIdle(nowMs)) this.#handleIdle(nowMs);
    this.#scheduleTimer(nowMs);
  }

  #isIdle(nowMs: number): boolean {
    return this.#areTimelinesFinished(nowMs) && this.#heads.isSettled(nowMs);
  }

  /** Returns true if the fallback cycle or its bridge has replaced the timelines. */
  #startFallback(nowMs: number): boolean {
    const hasSequence = this.#history.isComplete;
    const isPossible = this.#fallback.holdsRed({ hasSequence }) && this.#isInNormalOperation();
    if (!isPossible || nowMs < this.#greenFromMs) return false;
    const wasPlaying = this.#isPlaying();
    const situation = { heads: this.#heads, timelines: this.#timelines, nowMs, hasSequence };
    const timelines = this.#fallback.advance({ ...situation, isIdle: this.#isIdle(nowMs) });
    if (!timelines) return false;
    this.#timelines = timelines;
    if (!wasPlaying) this.#options.onFallback?.();
    return true;
  }

  /**
   * Called when all lamp sequences have finished and the junction is clear. Completes a pending
   * shutdown or changeover, or otherwise flashes unless the fallback cycle or a node is about to start.
   */
  #handleIdle(nowMs: number): void {
    const hasSequence = this.#history.isComplete;
    if (this.#mode === 'ending') {
      this.#finish();
    } else if (this.#next) {
      this.#changeOver(this.#next, nowMs);
    } else if (this.#override || !this.#fallback.holdsRed({ hasSequence })) {
      const entryMs = Math.max(this.#greenFromMs, this.#heads.flasher.earliestEntryMs());
      if (nowMs >= entryMs) this.#enterFlash(nowMs);
    }
  }

  #enterFlash(nowMs: number): void {
    this.#mode = 'flashing';
    if (this.#pendingLatch === undefined) this.#flash(nowMs);
    else this.#enterLatch(this.#pendingLatch, nowMs);
  }

  /**
   * Shows the mode that an operator override has selected (flashing or dark). Without an override,
   * shows the intersection's configured fail-safe flash pattern.
   */
  #flash(nowMs: number): void {
    const { flasher } = this.#heads;
    if (flasher.needsExitBefore(this.#flashPattern)) this.#startUp(nowMs);
    else {
      flasher.show(this.#flashPattern, nowMs);
      this.#checkAndSwitch(nowMs);
    }
  }

  get #flashPattern(): FlashPattern {
    return this.#override?.lamps ?? 'fault';
  }

  /**
   * Sends the new lamp states to the hardware, unless the safety checker rejects them. Returns
   * false if a fault has latched the driver in flashing mode.
   */
  #checkAndSwitch(nowMs: number): boolean {
    const lamps = this.lamps();
    if (this.#mode === 'latched') {
      this.#switch(lamps, nowMs);
      return false;
    }
    const { id } = this.intersection;
    this.#safetyChecker.see({ t: nowMs, intersection: id, lamps, byOrder: this.#isOverridden() });
    const [violation] = this.#safetyChecker.verdict().unsafe;
    if (violation) this.#enterLatch(`blocked an unsafe lamp change: ${violation.message}`, nowMs);
    else this.#switch(lamps, nowMs);
    // Switching the lamps may reveal a hardware fault, which latches the driver in flashing mode.
    return !this.#isLatched();
  }

  /**
   * Switches the lamps and records when switching completed, so that durations are measured from
   * that time.
   */
  #switch(lamps: Lamps, nowMs: number): void {
    this.#show(lamps, nowMs, this.#isOverridden(), this.#isPlaying());
    this.#heads.recordSwitchTime(nowMs, readClock(this.#clock));
    this.#history.record(lamps, nowMs);
    this.#recordDark();
    if (this.#hasShownGreen || !Object.values(lamps).some(isGreen)) return;
    this.#hasShownGreen = true;
    this.#changeoverRedMs = 0;
    this.#options.onFirstGreen?.(this.intersection);
  }

  /** Only a stated rule latches, and no yellow trap between two nodes, which the driver cannot control. */
  #createSafetyChecker(): SafetyChecker {
    const opposing = this.intersection.opposing
      ? createTimingRules(this.intersection).opposing
      : [];
    const pairs = opposing.map(({ turn, oncoming }): [string, string] => [turn, oncoming]);
    return createSafetyChecker([{ ...this.intersection, opposing: pairs }], {
      statedRulesOnly: true,
    });
  }

  #isOverridden(): boolean {
    return this.#mode === 'flashing' && this.#override !== undefined;
  }

  #isLatched(): boolean {
    return this.#mode === 'latched';
  }

  get #remedy(): string {
    return `after the repair, run: ${formatCommand({ name: 'clear', operands: [this.intersection.id] })}`;
  }

  #areTimelinesFinished(nowMs: number): boolean {
    const isFinished = this.#fallback.state ? hasOnlyRedLeft : isTimelineFinished;
    return [...this.#timelines.values()].every((timeline) => isFinished(timeline, nowMs));
  }

  /** Discards all earlier commands, ends every green and repeats the start-up all-red interval. */
  #discardSequences(cause: string, nowMs: number): void {
    this.#report(`${cause}; discarded all sequences`);
    this.#fallback.disarm();
    this.#history.forget();
    this.#timer.clear();
    this.#next = undefined;
    if (isShared(this.intersection) && this.#mode !== 'ended' && !this.#isLatched()) {
      this.#flashRedImmediately(nowMs);
    } else if (this.#mode === 'flashing' && this.#override) {
      this.#override = undefined;
      this.#flash(nowMs);
    }
    if (this.#mode !== 'steady') return;
    this.#timelines = this.#heads.endGreens(new Map(), nowMs);
    this.#greenFromMs = nowMs + this.#startUpRedMs;
    const { intergreensS, flashSequence } = this.intersection;
    this.#mayBeFlashing = intergreensS !== undefined || flashSequence !== undefined;
  }

  /** The start-up all-red counts from the time at which all signals are actually red. */
  #holdAllRedAfterFlash(): void {
    if (!this.#mayBeFlashing || Object.values(this.lamps()).some((lamp) => lamp !== 'red')) return;
    this.#mayBeFlashing = false;
    const untilMs = readClock(this.#clock) + this.#startUpRedMs;
    this.#greenFromMs = Math.max(this.#greenFromMs, untilMs);
  }

  /**
   * Switches to flashing red immediately after a host suspension. The right-of-way lease may have
   * expired during the suspension, so another lamp driver may already show a conflicting green.
   * Amber is skipped, because it would still let traffic enter.
   */
  #flashRedImmediately(nowMs: number): void {
    this.#timelines.clear();
    this.#override = undefined;
    this.#safetyChecker = this.#createSafetyChecker();
    this.#mode = 'flashing';
    this.#heads.flasher.show('red', nowMs);
    this.#checkAndSwitch(nowMs);
    if (this.#pendingLatch !== undefined) this.#enterLatch(this.#pendingLatch, nowMs);
  }

  #reportSkippedGreens(skippedGroups: readonly string[]): void {
    for (const group of skippedGroups) {
      if (this.#skippedGroups.has(group)) continue;
      this.#report(`${group} stays red: too late for its minimum green`);
    }
    this.#skippedGroups = new Set(skippedGroups);
  }

  /** Leaves flash or dark through the exit sequence and the start-up all-red interval. */
  #startUp(nowMs: number): void {
    this.#mode = 'steady';
    this.#history.forget();
    this.#heads.flasher.beginExit(nowMs);
    this.#mayBeFlashing = this.#heads.flasher.isExiting;
    this.#checkAndSwitch(nowMs);
    this.#greenFromMs = readClock(this.#clock) + this.#startUpRedMs;
  }

  #enterLatch(reason: string, nowMs: number): void {
    if (this.#clearing) this.#clearing.hasFailed = true;
    if (this.#mode === 'latched') {
      if (this.#isOnlyUnread()) this.#storeLatch(reason);
      return;
    }
    this.#fallback.disarm();
    this.#pendingLatch = undefined;
    const wasStopping = this.#mode === 'ending';
    this.#mode = 'latched';
    this.#next = undefined;
    this.#latchReason = reason;
    this.#heads.flasher.show('latch', nowMs);
    this.#checkAndSwitch(nowMs);
    this.#scheduleTimer(nowMs);
    this.#storeLatch(reason);
    if (wasStopping) this.#onStopped();
  }

  #storeLatch(reason: string): void {
    this.#latchReason = reason;
    const writeResult = this.#latch.write(reason);
    this.#report(`latched to flashing: ${reason}; ${this.#remedy}`);
    void whenResolved(writeResult, (cause) => {
      if (cause !== undefined) this.#report(`the latch could not be persisted: ${cause}`);
    });
  }

  #finish(): void {
    this.#mode = 'ended';
    this.#scheduleTimer(this.#clock.now());
    this.#onStopped();
  }

  #scheduleTimer(nowMs: number): void {
    const timelines = [...this.#timelines.values()];
    const isRunning = this.#mode === 'steady' || this.#mode === 'ending';
    if (this.#mode === 'flashing' && this.#override) {
      this.#timer.set(nowMs, [this.#override.untilMs]);
    } else if (this.#isEndingLatchDisplay()) {
      this.#timer.set(nowMs, [this.#heads.flasher.exitStepEndMs()]);
    } else if (!isRunning) this.#timer.clear();
    else {
      this.#timer.set(nowMs, [
        ...timelines.map((timeline) => nextChangeMs(timeline, nowMs)),
        this.#heads.nextDeadlineMs(nowMs),
        this.#fallback.deadlineMs,
        this.#greenFromMs,
      ]);
    }
  }
}
