/**
 * The signal heads of one intersection: the actual lamp state of each signal group, when it began,
 * and which transitions are currently allowed. A green ends when `green-end.ts` allows it, and starts
 * when `green-start.ts` does. Both measure from the actual lamp changes, not the planned ones.
 */

import type { Lamp, Lamps } from '../protocol/cabinet/lamp.ts';
import type { Timeline, Timelines } from '../protocol/cabinet/lamp-driver-lines.ts';
import type { Group, Intersection } from '../protocol/district/district.ts';
import { isShared } from '../protocol/district/queries.ts';
import { Flasher } from './flasher.ts';
import {
  type ConflictTable,
  createConflictTable,
  findFirstConflict,
  isGreen,
  isSteadyGreen,
} from './rules/conflict-table.ts';
import { scheduleGreenEnds } from './rules/green-cut.ts';
import {
  avoidYellowTraps,
  computeEarliestGreenEndMs,
  computeLeasedGreenEndMs,
} from './rules/green-end.ts';
import { computeEarliestStartMs, type StartContext } from './rules/green-start.ts';
import {
  addGreenEnd,
  clearanceEndMs,
  createRedState,
  type HeadState,
  withSwitchTime,
} from './rules/head-state.ts';
import type { GroupSchedule } from './rules/lamp-intervals.ts';
import { priorityOf } from './rules/lamp-priority.ts';
import {
  computeClearanceMs,
  computePlannedState,
  hasConflictingStart,
  MIN_RED_BEFORE_RESUME_MS,
} from './rules/protected-green.ts';
import {
  computeEffectiveStartMs,
  computeRemainingGreenMs,
  SINGLE_DRIVER_START_TOLERANCE_MS,
  START_TOLERANCE_MS,
  type StartTiming,
  type TargetState,
  TOLERANCE_MS,
} from './rules/timeline.ts';
import {
  amberMsOf,
  createTimingRules,
  durationsOf,
  type TimingRules,
} from './rules/timing-rules.ts';

/** Returns the lamp state that the accepted commands currently specify for a signal group. */
export type TargetLookup = (group: string) => TargetState;

interface Head {
  readonly group: Group;
  shown: HeadState;
  /**
   * The time until which a green is extended beyond its scheduled end, so that it reaches the
   * minimum green duration.
   */
  heldUntilMs?: number;
  /** The time until which a start that is due has to wait. */
  delayedUntilMs?: number;
  /**
   * When a green changes from protected to permissive, the driver interrupts it with amber and red.
   * This field holds the scheduled start time of that green, and is undefined when there is no
   * interruption.
   */
  interruptedGreenSinceMs?: number | undefined;
}

interface GreenEnding {
  readonly nowMs: number;
  /** The earliest time at which the green may turn amber. */
  readonly endMs: number;
  /** True if the driver has to end a green that is scheduled to continue. */
  readonly isInterrupted: boolean;
}

export class SignalHeads {
  readonly table: ConflictTable;
  readonly rules: TimingRules;
  readonly flasher: Flasher;
  readonly #heads: ReadonlyMap<string, Head>;
  /** Crossings come first, so that a walk and a turn that waits for it can start together. */
  readonly #startOrder: readonly Head[];
  readonly #isShared: boolean;
  #startToleranceMs: number;

  constructor(intersection: Intersection, nowMs: number) {
    this.#isShared = isShared(intersection);
    this.#startToleranceMs = this.#defaultStartToleranceMs;
    this.table = createConflictTable(intersection);
    this.rules = createTimingRules(intersection);
    this.#heads = new Map(
      intersection.groups.map((group) => [group.id, { group, shown: createRedState(nowMs) }]),
    );
    const leading = this.rules.leadingIntervals.map(({ crossing }) => crossing);
    const rank = ({ group }: Head) => (leading.includes(group.id) ? 0 : 1);
    this.#startOrder = [...this.#heads.values()].sort((a, b) => rank(a) - rank(b));
    this.flasher = new Flasher(intersection, this.#startOrder);
  }

  lamps(): Lamps {
    return Object.fromEntries([...this.#heads].map(([id, { shown }]) => [id, shown.lamp]));
  }

  /**
   * Returns the current time and the start tolerance: how late a green may start and still count as
   * on time.
   */
  startTiming(nowMs: number): StartTiming {
    return { nowMs, startToleranceMs: this.#startToleranceMs };
  }

  get #defaultStartToleranceMs(): number {
    return this.#isShared ? START_TOLERANCE_MS : SINGLE_DRIVER_START_TOLERANCE_MS;
  }

  /**
   * Returns the current and the scheduled lamp states of each signal group, as they would be if the
   * newly received schedules replaced the current ones.
   */
  buildSchedules(
    commanded: Timelines,
    accepted: ReadonlyMap<string, Timeline>,
    nowMs: number,
  ): GroupSchedule[] {
    return [...this.#heads].map(([id, { group, shown: actual, interruptedGreenSinceMs }]) => {
      const isCommanded = Object.hasOwn(commanded, id);
      const timeline = isCommanded ? commanded[id] : accepted.get(id);
      // Nodes schedule red during the exit from flash.
      if (this.flasher.isExiting)
        return { group, shown: createRedState(nowMs), timeline, isCommanded };
      const shown = computePlannedState(actual, interruptedGreenSinceMs, {
        accepted: accepted.get(id),
        nowMs,
      });
      return { group, shown, timeline, isCommanded };
    });
  }

  /**
   * Returns a description of the first pair of signal groups whose lamp states conflict, or
   * undefined if there is no conflict.
   */
  describeConflict(lamps: Lamps): string | undefined {
    const priorities = Object.entries(lamps).map(([group, lamp]) => {
      const shown = this.#heads.get(group)?.shown;
      return { group, lamp, priority: shown?.lamp === lamp ? shown.priority : priorityOf(lamp) };
    });
    return findFirstConflict(this.table, priorities)
      ?.map(({ group }) => `${group} ${lamps[group]}`)
      .join(' with ');
  }

  /** Returns lamp schedules that end every green as early as the rules allow. */
  endGreens(accepted: ReadonlyMap<string, Timeline>, nowMs: number): Map<string, Timeline> {
    return scheduleGreenEnds(this.rules, this.#heads, accepted, nowMs);
  }

  /**
   * Applies the transitions that are allowed now, at most one per signal group. Returns true if any
   * lamp changed.
   */
  applyTransitions(nowMs: number, getTarget: TargetLookup, greenFromMs: number): boolean {
    if (this.flasher.isExiting) return this.flasher.advanceExit(nowMs);
    const before = this.#startOrder.map((head) => ({ head, shown: head.shown }));
    const interrupted = this.#startOrder.filter((head) =>
      this.#mustInterrupt(head, getTarget, nowMs),
    );
    const ends = this.#computeGreenEnds(interrupted, getTarget, nowMs);
    for (const { head } of before) {
      const target = getTarget(head.group.id);
      const endMs = ends.get(head.group.id);
      if (endMs === undefined) this.#tryRed(head, target, nowMs);
      else this.#tryEnd(head, target, { nowMs, endMs, isInterrupted: interrupted.includes(head) });
    }
    const context = this.#createStartContext(getTarget, nowMs);
    for (const { head, shown } of before) {
      if (head.shown === shown && (nowMs >= greenFromMs || shown.lamp !== 'red')) {
        this.#tryStart(head, getTarget(head.group.id), nowMs, context);
      }
    }
    if (this.#startToleranceMs > this.#defaultStartToleranceMs)
      this.#resetToleranceIfOnTime(nowMs, getTarget);
    return before.some(({ head, shown }) => head.shown !== shown);
  }

  /**
   * Resets the tolerance for late green starts to its default value. This happens when a green has
   * started on time and no other green is waiting to start.
   */
  #resetToleranceIfOnTime(nowMs: number, getTarget: TargetLookup): void {
    const heads = [...this.#heads.values()];
    const isWaiting = ({ group, shown }: Head) =>
      !isGreen(shown.lamp) && isGreenOrRedAmber(getTarget(group.id).lamp);
    const isOnTime = ({ shown }: Head) =>
      shown.sinceMs === nowMs && isGreen(shown.lamp) && nowMs - shown.dueMs <= START_TOLERANCE_MS;
    if (heads.some(isOnTime) && !heads.some(isWaiting))
      this.#startToleranceMs = this.#defaultStartToleranceMs;
  }

  /**
   * Records when the hardware finished switching the lamps (`litMs`) for a change that was
   * requested at `nowMs`. Minimum green, amber and red clearance are measured from the completion
   * time.
   */
  recordSwitchTime(nowMs: number, litMs: number): void {
    for (const head of this.#heads.values()) head.shown = withSwitchTime(head.shown, nowMs, litMs);
  }

  /**
   * Returns the signal groups whose green is overdue and can no longer start, because the remaining
   * time is shorter than the minimum green.
   */
  findSkippedGreens(nowMs: number, getTarget: TargetLookup): string[] {
    return [...this.#heads.values()]
      .filter(({ group, shown }) => {
        const target = getTarget(group.id);
        return (
          shown.lamp === 'red' &&
          isGreenOrRedAmber(target.lamp) &&
          !this.#hasTimeForMinGreen(group, target, nowMs)
        );
      })
      .map(({ group }) => group.id);
  }

  /** Returns true if all signal groups are red and all clearances and intergreens have elapsed. */
  isSettled(nowMs: number): boolean {
    return [...this.#heads.values()].every(
      (head) => head.shown.lamp === 'red' && nowMs >= this.#computeSettledMs(head),
    );
  }

  #computeSettledMs(head: Head): number {
    const intergreenMs = this.rules.longestIntergreenMs(head.group.id);
    const { greenEnds } = head.shown;
    return Math.max(clearanceEndMs(head), ...greenEnds.map(({ atMs }) => atMs + intergreenMs));
  }

  /** Returns the next time at which an amber, a clearance, a held green or a delay ends. */
  nextDeadlineMs(nowMs: number): number | undefined {
    if (this.flasher.isExiting) return this.flasher.exitStepEndMs();
    const instants = [...this.#heads.values()].flatMap((head) => [
      head.shown.lamp === 'amber' ? amberEndMs(head) : this.#computeSettledMs(head),
      head.heldUntilMs ?? nowMs,
      head.delayedUntilMs ?? nowMs,
      head.interruptedGreenSinceMs === undefined ? nowMs : computeResumeMs(head),
    ]);
    instants.push(this.flasher.earliestEntryMs());
    const upcoming = instants.filter((instant) => instant > nowMs && Number.isFinite(instant));
    return upcoming.length > 0 ? Math.min(...upcoming) : undefined;
  }

  /** Returns when each lit green may turn amber: at infinity if it is not due to end. */
  #computeGreenEnds(
    interrupted: readonly Head[],
    getTarget: TargetLookup,
    nowMs: number,
  ): Map<string, number> {
    const computeEndMs = (head: Head): number => {
      const { lamp } = head.shown;
      const target = getTarget(head.group.id);
      const isInterrupted =
        interrupted.includes(head) || head.interruptedGreenSinceMs !== undefined;
      // A flashing green never returns to steady green.
      const isContinuing = lamp === 'flashingGreen' ? target.lamp === lamp : isGreen(target.lamp);
      if ((isContinuing && !isInterrupted) || mustFlashFirst(head)) return Number.POSITIVE_INFINITY;
      if (this.#isShared && !isInterrupted) return Math.max(nowMs, computeLeasedGreenEndMs(head));
      return Math.max(nowMs, computeEarliestGreenEndMs(head, isInterrupted ? undefined : target));
    };
    const lit = this.#startOrder.filter(({ shown }) => isGreen(shown.lamp));
    const ends = new Map(lit.map((head) => [head.group.id, computeEndMs(head)]));
    const { opposing, circular, unstatedOpposing } = this.rules;
    const overdue = unstatedOpposing.filter(({ oncoming }) => Number.isFinite(ends.get(oncoming)));
    return avoidYellowTraps([...opposing, ...circular, ...overdue], this.#heads, ends);
  }

  /** Advances a green to flashing green or amber, or from protected to permissive. */
  #tryEnd(head: Head, target: TargetState, { nowMs, endMs, isInterrupted }: GreenEnding): void {
    const { group, shown } = head;
    const isFlashingDue = mustFlashFirst(head) && (isInterrupted || !isSteadyGreen(target.lamp));
    head.heldUntilMs = endMs;
    if (isFlashingDue || nowMs >= endMs) {
      if (isInterrupted) this.#interruptGreen(head);
      const lamp = isFlashingDue ? 'flashingGreen' : 'amber';
      const dueMs = computeDueMs(shown, lamp, target, nowMs);
      const greenEnds = isFlashingDue
        ? shown.greenEnds
        : addGreenEnd(shown, { atMs: nowMs, dueMs });
      head.shown = { ...shown, lamp, sinceMs: nowMs, dueMs, greenEnds };
    } else if (shown.lamp === 'green' && target.lamp === 'greenPermissive' && !isInterrupted) {
      const dueMs = computeDueMs(shown, target.lamp, target, nowMs);
      head.shown = {
        ...shown,
        lamp: target.lamp,
        priority: 'yielding',
        sinceMs: nowMs,
        insideUntilMs: nowMs + computeClearanceMs(group),
        greenEnds: addGreenEnd(shown, { atMs: nowMs, dueMs }),
      };
    }
  }

  /** Ends an amber that has run its time, or a red-amber whose green can no longer start. */
  #tryRed(head: Head, target: TargetState, nowMs: number): void {
    const { shown } = head;
    if (shown.lamp === 'red' && !isGreenOrRedAmber(target.lamp)) {
      head.interruptedGreenSinceMs = undefined;
    } else if (shown.lamp === 'amber' && target.lamp !== 'amber' && nowMs >= amberEndMs(head)) {
      const dueMs = computeDueMs(shown, 'red', target, nowMs);
      head.shown = { ...createRedState(nowMs, shown), dueMs };
    } else if (shown.lamp === 'redAmber' && !this.#hasTimeForMinGreen(head.group, target, nowMs)) {
      head.shown = createRedState(nowMs, shown);
    }
  }

  /** Returns true if a protected green is to turn permissive too soon before a conflicting start. */
  #mustInterrupt({ group, shown }: Head, getTarget: TargetLookup, nowMs: number): boolean {
    if (shown.lamp !== 'green') return false;
    const target = getTarget(group.id);
    if (target.lamp !== 'greenPermissive') return false;
    const others = [...this.#heads].map(([id, other]) => {
      const clearanceMs = this.rules.intergreenMs(group.id, id) ?? computeClearanceMs(group);
      const clearMs = Math.min(nowMs, target.fromMs) + clearanceMs;
      return { group: id, priority: other.shown.priority, target: getTarget(id), clearMs };
    });
    return hasConflictingStart(this.table, { group: group.id, target }, others);
  }

  /**
   * Interrupts a green with amber and red, even though the node scheduled the green to continue.
   * Later greens may be delayed by the length of the interruption.
   */
  #interruptGreen(head: Head): void {
    head.interruptedGreenSinceMs = head.shown.greenSinceMs;
    const { flashingGreenMs } = durationsOf(head.group);
    const lateMs = flashingGreenMs + computeClearanceMs(head.group) + MIN_RED_BEFORE_RESUME_MS;
    if (!this.#isShared) this.#startToleranceMs = this.#defaultStartToleranceMs + lateMs;
  }

  #createStartContext(getTarget: TargetLookup, nowMs: number): StartContext {
    const heads = this.#heads;
    return {
      table: this.table,
      rules: this.rules,
      heads,
      isStartPending: (id) => {
        const head = heads.get(id);
        if (!head || isGreen(head.shown.lamp)) return false;
        const target = getTarget(id);
        return isSteadyGreen(target.lamp) && this.#hasTimeForMinGreen(head.group, target, nowMs);
      },
      isEndPending: (id) =>
        isGreen(heads.get(id)?.shown.lamp ?? 'red') && !isGreen(getTarget(id).lamp),
    };
  }

  #tryStart(head: Head, target: TargetState, nowMs: number, context: StartContext): void {
    const { shown } = head;
    const { lamp } = shown;
    if (!isStartLamp(target.lamp) || lamp === target.lamp) return;
    if (isGreen(lamp) && target.lamp === 'redAmber') return;
    if (lamp !== 'red' && lamp !== 'redAmber' && lamp !== 'greenPermissive') return;
    if (!isGreen(lamp) && !this.#hasTimeForMinGreen(head.group, target, nowMs)) return;
    if (head.interruptedGreenSinceMs !== undefined && nowMs < computeResumeMs(head)) return;
    head.delayedUntilMs = computeEarliestStartMs(head, target.lamp, context);
    if (nowMs < head.delayedUntilMs) return;
    const dueMs = computeEffectiveStartMs(target.fromMs, this.startTiming(nowMs));
    head.interruptedGreenSinceMs = undefined;
    head.shown = {
      lamp: target.lamp,
      priority: priorityOf(target.lamp),
      sinceMs: nowMs,
      dueMs,
      greenSinceMs: isGreen(lamp) ? shown.greenSinceMs : dueMs,
      greenLitMs: isGreen(target.lamp) && !isGreen(lamp) ? nowMs : shown.greenLitMs,
      previousPriority: 'none',
      isAfterAmber: false,
      insideUntilMs:
        shown.previousPriority === 'protected' ? clearanceEndMs(head) : shown.insideUntilMs,
      greenEnds: shown.greenEnds,
    };
  }

  #hasTimeForMinGreen(group: Group, target: TargetState, nowMs: number): boolean {
    const requiredMs = durationsOf(group).minGreenMs - TOLERANCE_MS;
    return (
      isStartLamp(target.lamp) &&
      computeRemainingGreenMs(target, this.startTiming(nowMs)) >= requiredMs
    );
  }
}

/**
 * Returns the scheduled time of a change to `lamp`, or the current time if the schedule does not
 * contain this change.
 */
const computeDueMs = (shown: HeadState, lamp: Lamp, target: TargetState, nowMs: number): number =>
  target.lamp === lamp ? Math.max(shown.dueMs, Math.min(nowMs, target.fromMs)) : nowMs;

const mustFlashFirst = ({ group, shown }: Head): boolean =>
  isSteadyGreen(shown.lamp) && group.flashingGreenS !== undefined;

const isStartLamp = (lamp: Lamp): boolean => lamp === 'redAmber' || isSteadyGreen(lamp);

/**
 * Returns the earliest time at which a green may resume after the driver has interrupted it with
 * amber and red.
 */
const computeResumeMs = (head: Head): number =>
  Math.max(clearanceEndMs(head), head.shown.sinceMs + MIN_RED_BEFORE_RESUME_MS);

const isGreenOrRedAmber = (lamp: Lamp): boolean => lamp === 'redAmber' || isGreen(lamp);

const amberEndMs = ({ group, shown }: Head): number =>
  shown.sinceMs + amberMsOf(group, shown.priority);
