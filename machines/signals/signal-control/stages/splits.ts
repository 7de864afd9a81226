/**
 * Computes the splits of a plan at one intersection: the planned duration of each green, its
 * bounds, and the duration that synchronises the intersection with cycle time. Pure helper
 * functions for `phases.ts`.
 *
 * Synchronisation never extends a green beyond the maximum green of its signal groups. However, the
 * planned duration plus `TIMER_MARGIN_MS` is always allowed. Without that margin, a node that is
 * slightly early could only synchronise by shifting a whole cycle.
 */
import { mod } from '../../../../protocol/arithmetic.ts';
import type { Intersection, Stage } from '../../../../protocol/district/district.ts';
import type { Plan } from '../../../../protocol/district/plan.ts';
import { memoise } from '../../../../protocol/memoise.ts';
import type { CycleTime } from '../../../district/time-base/cycle-time.ts';
import type { GreenLamp } from '../../intersection-model/green-times.ts';
import {
  changeDurationMs,
  type Green,
  maxGreenMs,
  minGreenMs,
  shortestGreenMs,
} from '../../intersection-model/stage-sequence.ts';
import type { TrafficEstimate } from '../../vehicle-detection/lanes/traffic-estimate.ts';
import type { Call } from './preemption-calls.ts';

/**
 * Maximum factor by which a planned green may be lengthened while the intersection transitions back
 * into coordination.
 */
const MAX_STRETCH_FACTOR = 1.5;
/** Margin added to every minimum green, because a late timer shortens the displayed green. */
export const TIMER_MARGIN_MS = 200;

/** The start or end of a green in a fixed-time program, or a change of its type. */
export interface Edge {
  readonly group: string;
  /** The new type of green, or null if the green ends. */
  readonly lamp: GreenLamp | null;
  /** Time since the end of the previous program interval. */
  readonly atMs: number;
  /** Duration of the amber after the green, if it is longer than the signal group's amber. */
  readonly amberMs?: number;
}

/** An interval of the cycle in which no signal changes. */
export interface Step {
  readonly stage: Stage;
  /** Start and end of the program interval, relative to the start of the cycle. */
  readonly fromMs: number;
  readonly untilMs: number;
  /** Time from the end of the previous program interval to the start of this one. */
  readonly changeMs: number;
  /** The changes between the previous program interval and this one, in time order. */
  readonly edges: readonly Edge[];
}

export interface OwnProgram {
  readonly cycleMs: number;
  /** Start of the cycle, in cycle time. */
  readonly offsetMs: number;
  readonly steps: readonly Step[];
}

/** The controller state from which stages and green times are decided. */
export interface ControllerState extends CycleTime {
  readonly intersection: Intersection;
  readonly plan: Plan | null;
  /** The current green, or the most recent one during a stage change. */
  readonly current: Green | null;
  readonly calls: readonly Call[];
  /** Demand-dependent signal groups that have a pedestrian call. */
  readonly walks: readonly string[];
  /** Time of each call in `walks`. */
  readonly walkCallsMs?: Readonly<Record<string, number>>;
  /** Under actuated control, the time since which each signal group has had a detected call. */
  readonly vehicleCallsMs?: Readonly<Record<string, number>> | undefined;
  /** Time of the first green after start-up, from which a group without any green has waited. */
  readonly startedMs?: number | undefined;
  /** The latest traffic estimate, or null without sensors. */
  readonly expected?: TrafficEstimate | null;
  /**
   * The intersection's fixed-time program. Set only if the controller follows that program's exact
   * timings instead of a coordination plan.
   */
  readonly program?: OwnProgram | null;
  /** Set if sensors, not a plan, select the stages (`mode.ts`). */
  readonly sensorMode?: 'adaptive' | 'actuated' | undefined;
  /** True if adaptive control runs within the plan's cycle (`kept-cycle.ts`). */
  readonly keepsCycle?: boolean | undefined;
}

export interface Split {
  readonly stage: Stage;
  /**
   * The stage's split in the plan (green plus amber and red clearance), or null if there is no
   * plan.
   */
  readonly splitMs: number | null;
  /**
   * Green time from the intersection's fixed-time program. Set only if there is such a program and
   * no plan.
   */
  readonly greenMs?: number;
}

/**
 * Converts the first program of a fixed-time intersection into a plan. Returns null if the
 * program's splits are unknown or a stage occurs more than once.
 */
export const planFromProgram = memoise(
  ({ id, control, programs = [] }: Intersection): Plan | null => {
    const [program] = programs;
    if (control !== 'fixed' || !program) return null;
    const splits = program.steps.flatMap(({ stage, splitS }) =>
      splitS === undefined ? [] : [{ stage, splitS }],
    );
    const hasAllSplits = splits.length === program.steps.length;
    if (!hasAllSplits || new Set(splits.map(({ stage }) => stage)).size < splits.length)
      return null;
    const cycleS = splits.reduce((sum, { splitS }) => sum + splitS, 0);
    const offsetS = mod(program.offsetS, cycleS);
    return { id: program.id, cycleS, intersections: [{ id, offsetS, splits }] };
  },
);

export const findPlan = ({ plan, intersection }: Pick<ControllerState, 'plan' | 'intersection'>) =>
  plan?.intersections.find(({ id }) => id === intersection.id);

/**
 * Returns what the adaptive planner takes from the plan: its coordinated signal groups, which may
 * have main-street priority, and its cycle unless the intersection runs free.
 */
export const describePlanToPlanner = (state: Pick<ControllerState, 'plan' | 'intersection'>) => {
  const own = findPlan(state);
  return {
    mainStreet: state.intersection.mainStreetPriority ? own?.coordinated : undefined,
    coordinated: own?.coordinated,
    cycleS: own && !own.free ? (own.cycleS ?? state.plan?.cycleS) : undefined,
  };
};

/** Returns the cycle length of the intersection's program or plan, or 0 if it follows neither. */
export const cycleMsOf = (state: ControllerState): number => {
  if (state.program) return state.program.cycleMs;
  const own = findPlan(state);
  return own ? (own.cycleS ?? state.plan?.cycleS ?? 0) * 1000 : 0;
};

/** Returns the stages in order, with their splits if the plan covers this intersection. */
export const splitsOf = (state: ControllerState): Split[] => {
  const { stages } = state.intersection;
  const splits = (findPlan(state)?.splits ?? []).flatMap(({ stage, splitS }) => {
    const found = stages.find(({ id }) => id === stage);
    return found ? [{ stage: found, splitMs: splitS * 1000 }] : [];
  });
  return splits.length > 0 ? splits : defaultSplits(state.intersection);
};

/**
 * Returns the default stage sequence for operation without a plan: all stages, with no splits
 * assigned. Under fixed-time control, the green times come from the intersection's program.
 */
const defaultSplits = ({ stages, programs = [], control }: Intersection): Split[] =>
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
  minGreenMs(intersection, stage) + TIMER_MARGIN_MS;

/**
 * The minimum, planned and maximum duration of a green while the intersection transitions back into
 * coordination, in milliseconds.
 */
export interface GreenBounds {
  readonly min: number;
  readonly planned: number;
  readonly max: number;
}

/**
 * Returns the minimum, planned and maximum green duration, given the planned duration in
 * milliseconds.
 */
export const greenBounds = (
  intersection: Intersection,
  stage: Stage,
  { min, planned }: Pick<GreenBounds, 'min' | 'planned'>,
): GreenBounds => {
  const stretched = Math.min(planned * MAX_STRETCH_FACTOR, maxGreenMs(intersection, stage));
  return { min, planned, max: Math.max(planned + TIMER_MARGIN_MS, stretched) };
};

/**
 * Returns the total time that can be removed from the green intervals of one cycle, and the total
 * time that can be added to them.
 */
export const sumSlack = (bounds: readonly GreenBounds[]) => {
  const sum = (select: (bound: GreenBounds) => number) =>
    bounds.reduce((total, bound) => total + select(bound), 0);
  return {
    spareMs: sum(({ planned, min }) => planned - min),
    stretchMs: sum(({ planned, max }) => max - planned),
  };
};

/**
 * Returns the green duration that brings the intersection back into coordination: the minimum
 * duration plus `waitMs`. If that exceeds the maximum duration, returns the minimum (shortway
 * transition) or the maximum (longway transition), whichever corrects the offset in fewer cycles.
 * Either transition works, because being t seconds early is the same as being one cycle minus t
 * seconds late.
 */
export const synchronisedLengthMs = (
  { min, planned, max }: GreenBounds,
  { waitMs, cycleMs }: { waitMs: number; cycleMs: number },
  { spareMs, stretchMs }: ReturnType<typeof sumSlack>,
): number => {
  if (min + waitMs <= max) return min + waitMs;
  const earlyMs = min + waitMs - planned;
  return (cycleMs - earlyMs) * stretchMs <= earlyMs * spareMs ? min : max;
};

interface PlannedChange {
  readonly intersection: Intersection;
  readonly to: Stage;
  readonly changesMs: number;
  readonly shortestMs: number;
}

/** Caches the last change from each stage, because a plan repeats the same changes. */
const plannedChanges = new WeakMap<Stage, PlannedChange>();

/** Returns the duration of a change in a plan, and the shortest green before it. */
export const plannedChangeOf = (intersection: Intersection, from: Stage, to: Stage) => {
  const cached = plannedChanges.get(from);
  if (cached?.intersection === intersection && cached.to === to) return cached;
  const change = { from, to, keepsAcceptedTraps: true };
  const changesMs = changeDurationMs(intersection, change);
  const shortestMs = shortestGreenMs(intersection, change);
  const planned: PlannedChange = { intersection, to, changesMs, shortestMs };
  plannedChanges.set(from, planned);
  return planned;
};

/**
 * Returns the minimum, planned and maximum duration of a green under a plan, and the duration of
 * the stage change that follows it.
 */
export const splitBounds = (
  intersection: Intersection,
  splits: readonly Split[],
  index: number,
) => {
  const { stage, splitMs } = splits[index] as Split;
  const nextStage = (splits[(index + 1) % splits.length] as Split).stage;
  const { changesMs, shortestMs } = plannedChangeOf(intersection, stage, nextStage);
  const min = shortestMs + TIMER_MARGIN_MS;
  const planned = Math.max(min, (splitMs ?? 0) - changesMs);
  return { ...greenBounds(intersection, stage, { min, planned }), changesMs };
};

/** Returns how much one cycle of a plan can be shortened, and how much it can be lengthened. */
export const cycleSlack = (intersection: Intersection, splits: readonly Split[]) =>
  sumSlack(splits.map((_, index) => splitBounds(intersection, splits, index)));

/**
 * Returns the green duration at which the stage ends at the plan's force-off point, clamped to the
 * minimum and maximum duration.
 */
export const coordinatedGreenMs = (
  state: ControllerState,
  { splits, index, startMs }: { splits: readonly Split[]; index: number; startMs: number },
): number => {
  const { intersection, offsetMs, plan } = state;
  const bounds = splitBounds(intersection, splits, index);
  if (offsetMs === null || !plan) return bounds.planned;
  const forceOffMs =
    (findPlan(state)?.offsetS ?? 0) * 1000 +
    splits.slice(0, index + 1).reduce((sum, { splitMs }) => sum + (splitMs ?? 0), 0) -
    bounds.changesMs;
  const cycleMs = cycleMsOf(state);
  const waitMs = mod(forceOffMs - (startMs + bounds.min + offsetMs), cycleMs);
  return synchronisedLengthMs(bounds, { waitMs, cycleMs }, cycleSlack(intersection, splits));
};
