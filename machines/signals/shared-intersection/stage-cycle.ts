/**
 * The cycle of a shared intersection: the order of its stages, and when each stage and each of its
 * greens is planned to end. Pure helper functions for `next-grant.ts`.
 *
 * A stage *ends* with the last vehicle green that ends in it. Greens with a longer intergreen end
 * earlier, so a pedestrian clearance runs during the parallel green. The end of a short stage may
 * precede its start, because minimum greens count per signal group.
 */
import { mod } from '../../../protocol/arithmetic.ts';
import type { Intersection, Stage } from '../../../protocol/district/district.ts';
import { greenGroupsOf } from '../../../protocol/district/queries.ts';
import { timePlannedChange } from '../intersection-model/planned-change.ts';
import { maxGreenMs } from '../intersection-model/stage-sequence.ts';
import {
  type ControllerState,
  cycleMsOf,
  cycleSlack,
  findPlan,
  greenBounds,
  type Split,
  splitsOf,
  synchronisedLengthMs,
} from '../signal-control/stages/splits.ts';

/** Green time of a stage that has neither a split nor a time from a fixed-time program. */
const DEFAULT_GREEN_MS = 20_000;

export interface CycleStep extends Split {
  /** True if the plan omits this stage, which then runs only to keep the waiting limit. */
  readonly isOmitted?: true;
}

/** A stage and its successors, for one cycle. */
export type Cycle = readonly [CycleStep, ...CycleStep[]];

/** Returns the stages of the plan, followed by stages for the signal groups that the plan omits. */
export const listCycleSteps = (controller: ControllerState): CycleStep[] => {
  const steps: CycleStep[] = splitsOf(controller);
  const isServed = (id: string) => steps.some(({ stage }) => greenGroupsOf(stage).includes(id));
  for (const stage of controller.intersection.stages) {
    if (!greenGroupsOf(stage).every(isServed)) steps.push({ stage, splitMs: 0, isOmitted: true });
  }
  return steps;
};

/** Returns the cycle that begins with a stage, or undefined if the stage is not part of it. */
export const findCycleFrom = (steps: readonly CycleStep[], stage: string): Cycle | undefined => {
  const index = steps.findIndex((step) => step.stage.id === stage);
  const first = steps[index];
  return first && [first, ...steps.slice(index + 1), ...steps.slice(0, index)];
};

/** Returns the stages of one regular cycle, each with the change that follows it. */
const listChanges = (intersection: Intersection, [first, ...rest]: Cycle) => {
  const steps = [first, ...rest.filter(({ isOmitted }) => !isOmitted)];
  return steps.map((step, k) => ({
    ...step,
    ...timePlannedChange(intersection, step.stage, (steps[k + 1] ?? first).stage),
  }));
};

/** Returns the time from the end of the first stage of a cycle to the start of the next stage. */
export const computeChangeMs = (intersection: Intersection, cycle: Cycle): number =>
  listChanges(intersection, cycle)[0]?.shortestMs ?? 0;

/**
 * Returns how long before the end of a cycle's first stage each of its greens is planned to end. A
 * green that outlasts the stage has a negative time, or none if its end is unknown.
 */
export const computeAdvancesMs = (
  intersection: Intersection,
  cycle: Cycle,
): ReadonlyMap<string, number> => {
  const advancesMs = new Map<string, number>();
  let boundaryMs = computeChangeMs(intersection, cycle);
  for (const [k, { splitMs, exitsMs }] of listChanges(intersection, cycle).entries()) {
    if (k > 0 && splitMs === null) break;
    if (k > 0) boundaryMs += splitMs ?? 0;
    for (const [id, exitMs] of exitsMs) {
      if (!advancesMs.has(id)) advancesMs.set(id, exitMs - boundaryMs);
    }
  }
  return advancesMs;
};

/** The start of a stage's green, and the earliest end that its minimum greens allow. */
export interface StageSpan {
  readonly startMs: number;
  readonly minEndMs: number;
}

/** Returns the planned end of a cycle's first stage. Under a plan, that is its force-off. */
export const computePlannedEndMs = (
  controller: ControllerState,
  cycle: Cycle,
  { startMs, minEndMs }: StageSpan,
): number => {
  const { intersection } = controller;
  const [{ stage, splitMs, greenMs = DEFAULT_GREEN_MS, isOmitted }] = cycle;
  const planned = findPlan(controller);
  if (isOmitted) return minEndMs;
  if (splitMs === null || !planned) {
    return Math.max(minEndMs, startMs + Math.min(greenMs, maxGreenMs(intersection, stage)));
  }
  const splits = splitsOf(controller);
  const changeMs = computeChangeMs(intersection, cycle);
  const forceOffMs = planned.offsetS * 1000 + sumSplitsMs(splits, stage) - changeMs;
  const cycleMs = cycleMsOf(controller);
  const min = minEndMs - startMs;
  const bounds = greenBounds(intersection, stage, {
    min,
    planned: Math.max(min, splitMs - changeMs),
  });
  const waitMs = mod(forceOffMs - minEndMs - (controller.offsetMs ?? 0), cycleMs);
  return (
    startMs + synchronisedLengthMs(bounds, { waitMs, cycleMs }, cycleSlack(intersection, splits))
  );
};

/** Returns the sum of the splits up to and including that of `last`. */
const sumSplitsMs = (splits: readonly Split[], last: Stage): number =>
  splits
    .slice(0, splits.findIndex(({ stage }) => stage === last) + 1)
    .reduce((sum, { splitMs }) => sum + (splitMs ?? 0), 0);
