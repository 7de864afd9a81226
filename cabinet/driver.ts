/**
 * The lamp driver of one intersection. It runs outside the nodes and has final authority over the
 * lamps. It executes timed sequences on its own clock, so a node that crashes, hangs or resumes
 * with stale commands cannot leave a lamp stuck or light it again. It never lights a combination
 * that the conflict table forbids, regardless of the sender. Without commands it shows red and then
 * flashes.
 *
 * Safety depends only on `SignalHeads`, which changes lamps based on their actual states and
 * durations. This file only determines the target states and when to evaluate them again. An
 * independent safety checker inspects every change before it reaches the lamps; an unsafe change is
 * not shown and latches the intersection. The driver also shares no code with the machines, because
 * it guards against their bugs.
 *
 * After a fault all heads flash red, never amber: unreliable lamps must not give anyone priority.
 *
 * The drivers of a shared intersection do not communicate with each other. A connection between
 * them would need a second protocol, with the same failure modes as the protocol between the nodes.
 */

import type { Lamps } from '../protocol/cabinet/lamp.ts';
import type {
  DriverMode,
  LampsFlash,
  LampsSequence,
  Timeline,
} from '../protocol/cabinet/lamp-driver-lines.ts';
import { createJudge, type Judge } from '../protocol/cabinet/lamp-safety-judge.ts';
import { LATCHED_PREFIX } from '../protocol/cabinet/latch-refusal.ts';
import type { LastSequence } from '../protocol/cluster/incarnation.ts';
import type { Intersection } from '../protocol/district/district.ts';
import { isShared } from '../protocol/district/queries.ts';
import { Alarm, type DriverClock, readClock } from './alarm.ts';
import { checkCourses, HORIZON_MS_MAX } from './check-sequence.ts';
import { CommandFence, commanderOf } from './command-fence.ts';
import { startUpMsOf } from './conflict-table.ts';
import { Heads, type Ordered, type Want } from './heads.ts';
import { type Latch, type Later, whenThere } from './latch.ts';
import { isOver, nextChangeMs, wantedAt } from './timeline.ts';

/**
 * A timer that is late by more than this indicates that the host was suspended or the process was
 * paused. All earlier commands are then discarded.
 */
export const SLEEP_MS_MIN = 3_000;

export interface DriverOptions {
  readonly intersection: Intersection;
  readonly clock: DriverClock;
  readonly latch: Latch;
  /**
   * Switches the lamps. Called with red at start-up, and then on every change. `byOrder` is true if
   * the lamps are flashing or dark because of an operator override.
   */
  readonly show: (lamps: Lamps, nowMs: number, byOrder: boolean) => void;
  /**
   * Called with messages for the operator, for example about a latch, a suspension or a skipped
   * green.
   */
  readonly report: (message: string) => void;
  /**
   * Returns the current lamp fault, if the hardware can detect faults. A latch cannot be cleared
   * while a fault is present.
   */
  readonly fault?: () => string | undefined;
}

/** The result of an operator's command to clear a latch. */
export interface Cleared {
  /** The cause of the latch. Absent if the driver was not latched. */
  readonly reason?: string;
  /** The reason why the latch could not be cleared. */
  readonly refused?: string;
}

/** A node's command to the driver: `lamps.sequence` without its envelope. */
export type Command = Omit<LampsSequence, 'type' | 'intersection'>;

/** An operator override to flashing or dark lamps: `lamps.flash` without its envelope. */
export type Flash = Omit<LampsFlash, 'type' | 'intersection'>;

/** The current mode of a driver and its cause. */
export interface Standing {
  readonly mode: DriverMode;
  /** The cause of the latch, if the driver is latched. */
  readonly reason?: string;
  readonly ordered?: Ordered;
}

export interface Driver {
  readonly intersection: Intersection;
  /**
   * Starts executing a sequence. If the sequence is rejected, returns the reason and continues with
   * the previous one. Never throws.
   */
  accept(command: Command): { refused?: string };
  /**
   * Ends every green, then shows flashing or dark lamps until `untilMs` or the next sequence. If
   * the override is rejected, returns the reason and changes nothing.
   */
  flash(node: string, order: Flash): { refused?: string };
  /**
   * Rejects all further commands from this incarnation of the node. Sequences that were already
   * accepted run to completion.
   */
  leave(node: string, incarnation: number): void;
  /**
   * Returns the fencing token of the last command accepted from a node. A new command must have a
   * higher incarnation or counter.
   */
  lastWordOf(node: string): LastSequence | undefined;
  /** Returns the current lamp states. */
  lamps(): Lamps;
  standing(): Standing;
  /**
   * Returns true if traffic may be moving under the current lamps, or if an accepted sequence has
   * not finished.
   */
  isBusy(): boolean;
  /**
   * Checks the lamp states that the cabinet has read back from the hardware, and latches if they
   * conflict.
   */
  sensed(lamps: Lamps): void;
  /** Latches the driver because the lamps do not follow their commands. */
  fail(reason: string): void;
  /** Discards all sequences after the host, and therefore its monotonic clock, was suspended. */
  suspended(byMs: number): void;
  /**
   * Clears the latch after an operator has inspected the lamps. The driver restarts with steady
   * red.
   */
  clear(): Later<Cleared>;
  /**
   * Shuts the driver down. Rejects further commands, ends every green after its minimum duration,
   * completes amber and red clearance, and then calls `onStopped`.
   */
  end(ended: () => void): void;
  /** Returns true once `stop` has been called. */
  isEnding(): boolean;
}

/** Creates a lamp driver. It starts with all-red, or with flashing red if a latch is stored. */
export const createDriver = (options: DriverOptions): Driver => new LampDriver(options);

class LampDriver implements Driver {
  readonly intersection: Intersection;
  readonly #clock: DriverClock;
  readonly #latch: Latch;
  readonly #show: DriverOptions['show'];
  readonly #report: DriverOptions['report'];
  readonly #fault: () => string | undefined;
  readonly #heads: Heads;
  readonly #fence: CommandFence;
  readonly #alarm: Alarm;
  #judge: Judge;
  #mode: DriverMode = 'steady';
  /** The cause of the latch. */
  #reason = '';
  /**
   * Set while the stored latch is being deleted. Records whether the lamps have failed again in the
   * meantime.
   */
  #clearing: { hasFailed: boolean } | undefined;
  /** The active operator override to flashing or dark lamps. */
  #ordered: Pick<Flash, 'lamps' | 'untilMs'> | undefined;
  #timelines = new Map<string, Timeline>();
  /** The end of the start-up red. No green may start before this time. */
  #greenFromMs: number;
  #missed = new Set<string>();
  #ended: () => void = () => {};

  constructor(options: DriverOptions) {
    const { intersection, clock, latch, show, report, fault = () => undefined } = options;
    this.intersection = intersection;
    this.#clock = clock;
    this.#latch = latch;
    this.#show = show;
    this.#report = report;
    this.#fault = fault;
    this.#judge = createJudge([intersection]);
    const nowMs = clock.now();
    this.#heads = new Heads(intersection, nowMs);
    this.#fence = new CommandFence(intersection);
    this.#alarm = new Alarm(clock, (atMs) => this.#step(atMs));
    this.#greenFromMs = Number.POSITIVE_INFINITY;
    const reason = latch.read();
    if (reason !== undefined) {
      this.#mode = 'latched';
      this.#reason = reason;
      this.#heads.flash(nowMs, 'red');
      report(`still latched to flashing: ${reason}; ${this.#remedy}`);
    }
    this.#light(nowMs);
    this.#greenFromMs = readClock(clock) + startUpMsOf(intersection);
    this.#arm(nowMs);
  }

  accept(command: Command): { refused?: string } {
    const nowMs = this.#clock.now();
    this.#step(nowMs);
    const refused = this.#refusal(command, nowMs);
    if (refused !== undefined) return { refused };
    this.#fence.accepted(command);
    for (const [group, timeline] of Object.entries(command.timelines)) {
      this.#timelines.set(group, timeline);
    }
    this.#ordered = undefined;
    if (this.#mode === 'flashing') this.#startUp(nowMs);
    this.#step(nowMs);
    return {};
  }

  flash(node: string, order: Flash): { refused?: string } {
    const nowMs = this.#clock.now();
    this.#step(nowMs);
    const refused = this.#barred() ?? this.#flashRefusal(node, order, nowMs);
    if (refused !== undefined) return { refused };
    this.#fence.heed(node, order);
    const isNew = this.#ordered?.lamps !== order.lamps;
    this.#ordered = order;
    if (this.#mode === 'steady') this.#endGreensOf(node);
    else if (isNew) this.#flash(nowMs);
    this.#step(nowMs);
    this.#arm(nowMs);
    return {};
  }

  #flashRefusal(node: string, order: Flash, nowMs: number): string | undefined {
    const { untilMs } = order;
    const [now, end, most] = [nowMs, untilMs, HORIZON_MS_MAX].map((ms) => `${Math.round(ms)} ms`);
    if (!(untilMs > nowMs)) return `the whole override is in the past (now ${now})`;
    if (untilMs > nowMs + HORIZON_MS_MAX)
      return `ends at ${end}, more than ${most} after the current time (${now})`;
    return this.#fence.lateness(node, order);
  }

  /**
   * Ends only the greens that `node` commands. Other nodes may have greens that this node is
   * unaware of.
   */
  #endGreensOf(node: string): void {
    const ending = this.#heads.endGreens();
    for (const { id } of this.intersection.groups) {
      if (commanderOf(this.intersection, id) !== node) continue;
      const end = ending.get(id);
      if (end) this.#timelines.set(id, end);
      else this.#timelines.delete(id);
    }
  }

  leave(node: string, incarnation: number): void {
    this.#fence.left(node, incarnation);
  }

  lastWordOf(node: string): LastSequence | undefined {
    return this.#fence.lastWordOf(node);
  }

  lamps(): Lamps {
    return this.#heads.lamps();
  }

  standing(): Standing {
    const mode = this.#mode;
    if (mode === 'latched') return { mode, reason: this.#reason };
    return this.#ordered && this.#isByOrder() ? { mode, ordered: this.#ordered.lamps } : { mode };
  }

  isBusy(): boolean {
    const nowMs = this.#clock.now();
    const isMoving = this.#mode === 'steady' || this.#mode === 'ending';
    return isMoving && !(this.#isOut(nowMs) && this.#heads.isSettled(nowMs));
  }

  sensed(lamps: Lamps): void {
    const clash = this.#heads.clash(lamps);
    if (clash) this.#latchTo(`sensed conflicting lamps: ${clash}`, readClock(this.#clock));
  }

  // A bulb may fail in the middle of a lamp change. Avoid `clock.now()` here, because it could
  // detect a suspension and start a nested lamp change.
  fail(reason: string): void {
    if (this.#mode === 'latched') this.#report(`lamp fault while latched: ${reason}`);
    this.#latchTo(reason, readClock(this.#clock));
  }

  suspended(byMs: number): void {
    const nowMs = this.#clock.now();
    this.#drop(`the host was suspended for ${Math.round(byMs)} ms`, nowMs);
    this.#step(nowMs);
  }

  clear(): Later<Cleared> {
    if (this.#mode !== 'latched') return {};
    const reason = this.#reason;
    const refuse = (why: string) => ({ reason, refused: `the latch cannot be cleared: ${why}` });
    const fault = this.#fault();
    if (fault !== undefined) return { reason, refused: `the fault is still present: ${fault}` };
    if (this.#clearing) return refuse('another operator is already clearing it');
    const clearing = { hasFailed: false };
    this.#clearing = clearing;
    return whenThere(this.#latch.write(undefined), (trouble) => {
      this.#clearing = undefined;
      if (trouble === undefined && !clearing.hasFailed) {
        if (this.#isLatched()) this.#cleared();
        return { reason };
      }
      void this.#latch.write(reason);
      return refuse(trouble ?? 'the lamps have failed again');
    });
  }

  #cleared(): void {
    this.#report(`an operator cleared the latch: ${this.#reason}`);
    const nowMs = this.#clock.now();
    this.#timelines.clear();
    this.#judge = createJudge([this.intersection]);
    this.#startUp(nowMs);
    this.#step(nowMs);
  }

  end(ended: () => void): void {
    const nowMs = this.#clock.now();
    this.#step(nowMs);
    this.#ended = ended;
    if (this.#mode === 'ending') return;
    if (this.#mode !== 'steady') {
      this.#finish();
      return;
    }
    this.#mode = 'ending';
    this.#greenFromMs = Number.POSITIVE_INFINITY;
    this.#timelines = this.#heads.endGreens();
    this.#step(nowMs);
  }

  isEnding(): boolean {
    return this.#mode === 'ending' || this.#mode === 'ended';
  }

  /** Returns the reason why the driver currently rejects all commands, if there is one. */
  #barred(): string | undefined {
    if (this.#mode === 'latched') return `${LATCHED_PREFIX}${this.#reason}`;
    return this.isEnding() ? 'the driver is shutting down' : undefined;
  }

  #refusal(command: Command, nowMs: number): string | undefined {
    const barred = this.#barred();
    if (barred !== undefined) return barred;
    if (!(nowMs <= command.notAfterMs)) {
      return (
        `the command arrived too late: deadline ${Math.round(command.notAfterMs)} ms, ` +
        `now ${Math.round(nowMs)} ms`
      );
    }
    const misplaced = this.#fence.refusal(command);
    if (misplaced) return misplaced;
    const courses = this.#heads.courses(command.timelines, this.#timelines, nowMs);
    return checkCourses(this.#heads.table, courses, this.#heads.present(nowMs));
  }

  /** Applies all lamp changes that are due at `nowMs`. */
  #step(nowMs: number): void {
    const lateMs = this.#alarm.lateMs(nowMs);
    if (lateMs > SLEEP_MS_MIN)
      this.#drop(`the process was paused for ${Math.round(lateMs)} ms`, nowMs);
    if (this.#mode === 'flashing' && this.#ordered && nowMs >= this.#ordered.untilMs) {
      this.#ordered = undefined;
      this.#flash(nowMs);
    }
    if (this.#mode !== 'steady' && this.#mode !== 'ending') return;
    const want: Want = (group) => wantedAt(this.#timelines.get(group), nowMs);
    while (this.#heads.pass(nowMs, want, this.#greenFromMs)) {
      const clash = this.#heads.clash(this.lamps());
      if (clash) {
        this.#latchTo(`blocked conflicting lamps: ${clash}`, nowMs);
        return;
      }
      if (!this.#light(nowMs)) return;
    }
    if (this.#mode === 'steady') this.#tellMissed(this.#heads.missed(nowMs, want));
    if (this.#isOut(nowMs) && this.#heads.isSettled(nowMs)) this.#rest(nowMs);
    this.#arm(nowMs);
  }

  /**
   * Stops the driver or falls back to flashing. Called when all sequences have finished and the
   * junction is clear.
   */
  #rest(nowMs: number): void {
    if (this.#mode === 'ending') {
      this.#finish();
    } else if (nowMs >= this.#greenFromMs) {
      this.#mode = 'flashing';
      this.#flash(nowMs);
    }
  }

  /**
   * Shows the operator override if there is one, otherwise the intersection's configured fail-safe
   * flash.
   */
  #flash(nowMs: number): void {
    if (this.#ordered) this.#heads.obey(nowMs, this.#ordered.lamps);
    else this.#heads.flash(nowMs, 'described');
    this.#light(nowMs);
  }

  /**
   * Outputs the state of the signal heads unless the safety checker rejects it. Returns false if
   * the driver is latched.
   */
  #light(nowMs: number): boolean {
    const lamps = this.lamps();
    if (this.#mode === 'latched') {
      this.#switch(lamps, nowMs);
      return false;
    }
    const { id } = this.intersection;
    this.#judge.see({ t: nowMs, intersection: id, lamps, byOrder: this.#isByOrder() });
    const [unsafe] = this.#judge.verdict().unsafe;
    if (unsafe) this.#latchTo(`blocked an unsafe lamp change: ${unsafe.message}`, nowMs);
    else this.#switch(lamps, nowMs);
    // Switching the lamps may reveal a hardware fault, which latches the driver.
    return !this.#isLatched();
  }

  /**
   * Switches the lamps and records when switching completed, so that durations are measured from
   * that time.
   */
  #switch(lamps: Lamps, nowMs: number): void {
    this.#show(lamps, nowMs, this.#isByOrder());
    this.#heads.lit(nowMs, readClock(this.#clock));
  }

  #isByOrder(): boolean {
    return this.#mode === 'flashing' && this.#ordered !== undefined;
  }

  #isLatched(): boolean {
    return this.#mode === 'latched';
  }

  get #remedy(): string {
    return `after the repair, run: greenwave clear ${this.intersection.id}`;
  }

  #isOut(nowMs: number): boolean {
    return [...this.#timelines.values()].every((timeline) => isOver(timeline, nowMs));
  }

  /** Discards all earlier commands, ends every green and repeats the start-up red. */
  #drop(why: string, nowMs: number): void {
    this.#report(`${why}; discarded all sequences`);
    this.#alarm.clear();
    if (isShared(this.intersection) && this.#mode !== 'ended' && !this.#isLatched()) {
      this.#giveWay(nowMs);
    } else if (this.#mode === 'flashing' && this.#ordered) {
      this.#ordered = undefined;
      this.#flash(nowMs);
    }
    if (this.#mode !== 'steady') return;
    this.#timelines = this.#heads.endGreens();
    this.#greenFromMs = nowMs + startUpMsOf(this.intersection);
  }

  /**
   * Switches to flashing red immediately. The right of way may have expired during the suspension,
   * and another driver, whose state is unknown here, may have lit a conflicting green. There is no
   * time for amber, which would also still let traffic enter.
   */
  #giveWay(nowMs: number): void {
    this.#timelines.clear();
    this.#ordered = undefined;
    this.#judge = createJudge([this.intersection]);
    this.#mode = 'flashing';
    this.#heads.flash(nowMs, 'red');
    this.#light(nowMs);
  }

  #tellMissed(missed: readonly string[]): void {
    for (const group of missed) {
      if (this.#missed.has(group)) continue;
      this.#report(`${group} stays red: too late for its minimum green`);
    }
    this.#missed = new Set(missed);
  }

  /** Switches from flashing to the steady start-up red. */
  #startUp(nowMs: number): void {
    this.#mode = 'steady';
    this.#heads.unflash(nowMs);
    this.#light(nowMs);
    this.#greenFromMs = readClock(this.#clock) + startUpMsOf(this.intersection);
  }

  #latchTo(reason: string, nowMs: number): void {
    if (this.#clearing) this.#clearing.hasFailed = true;
    if (this.#mode === 'latched') return;
    const wasEnding = this.#mode === 'ending';
    this.#mode = 'latched';
    this.#reason = reason;
    this.#heads.flash(nowMs, 'red');
    this.#light(nowMs);
    this.#arm(nowMs);
    const trouble = this.#latch.write(reason);
    this.#report(`latched to flashing: ${reason}; ${this.#remedy}`);
    void whenThere(trouble, (why) => {
      if (why !== undefined) this.#report(`the latch could not be persisted: ${why}`);
    });
    if (wasEnding) this.#ended();
  }

  #finish(): void {
    this.#mode = 'ended';
    this.#arm(this.#clock.now());
    this.#ended();
  }

  #arm(nowMs: number): void {
    const timelines = [...this.#timelines.values()];
    const isMoving = this.#mode === 'steady' || this.#mode === 'ending';
    if (this.#mode === 'flashing' && this.#ordered) {
      this.#alarm.set(nowMs, [this.#ordered.untilMs]);
    } else if (!isMoving) this.#alarm.clear();
    else {
      this.#alarm.set(nowMs, [
        ...timelines.map((timeline) => nextChangeMs(timeline, nowMs)),
        this.#heads.nextMs(nowMs),
        this.#greenFromMs,
      ]);
    }
  }
}
