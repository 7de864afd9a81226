/**
 * Fits the green intervals of a district file to its clearance times, as a controller does with a
 * split: each green starts as stated, and ends early enough for its amber and red clearance. A longer
 * clearance therefore takes one value in the file.
 *
 * Fitting only shortens greens, and leaves valid intervals untouched, so a valid description keeps
 * its digest. The result is validated like any other description, and nodes and lamp drivers get
 * only that result. Greens that overlap a conflicting green remain an error.
 */
import { mod, roundToMs } from '../arithmetic.ts';
import type { Problem } from '../assert.ts';
import { checkIntersection } from './check-intersection.ts';
import {
  checkCycleGreens,
  computeGreenRuns,
  computeOverrunS,
  type GreenRun,
  ROUNDING_S,
} from './cycle-greens.ts';
import type { CycleGreens, Group, NumberedIntersection } from './district.ts';
import { listPermittedTurns } from './permitted-turns.ts';

/** A green, and the time by which it must end earlier. */
interface Cut {
  readonly group: Group;
  readonly run: GreenRun;
  cutS: number;
}

/** Returns the intersection with its first program fitted, or the same object if that is valid. */
export const fitGreens = <T extends NumberedIntersection>(intersection: T): T => {
  const [program, ...others] = intersection.programs ?? [];
  const stated = program?.timetable;
  if (!stated || checkCycleGreens(intersection, stated).length === 0) return intersection;
  const timetable = applyCuts(stated, listCuts(intersection, stated));
  return { ...intersection, programs: [{ ...program, timetable }, ...others] };
};

/** Like `checkIntersection`, for the description that `fitGreens` returns. */
export const checkFittedIntersection = (intersection: NumberedIntersection): Problem[] => {
  const problems = checkIntersection(intersection);
  const stated = intersection.programs?.[0]?.timetable;
  const isFittable = problems.length > 0 && problems.every(({ path }) => path[0] === 'programs');
  if (!stated || !isFittable) return problems;
  const short = listCuts(intersection, stated).filter(
    (cut) => isTooShort(cut) && !isHeld(cut, stated),
  );
  if (short.length === 0) return checkIntersection(fitGreens(intersection));
  return short.map(({ group, run, cutS }) => {
    const leftS = roundToMs(Math.max(0, run.untilS - run.fromS - cutS));
    return {
      path: ['programs', 0, 'timetable', 'greens', group.id],
      message:
        `the amber and red clearance leave ${group.id} ${leftS} s of the green that starts at ${run.fromS} s, ` +
        `less than its minimum of ${group.minGreenS} s; start the following greens ` +
        `${roundToMs(group.minGreenS - (run.untilS - run.fromS - cutS))} s later, or remove this timetable to run the program’s steps`,
    };
  });
};

const isTooShort = ({ group, run, cutS }: Cut): boolean =>
  cutS > 0 && run.untilS - run.fromS - cutS < group.minGreenS - ROUNDING_S;

/**
 * True if a crossing's only walk no longer fits. It then loses its interval, as in an import, and
 * holds the parallel green whenever it is called or on recall.
 */
const isHeld = (cut: Cut, { greens }: CycleGreens): boolean => {
  const { id, kind, onCall, recall } = cut.group;
  const isServed = onCall === true || recall !== undefined;
  return kind === 'pedestrian' && isServed && greens[id]?.length === 1 && isTooShort(cut);
};

const listCuts = (intersection: NumberedIntersection, stated: CycleGreens): Cut[] => {
  const timetable = dropShortAmbers(intersection, stated);
  const cuts = intersection.groups.flatMap((group) =>
    computeGreenRuns(timetable, group).map((run) => ({
      group,
      run,
      cutS: computeOverrunS(intersection, timetable, { group, run }),
    })),
  );
  endTogether(intersection, cuts, stated.cycleS);
  return cuts;
};

/** An interval states an amber only to lengthen that of its signal group. */
const dropShortAmbers = ({ groups }: NumberedIntersection, timetable: CycleGreens): CycleGreens =>
  mapGreens(timetable, (id, row) => {
    const { amberS = Infinity, ...rest } = row;
    return groups.some((group) => group.id === id && group.amberS > amberS) ? [rest] : [row];
  });

/** A permitted turn and its oncoming traffic must not drift apart, which would be a yellow trap. */
const endTogether = (intersection: NumberedIntersection, cuts: readonly Cut[], cycleS: number) => {
  const pairs = listPermittedTurns(intersection).flatMap(({ turn, oncoming, isCircular }) =>
    cuts
      .filter(({ group, run }) => group.id === turn && (isCircular || run.parts.at(-1)?.permissive))
      .flatMap((one) =>
        cuts.filter(({ group }) => group.id === oncoming).map((other) => [one, other] as const),
      ),
  );
  // A cut spreads by at least one pair in each round.
  for (let round = 0; round < pairs.length; round += 1) {
    const before = cuts.map(({ cutS }) => cutS);
    for (const [turn, oncoming] of pairs) {
      if (turn.run.isEndless || oncoming.run.isEndless) continue;
      const lagS = computeGapS(oncoming.run.untilS, turn.run.untilS, cycleS);
      oncoming.cutS = Math.max(oncoming.cutS, roundToMs(turn.cutS - lagS));
      if (lagS <= ROUNDING_S) turn.cutS = oncoming.cutS;
    }
    if (cuts.every(({ cutS }, k) => cutS === before[k])) return;
  }
};

const computeGapS = (fromS: number, untilS: number, cycleS: number): number =>
  Math.max(0, mod(untilS - fromS + ROUNDING_S, cycleS) - ROUNDING_S);

const applyCuts = (stated: CycleGreens, cuts: readonly Cut[]): CycleGreens =>
  mapGreens(stated, (id, row) => {
    const cut = cuts.find(
      ({ group, run }) =>
        group.id === id && computeGapS(run.untilS, row.untilS, stated.cycleS) <= ROUNDING_S,
    );
    if (!cut) return [row];
    if (isHeld(cut, stated)) return [];
    const { amberS = 0, ...rest } = row;
    const untilS = cut.cutS > 0 ? roundToMs(row.untilS - cut.cutS) : row.untilS;
    return [{ ...rest, untilS, ...(amberS >= cut.group.amberS && { amberS }) }];
  });

type Green = CycleGreens['greens'][string][number];

const mapGreens = (
  { cycleS, greens }: CycleGreens,
  map: (group: string, row: Green) => Green[],
): CycleGreens => ({
  cycleS,
  greens: Object.fromEntries(
    Object.entries(greens)
      .map(([id, rows]) => [id, rows.flatMap((row) => map(id, row))] as const)
      .filter(([, rows]) => rows.length > 0),
  ),
});
