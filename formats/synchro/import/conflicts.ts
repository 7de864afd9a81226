/**
 * Derives the relations between signal groups from rings and barriers: conflicts, yielding,
 * opposing traffic and intergreens.
 */

import { changeOf, wrapToCycle } from '../../../machines/signals/timing-search/model/phases.ts';
import { roundToMs } from '../../../protocol/arithmetic.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import { sumSplits } from '../utdf/cycle-time.ts';
import { isOncoming, isOpposite } from '../utdf/movements.ts';
import { canOverlap, type Phase } from '../utdf/phases.ts';
import { computeEnding } from './cycle-greens.ts';
import { type PhasedGroup, timingPhasesOf } from './signal-groups.ts';
import { findRuns, type Timeline } from './timeline.ts';

type Pair = [string, string];

const opposes = (turn: PhasedGroup, other: PhasedGroup): boolean =>
  turn.movements.some((own) => other.movements.some((theirs) => isOncoming(own, theirs)));

/**
 * Computes the pairs of conflicting signal groups, the pairs that may be green together provided
 * that the first yields to the second, and those of them in which a turn crosses oncoming traffic.
 */
export const computeConflicts = (lamps: readonly PhasedGroup[], phases: readonly Phase[]) => {
  /** True if a turn without a protected phase crosses oncoming traffic or the crossing beside it. */
  const crosses = (turn: PhasedGroup, other: PhasedGroup) => {
    if (turn.protectedBy.length > 0) return false;
    if (other.group.kind !== 'pedestrian') return opposes(turn, other);
    const isBeside = ({ protectedBy }: PhasedGroup) =>
      other.protectedBy.some((phase) => protectedBy.includes(phase));
    return lamps.some((through) => opposes(turn, through) && isBeside(through));
  };
  /**
   * True if a right turn is permitted during a crossing on the far side of the street, which it
   * never reaches. Otherwise every late walk there would interrupt the turn.
   */
  const isAcrossStreet = (turn: PhasedGroup, crossing: PhasedGroup) => {
    const [phase = 0] = crossing.protectedBy;
    if (crossing.group.kind !== 'pedestrian' || turn.permittedBy.includes(phase)) return false;
    if (!canOverlap(phases, turn.permittedBy, [phase])) return false;
    const beside = lamps.flatMap(({ movements }) =>
      movements.filter((one) => one.turn === 's' && one.protectedBy.includes(phase)),
    );
    return (
      beside.length > 0 &&
      turn.movements.every((own) => own.turn === 'r' && beside.every((one) => isOpposite(own, one)))
    );
  };
  const conflicts: Pair[] = [];
  const yields: Pair[] = [];
  const opposing: Pair[] = [];
  lamps.forEach((a, k) => {
    for (const b of lamps.slice(k + 1)) {
      const isConcurrent = canOverlap(phases, timingPhasesOf(a), timingPhasesOf(b));
      if (isConcurrent && !crosses(a, b) && !crosses(b, a)) continue;
      if (isAcrossStreet(a, b) || isAcrossStreet(b, a)) continue;
      conflicts.push([a.group.id, b.group.id]);
      for (const [one, other] of [[a, b] as const, [b, a] as const]) {
        if (!canOverlap(phases, one.permittedBy, [...other.protectedBy, ...other.permittedBy]))
          continue;
        yields.push([one.group.id, other.group.id]);
        if (opposes(one, other)) opposing.push([one.group.id, other.group.id]);
      }
    }
  });
  return { conflicts, yields, opposing };
};

interface IntergreenInput {
  readonly lamps: readonly PhasedGroup[];
  readonly phases: readonly Phase[];
  readonly conflicts: readonly Pair[];
  readonly timelines: readonly Timeline[];
}

/**
 * Computes the intergreens that differ from the defaults. A protected-permitted turn has the amber
 * and red clearance of its protected phase. If its green ends with a permitted phase that has longer
 * times, the matrix holds them for the groups that conflict with that phase.
 */
export const computeIntergreens = (
  input: IntergreenInput,
): NonNullable<Intersection['intergreensS']> => {
  const { lamps, conflicts } = input;
  const rows = lamps
    .filter(({ permittedBy }) => permittedBy.length > 0)
    .map((ending) => {
      const { id } = ending.group;
      const foes = conflicts.flatMap(([a, b]) => (a === id ? b : b === id ? a : []));
      const row = lamps
        .filter(({ group }) => foes.includes(group.id))
        .map(
          (starting) => [starting.group.id, computeIntergreenS(input, ending, starting)] as const,
        )
        .flatMap(([other, seconds]) => (seconds === undefined ? [] : [[other, seconds] as const]));
      return [id, row] as const;
    })
    .filter(([, row]) => row.length > 0);
  return Object.fromEntries(rows.map(([id, row]) => [id, Object.fromEntries(row)]));
};

/**
 * Returns the matrix entry for one pair, or undefined if the default applies. A turn may also have
 * a green that ends with its protected phase, so the entry is at most the file's shortest gap.
 */
const computeIntergreenS = (
  { phases, timelines }: IntergreenInput,
  ending: PhasedGroup,
  starting: PhasedGroup,
): number | undefined => {
  const { group } = ending;
  const served = [...starting.protectedBy, ...starting.permittedBy];
  const ends = timelines.flatMap((timeline) => {
    const startsS = findRuns(timeline, starting).flatMap(({ startS, protectedIntervals }) => [
      startS,
      protectedIntervals[0]?.startS ?? startS,
    ]);
    return findRuns(timeline, ending).map((run) => {
      const { amberS, changeS } = computeEnding(group, run);
      const waitsS = startsS.map((startS) =>
        wrapToCycle(startS - run.startS - run.splitS, sumSplits(timeline)),
      );
      const conflicts =
        run.protectedIntervals.length > 0 ||
        run.endingPhases.some(({ number }) => !canOverlap(phases, [number], served));
      return { amberS, changeS, conflicts, gapS: changeS + Math.min(...waitsS) };
    });
  });
  const conflicting = ends.filter(({ conflicts }) => conflicts);
  if (conflicting.length === 0) return undefined;
  const longestS = Math.max(...conflicting.map(({ changeS }) => changeS));
  const seconds = roundToMs(Math.min(longestS, ...conflicting.map(({ gapS }) => gapS)));
  // Without an entry, the group's red clearance would follow the longer amber of the green
  // intervals.
  const isDefault =
    seconds <= roundToMs(changeOf(group)) &&
    conflicting.every(({ amberS, gapS }) => amberS + group.redClearanceS <= gapS);
  return isDefault ? undefined : Math.max(seconds, group.amberS);
};
