/**
 * Computes the splits of a plan at one intersection: the planned duration of each green, its
 * bounds, and the duration that synchronises the intersection with cluster time. Pure helper
 * functions for `phases.ts`.
 *
 * Synchronisation never extends a green beyond the maximum green of its signal groups. However, the
 * planned duration plus `TIMER_MARGIN_MS` is always allowed. Without that margin, a node that is
 * slightly early could only synchronise by shifting a whole cycle.
 */
import type { Intersection, Stage } from '../../protocol/district/district.ts';
import type { Plan } from '../../protocol/district/plan.ts';
import {
  changeMs,
  type Green,
  maxGreenMs,
  minGreenMs,
} from '../intersection-model/stage-sequence.ts';
import type { TrafficEstimate } from '../vehicle-detection/traffic-estimate.ts';
import type { Call } from './preemption-calls.ts';

/** Maximum ratio of actual to planned green time during synchronisation. */
const STRETCH = 1.5;
/** Margin added to every minimum green, because a late timer shortens the displayed green. */
export const LATE_MS = 200;

/** An interval of the cycle in which no signal changes. */
export interface Step {
  readonly stage: Stage;
  /** Start and end of the step, relative to the start of the cycle. */
  readonly fromMs: number;
  readonly untilMs: number;
  /** Time from the end of the previous step to the start of this step. */
  readonly changeMs: number;
  /**
   * Signal timelines between the previous step and this step, or undefined for a standard stage
   * change.
   */
  readonly change?: NonNullable<Green['change']>;
  /** Time for which the step's greens must continue after it to reach their minimum green. */
  readonly minGreenDeficitMs: number;
}

export interface OwnProgram {
  readonly cycleMs: number;
  /** Start of the cycle, in cluster time. */
  readonly offsetMs: number;
  readonly steps: readonly Step[];
}

/** The controller state from which stages and green times are decided. */
export interface ControllerState {
  readonly intersection: Intersection;
  readonly plan: Plan | null;
  /** Cluster time minus the node's clock, or null while cluster time is unknown. */
  readonly offsetMs: number | null;
  /** The current green, or the most recent one during a stage change. */
  readonly now: Green | null;
  readonly calls: readonly Call[];
  /** On-call signal groups with a pedestrian call. */
  readonly walks: readonly string[];
  /** The latest traffic estimate, or null without sensors. */
  readonly expected?: TrafficEstimate | null;
  /** The intersection's own program, if it is run exactly as timed instead of a plan. */
  readonly own?: OwnProgram | null;
}

export interface Split {
  readonly stage: Stage;
  /** The split from the plan, including the stage change, or null without a plan. */
  readonly splitMs: number | null;
  /**
   * Green time from the intersection's own program. Set only if there is such a program and no
   * plan.
   */
  readonly greenMs?: number;
}

/** True if the intersection's control mode follows the district's plans. */
export const followsPlan = ({ control = 'adaptive' }: Pick<Intersection, 'control'>): boolean =>
  control === 'adaptive' || control === 'coordinated';

/**
 * Converts the first program of a fixed-time intersection into a plan. Returns null if its splits
 * are unknown or a stage occurs more than once.
 */
export const ownPlan = ({ id, control, programs = [] }: Intersection): Plan | null => {
  const [program] = programs;
  if (control !== 'fixed' || !program) return null;
  const splits = program.steps.flatMap(({ stage, splitS }) =>
    splitS === undefined ? [] : [{ stage, splitS }],
  );
  const isWhole = splits.length === program.steps.length;
  if (!isWhole || new Set(splits.map(({ stage }) => stage)).size < splits.length) return null;
  const cycleS = splits.reduce((sum, { splitS }) => sum + splitS, 0);
  const offsetS = mod(program.offsetS, cycleS);
  return { id: program.id, cycleS, intersections: [{ id, offsetS, splits }] };
};

export const findPlan = ({ plan, intersection }: Pick<ControllerState, 'plan' | 'intersection'>) =>
  plan?.intersections.find(({ id }) => id === intersection.id);

/** Returns the stages in order, with their splits if the plan covers this intersection. */
export const splitsOf = (situation: ControllerState): Split[] => {
  const { stages } = situation.intersection;
  const splits = (findPlan(situation)?.splits ?? []).flatMap(({ stage, splitS }) => {
    const found = stages.find(({ id }) => id === stage);
    return found ? [{ stage: found, splitMs: splitS * 1000 }] : [];
  });
  return splits.length > 0 ? splits : unplanned(situation.intersection);
};

/**
 * Returns all stages without splits. Under fixed-time control, the green times come from the
 * intersection's program.
 */
const unplanned = ({ stages, programs = [], control }: Intersection): Split[] =>
  stages.map((stage) => {
    const program = control === 'fixed' ? programs[0] : undefined;
    const steps = program?.steps.filter((step) => step.stage === stage.id) ?? [];
    const greenMs = Math.max(0, ...steps.map(({ greenS }) => greenS * 1000));
    return { stage, splitMs: null, ...(greenMs > 0 && { greenMs }) };
  });

/**
 * Returns the shortest green that the controller plans for a stage: the minimum green plus the
 * timer margin.
 */
export const plannedMinGreenMs = (intersection: Intersection, stage: Stage): number =>
  minGreenMs(intersection, stage) + LATE_MS;

/** The minimum, planned and maximum duration of a green during synchronisation, in milliseconds. */
export interface GreenBounds {
  readonly min: number;
  readonly planned: number;
  readonly max: number;
}

/** Returns the bounds of a green whose planned duration is `planned` milliseconds. */
export const greenBounds = (
  intersection: Intersection,
  stage: Stage,
  { min, planned }: Pick<GreenBounds, 'min' | 'planned'>,
): GreenBounds => {
  const stretched = Math.min(planned * STRETCH, maxGreenMs(intersection, stage));
  return { min, planned, max: Math.max(planned + LATE_MS, stretched) };
};

/** Returns the total time by which the greens of one cycle can be shortened and lengthened. */
export const slackOf = (bounds: readonly GreenBounds[]) => {
  const sum = (of: (bound: GreenBounds) => number) =>
    bounds.reduce((total, bound) => total + of(bound), 0);
  return {
    spareMs: sum(({ planned, min }) => planned - min),
    stretchMs: sum(({ planned, max }) => max - planned),
  };
};

/**
 * Returns the green duration that restores synchronisation (`waitMs` above the minimum), or the
 * nearest bound. Running early is equivalent to running late by the rest of the cycle, so greens
 * are lengthened or shortened, whichever synchronises in fewer cycles.
 */
export const lengthInStepMs = (
  { min, planned, max }: GreenBounds,
  { waitMs, cycleMs }: { waitMs: number; cycleMs: number },
  { spareMs, stretchMs }: ReturnType<typeof slackOf>,
): number => {
  if (min + waitMs <= max) return min + waitMs;
  const earlyMs = min + waitMs - planned;
  return (cycleMs - earlyMs) * stretchMs <= earlyMs * spareMs ? min : max;
};

/**
 * Returns the bounds of a green under a plan, and the duration of the stage change that follows it.
 */
export const splitBounds = (
  intersection: Intersection,
  splits: readonly Split[],
  place: number,
) => {
  const { stage, splitMs } = splits[place] as Split;
  const after = (splits[(place + 1) % splits.length] as Split).stage;
  const changesMs = changeMs(intersection, stage, after);
  const min = plannedMinGreenMs(intersection, stage);
  const planned = Math.max(min, (splitMs ?? 0) - changesMs);
  return { ...greenBounds(intersection, stage, { min, planned }), changesMs };
};

/** Returns the total time by which one cycle of a plan can be shortened and lengthened. */
export const cycleSlack = (intersection: Intersection, splits: readonly Split[]) =>
  slackOf(splits.map((_, place) => splitBounds(intersection, splits, place)));

/**
 * Returns the duration that ends a green at its force-off point in the plan, or as close to that
 * point as its bounds allow.
 */
export const greenInStepMs = (
  situation: ControllerState,
  { splits, place, startMs }: { splits: readonly Split[]; place: number; startMs: number },
): number => {
  const { intersection, offsetMs, plan } = situation;
  const bounds = splitBounds(intersection, splits, place);
  if (offsetMs === null || !plan) return bounds.planned;
  const forceOffMs =
    (findPlan(situation)?.offsetS ?? 0) * 1000 +
    splits.slice(0, place + 1).reduce((sum, { splitMs }) => sum + (splitMs ?? 0), 0) -
    bounds.changesMs;
  const cycleMs = plan.cycleS * 1000;
  const waitMs = mod(forceOffMs - (startMs + bounds.min + offsetMs), cycleMs);
  return lengthInStepMs(bounds, { waitMs, cycleMs }, cycleSlack(intersection, splits));
};

export const mod = (value: number, by: number) => ((value % by) + by) % by;
