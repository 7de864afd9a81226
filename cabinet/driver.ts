/**
 * The lamp driver of one intersection: it has the last word on what is lit, and runs outside the
 * nodes. It follows timed sequences on its own clock, so a node that dies, hangs or returns with
 * outdated commands cannot leave a lamp stuck or light it again. It never lights what the conflict
 * table forbids, whoever asks. Without commands it shows red, then flashes.
 *
 * Safety rests on `Heads` alone, which changes lamps by what they really showed and for how long.
 * This file decides only what is wanted, and when to check again. A judge that shares no code with
 * it sees every change before the lamps do; a change that it finds unsafe is not shown and latches
 * the intersection. The driver shares no code with the machines either, because it guards against
 * their mistakes.
 *
 * After a fault all heads flash red, never amber: lamps that cannot be trusted must not tell
 * anybody that they have priority.
 *
 * The drivers of a shared intersection do not talk to each other. Rejected: a connection between
 * them, which would need a second protocol with the same problems as the nodes have.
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
 * A timer that fires later than this was asleep, not late: the host was suspended or the process
 * was stopped. Earlier commands are then no longer valid.
 */
export const SLEEP_MS_MIN = 3_000;

export interface DriverOptions {
  readonly intersection: Intersection;
  readonly clock: DriverClock;
  readonly latch: Latch;
  /**
   * Lights the lamps. Called at once with red, and then at every change. `byOrder`: they flash or are
   * dark because people ordered it.
   */
  readonly show: (lamps: Lamps, nowMs: number, byOrder: boolean) => void;
  /** Receives what an operator should know: a latch, a suspension, a green that was skipped. */
  readonly report: (message: string) => void;
  /**
   * The present fault of the lamps, where it can be sensed. No latch is cleared while there is one.
   */
  readonly fault?: () => string | undefined;
}

/** The result of an operator's command to clear a latch. */
export interface Cleared {
  /** Why it was latched; absent when it was not. */
  readonly reason?: string;
  /** Why it stays latched. */
  readonly refused?: string;
}

/** A node's command to the driver: `lamps.sequence` without its envelope. */
export type Command = Omit<LampsSequence, 'type' | 'intersection'>;

/** What people ordered: `lamps.flash` without its envelope. */
export type Flash = Omit<LampsFlash, 'type' | 'intersection'>;

/** What a driver does, and why. */
export interface Standing {
  readonly mode: DriverMode;
  /** Why it is latched. */
  readonly reason?: string;
  readonly ordered?: Ordered;
}

export interface Driver {
  readonly intersection: Intersection;
  /** Follows the sequence, or returns why not and goes on as before. Never throws. */
  accept(command: Command): { refused?: string };
  /**
   * Ends every green, then flashes or turns dark until `untilMs` or the next sequence. Or returns why
   * not, and goes on as before.
   */
  flash(node: string, order: Flash): { refused?: string };
  /**
   * Accepts nothing more from this incarnation of the node. Accepted sequences run to their end.
   */
  leave(node: string, incarnation: number): void;
  /**
   * The last accepted command of a node. Only commands of a later incarnation or counter are
   * accepted.
   */
  lastWordOf(node: string): LastSequence | undefined;
  /** What is shown. */
  lamps(): Lamps;
  standing(): Standing;
  /** Whether road users may be moving on these lamps, or will be by an accepted sequence. */
  isBusy(): boolean;
  /** What the lamps really show, where the cabinet can sense it. A conflict latches. */
  sensed(lamps: Lamps): void;
  /** The lamps do not follow their commands: latches. */
  fail(reason: string): void;
  /** The host was suspended, and its monotonic clock with it: drops every sequence. */
  suspended(byMs: number): void;
  /** An operator has inspected the lamps: ends the latch through steady red. */
  clear(): Later<Cleared>;
  /**
   * Ends every green as soon as its minimum allows, with its amber and clearance, accepts nothing
   * more, then calls `ended`.
   */
  end(ended: () => void): void;
  /** Whether `end` was called. */
  isEnding(): boolean;
}

/** Starts with red. */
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
  /** Why it latched. */
  #reason = '';
  /** While a latch is being removed from the disk: whether the lamps have failed since. */
  #clearing: { hasFailed: boolean } | undefined;
  /** What people ordered instead of signals. */
  #ordered: Pick<Flash, 'lamps' | 'untilMs'> | undefined;
  #timelines = new Map<string, Timeline>();
  /** No green before this instant: start-up red. */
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
    if (!(untilMs > nowMs)) return `all of it is past (now ${now})`;
    if (untilMs > nowMs + HORIZON_MS_MAX)
      return `ends ${end}, more than ${most} after now (${now})`;
    return this.#fence.lateness(node, order);
  }

  /** Ends the greens of one node. Others may have greens that it does not know of. */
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
    if (clash) this.#latchTo(`sensed ${clash}`, readClock(this.#clock));
  }

  // Bulbs may fail while they are switched. `now` could then find a suspension, and change them too.
  fail(reason: string): void {
    if (this.#mode === 'latched') this.#report(`while latched: ${reason}`);
    this.#latchTo(reason, readClock(this.#clock));
  }

  suspended(byMs: number): void {
    const nowMs = this.#clock.now();
    this.#drop(`slept with its host for ${Math.round(byMs)} ms`, nowMs);
    this.#step(nowMs);
  }

  clear(): Later<Cleared> {
    if (this.#mode !== 'latched') return {};
    const reason = this.#reason;
    const refuse = (why: string) => ({ reason, refused: `the latch cannot be cleared: ${why}` });
    const fault = this.#fault();
    if (fault !== undefined) return { reason, refused: `still wrong: ${fault}` };
    if (this.#clearing) return refuse('another operator is doing that');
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

  /** Why it obeys nobody. */
  #barred(): string | undefined {
    if (this.#mode === 'latched') return `${LATCHED_PREFIX}${this.#reason}`;
    return this.isEnding() ? 'the driver is ending' : undefined;
  }

  #refusal(command: Command, nowMs: number): string | undefined {
    const barred = this.#barred();
    if (barred !== undefined) return barred;
    if (!(nowMs <= command.notAfterMs)) {
      return `too late: not after ${Math.round(command.notAfterMs)} ms, now ${Math.round(nowMs)} ms`;
    }
    const misplaced = this.#fence.refusal(command);
    if (misplaced) return misplaced;
    const courses = this.#heads.courses(command.timelines, this.#timelines, nowMs);
    return checkCourses(this.#heads.table, courses, this.#heads.present(nowMs));
  }

  /** Updates the lamps to the present instant. */
  #step(nowMs: number): void {
    const lateMs = this.#alarm.lateMs(nowMs);
    if (lateMs > SLEEP_MS_MIN) this.#drop(`slept ${Math.round(lateMs)} ms`, nowMs);
    if (this.#mode === 'flashing' && this.#ordered && nowMs >= this.#ordered.untilMs) {
      this.#ordered = undefined;
      this.#flash(nowMs);
    }
    if (this.#mode !== 'steady' && this.#mode !== 'ending') return;
    const want: Want = (group) => wantedAt(this.#timelines.get(group), nowMs);
    while (this.#heads.pass(nowMs, want, this.#greenFromMs)) {
      const clash = this.#heads.clash(this.lamps());
      if (clash) {
        this.#latchTo(`about to show ${clash}`, nowMs);
        return;
      }
      if (!this.#light(nowMs)) return;
    }
    if (this.#mode === 'steady') this.#tellMissed(this.#heads.missed(nowMs, want));
    if (this.#isOut(nowMs) && this.#heads.isSettled(nowMs)) this.#rest(nowMs);
    this.#arm(nowMs);
  }

  /** No sequence wants anything any more, and the road is clear. */
  #rest(nowMs: number): void {
    if (this.#mode === 'ending') {
      this.#finish();
    } else if (nowMs >= this.#greenFromMs) {
      this.#mode = 'flashing';
      this.#flash(nowMs);
    }
  }

  /** Shows what people ordered, or flashes as described. */
  #flash(nowMs: number): void {
    if (this.#ordered) this.#heads.obey(nowMs, this.#ordered.lamps);
    else this.#heads.flash(nowMs, 'described');
    this.#light(nowMs);
  }

  /** Shows the state of the heads unless the judge finds it unsafe. False when it has latched. */
  #light(nowMs: number): boolean {
    const lamps = this.lamps();
    if (this.#mode === 'latched') {
      this.#switch(lamps, nowMs);
      return false;
    }
    const { id } = this.intersection;
    this.#judge.see({ t: nowMs, intersection: id, lamps, byOrder: this.#isByOrder() });
    const [unsafe] = this.#judge.verdict().unsafe;
    if (unsafe) this.#latchTo(`about to show ${unsafe.message}`, nowMs);
    else this.#switch(lamps, nowMs);
    // Showing lamps may reveal a fault, which latches.
    return !this.#isLatched();
  }

  /** Switches the lamps, and counts what they show from when that was done. */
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
    return `once it is mended: greenwave clear ${this.intersection.id}`;
  }

  #isOut(nowMs: number): boolean {
    return [...this.#timelines.values()].every((timeline) => isOver(timeline, nowMs));
  }

  /** Rejects all earlier commands: ends every green, then starts up again. */
  #drop(why: string, nowMs: number): void {
    this.#report(`${why}; dropped every sequence`);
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
   * Flashes red at once. During the suspension the right of way may have expired, and another
   * driver, which this one cannot see, may have lit a conflicting green. There is no time for
   * amber, and amber would claim the road.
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

  /** Steady red out of flashing. */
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
      if (why !== undefined) this.#report(`the latch is not durable: ${why}`);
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
