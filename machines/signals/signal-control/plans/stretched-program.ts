/**
 * Fits an intersection's existing program to other splits, without losing the leads and lags that
 * its green intervals give single signal groups. Pure helper functions for `existing-timing.ts`.
 *
 * Each stage has one *stretch interval*: the longest part of it in which no signal changes and no
 * clearance runs. That interval alone takes up the change of the stage's split. All other intervals
 * keep their lengths, and all signal changes keep their order, so no amber or clearance is
 * shortened and no yellow trap can arise. The result is checked like the green intervals of a
 * district file.
 */
import { mod, roundToMs, sumOf } from '../../../../protocol/arithmetic.ts';
import { checkCycleGreens, computeGreenRuns } from '../../../../protocol/district/cycle-greens.ts';
import type {
  CycleGreens,
  Intersection,
  Program,
  Stage,
} from '../../../../protocol/district/district.ts';
import type { IntersectionPlan } from '../../../../protocol/district/plan.ts';
import { lampIn } from '../../intersection-model/green-times.ts';
import { hasVehicleGreen } from '../../intersection-model/walks.ts';
import { MIN_STEP_MS, ownProgramOf } from './own-program.ts';

type Splits = IntersectionPlan['splits'];

interface StretchInterval {
  readonly stage: string;
  /** The signal groups that are green in the interval. */
  readonly shown: Stage;
  readonly fromS: number;
  readonly lengthS: number;
}

/** A stage's change of split, and the interval that takes it up. */
type Stretch = StretchInterval & { readonly changeS: number };

const listStretchIntervals = (intersection: Intersection): StretchInterval[] => {
  const intervals = (ownProgramOf(intersection)?.steps ?? [])
    .map(({ stage, fromMs, untilMs }) => ({
      stage: stage.id,
      shown: stage,
      fromS: fromMs / 1000,
      lengthS: (untilMs - fromMs) / 1000,
      showsStage: intersection.stages.includes(stage),
    }))
    // The last interval of a stage wins. One with other signal states may be a leading interval.
    .sort((a, b) => Number(a.showsStage) - Number(b.showsStage) || a.lengthS - b.lengthS);
  return [...new Map(intervals.map((one) => [one.stage, one])).values()];
};

/**
 * True if a walk in the interval leads a vehicle green, which starts before the pedestrian clearance
 * has ended. Beside other vehicle greens, only a green of the interval's own stage counts.
 */
const isLeadingInterval = (
  intersection: Intersection,
  timetable: CycleGreens,
  { stage, shown, fromS }: StretchInterval,
): boolean => {
  const { groups, stages } = intersection;
  const own = stages.find(({ id }) => id === stage);
  const isAlone = !hasVehicleGreen(intersection, shown);
  const untilS = (atS: number) => mod(atS - fromS, timetable.cycleS);
  const heldS = groups
    .filter(({ id, kind }) => kind !== 'pedestrian' && !lampIn(shown, id))
    .filter(({ id }) => isAlone || (own && lampIn(own, id)))
    .flatMap((group) => computeGreenRuns(timetable, group).map((run) => untilS(run.fromS)));
  return groups
    .filter(({ id, kind }) => kind === 'pedestrian' && lampIn(shown, id))
    .some((crossing) => {
      const walks = computeGreenRuns(timetable, crossing).filter(({ isEndless }) => !isEndless);
      const walkS = Math.min(...walks.map((walk) => untilS(walk.untilS)));
      return walks.length > 0 && Math.min(...heldS) < roundToMs(walkS + crossing.amberS);
    });
};

/**
 * Returns by how much each stage's split may be shorter than in the existing program. The stages of
 * one green share what it has above its minimum and `marginS`, so all cuts can be made together. A
 * stage has no entry, and keeps its split, if it has no stretch interval, or if that is a leading
 * pedestrian interval, whose time is of no use to vehicles.
 */
export const computeSplitCutsS = (
  intersection: Intersection,
  marginS: number,
): Map<string, number> => {
  const timetable = intersection.programs?.[0]?.timetable;
  if (!timetable) return new Map();
  const intervals = listStretchIntervals(intersection).filter(
    (interval) => !isLeadingInterval(intersection, timetable, interval),
  );
  const greens = intersection.groups.flatMap((group) =>
    computeGreenRuns(timetable, group)
      .filter(({ isEndless }) => !isEndless)
      .map(({ fromS, untilS }) => {
        const within = intervals.filter(
          (one) => mod(one.fromS + one.lengthS / 2 - fromS, timetable.cycleS) < untilS - fromS,
        );
        const spareS = untilS - fromS - group.minGreenS - marginS;
        return { within, share: spareS / sumOf(within.map(({ lengthS }) => lengthS)) };
      }),
  );
  return new Map(
    intervals.map((interval) => {
      const cutsS = greens
        .filter(({ within }) => within.includes(interval))
        .map(({ share }) => share * interval.lengthS);
      const cutS = Math.min(interval.lengthS - MIN_STEP_MS / 1000, ...cutsS);
      return [interval.stage, Math.max(0, Math.floor(cutS * 10) / 10)];
    }),
  );
};

/**
 * Returns the existing program with `splits` in place of its own splits `existing`, or undefined if
 * the stages differ or the green intervals would break a timing rule.
 */
export const stretchProgram = (
  intersection: Intersection,
  { existing, splits }: Readonly<Record<'existing' | 'splits', Splits>>,
): Program | undefined => {
  const [program] = intersection.programs ?? [];
  const stretches = listStretches(intersection, existing, splits);
  const existingCycleS = roundToMs(sumOf(existing.map(({ splitS }) => splitS)));
  if (!stretches || program?.timetable?.cycleS !== existingCycleS) return undefined;
  const moveS = (atS: number) => {
    const shiftsS = stretches.map(
      (one) =>
        one.changeS * (countPasses(one, atS, existingCycleS) - countPasses(one, 0, existingCycleS)),
    );
    return roundToMs(atS + sumOf(shiftsS));
  };
  const timetable = moveCycleGreens(program.timetable, moveS);
  // Every rule is a lower bound, so only a cut can break one.
  const hasCut = stretches.some(({ changeS }) => changeS < 0);
  if (hasCut && checkCycleGreens(intersection, timetable).length > 0) return undefined;
  return { ...program, steps: moveSteps(program.steps, moveS), timetable };
};

const listStretches = (
  intersection: Intersection,
  existing: Splits,
  splits: Splits,
): Stretch[] | undefined => {
  const intervals = listStretchIntervals(intersection);
  if (intervals.length === 0 || splits.length !== existing.length) return undefined;
  const stretches: Stretch[] = [];
  for (const [k, { stage, splitS }] of splits.entries()) {
    const before = existing[k];
    if (before?.stage !== stage) return undefined;
    const changeS = roundToMs(splitS - before.splitS);
    if (changeS === 0) continue;
    const interval = intervals.find((one) => one.stage === stage);
    if (!interval) return undefined;
    if (changeS < 0 && roundToMs(interval.lengthS + changeS) < MIN_STEP_MS / 1000) return undefined;
    stretches.push({ ...interval, changeS });
  }
  return stretches;
};

/** Returns how often an interval has run by `atS`. A part of it counts as a fraction. */
const countPasses = ({ fromS, lengthS }: StretchInterval, atS: number, cycleS: number): number => {
  const cycles = Math.floor((atS - fromS) / cycleS);
  return cycles + Math.min(1, (atS - fromS - cycles * cycleS) / lengthS);
};

type Move = (atS: number) => number;

const moveCycleGreens = ({ cycleS, greens }: CycleGreens, moveS: Move): CycleGreens => ({
  cycleS: moveS(cycleS),
  greens: Object.fromEntries(
    Object.entries(greens).map(([group, rows]) => [
      group,
      rows.map((row) => ({ ...row, fromS: moveS(row.fromS), untilS: moveS(row.untilS) })),
    ]),
  ),
});

const moveSteps = (steps: Program['steps'], moveS: Move): Program['steps'] =>
  steps.map(({ stage, greenS, splitS = greenS }, k) => {
    const fromS = sumOf(steps.slice(0, k).map((step) => step.splitS ?? step.greenS));
    const moveLengthS = (lengthS: number) => roundToMs(moveS(fromS + lengthS) - moveS(fromS));
    return { stage, greenS: moveLengthS(greenS), splitS: moveLengthS(splitS) };
  });
