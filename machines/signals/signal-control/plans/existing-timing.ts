/**
 * Expresses an intersection's existing program (its first entry in `programs`) as an entry of a plan.
 *
 * A plan has only stages and splits, whereas a program's green intervals time each signal group. A
 * node whose entry equals the existing timing therefore runs the green intervals themselves, so
 * that a plan can leave an intersection exactly as it was. Under the leader's adjustments,
 * it also runs them with other splits and offsets (`stretched-program.ts`). Any other entry runs
 * stage by stage.
 */

import { mod, roundToMs, sumOf } from '../../../../protocol/arithmetic.ts';
import { checkPlan } from '../../../../protocol/district/check-intersection.ts';
import type {
  CycleGreens,
  Group,
  Intersection,
  Program,
} from '../../../../protocol/district/district.ts';
import { hasInnerStopLines } from '../../../../protocol/district/inner-stop-lines.ts';
import type { IntersectionPlan, Plan, RunningPlan } from '../../../../protocol/district/plan.ts';
import { findShortWindows } from '../../../../protocol/district/plan-windows.ts';
import { isShared } from '../../../../protocol/district/queries.ts';
import { memoise, memoiseLatest } from '../../../../protocol/memoise.ts';
import { allowsStretching } from '../../../district/commands/plan-ids.ts';
import { lampIn } from '../../intersection-model/green-times.ts';
import { hasVehicleGreen } from '../../intersection-model/walks.ts';
import type { OwnProgram } from '../stages/splits.ts';
import { compileProgram, ownProgramOf } from './own-program.ts';
import { stretchProgram } from './stretched-program.ts';

/** The range of cycle lengths that a plan can state. */
export const PLAN_CYCLE_S = { min: 5, max: 600 };

/** An intersection's entry in a plan, with the settings of the plan that apply to it. */
export type SignalTiming = IntersectionPlan & {
  readonly cycleS: number;
  readonly stretchesCycleGreens?: true;
};

const toTiming = (plan: RunningPlan, planned: IntersectionPlan): SignalTiming => ({
  cycleS: plan.cycleS,
  ...planned,
  ...((allowsStretching(plan) || plan.adjusted?.includes(planned.id)) && {
    stretchesCycleGreens: true,
  }),
});

export const listTimings = (plan: Plan): SignalTiming[] =>
  plan.intersections.map((planned) => toTiming(plan, planned));

/** Builds a plan whose common cycle is the one that most intersections have. */
export const assemblePlan = (id: string, timings: readonly SignalTiming[]): Plan => {
  const counts = new Map<number, number>();
  for (const { cycleS } of timings) counts.set(cycleS, (counts.get(cycleS) ?? 0) + 1);
  const [mostFrequent] = [...counts].sort((a, b) => b[1] - a[1] || b[0] - a[0]);
  const commonS = mostFrequent?.[0] ?? PLAN_CYCLE_S.min;
  const intersections = timings.map(({ cycleS, stretchesCycleGreens: _, ...planned }) =>
    cycleS === commonS ? planned : { ...planned, cycleS },
  );
  return { id, cycleS: commonS, intersections };
};

/** Returns an offset within the cycle, to the millisecond. */
export const wrapOffsetS = (offsetS: number, cycleS: number): number =>
  roundToMs(mod(offsetS, cycleS)) % cycleS;

/** Returns the existing timing, or null if there is no program with splits that a plan can hold. */
export const existingTimingOf = memoise((intersection: Intersection): SignalTiming | null => {
  const { id, programs: [program] = [] } = intersection;
  if (!program || program.steps.some(({ splitS }) => splitS === undefined)) return null;
  // A plan runs each stage once, so a repeated stage gets the sum of its splits.
  const byStage = new Map<string, number>();
  for (const { stage, splitS = 0 } of program.steps) {
    byStage.set(stage, roundToMs(splitS + (byStage.get(stage) ?? 0)));
  }
  const cycleS = roundToMs(sumOf(byStage.values()));
  if (cycleS < PLAN_CYCLE_S.min || cycleS > PLAN_CYCLE_S.max) return null;
  const splits = [...byStage].map(([stage, splitS]) => ({ stage, splitS }));
  const existing = { id, cycleS, offsetS: wrapOffsetS(program.offsetS, cycleS), splits };
  const isValid = (timing: SignalTiming) =>
    timing.cycleS <= PLAN_CYCLE_S.max &&
    timing.splits.every(({ splitS }) => splitS > 0) &&
    checkPlan(assemblePlan(id, [timing]), [intersection]).length === 0;
  const lengthen = (keepsCycle: boolean) =>
    splits.reduce((one) => lengthenShortWindow(intersection, one, { keepsCycle }), existing);
  return [true, false].map(lengthen).find(isValid) ?? null;
});

/**
 * Adds the time that a green lacks, and takes it from the longest other split if the cycle is to
 * stay. Stages only approximate green intervals, so a valid program can have splits that are too
 * short for a plan.
 */
const lengthenShortWindow = (
  intersection: Intersection,
  timing: SignalTiming,
  { keepsCycle }: { readonly keepsCycle: boolean },
): SignalTiming => {
  const [short] = findShortWindows(intersection, timing);
  const [donor] = timing.splits
    .filter((_, k) => keepsCycle && !short?.splits.includes(k))
    .sort((a, b) => b.splitS - a.splitS);
  if (!short) return timing;
  const missingS = Math.ceil((short.requiredS - short.lengthS) * 10) / 10;
  const splits = timing.splits.map((split, k) => {
    const changeS = split === donor ? -missingS : k === short.splits[0] ? missingS : 0;
    return { ...split, splitS: roundToMs(split.splitS + changeS) };
  });
  return { ...timing, splits, cycleS: roundToMs(timing.cycleS + (donor ? 0 : missingS)) };
};

/** True if two fixed-time timings have the same cycle, offset and splits. */
export const isSameTiming = (a: SignalTiming, b: SignalTiming): boolean =>
  !a.coordinated &&
  !b.coordinated &&
  a.cycleS === b.cycleS &&
  a.offsetS === b.offsetS &&
  a.splits.length === b.splits.length &&
  a.splits.every(
    ({ stage, splitS }, k) => stage === b.splits[k]?.stage && splitS === b.splits[k]?.splitS,
  );

const stretchedCache = new WeakMap<
  SignalTiming['splits'],
  { readonly intersection: Intersection; readonly program: Program | undefined }
>();

/**
 * Green intervals ignore calls. That wastes time on a signal group without a call, unless it is a
 * crossing that walks only beside vehicles.
 */
const needsCalls = memoise((intersection: Intersection): boolean => {
  const onCall = intersection.groups.filter((group) => group.onCall);
  const steps = ownProgramOf(intersection)?.steps;
  const walksBesideVehicles = ({ id, kind }: Group) =>
    kind === 'pedestrian' &&
    steps?.every(({ stage }) => !lampIn(stage, id) || hasVehicleGreen(intersection, stage));
  return !onCall.every(walksBesideVehicles);
});

/** Returns the program whose green intervals an intersection runs under a timing, if any. */
const findProgram = (intersection: Intersection, timing: SignalTiming): Program | undefined => {
  const existing = existingTimingOf(intersection);
  if (!existing || isShared(intersection) || needsCalls(intersection)) return undefined;
  if (isSameTiming(timing, existing)) return intersection.programs?.[0];
  if (!timing.stretchesCycleGreens || timing.coordinated) return undefined;
  const { splits, offsetS } = timing;
  if (stretchedCache.get(splits)?.intersection !== intersection) {
    const program = hasInnerStopLines(intersection)
      ? undefined
      : stretchProgram(intersection, { existing: existing.splits, splits });
    stretchedCache.set(splits, { intersection, program });
  }
  const stretched = stretchedCache.get(splits)?.program;
  return stretched && { ...stretched, offsetS };
};

/**
 * Returns the green intervals that an intersection runs under a timing, or undefined if it runs
 * stages.
 */
export const findCycleGreens = (
  intersection: Intersection,
  timing: SignalTiming,
): CycleGreens | undefined => findProgram(intersection, timing)?.timetable;

/** True if the intersection runs its green intervals under `timing` once the leader has adjusted it. */
export const isStretchable = (intersection: Intersection, timing: SignalTiming): boolean =>
  // No existing program has this offset.
  !!findCycleGreens(intersection, { ...timing, offsetS: -1, stretchesCycleGreens: true });

/** Returns an intersection's timing in a plan, or its existing timing if the plan has none for it. */
const findTiming = (intersection: Intersection, plan: Plan | null): SignalTiming | null => {
  const planned = plan?.intersections.find(({ id }) => id === intersection.id);
  return plan && planned ? toTiming(plan, planned) : existingTimingOf(intersection);
};

/**
 * Returns the steps of the green intervals that a plan makes the intersection run, or null for
 * stages.
 */
export const plannedProgramOf = memoiseLatest(
  (intersection: Intersection, plan: Plan | null): OwnProgram | null => {
    const timing = findTiming(intersection, plan);
    const found = timing && findProgram(intersection, timing);
    const isExisting = found === intersection.programs?.[0];
    const program =
      found && (isExisting ? ownProgramOf(intersection) : compileProgram(intersection, found));
    return program ?? null;
  },
);

/** True if the plan leaves the intersection on an existing program that is actuated. */
export const keepsExistingActuation = (intersection: Intersection, plan: Plan | null): boolean => {
  if (!intersection.programs?.[0]?.actuated) return false;
  const [timing, existing] = [findTiming(intersection, plan), existingTimingOf(intersection)];
  return !!timing && !!existing && isSameTiming(timing, existing);
};
