/**
 * The splits of a plan by phase, as an engineer states them. A plan stores the splits of stages.
 * At an intersection with rings, a stage is named after the NEMA phases that run in it, so the
 * split of phase 2 is the sum of those of `2+5` and `2+6`. Elsewhere, each stage is one phase.
 */
import { roundToMs } from '../arithmetic.ts';
import type { Intersection } from './district.ts';
import type { IntersectionPlan } from './plan.ts';

/** NEMA phase numbers, such as `2+6`, with a suffix if the same phases run twice in a cycle. */
const PHASE_NUMBERS = /^\d+(\+\d+)*(\.\d+)?$/;

/** Descriptions from before the field `hasRings` show their rings only by the names of their stages. */
export const hasRings = ({
  hasRings: stated,
  stages,
  adaptiveStages = [],
}: Intersection): boolean =>
  stated ??
  (stages.some(({ id }) => id.includes('+')) &&
    [...stages, ...adaptiveStages].every(({ id }) => PHASE_NUMBERS.test(id)));

/** False also if there are rings, but the names of the stages do not state their phases. */
export const hasNumberedPhases = (intersection: Intersection): boolean =>
  hasRings(intersection) && intersection.stages.every(({ id }) => PHASE_NUMBERS.test(id));

/** Returns the look-up from the id of a stage to the phases that run in it. */
export const createPhaseLookup = (intersection: Intersection): ((stage: string) => string[]) =>
  hasNumberedPhases(intersection)
    ? (stage) => stage.replace(/\.\d+$/, '').split('+')
    : (stage) => [stage];

export interface PhaseSplit {
  /** The number of the phase, such as `4`, or the id of the stage. */
  readonly phase: string;
  /** Green, amber and red clearance, in seconds. */
  readonly splitS: number;
  /** The stages of the plan in which the phase runs, in the order of the plan. */
  readonly stages: readonly string[];
}

/** Lists numbered phases in ascending order, and stages in the order in which they run. */
export const listPhaseSplits = (
  intersection: Intersection,
  { splits }: Pick<IntersectionPlan, 'splits'>,
): PhaseSplit[] => {
  const phasesOf = createPhaseLookup(intersection);
  const phases = [...new Set(splits.flatMap(({ stage }) => phasesOf(stage)))];
  if (hasNumberedPhases(intersection)) phases.sort((a, b) => Number(a) - Number(b));
  return phases.map((phase) => {
    const own = splits.filter(({ stage }) => phasesOf(stage).includes(phase));
    const splitS = roundToMs(own.reduce((sum, one) => sum + one.splitS, 0));
    return { phase, splitS, stages: own.map(({ stage }) => stage) };
  });
};
