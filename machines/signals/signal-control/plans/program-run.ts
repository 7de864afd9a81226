/**
 * Runs a fixed-time program step by step, in step with cycle time. `own-program.ts` compiles the
 * steps. Pure helper functions for `stage-choice.ts`.
 *
 * A step is treated like any other stage. It can be lengthened or shortened for preemption, transit
 * priority or synchronisation with cycle time. A step can be shorter than the minimum green of its
 * signal groups, because their greens start before it or continue after it. Such a step is only ever
 * lengthened.
 */
import { mod } from '../../../../protocol/arithmetic.ts';
import type { Intersection, Stage } from '../../../../protocol/district/district.ts';
import { greenGroupsOf } from '../../../../protocol/district/queries.ts';
import {
  type GreenTimes,
  lampIn,
  openGreenOf,
  pruneGreenTimes,
  withLast,
} from '../../intersection-model/green-times.ts';
import { type Green, minGreenMs } from '../../intersection-model/stage-sequence.ts';
import { timingAfter, timingTableOf } from '../../intersection-model/timing-table.ts';
import {
  type Edge,
  type GreenBounds,
  greenBounds,
  type OwnProgram,
  type Step,
  sumSlack,
  synchronisedLengthMs,
  TIMER_MARGIN_MS,
} from '../stages/splits.ts';
import { changeStage, type StartedGreen, startStage } from '../stages/stage-change.ts';
import { addOmittedCrossings } from './omitted-crossings.ts';
import { INTERGREEN_TOLERANCE_MS, isSameStage } from './own-program.ts';

/** Longest first green after flash, which must also fit into one lamp sequence. */
const MAX_DWELL_MS = 180_000;

/** Applies the changes of a program, which begin at `fromMs`. */
const applyEdges = (before: GreenTimes, edges: readonly Edge[], fromMs: number): GreenTimes => {
  const times = { ...before };
  for (const { group, lamp, atMs, amberMs } of edges) {
    const [greens, open] = [times[group] ?? [], openGreenOf(times, group)];
    if (open ? open.lamp === lamp : lamp === null) continue;
    const edgeMs = fromMs + atMs;
    const end = { untilMs: edgeMs, ...(amberMs !== undefined && { amberMs }) };
    const sinceMs = open?.sinceMs ?? edgeMs;
    const started = lamp ? [{ lamp, fromMs: edgeMs, untilMs: null, sinceMs }] : [];
    times[group] = [...(open ? withLast(greens, end) : greens), ...started];
  }
  return times;
};

/**
 * Returns the time by which the changes of a program must be postponed. The green intervals keep
 * all rules, but an interval that was shortened may have been part of a minimum green, a long
 * intergreen or a minimum red.
 */
const computeDelayMs = (
  intersection: Intersection,
  { times, untilMs }: Green,
  edges: readonly Edge[],
): number => {
  const { groups, conflicts } = timingTableOf(intersection);
  const delaysMs = edges.flatMap(({ group, lamp, atMs }) =>
    [...groups.values()].flatMap((other) =>
      // A protected green that has turned permissive is not the last one, but has its intergreens.
      (times[other.id] ?? []).flatMap((green, k, greens) => {
        if (lamp === null || green.untilMs === null) return [];
        const isConflict = !conflicts.allows(
          other.id,
          green.lamp !== 'green',
          group,
          lamp !== 'green',
        );
        const { amberMs, intergreensMs } = timingAfter(other, green);
        const ownMs = k === greens.length - 1 && amberMs + (other.group.minRedS ?? 0) * 1000;
        const waitMs = other.id === group ? ownMs : isConflict && intergreensMs.get(group);
        return waitMs ? [green.untilMs + waitMs - untilMs - atMs] : [];
      }),
    ),
  );
  const shortfallsMs = edges.flatMap(({ group, lamp, atMs }) => {
    const open = lamp === null && openGreenOf(times, group);
    return open ? [open.sinceMs + (groups.get(group)?.minGreenMs ?? 0) - untilMs - atMs] : [];
  });
  const delayMs = Math.max(0, ...delaysMs, ...shortfallsMs);
  return delayMs > INTERGREEN_TOLERANCE_MS ? delayMs : 0;
};

/** True if exactly the signal groups of the stage are green, none of them with a scheduled end. */
const isShowing = ({ times }: Green, stage: Stage): boolean => {
  const lit = greenGroupsOf(stage);
  return Object.keys(times).every((id) => lit.includes(id) === !!openGreenOf(times, id));
};

/**
 * Returns the index of the interval in the fixed-time program that corresponds to the given green.
 */
const findStepIndex = ({ steps }: OwnProgram, { stage, step = -1 }: Green): number => {
  const indices = steps.map((_, k) => (Math.max(step, 0) + k) % steps.length);
  return indices.find((k) => isSameStage((steps[k] as Step).stage, stage)) ?? step;
};

/** The controller state needed to choose the next green of a fixed-time program. */
export interface ProgramRun {
  readonly intersection: Intersection;
  readonly program: OwnProgram;
  readonly offsetMs: number | null;
  /** The current green, or null if the next green starts from all-red at `fromMs`. */
  readonly current: Green | null;
  readonly fromMs: number;
  /** The crossings that have a call. Default: none. */
  readonly walks?: readonly string[];
}

/**
 * Returns the next green of the fixed-time program. A node that is starting up, or has just
 * synchronised its clock, jumps to the program's current position in the cycle. Otherwise the
 * program's intervals run in order, so that no signal group is skipped.
 */
export const nextProgramGreen = (run: ProgramRun): Green => {
  const { program, offsetMs, current } = run;
  const { steps } = program;
  if (offsetMs !== null && (!current || current.isUnsynchronised))
    return findEarliestSynchronisedGreen(run, offsetMs);
  const last = current ? findStepIndex(program, current) : -1;
  const index = (last + 1) % steps.length;
  const step = steps[index] as Step;
  const followsProgram =
    current !== null &&
    last >= 0 &&
    isSameStage((steps[last] as Step).stage, current.stage) &&
    isShowing(current, current.stage);
  const syncFlag = offsetMs === null && ({ isUnsynchronised: true } as const);
  const withWalks = addOmittedCrossings({ ...run, walks: run.walks ?? [] }, index);
  if (withWalks) return { ...jumpToStep(run, index, withWalks), ...syncFlag };
  if (!followsProgram) return { ...jumpToStep(run, index), ...syncFlag };
  const beginMs = current.untilMs + computeDelayMs(run.intersection, current, step.edges);
  const fromMs = beginMs + step.changeMs;
  const times = pruneGreenTimes(run.intersection, current.times, current.untilMs);
  return {
    stage: step.stage,
    fromMs,
    untilMs: fromMs + stepLengthMs(run, { index, fromMs, startsAllGreens: false }),
    times: applyEdges(times, step.edges, beginMs),
    step: index,
    ...syncFlag,
  };
};

/**
 * Starts the program after all-red, at the first interval that shows the vehicle greens of `stage`.
 * That interval dwells until its end in the cycle. Returns null if there is none.
 */
export const startProgramAt = (run: ProgramRun, stage: Stage): Green | null => {
  const vehicles = run.intersection.groups.filter(({ kind }) => kind !== 'pedestrian');
  const index = run.program.steps.findIndex((step) =>
    vehicles.every(({ id }) => lampIn(step.stage, id) === lampIn(stage, id)),
  );
  if (index < 0) return null;
  if (run.offsetMs === null) return { ...jumpToStep(run, index), isUnsynchronised: true };
  const green = enterSynchronised(run, index, run.offsetMs);
  return green.untilMs - green.fromMs > MAX_DWELL_MS ? jumpToStep(run, index) : green;
};

const jumpToStep = (
  run: ProgramRun,
  index: number,
  stage = (run.program.steps[index] as Step).stage,
): Green => {
  const green = enterStep(run, { stage });
  const { fromMs } = green;
  const untilMs = fromMs + stepLengthMs(run, { index, fromMs, startsAllGreens: true });
  return { ...green, untilMs, step: index };
};

/** Times the change to a program interval from a green that is not the preceding interval. */
const enterStep = (
  { intersection, current, fromMs }: ProgramRun,
  { stage }: Pick<Step, 'stage'>,
): StartedGreen => {
  const change = (from: Green) =>
    changeStage(intersection, from, stage, {
      atMs: from.untilMs,
      calls: greenGroupsOf(stage),
      keepsAcceptedTraps: false,
    }).next;
  const green = current ? change(current) : startStage(intersection, stage, fromMs);
  // The program's next change assumes that every signal group is green, also a turn that was held.
  const startsMs = Object.values(green.times).flatMap((greens) => greens.at(-1)?.fromMs ?? []);
  return { ...green, fromMs: Math.max(green.fromMs, ...startsMs) };
};

/**
 * Chooses the interval at which the controller joins the fixed-time cycle. Of the intervals that
 * still allow a full minimum green, it picks the one that is scheduled to end first.
 */
const findEarliestSynchronisedGreen = (run: ProgramRun, offsetMs: number): Green =>
  run.program.steps
    .map((_, index) => enterSynchronised(run, index, offsetMs))
    .reduce((best, green) => (green.untilMs < best.untilMs ? green : best));

/** Enters an interval, and ends it at its first scheduled end that allows a full minimum green. */
const enterSynchronised = (run: ProgramRun, index: number, offsetMs: number): Green => {
  const { intersection, program } = run;
  const step = program.steps[index] as Step;
  const green = enterStep(run, step);
  const { fromMs } = green;
  const minMs = minGreenMs(intersection, step.stage) + TIMER_MARGIN_MS;
  const remainingMs = mod(
    program.offsetMs + step.untilMs - offsetMs - fromMs - minMs,
    program.cycleMs,
  );
  return { ...green, untilMs: fromMs + minMs + remainingMs, step: index };
};

/**
 * Tolerance for clock drift, in milliseconds. A program interval may fall short of its minimum
 * duration by this amount and still count as synchronised.
 */
const DRIFT_MS = 10;
/**
 * The first interval of a cycle may be shortened by this many milliseconds, so that even a program
 * without spare green time can synchronise with cycle time.
 */
const FIRST_STEP_SLACK_MS = 30;

interface StepStart {
  readonly index: number;
  readonly fromMs: number;
  /**
   * True if none of the signal groups that are green in this program interval was already green
   * before the interval. The interval must then last at least the full minimum green.
   */
  readonly startsAllGreens: boolean;
}

/** Returns the minimum, planned and maximum duration of a program interval. */
export const stepBounds = (
  intersection: Intersection,
  { steps }: OwnProgram,
  { index, startsAllGreens }: Pick<StepStart, 'index' | 'startsAllGreens'>,
): GreenBounds => {
  const { stage, fromMs, untilMs } = steps[index] as Step;
  const minMs = minGreenMs(intersection, stage) + TIMER_MARGIN_MS;
  const plannedMs = untilMs - fromMs;
  const min = startsAllGreens
    ? minMs
    : Math.min(plannedMs, minMs) - (index === 0 ? FIRST_STEP_SLACK_MS : 0);
  return greenBounds(intersection, stage, { min, planned: Math.max(plannedMs, min) });
};

/**
 * Returns how much one cycle of the fixed-time program can be shortened, and how much it can be
 * lengthened.
 */
export const programSlack = (intersection: Intersection, program: OwnProgram) =>
  sumSlack(
    program.steps.map((_, index) =>
      stepBounds(intersection, program, { index, startsAllGreens: false }),
    ),
  );

/**
 * Returns the duration at which an interval of the fixed-time program ends on schedule, clamped to
 * the interval's minimum and maximum duration.
 */
const stepLengthMs = (
  { intersection, program, offsetMs }: ProgramRun,
  { index, fromMs, startsAllGreens }: StepStart,
): number => {
  const bounds = stepBounds(intersection, program, { index, startsAllGreens });
  const { min, planned } = bounds;
  if (offsetMs === null) return planned;
  const { cycleMs } = program;
  const endMs = program.offsetMs + (program.steps[index] as Step).untilMs - offsetMs;
  const shortestMs = min - (startsAllGreens ? 0 : DRIFT_MS);
  const waitMs = mod(endMs - fromMs - shortestMs, cycleMs) + shortestMs - min;
  return synchronisedLengthMs(bounds, { waitMs, cycleMs }, programSlack(intersection, program));
};
