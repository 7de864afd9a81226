/**
 * The recent and scheduled greens of each signal group, which are the input and the output of
 * `transition.ts`. Amber, red-amber and flashing green follow from these times (`timelines.ts`).
 * All times are in milliseconds on one clock.
 */

import type { Intersection, Stage } from '../../../protocol/district/district.ts';
import type { Termination } from '../../../protocol/district/status/green-reasons.ts';
import { listOncomingGroups, timingTableOf } from './timing-table.ts';

export type GreenLamp = 'green' | 'greenPermissive';

/** Why a green ends: the event that a controller logs for it, and the rule that decided. */
export type GreenEnd = Readonly<Required<Pick<Termination, 'reason' | 'rule'>>>;

/** One protected or permissive green. Two greens that touch are displayed as one green. */
export interface GreenTime {
  readonly lamp: GreenLamp;
  readonly fromMs: number;
  /** End of the green (for pedestrians, of walk), or null while no end is scheduled. */
  readonly untilMs: number | null;
  /** The time from which the minimum green counts. */
  readonly sinceMs: number;
  /** Duration of the following amber, if it is longer than the signal group's amber. */
  readonly amberMs?: number;
  /** The rule that began the green, and the reason for its scheduled end (`green-reasons.ts`). */
  readonly startRule?: string;
  readonly end?: GreenEnd;
}

/** The greens of every signal group in time order. The last green of a group is always kept. */
export type GreenTimes = Readonly<Record<string, readonly GreenTime[]>>;

export const lampIn = (stage: Stage, group: string): GreenLamp | undefined =>
  stage.green.includes(group)
    ? 'green'
    : stage.permissive?.includes(group)
      ? 'greenPermissive'
      : undefined;

/** Returns the times of an intersection at which `stage`, if any, has been green since `fromMs`. */
export const createGreenTimes = ({ groups }: Intersection, stage?: Stage, fromMs = 0): GreenTimes =>
  Object.fromEntries(
    groups.map(({ id }) => {
      const lamp = stage && lampIn(stage, id);
      return [id, lamp ? [{ lamp, fromMs, untilMs: null, sinceMs: fromMs }] : []];
    }),
  );

export const lastGreenOf = (times: GreenTimes, group: string): GreenTime | undefined =>
  times[group]?.at(-1);

/** Returns the green of a signal group if no end is scheduled for it. */
export const openGreenOf = (times: GreenTimes, group: string): GreenTime | undefined => {
  const last = lastGreenOf(times, group);
  return last?.untilMs === null ? last : undefined;
};

/** True if a signal group is green at `atMs`, or is scheduled to turn green later. */
export const hasGreenAfter = (times: GreenTimes, group: string, atMs: number): boolean => {
  const last = lastGreenOf(times, group);
  return last !== undefined && (last.untilMs === null || last.untilMs > atMs);
};

/** Returns the greens with a change to the last one. An end that moves loses its reason. */
export const withLast = (greens: readonly GreenTime[], change: Partial<GreenTime>): GreenTime[] =>
  greens.map((green, k) => {
    if (k < greens.length - 1) return green;
    const { untilMs = green.untilMs } = change;
    if (!green.end || untilMs === green.untilMs) return { ...green, ...change };
    const { end: _, ...unexplained } = green;
    return { ...unexplained, ...change };
  });

/** Returns the changed times, or the same object if `change` keeps the greens of every group. */
export const mapGreenTimes = (
  times: GreenTimes,
  change: (greens: readonly GreenTime[], group: string) => readonly GreenTime[],
): GreenTimes => {
  let changed: Record<string, readonly GreenTime[]> | undefined;
  for (const [id, greens] of Object.entries(times)) {
    const mapped = change(greens, id);
    if (mapped === greens) continue;
    changed ??= { ...times };
    changed[id] = mapped;
  }
  return changed ?? times;
};

/** Removes the greens that can no longer delay anything after `atMs`. */
export const pruneGreenTimes = (
  intersection: Intersection,
  times: GreenTimes,
  atMs: number,
): GreenTimes => {
  const { groups } = timingTableOf(intersection);
  return mapGreenTimes(times, (greens, id) => {
    const oldestMs = atMs - (groups.get(id)?.longestMs ?? 0);
    // The last green that has ended stays, because waiting times are measured from its end.
    return greens.filter(({ untilMs }, k) => k >= greens.length - 2 || (untilMs ?? 0) >= oldestMs);
  });
};

/** Returns the time of the first lamp change that leads to a green: the start of its red-amber. */
const noticeMs = (greens: readonly GreenTime[], k: number, redAmberMs: number): number => {
  const { fromMs } = greens[k] as GreenTime;
  return greens[k - 1]?.untilMs === fromMs ? fromMs : fromMs - redAmberMs;
};

/**
 * Cancels every start and end of green that road users cannot have seen by `atMs`. A turn that has
 * begun to flash keeps the end of its oncoming green too, because otherwise it would be trapped.
 * A through signal that has begun to end keeps the end of the permissive turn beside it.
 */
export const cancelChangesAfter = (
  intersection: Intersection,
  times: GreenTimes,
  atMs: number,
): GreenTimes => {
  const table = timingTableOf(intersection);
  const { groups, adjacent } = table;
  const started = mapGreenTimes(times, (greens, id) =>
    greens.filter((_, k) => noticeMs(greens, k, groups.get(id)?.redAmberMs ?? 0) < atMs),
  );
  const endOf = (id: string) => lastGreenOf(started, id)?.untilMs ?? Number.POSITIVE_INFINITY;
  const isSwitch = (id: string) => times[id]?.some(({ fromMs }) => fromMs === endOf(id));
  const kept = new Set(
    [...groups.values()]
      .filter(({ id, flashingMs }) => endOf(id) - (isSwitch(id) ? 0 : flashingMs) < atMs)
      .map(({ id }) => id),
  );
  // Iterating a set also visits the members that the loop adds.
  for (const id of kept) {
    for (const oncoming of listOncomingGroups(table, id, lastGreenOf(started, id))) {
      if (endOf(id) >= atMs && endOf(oncoming) <= endOf(id)) kept.add(oncoming);
    }
    const redMs = endOf(id) + (groups.get(id)?.amberMs ?? 0);
    for (const [turn, through] of adjacent) {
      const isPermissive = lastGreenOf(started, turn)?.lamp === 'greenPermissive';
      if (through === id && isPermissive && !isSwitch(turn) && endOf(turn) <= redMs) kept.add(turn);
    }
  }
  return mapGreenTimes(started, (greens, id) =>
    kept.has(id) ? greens : withLast(greens, { untilMs: null }),
  );
};

/**
 * Postpones the vehicle greens that road users cannot have seen by `atMs`, so that none of them
 * starts (with red-amber) before `untilMs`. Walks are not postponed, so they still lead the turns.
 * Nothing is postponed if a permissive turn would then start before its through signal.
 */
export const postponeStarts = (
  intersection: Intersection,
  times: GreenTimes,
  { atMs, untilMs }: { readonly atMs: number; readonly untilMs: number },
): GreenTimes => {
  const { groups, adjacent } = timingTableOf(intersection);
  const postponed = mapGreenTimes(times, (greens, id) => {
    const [timing, last] = [groups.get(id), greens.at(-1)];
    if (!timing || timing.isCrossing || last?.untilMs !== null) return greens;
    const beginMs = noticeMs(greens, greens.length - 1, timing.redAmberMs);
    if (beginMs < atMs || beginMs >= untilMs) return greens;
    const fromMs = last.fromMs + untilMs - beginMs;
    const earlier = greens.slice(0, -1);
    const isSwitch = earlier.at(-1)?.untilMs === last.fromMs;
    // A turn must not stay permissive for longer than its through signal allows.
    const isTied = last.lamp === 'greenPermissive' || adjacent.some(([turn]) => turn === id);
    if (isSwitch && isTied) return greens;
    return [
      ...(isSwitch ? withLast(earlier, { untilMs: fromMs }) : earlier),
      { ...last, fromMs, sinceMs: fromMs },
    ];
  });
  const isTurnEarly = adjacent.some(([turn, through]) => {
    const [turning, straight] = [openGreenOf(postponed, turn), openGreenOf(postponed, through)];
    const isMoved = straight !== undefined && straight !== openGreenOf(times, through);
    return isMoved && turning?.lamp === 'greenPermissive' && turning.fromMs < straight.fromMs;
  });
  return isTurnEarly ? times : postponed;
};
