/**
 * The *green intervals* of a fixed-time program: the start and end of each signal group's greens
 * within the cycle. The district file calls them `timetable`, which elsewhere means the plans of a
 * week. Traffic engineers design signals in this form, and it can express timings that stages
 * cannot: an approach whose green ends early, an all-red interval, or a vehicle green that outlasts
 * the parallel pedestrian green.
 *
 * Green intervals that would shorten a minimum time or an intergreen, show conflicting greens, or
 * break a stated yellow trap rule or leading interval are rejected when the file is read. Otherwise
 * the error would surface only at run time, when the lamp driver rejects the sequence.
 */

import { mod, roundToMs } from '../arithmetic.ts';
import type { Problem } from '../assert.ts';
import type { CycleGreens, Group, Intersection } from './district.ts';
import { findCycleGreenTraps, type GroupPair, hasPair, statedIntergreenS } from './signal-rules.ts';

/** Minimum red between an amber and the next green of the same signal group, in seconds. */
export const RED_S_MIN = 0.25;
/** Tolerance for comparing times, which are rounded to the millisecond. */
export const ROUNDING_S = 0.002;

export interface GreenPart {
  readonly permissive: boolean;
  readonly fromS: number;
  readonly untilS: number;
}

/**
 * A continuous green period of one signal group, which may consist of protected and permissive
 * parts.
 */
export interface GreenRun {
  readonly group: string;
  readonly fromS: number;
  readonly untilS: number;
  readonly parts: readonly GreenPart[];
  readonly amberS: number;
  /**
   * Duration of red-amber before the green, in seconds. The duration is zero if the preceding red
   * is too short to include a red-amber.
   */
  readonly redAmberS: number;
  /** True if the green lasts for the whole cycle. */
  readonly isEndless: boolean;
}

/** Returns the uninterrupted greens of a signal group, sorted by start time. */
export const computeGreenRuns = (
  { cycleS, greens }: CycleGreens,
  { id, amberS, permissiveAmberS = 0, redAmberS = 0, minRedS = RED_S_MIN }: Group,
): GreenRun[] => {
  const rows = [...(greens[id] ?? [])].sort((a, b) => a.fromS - b.fromS);
  type Row = (typeof rows)[number];
  const isAdjacent = (a: Row, b: Row) => {
    const gapS = mod(b.fromS - a.untilS + ROUNDING_S, cycleS);
    return gapS <= 2 * ROUNDING_S;
  };
  const previousRow = (k: number) => rows.at(k - 1) as Row;
  const starts = rows.flatMap((row, k) => (isAdjacent(previousRow(k), row) ? [] : [k]));
  const isEndless = starts.length === 0 && rows.length > 0;
  const runs = (isEndless ? [0] : starts).map((start, k, all): GreenRun => {
    const next = isEndless ? rows.length : (all[k + 1] ?? (all[0] ?? 0) + rows.length);
    const own = Array.from({ length: next - start }, (_, n) => rows[(start + n) % rows.length]);
    const { fromS } = own[0] as Row;
    let atS = fromS;
    const parts = (own as Row[]).map((row): GreenPart => {
      const startS = atS;
      atS += row.untilS - row.fromS;
      return { permissive: row.permissive ?? false, fromS: startS, untilS: atS };
    });
    const last = own.at(-1) as Row;
    const ownAmberS = Math.max(last.amberS ?? amberS, last.permissive ? permissiveAmberS : 0);
    return { group: id, fromS, untilS: atS, parts, amberS: ownAmberS, redAmberS: 0, isEndless };
  });
  return runs.map((run, k) => {
    const last = runs.at(k - 1) as GreenRun;
    const redS = mod(run.fromS - last.untilS, cycleS) - last.amberS;
    const hasRoom = !isEndless && redS >= redAmberS + minRedS - ROUNDING_S;
    return hasRoom && redAmberS > 0 ? { ...run, redAmberS } : run;
  });
};

type Report = (group: string, message: string) => void;
type ConflictDescription = Pick<
  Intersection,
  'groups' | 'conflicts' | 'yields' | 'intergreensS' | 'opposing' | 'yellowTraps'
>;

/**
 * Validates green intervals against the minimum signal times and the conflict table. Returns all
 * violations, or an empty list if they are valid.
 */
export const checkCycleGreens = (
  intersection: ConflictDescription,
  timetable: CycleGreens,
): Problem[] => {
  const { groups, conflicts, yields } = intersection;
  const problems: Problem[] = [];
  const report: Report = (group, message) =>
    problems.push({ path: ['greens', group], message: `${group} ${message}` });
  const groupsById = new Map(groups.map((group) => [group.id, group]));
  for (const id of Object.keys(timetable.greens)) {
    if (!groupsById.has(id)) problems.push({ path: ['greens', id], message: `no group ${id}` });
  }
  const runs = new Map(groups.map((group) => [group.id, computeGreenRuns(timetable, group)]));
  for (const group of groups) {
    reportTimes(group, runs.get(group.id) ?? [], { cycleS: timetable.cycleS, report });
  }
  const yieldingPairs = new Set(yields.map(([a, b]) => `${a} ${b}`));
  const pairs = new Map(
    [...conflicts, ...yields].map(([a, b]) => [a < b ? `${a} ${b}` : `${b} ${a}`, [a, b] as const]),
  );
  for (const [a, b] of pairs.values()) {
    const [first, second] = [groupsById.get(a), groupsById.get(b)];
    if (!first || !second) continue;
    for (const [one, other] of [[first, second] as const, [second, first] as const]) {
      const pair: ConflictPair = {
        one,
        other,
        cycleS: timetable.cycleS,
        intergreenS: statedIntergreenS(intersection, one.id, other.id),
        mayYield: [
          yieldingPairs.has(`${one.id} ${other.id}`),
          yieldingPairs.has(`${other.id} ${one.id}`),
        ],
      };
      const conflict = findConflict(pair, runs.get(one.id) ?? [], runs.get(other.id) ?? []);
      if (conflict) report(one.id, conflict);
    }
  }
  const { opposing = [], yellowTraps = [] } = intersection;
  const enforced = opposing.filter(([turn, oncoming]) => !hasPair(yellowTraps, turn, oncoming));
  for (const [turn, oncoming] of findCycleGreenTraps(enforced, timetable)) {
    report(
      turn,
      `ends its permissive green while ${oncoming} stays green (yellow trap); end both together, or list the pair in yellowTraps`,
    );
  }
  for (const [turn, crossing] of findLateWalks(intersection, timetable)) {
    const leadS = groupsById.get(crossing)?.leadingIntervalS;
    if (leadS === undefined) continue;
    report(
      crossing,
      `must start at least ${leadS} s before ${turn} (leadingIntervalS), and not while ${turn} is green`,
    );
  }
  return problems;
};

/**
 * Returns the time by which a green must end earlier, so that it has cleared when a conflicting
 * signal group or its own next green starts.
 */
export const computeOverrunS = (
  intersection: ConflictDescription,
  timetable: CycleGreens,
  { group, run }: { readonly group: Group; readonly run: GreenRun },
): number => {
  if (run.isEndless) return 0;
  const { groups, conflicts, yields } = intersection;
  const overrunS = (neededS: number, startS: number) =>
    neededS - (mod(startS - run.untilS + ROUNDING_S, timetable.cycleS) - ROUNDING_S);
  const pairs = [...conflicts, ...yields];
  const overrunsS = groups.flatMap((other) => {
    const runs = computeGreenRuns(timetable, other);
    if (other.id === group.id) {
      const redS = Math.max(RED_S_MIN, group.minRedS ?? 0);
      return runs.map(({ fromS }) => overrunS(run.amberS + redS, fromS));
    }
    if (!hasPair(pairs, group.id, other.id) && !hasPair(pairs, other.id, group.id)) return [];
    if (run.parts.at(-1)?.permissive && hasPair(yields, group.id, other.id)) return [];
    const intergreenS = statedIntergreenS(intersection, group.id, other.id);
    return runs
      .flatMap((one) => listLitIntervals(one, intergreenS === undefined ? one.redAmberS : 0))
      .filter(({ permissive }) => !(permissive && hasPair(yields, other.id, group.id)))
      .map(({ fromS }) => overrunS(computeClearanceS(group, run, intergreenS), fromS));
  });
  const longestS = Math.max(...overrunsS);
  return longestS > ROUNDING_S ? roundToMs(longestS) : 0;
};

/** Returns the time from the end of a green until a conflicting signal group may start. */
const computeClearanceS = (group: Group, { amberS }: GreenRun, intergreenS: number | undefined) =>
  Math.max(amberS, intergreenS ?? amberS + group.redClearanceS);

/**
 * Returns the pairs [turn, crossing] for which a walk starts during the green of a turn that yields
 * to it, or less than the crossing's leading interval before that green.
 */
export const findLateWalks = (
  { groups, yields }: Pick<Intersection, 'groups' | 'yields'>,
  timetable: CycleGreens,
): GroupPair[] =>
  yields.filter((pair) => {
    const [turn, crossing] = pair.map((id) => groups.find((group) => group.id === id));
    if (!turn || crossing?.kind !== 'pedestrian') return false;
    const leadS = crossing.leadingIntervalS ?? 0;
    const walks = computeGreenRuns(timetable, crossing).filter(({ isEndless }) => !isEndless);
    return computeGreenRuns(timetable, turn).some(({ fromS, untilS, isEndless }) =>
      walks.some((walk) => {
        const lateS = mod(walk.fromS - (fromS - leadS) - ROUNDING_S, timetable.cycleS);
        return isEndless || lateS < untilS - fromS + leadS - 2 * ROUNDING_S;
      }),
    );
  });

const reportTimes = (
  { minGreenS, amberS, minRedS = 0 }: Group,
  runs: readonly GreenRun[],
  { cycleS, report }: { readonly cycleS: number; readonly report: Report },
): void => {
  runs.forEach((run, k) => {
    if (run.parts.some(({ fromS, untilS }) => untilS <= fromS))
      report(run.group, 'has a green that does not end after it starts');
    if (run.isEndless) return;
    const greenS = run.untilS - run.fromS;
    if (greenS < minGreenS - ROUNDING_S) {
      report(
        run.group,
        `is green for ${+greenS.toFixed(3)} s, less than its minimum of ${minGreenS} s`,
      );
    }
    if (run.amberS < amberS - ROUNDING_S) {
      report(run.group, `has ${run.amberS} s of amber, less than its required ${amberS} s`);
    }
    const nextS = runs[k + 1]?.fromS ?? (runs[0]?.fromS ?? 0) + cycleS;
    const redS = nextS - run.untilS - run.amberS;
    if (redS < RED_S_MIN - ROUNDING_S) {
      report(
        run.group,
        `has no red between its amber and the green at ${+(nextS % cycleS).toFixed(3)} s`,
      );
    } else if (redS < minRedS - ROUNDING_S) {
      report(run.group, `is red for ${+redS.toFixed(3)} s, less than its minimum of ${minRedS} s`);
    }
  });
};

interface ConflictPair {
  readonly one: Group;
  readonly other: Group;
  /**
   * Two flags: whether signal group `one` yields to `other` on a permissive green, and whether
   * `other` yields to `one`.
   */
  readonly mayYield: readonly [boolean, boolean];
  readonly cycleS: number;
  /** The entry of the intergreen matrix from `one` to `other`, if the file states one. */
  readonly intergreenS: number | undefined;
}

/**
 * Returns an error message if two conflicting signal groups overlap. Signal group `other` must stay
 * red from the time that `one` leaves red until the red clearance of `one` has elapsed. A matrix
 * entry replaces that clearance, and limits the green of `other` instead of its red-amber. It is
 * also an error if `other` starts after `one` has changed from a protected to a permissive green
 * without amber.
 */
const findConflict = (
  { one, other, mayYield: [oneYields, otherYields], cycleS, intergreenS }: ConflictPair,
  ownRuns: readonly GreenRun[],
  otherRuns: readonly GreenRun[],
): string | undefined => {
  const isConflict = (own: GreenPart, theirs: GreenPart) =>
    !(oneYields && own.permissive) && !(otherYields && theirs.permissive);
  const lit: GreenPart[] = [];
  for (const run of otherRuns)
    lit.push(...listLitIntervals(run, intergreenS === undefined ? run.redAmberS : 0));
  for (const run of ownRuns) {
    const own = listOccupiedIntervals(run, computeClearanceS(one, run, intergreenS));
    for (const theirs of lit) {
      const found = own.find(
        (claim) => isConflict(claim, theirs) && overlap(claim, theirs, cycleS),
      );
      if (found)
        return `is lit or has not cleared at ${mod(theirs.fromS, cycleS)} s, when the conflicting group ${other.id} is lit`;
      const permissivePart = run.parts.find(
        (part, k) => part.permissive && run.parts[k - 1]?.permissive === false,
      );
      if (!permissivePart || !isConflict({ ...permissivePart, permissive: false }, theirs))
        continue;
      const startS = mod(theirs.fromS - permissivePart.fromS + ROUNDING_S, cycleS);
      if (startS < run.untilS - permissivePart.fromS) {
        return `changes from protected to permissive without amber when ${other.id} starts`;
      }
    }
  }
  return undefined;
};

/**
 * Returns the intervals in which a signal group's traffic occupies the intersection during one
 * continuous green. Each protected or permissive part of the green is a separate interval. The last
 * interval also includes the `clearanceS` seconds after the green.
 */
const listOccupiedIntervals = ({ parts, isEndless }: GreenRun, clearanceS: number): GreenPart[] =>
  parts.map(({ permissive, fromS, untilS }, k) => ({
    permissive,
    fromS,
    untilS: untilS + (k < parts.length - 1 || isEndless ? 0 : clearanceS),
  }));

/**
 * Returns the intervals that make up one continuous green of a signal group, extended to include
 * the preceding red-amber and the following amber.
 */
const listLitIntervals = ({ parts, amberS, isEndless }: GreenRun, redAmberS: number): GreenPart[] =>
  parts.map(({ permissive, fromS, untilS }, k) => ({
    permissive,
    fromS: fromS - (k === 0 ? redAmberS : 0),
    untilS: untilS + (k === parts.length - 1 && !isEndless ? amberS : 0),
  }));

/** Returns true if two intervals of a cycle overlap by more than the rounding tolerance. */
const overlap = (a: GreenPart, b: GreenPart, cycleS: number): boolean =>
  mod(b.fromS - a.fromS, cycleS) < a.untilS - a.fromS - ROUNDING_S ||
  mod(a.fromS - b.fromS, cycleS) < b.untilS - b.fromS - ROUNDING_S;
