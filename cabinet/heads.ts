/**
 * The signal heads of one intersection: the actual lamp state of each signal group, when it began,
 * and which transitions are currently allowed. A green ends without waiting for other groups. A new
 * green waits until the conflict table and all clearance intervals allow it, measured from the
 * actual lamp changes rather than the planned ones.
 */

import type { Lamp, Lamps } from '../protocol/cabinet/lamp.ts';
import type { Timeline, Timelines } from '../protocol/cabinet/lamp-driver-lines.ts';
import type { Group, Intersection } from '../protocol/district/district.ts';
import { isShared } from '../protocol/district/queries.ts';
import type { GroupSchedule } from './check-sequence.ts';
import {
  type Claim,
  type ConflictTable,
  claimOf,
  createConflictTable,
  durationsOf,
  findFirstConflict,
  type GroupClaim,
  type HeadState,
  isGreen,
} from './conflict-table.ts';
import {
  computeClearanceMs,
  computePlannedState,
  hasConflictingStart,
  MIN_RED_BEFORE_RESUME_MS,
} from './protected-green.ts';
import {
  computeEffectiveStartMs,
  computeRemainingGreenMs,
  SINGLE_DRIVER_START_TOLERANCE_MS,
  START_TOLERANCE_MS,
  type StartTiming,
  type TargetState,
  TOLERANCE_MS,
} from './timeline.ts';

/**
 * The mode that an operator can select with an override instead of normal signal operation:
 * flashing or dark.
 */
export type OverrideDisplay = 'amber' | 'dark' | 'red';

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
  /**
   * When a green changes from protected to permissive, the driver interrupts it with amber and red.
   * This field holds the scheduled start time of that green, and is undefined when there is no
   * interruption.
   */
  interruptedGreenSinceMs?: number | undefined;
}

const createRedState = (nowMs: number, before?: HeadState): HeadState => ({
  lamp: 'red',
  claim: 'none',
  sinceMs: nowMs,
  dueMs: nowMs,
  greenSinceMs: nowMs,
  greenLitMs: nowMs,
  previousClaim: before?.claim ?? 'none',
});

export class SignalHeads {
  readonly table: ConflictTable;
  readonly #heads: ReadonlyMap<string, Head>;
  /**
   * The flash pattern for fail-safe mode. The configured pattern is used, unless it contains a
   * conflict or several nodes control the intersection. In those cases all signal groups flash red.
   */
  readonly #failSafeLamps: Lamps;
  readonly #overrideLamps: Record<OverrideDisplay, Lamps>;
  readonly #isShared: boolean;
  #startToleranceMs: number;

  constructor(intersection: Intersection, nowMs: number) {
    this.#isShared = isShared(intersection);
    this.#startToleranceMs = this.#defaultStartToleranceMs;
    this.table = createConflictTable(intersection);
    this.#heads = new Map(
      intersection.groups.map((group) => [group.id, { group, shown: createRedState(nowMs) }]),
    );
    this.#failSafeLamps = buildFailSafeFlash(intersection, this.table);
    const all = (lamp: Lamp) => Object.fromEntries(intersection.groups.map(({ id }) => [id, lamp]));
    this.#overrideLamps = {
      amber: buildOverrideFlash(intersection),
      dark: all('dark'),
      red: all('flashingRed'),
    };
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
    const claims = Object.entries(lamps).map(([group, lamp]) => {
      const shown = this.#heads.get(group)?.shown;
      return { group, claim: shown?.lamp === lamp ? shown.claim : claimOf(lamp) };
    });
    return findFirstConflict(this.table, claims)
      ?.map(({ group }) => `${group} ${lamps[group]}`)
      .join(' with ');
  }

  /** Returns lamp schedules that end every green as soon as its minimum green has elapsed. */
  endGreens(): Map<string, Timeline> {
    const lit = [...this.#heads.values()].filter(({ shown }) => isGreen(shown.lamp));
    return new Map(
      lit.map(({ group, shown }) => {
        const untilMs = shown.greenSinceMs + durationsOf(group).minGreenMs;
        return [group.id, [{ lamp: shown.lamp, untilMs }]];
      }),
    );
  }

  /**
   * Applies the transitions that are allowed now, at most one per signal group. Returns true if any
   * lamp changed.
   */
  applyTransitions(nowMs: number, getTarget: TargetLookup, greenFromMs: number): boolean {
    const before = [...this.#heads.values()].map((head) => ({ head, shown: head.shown }));
    for (const { head } of before) this.#tryEnd(head, getTarget, nowMs);
    for (const { head, shown } of before) {
      if (head.shown === shown && nowMs >= greenFromMs) {
        this.#tryStart(head, getTarget(head.group.id), nowMs);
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
    for (const head of this.#heads.values()) {
      const { sinceMs, greenLitMs } = head.shown;
      if (sinceMs !== nowMs) continue;
      const greenMs = greenLitMs === nowMs ? litMs : greenLitMs;
      head.shown = { ...head.shown, sinceMs: litMs, greenLitMs: greenMs };
    }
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

  /** Returns true if all signal groups are red and all red clearance intervals have elapsed. */
  isSettled(nowMs: number): boolean {
    return [...this.#heads.values()].every(
      (head) => head.shown.lamp === 'red' && nowMs >= clearanceEndMs(head),
    );
  }

  /**
   * Returns the next time at which a red clearance, an amber or a green that was extended to its
   * minimum duration ends.
   */
  nextDeadlineMs(nowMs: number): number | undefined {
    const instants = [...this.#heads.values()].flatMap((head) => [
      head.shown.lamp === 'amber' ? amberEndMs(head) : clearanceEndMs(head),
      head.heldUntilMs ?? nowMs,
      head.shown.insideUntilMs ?? nowMs,
      head.interruptedGreenSinceMs === undefined ? nowMs : computeResumeMs(head),
    ]);
    const upcoming = instants.filter((instant) => instant > nowMs);
    return upcoming.length > 0 ? Math.min(...upcoming) : undefined;
  }

  /**
   * Switches all signal groups to flashing. The `pattern` argument selects either the configured
   * flash pattern or all-red flash, which is used after a lamp fault.
   */
  flash(nowMs: number, pattern: 'described' | 'red'): void {
    for (const head of this.#heads.values()) {
      const configured = this.#failSafeLamps[head.group.id] ?? 'flashingRed';
      const lamp = pattern === 'red' ? 'flashingRed' : configured;
      head.shown = { ...createRedState(nowMs), lamp, claim: claimOf(lamp) };
    }
  }

  /** Switches all signal groups to flashing or dark, as selected by an operator override. */
  applyOverride(nowMs: number, display: OverrideDisplay): void {
    for (const head of this.#heads.values()) {
      const lamp = this.#overrideLamps[display][head.group.id] ?? 'flashingRed';
      const claim = lamp === 'flashingRed' ? 'none' : 'cautious';
      head.shown = { ...createRedState(nowMs), lamp, claim };
    }
  }

  /** Switches all signal groups from flashing to steady red. */
  stopFlashing(nowMs: number): void {
    for (const head of this.#heads.values()) head.shown = createRedState(nowMs, head.shown);
  }

  #tryEnd(head: Head, getTarget: TargetLookup, nowMs: number): void {
    const { lamp, dueMs } = head.shown;
    const target = getTarget(head.group.id);
    const due = Math.max(dueMs, Math.min(nowMs, target.fromMs));
    if (lamp === 'red' && !isGreenOrRedAmber(target.lamp)) head.interruptedGreenSinceMs = undefined;
    const isTurningPermissive = lamp === 'green' && target.lamp === 'greenPermissive';
    const isInterrupted = isTurningPermissive && this.#hasConflictingStart(head, getTarget);
    if (isGreen(lamp) && (isInterrupted || !isGreen(target.lamp))) {
      const isOnTime = this.#isShared && !isInterrupted;
      head.heldUntilMs = isOnTime
        ? nowMs
        : computeEarliestGreenEndMs(head, isInterrupted ? undefined : target);
      if (nowMs < head.heldUntilMs) return;
      if (isInterrupted) this.#interruptGreen(head);
      const amber = claimOf('amber', claimAt(head.shown, nowMs));
      // If the lamp sequence does not contain this amber, use the current time in place of a
      // scheduled start time.
      const amberDueMs = target.lamp === 'amber' ? due : nowMs;
      head.shown = {
        ...head.shown,
        lamp: 'amber',
        claim: amber,
        sinceMs: nowMs,
        dueMs: amberDueMs,
      };
    } else if (isTurningPermissive) {
      const insideUntilMs = nowMs + computeClearanceMs(head.group);
      const permissive = { lamp: target.lamp, claim: 'yielding', insideUntilMs } as const;
      head.shown = { ...head.shown, ...permissive, sinceMs: nowMs };
    } else if (lamp === 'amber' && target.lamp !== 'amber' && nowMs >= amberEndMs(head)) {
      head.shown = {
        ...createRedState(nowMs, head.shown),
        dueMs: target.lamp === 'red' ? due : nowMs,
      };
    } else if (lamp === 'redAmber' && !this.#hasTimeForMinGreen(head.group, target, nowMs)) {
      head.shown = createRedState(nowMs, head.shown);
    }
  }

  #hasConflictingStart({ group }: Head, getTarget: TargetLookup): boolean {
    const others = [...this.#heads].map(([id, { shown }]) => {
      return { group: id, claim: shown.claim, target: getTarget(id) };
    });
    return hasConflictingStart(
      this.table,
      { group: group.id, target: getTarget(group.id) },
      others,
    );
  }

  /**
   * Interrupts a green with amber and red, even though the node scheduled the green to continue.
   * Later greens may be delayed by the length of the interruption.
   */
  #interruptGreen(head: Head): void {
    head.interruptedGreenSinceMs = head.shown.greenSinceMs;
    const lateMs = computeClearanceMs(head.group) + MIN_RED_BEFORE_RESUME_MS;
    if (!this.#isShared) this.#startToleranceMs = this.#defaultStartToleranceMs + lateMs;
  }

  #tryStart(head: Head, target: TargetState, nowMs: number): void {
    const { lamp, greenSinceMs, greenLitMs } = head.shown;
    if (!isGreenOrRedAmber(target.lamp) || lamp === target.lamp) return;
    if (lamp !== 'red' && lamp !== 'redAmber' && lamp !== 'greenPermissive') return;
    if (!isGreen(lamp) && !this.#hasTimeForMinGreen(head.group, target, nowMs)) return;
    if (head.interruptedGreenSinceMs !== undefined && nowMs < computeResumeMs(head)) return;
    const claim = claimOf(target.lamp);
    if (!this.#isClear({ group: head.group.id, claim }, nowMs)) return;
    const dueMs = computeEffectiveStartMs(target.fromMs, this.startTiming(nowMs));
    head.interruptedGreenSinceMs = undefined;
    head.shown = {
      lamp: target.lamp,
      claim,
      sinceMs: nowMs,
      dueMs,
      greenSinceMs: isGreen(lamp) ? greenSinceMs : dueMs,
      greenLitMs: isGreen(lamp) ? greenLitMs : nowMs,
      previousClaim: 'none',
    };
  }

  #hasTimeForMinGreen(group: Group, target: TargetState, nowMs: number): boolean {
    const requiredMs = durationsOf(group).minGreenMs - TOLERANCE_MS;
    return (
      isGreenOrRedAmber(target.lamp) &&
      computeRemainingGreenMs(target, this.startTiming(nowMs)) >= requiredMs
    );
  }

  #isClear(candidate: GroupClaim, nowMs: number): boolean {
    return [...this.#heads.values()].every((other) => {
      const group = other.group.id;
      const { previousClaim } = other.shown;
      const claim = claimAt(other.shown, nowMs);
      if (this.table.hasConflict(candidate, { group, claim })) return false;
      return (
        nowMs >= clearanceEndMs(other) ||
        !this.table.hasConflict(candidate, { group, claim: previousClaim })
      );
    });
  }
}

/**
 * Returns the priority (stop, yield or protected) that conflict checks use for a signal group. The
 * signal group counts as protected while vehicles that entered on a protected green may still be in
 * the junction.
 */
const claimAt = ({ claim, insideUntilMs = 0 }: HeadState, nowMs: number): Claim =>
  claim === 'yielding' && nowMs < insideUntilMs ? 'protected' : claim;

/**
 * Returns the earliest time at which a green may resume after the driver has interrupted it with
 * amber and red.
 */
const computeResumeMs = (head: Head): number =>
  Math.max(clearanceEndMs(head), head.shown.sinceMs + MIN_RED_BEFORE_RESUME_MS);

const isGreenOrRedAmber = (lamp: Lamp): boolean => lamp === 'redAmber' || isGreen(lamp);

/**
 * Returns the earliest time at which a green may end. The minimum green is measured from when the
 * lamp was actually lit, which may be slightly later than scheduled. At a shared intersection the
 * green ends on schedule instead, because the right-of-way lease that allows it expires then.
 */
const computeEarliestGreenEndMs = (
  { group, shown }: Head,
  target: TargetState | undefined,
): number => {
  const { greenLitMs, greenSinceMs } = shown;
  const minGreenEndMs = greenLitMs + durationsOf(group).minGreenMs;
  // If a host suspension forces a green to end early, the minimum green time is not enforced.
  return Math.min(minGreenEndMs, (target?.fromMs ?? minGreenEndMs) + greenLitMs - greenSinceMs);
};

const amberEndMs = ({ group, shown }: Head): number => shown.sinceMs + durationsOf(group).amberMs;

/** Returns the time at which the red clearance of a red signal group ends. */
const clearanceEndMs = ({ group, shown }: Head): number =>
  shown.sinceMs + (shown.previousClaim === 'none' ? 0 : durationsOf(group).redClearanceMs);

const FLASHES = { red: 'flashingRed', amber: 'flashingAmber', dark: 'dark' } as const;

const buildFailSafeFlash = ({ groups, nodes }: Intersection, table: ConflictTable): Lamps => {
  const configured = groups.map(({ id, flash = 'red' }) => [id, FLASHES[flash]] as const);
  const claims = configured.map(([group, lamp]) => ({ group, claim: claimOf(lamp) }));
  const hasSingleNode = new Set(Object.values(nodes ?? {})).size <= 1;
  const isSafe = hasSingleNode && !findFirstConflict(table, claims);
  return Object.fromEntries(isSafe ? configured : groups.map(({ id }) => [id, 'flashingRed']));
};

/**
 * Returns the lamp states to show when an operator override selects flashing amber. By default, all
 * vehicle signals flash amber and pedestrian signals are dark. A configured flash pattern takes
 * precedence, because some countries forbid flashing amber on conflicting approaches.
 */
const buildOverrideFlash = ({ groups }: Intersection): Lamps => {
  const isConfigured = groups.some(({ flash }) => flash !== undefined);
  return Object.fromEntries(
    groups.map(({ id, kind, flash = 'red' }) => {
      const fallback = kind === 'pedestrian' ? 'dark' : 'flashingAmber';
      return [id, isConfigured ? FLASHES[flash] : fallback];
    }),
  );
};
