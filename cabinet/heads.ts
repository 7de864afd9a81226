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
import type { Course } from './check-sequence.ts';
import {
  type Claim,
  type Claimant,
  claimOf,
  createTable,
  durationsOf,
  firstClash,
  isGreen,
  type Shown,
  type Table,
} from './conflict-table.ts';
import { asPlanned, BACK_RED_MS, leavingMs, meetsStart } from './protected-green.ts';
import {
  countedFrom,
  greenLeftMs,
  type Present,
  START_LATE_ALONE_MS_MAX,
  START_LATE_MS_MAX,
  TOLERANCE_MS,
  type Wanted,
} from './timeline.ts';

/** The display that an operator override can select instead of normal signalling. */
export type Ordered = 'amber' | 'dark' | 'red';

/** Returns the state that the accepted sequences specify for a signal group. */
export type Want = (group: string) => Wanted;

interface Head {
  readonly group: Group;
  shown: Shown;
  /**
   * The time until which a green is held past its scheduled end; see `computeEarliestGreenEndMs`.
   */
  heldUntilMs?: number;
  /**
   * The scheduled start of a green that was interrupted because it lost its protection. Undefined
   * if no green is interrupted.
   */
  cutGreenMs?: number | undefined;
}

const red = (nowMs: number, before?: Shown): Shown => ({
  lamp: 'red',
  claim: 'none',
  sinceMs: nowMs,
  dueMs: nowMs,
  greenSinceMs: nowMs,
  greenLitMs: nowMs,
  ended: before?.claim ?? 'none',
});

export class Heads {
  readonly table: Table;
  readonly #heads: ReadonlyMap<string, Head>;
  /**
   * The fail-safe flash pattern: as configured, or all red if the configured pattern has a conflict
   * or several nodes command the signal groups.
   */
  readonly #flash: Lamps;
  readonly #ordered: Record<Ordered, Lamps>;
  readonly #isShared: boolean;
  #lateMsMax: number;

  constructor(intersection: Intersection, nowMs: number) {
    this.#isShared = isShared(intersection);
    this.#lateMsMax = this.#usualLateMsMax;
    this.table = createTable(intersection);
    this.#heads = new Map(
      intersection.groups.map((group) => [group.id, { group, shown: red(nowMs) }]),
    );
    this.#flash = flashOf(intersection, this.table);
    const all = (lamp: Lamp) => Object.fromEntries(intersection.groups.map(({ id }) => [id, lamp]));
    this.#ordered = {
      amber: orderedFlashOf(intersection),
      dark: all('dark'),
      red: all('flashingRed'),
    };
  }

  lamps(): Lamps {
    return Object.fromEntries([...this.#heads].map(([id, { shown }]) => [id, shown.lamp]));
  }

  /** Returns the current time together with the current tolerance for late green starts. */
  present(nowMs: number): Present {
    return { nowMs, lateMsMax: this.#lateMsMax };
  }

  get #usualLateMsMax(): number {
    return this.#isShared ? START_LATE_MS_MAX : START_LATE_ALONE_MS_MAX;
  }

  /**
   * Returns the current state and future timeline of each signal group, assuming that `commanded`
   * replaces the `accepted` timelines.
   */
  courses(commanded: Timelines, accepted: ReadonlyMap<string, Timeline>, nowMs: number): Course[] {
    return [...this.#heads].map(([id, { group, shown: real, cutGreenMs }]) => {
      const isCommanded = Object.hasOwn(commanded, id);
      const timeline = isCommanded ? commanded[id] : accepted.get(id);
      const shown = asPlanned(real, cutGreenMs, { accepted: accepted.get(id), nowMs });
      return { group, shown, timeline, isCommanded };
    });
  }

  /** Describes the first conflicting pair in `lamps`, or returns undefined if there is none. */
  clash(lamps: Lamps): string | undefined {
    const claimants = Object.entries(lamps).map(([group, lamp]) => {
      const shown = this.#heads.get(group)?.shown;
      return { group, claim: shown?.lamp === lamp ? shown.claim : claimOf(lamp) };
    });
    return firstClash(this.table, claimants)
      ?.map(({ group }) => `${group} ${lamps[group]}`)
      .join(' with ');
  }

  /** Returns timelines that end every green as soon as its minimum green has elapsed. */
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
  pass(nowMs: number, want: Want, greenFromMs: number): boolean {
    const before = [...this.#heads.values()].map((head) => ({ head, shown: head.shown }));
    for (const { head } of before) this.#end(head, want, nowMs);
    for (const { head, shown } of before) {
      if (head.shown === shown && nowMs >= greenFromMs) {
        this.#begin(head, want(head.group.id), nowMs);
      }
    }
    if (this.#lateMsMax > this.#usualLateMsMax) this.#catchUp(nowMs, want);
    return before.some(({ head, shown }) => head.shown !== shown);
  }

  /**
   * Restores the default tolerance for late starts once a green has started on time and no other
   * green is waiting.
   */
  #catchUp(nowMs: number, want: Want): void {
    const heads = [...this.#heads.values()];
    const isWaiting = ({ group, shown }: Head) =>
      !isGreen(shown.lamp) && isBeginning(want(group.id).lamp);
    const isOnTime = ({ shown }: Head) =>
      shown.sinceMs === nowMs && isGreen(shown.lamp) && nowMs - shown.dueMs <= START_LATE_MS_MAX;
    if (heads.some(isOnTime) && !heads.some(isWaiting)) this.#lateMsMax = this.#usualLateMsMax;
  }

  /**
   * Records that the lamps changed at `nowMs` were physically switched by `litMs`. Safety intervals
   * are measured from `litMs`, not from the time at which the change was decided.
   */
  lit(nowMs: number, litMs: number): void {
    for (const head of this.#heads.values()) {
      const { sinceMs, greenLitMs } = head.shown;
      if (sinceMs !== nowMs) continue;
      const greenMs = greenLitMs === nowMs ? litMs : greenLitMs;
      head.shown = { ...head.shown, sinceMs: litMs, greenLitMs: greenMs };
    }
  }

  /**
   * Returns the red signal groups whose scheduled green has too little time left for the minimum
   * green.
   */
  missed(nowMs: number, want: Want): string[] {
    return [...this.#heads.values()]
      .filter(({ group, shown }) => {
        const wanted = want(group.id);
        return (
          shown.lamp === 'red' && isBeginning(wanted.lamp) && !this.#isEnough(group, wanted, nowMs)
        );
      })
      .map(({ group }) => group.id);
  }

  /** Returns true if all signal groups are red and all red clearance intervals have elapsed. */
  isSettled(nowMs: number): boolean {
    return [...this.#heads.values()].every(
      (head) => head.shown.lamp === 'red' && nowMs >= clearMs(head),
    );
  }

  /** Returns the next time at which a clearance interval, an amber or a held green ends. */
  nextMs(nowMs: number): number | undefined {
    const instants = [...this.#heads.values()].flatMap((head) => [
      head.shown.lamp === 'amber' ? amberEndMs(head) : clearMs(head),
      head.heldUntilMs ?? nowMs,
      head.shown.insideUntilMs ?? nowMs,
      head.cutGreenMs === undefined ? nowMs : backMs(head),
    ]);
    const coming = instants.filter((instant) => instant > nowMs);
    return coming.length > 0 ? Math.min(...coming) : undefined;
  }

  /**
   * Switches all signal groups to flashing: the configured pattern (`described`), or all red if the
   * lamps are unreliable.
   */
  flash(nowMs: number, how: 'described' | 'red'): void {
    for (const head of this.#heads.values()) {
      const described = this.#flash[head.group.id] ?? 'flashingRed';
      const lamp = how === 'red' ? 'flashingRed' : described;
      head.shown = { ...red(nowMs), lamp, claim: claimOf(lamp) };
    }
  }

  /** Switches all signal groups to the display that an operator override selects. */
  obey(nowMs: number, ordered: Ordered): void {
    for (const head of this.#heads.values()) {
      const lamp = this.#ordered[ordered][head.group.id] ?? 'flashingRed';
      const claim = lamp === 'flashingRed' ? 'none' : 'cautious';
      head.shown = { ...red(nowMs), lamp, claim };
    }
  }

  /** Switches all signal groups from flashing to steady red. */
  unflash(nowMs: number): void {
    for (const head of this.#heads.values()) head.shown = red(nowMs, head.shown);
  }

  #end(head: Head, want: Want, nowMs: number): void {
    const { lamp, dueMs } = head.shown;
    const wanted = want(head.group.id);
    const due = Math.max(dueMs, Math.min(nowMs, wanted.fromMs));
    if (lamp === 'red' && !isBeginning(wanted.lamp)) head.cutGreenMs = undefined;
    const isTurning = lamp === 'green' && wanted.lamp === 'greenPermissive';
    const isCut = isTurning && this.#meetsStart(head, want);
    if (isGreen(lamp) && (isCut || !isGreen(wanted.lamp))) {
      const isOnTime = this.#isShared && !isCut;
      head.heldUntilMs = isOnTime ? nowMs : leastEndMs(head, isCut ? undefined : wanted);
      if (nowMs < head.heldUntilMs) return;
      if (isCut) this.#cut(head);
      const amber = claimOf('amber', claimAt(head.shown, nowMs));
      // An unscheduled amber uses the current time as its scheduled start.
      const amberDueMs = wanted.lamp === 'amber' ? due : nowMs;
      head.shown = {
        ...head.shown,
        lamp: 'amber',
        claim: amber,
        sinceMs: nowMs,
        dueMs: amberDueMs,
      };
    } else if (isTurning) {
      const insideUntilMs = nowMs + leavingMs(head.group);
      const turned = { lamp: wanted.lamp, claim: 'yielding', insideUntilMs } as const;
      head.shown = { ...head.shown, ...turned, sinceMs: nowMs };
    } else if (lamp === 'amber' && wanted.lamp !== 'amber' && nowMs >= amberEndMs(head)) {
      head.shown = { ...red(nowMs, head.shown), dueMs: wanted.lamp === 'red' ? due : nowMs };
    } else if (lamp === 'redAmber' && !this.#isEnough(head.group, wanted, nowMs)) {
      head.shown = red(nowMs, head.shown);
    }
  }

  #meetsStart({ group }: Head, want: Want): boolean {
    const others = [...this.#heads].map(([id, { shown }]) => {
      return { group: id, claim: shown.claim, wanted: want(id) };
    });
    return meetsStart(this.table, { group: group.id, wanted: want(group.id) }, others);
  }

  /**
   * Interrupts a green that the sequence would continue. Subsequent greens may start late by the
   * length of the interruption.
   */
  #cut(head: Head): void {
    head.cutGreenMs = head.shown.greenSinceMs;
    const lateMs = leavingMs(head.group) + BACK_RED_MS;
    if (!this.#isShared) this.#lateMsMax = this.#usualLateMsMax + lateMs;
  }

  #begin(head: Head, wanted: Wanted, nowMs: number): void {
    const { lamp, greenSinceMs, greenLitMs } = head.shown;
    if (!isBeginning(wanted.lamp) || lamp === wanted.lamp) return;
    if (lamp !== 'red' && lamp !== 'redAmber' && lamp !== 'greenPermissive') return;
    if (!isGreen(lamp) && !this.#isEnough(head.group, wanted, nowMs)) return;
    if (head.cutGreenMs !== undefined && nowMs < backMs(head)) return;
    const claim = claimOf(wanted.lamp);
    if (!this.#isClear({ group: head.group.id, claim }, nowMs)) return;
    const dueMs = countedFrom(wanted.fromMs, this.present(nowMs));
    head.cutGreenMs = undefined;
    head.shown = {
      lamp: wanted.lamp,
      claim,
      sinceMs: nowMs,
      dueMs,
      greenSinceMs: isGreen(lamp) ? greenSinceMs : dueMs,
      greenLitMs: isGreen(lamp) ? greenLitMs : nowMs,
      ended: 'none',
    };
  }

  #isEnough(group: Group, wanted: Wanted, nowMs: number): boolean {
    const leastMs = durationsOf(group).minGreenMs - TOLERANCE_MS;
    return isBeginning(wanted.lamp) && greenLeftMs(wanted, this.present(nowMs)) >= leastMs;
  }

  #isClear(me: Claimant, nowMs: number): boolean {
    return [...this.#heads.values()].every((other) => {
      const group = other.group.id;
      const { ended } = other.shown;
      const claim = claimAt(other.shown, nowMs);
      if (this.table.clash(me, { group, claim })) return false;
      return nowMs >= clearMs(other) || !this.table.clash(me, { group, claim: ended });
    });
  }
}

/**
 * Returns the effective claim of a signal group, which stays protected while vehicles from its
 * protected green may still be in the junction.
 */
const claimAt = ({ claim, insideUntilMs = 0 }: Shown, nowMs: number): Claim =>
  claim === 'yielding' && nowMs < insideUntilMs ? 'protected' : claim;

/** Returns the earliest time at which an interrupted green may resume. */
const backMs = (head: Head): number => Math.max(clearMs(head), head.shown.sinceMs + BACK_RED_MS);

const isBeginning = (lamp: Lamp): boolean => lamp === 'redAmber' || isGreen(lamp);

/**
 * Returns the earliest time at which a green may end: the minimum green after it was actually lit,
 * which may be slightly later than scheduled. At a shared intersection a green ends on schedule
 * instead, because its right of way expires then.
 */
const leastEndMs = ({ group, shown }: Head, wanted: Wanted | undefined): number => {
  const { greenLitMs, greenSinceMs } = shown;
  const leastMs = greenLitMs + durationsOf(group).minGreenMs;
  // A green that is cut short after a suspension is not held for its full minimum duration.
  return Math.min(leastMs, (wanted?.fromMs ?? leastMs) + greenLitMs - greenSinceMs);
};

const amberEndMs = ({ group, shown }: Head): number => shown.sinceMs + durationsOf(group).amberMs;

/** Returns the time at which the red clearance of a red signal group ends. */
const clearMs = ({ group, shown }: Head): number =>
  shown.sinceMs + (shown.ended === 'none' ? 0 : durationsOf(group).redClearanceMs);

const FLASHES = { red: 'flashingRed', amber: 'flashingAmber', dark: 'dark' } as const;

const flashOf = ({ groups, nodes }: Intersection, table: Table): Lamps => {
  const described = groups.map(({ id, flash = 'red' }) => [id, FLASHES[flash]] as const);
  const claimants = described.map(([group, lamp]) => ({ group, claim: claimOf(lamp) }));
  const isOneNodes = new Set(Object.values(nodes ?? {})).size <= 1;
  const isSafe = isOneNodes && !firstClash(table, claimants);
  return Object.fromEntries(isSafe ? described : groups.map(({ id }) => [id, 'flashingRed']));
};

/**
 * Returns the lamp states for an operator override to flashing amber. Uses the configured flash
 * pattern if there is one, for countries that forbid flashing amber on conflicting approaches.
 * Otherwise all vehicle signals flash amber and pedestrian signals are dark.
 */
const orderedFlashOf = ({ groups }: Intersection): Lamps => {
  const isDescribed = groups.some(({ flash }) => flash !== undefined);
  return Object.fromEntries(
    groups.map(({ id, kind, flash = 'red' }) => {
      const usual = kind === 'pedestrian' ? 'dark' : 'flashingAmber';
      return [id, isDescribed ? FLASHES[flash] : usual];
    }),
  );
};
