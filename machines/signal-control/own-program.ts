/**
 * Runs an intersection's configured fixed-time program. Pure helper functions for
 * `stage-choice.ts`.
 * The program specifies green times per signal group, but the controller is stage-based. The cycle
 * is therefore divided into *steps*: intervals in which no signal changes and at least one signal
 * group is green. A step is treated like any other stage. It can be lengthened or shortened for
 * preemption, transit priority or synchronisation with cluster time. The signal states between two
 * steps come from the program, including staggered ends of green, all-red intervals and brief
 * greens.
 * A step can be shorter than the minimum green of its signal groups, because their greens start
 * before it or continue after it. Such a step is only ever lengthened.
 */
import type { Lamp } from '../../protocol/cabinet/lamp.ts';
import type { Intersection, Program, Stage, Timetable } from '../../protocol/district/district.ts';
import { computeGreenRuns, type GreenRun } from '../../protocol/district/timetable.ts';
import {
  buildSequence,
  changeMs,
  type Green,
  minGreenMs,
} from '../intersection-model/stage-sequence.ts';
import {
  type GreenBounds,
  greenBounds,
  mod,
  type OwnProgram,
  type Step,
  sumSlack,
  synchronisedLengthMs,
  TIMER_MARGIN_MS,
} from './splits.ts';

type Change = NonNullable<Green['change']>;

/**
 * Minimum duration of a program step (an interval with constant signal states). A shorter interval
 * becomes part of the surrounding stage change.
 */
const MIN_STEP_MS = 3000;
/**
 * Maximum duration of a program step (an interval with constant signal states). A longer green is
 * split, because a lamp sequence may only extend a limited time ahead.
 */
const MAX_STEP_MS = 120_000;

/**
 * Caches each intersection's compiled fixed-time program, so that it is not recompiled for every
 * green. Entries never become stale, because `Intersection` objects are immutable.
 */
const programCache = new WeakMap<Intersection, OwnProgram | null>();

/**
 * Returns the intersection's fixed-time program if the controller can reproduce its timings
 * exactly, or null otherwise.
 */
export const ownProgramOf = (intersection: Intersection): OwnProgram | null => {
  const cached = programCache.get(intersection);
  if (cached !== undefined) return cached;
  const [program] = intersection.programs ?? [];
  const compiled = program?.timetable
    ? compileProgram(intersection, program, program.timetable)
    : null;
  programCache.set(intersection, compiled);
  return compiled;
};

/** A signal state, or `clearing` for red during the signal group's red clearance. */
type SignalState = Lamp | 'clearing';

/** The signal states of all groups during one interval of the cycle. */
interface Interval {
  readonly lamps: Readonly<Record<string, SignalState>>;
  readonly fromMs: number;
  readonly untilMs: number;
}

const isLit = (shown: SignalState): boolean => shown === 'green' || shown === 'greenPermissive';

const compileProgram = (
  intersection: Intersection,
  program: Program,
  timetable: Timetable,
): OwnProgram | null => {
  const cycleMs = timetable.cycleS * 1000;
  const runs = intersection.groups.flatMap((group) => computeGreenRuns(timetable, group));
  const spans = buildIntervals(intersection, runs, cycleMs);
  const steady = spans.filter(({ lamps }) => {
    const shown = Object.values(lamps);
    return shown.some(isLit) && shown.every((lamp) => isLit(lamp) || lamp === 'red');
  });
  const durationMs = ({ fromMs, untilMs }: Interval) => untilMs - fromMs;
  const longestMs = Math.max(0, ...steady.map(durationMs));
  const chosen = steady
    .filter((span) => durationMs(span) >= Math.min(MIN_STEP_MS, longestMs))
    .flatMap(splitLongInterval);
  if (chosen.length === 0) return null;
  const stages = chosen.map((span) => resolveStage(intersection, program, span));
  const steps = chosen.map((span, k): Step => {
    const before = chosen.at(k - 1) as Interval;
    const startMs = k === 0 ? before.untilMs - cycleMs : before.untilMs;
    const changeMs = span.fromMs - startMs;
    const change = extractChange(spans, startMs, span.fromMs, cycleMs);
    const [from, to] = [stages.at(k - 1) as Stage, stages[k] as Stage];
    return {
      stage: to,
      fromMs: span.fromMs,
      untilMs: span.untilMs,
      changeMs,
      minGreenDeficitMs: computeMinGreenDeficitMs(intersection, runs, { span, cycleMs }),
      ...(!isStandardChange(intersection, [from, to], { changeMs, change }) && { change }),
    };
  });
  return { cycleMs, offsetMs: program.offsetS * 1000, steps };
};

/**
 * Divides a cycle into intervals of constant signal states, in time order. The last interval may
 * wrap into the next cycle.
 */
const buildIntervals = (
  { groups }: Intersection,
  runs: readonly GreenRun[],
  cycleMs: number,
): Interval[] => {
  const clearMs = new Map(groups.map(({ id, redClearanceS }) => [id, redClearanceS * 1000]));
  const changes = runs.flatMap((run) => {
    const parts = run.parts.map(({ permissive, fromS }) => ({
      lamp: permissive ? ('greenPermissive' as const) : ('green' as const),
      atMs: fromS * 1000,
    }));
    const [first] = parts;
    const fromMs = (first?.atMs ?? 0) - run.redAmberS * 1000;
    const endMs = run.untilS * 1000;
    const redMs = endMs + run.amberS * 1000;
    // A signal group may turn green again before its own red clearance has ended, because a group
    // does not conflict with itself.
    const nextMs = Math.min(
      ...runs.flatMap((one) => {
        const startMs = (one.fromS - one.redAmberS) * 1000;
        return one.group === run.group ? [redMs + mod(startMs - redMs, cycleMs)] : [];
      }),
    );
    const all: { lamp: SignalState; atMs: number }[] = run.isEndless
      ? parts
      : [
          { lamp: 'redAmber', atMs: fromMs },
          ...parts,
          { lamp: 'amber', atMs: endMs },
          { lamp: 'clearing', atMs: redMs },
          { lamp: 'red', atMs: Math.min(redMs + (clearMs.get(run.group) ?? 0), nextMs) },
        ];
    return all.map(({ lamp, atMs }) => ({
      group: run.group,
      lamp,
      atMs: Math.round(mod(atMs, cycleMs)) % cycleMs,
    }));
  });
  // If a signal group has several changes at the same time, a green takes precedence. Otherwise the
  // last change wins.
  const lamps: Record<string, SignalState> = Object.fromEntries(
    groups.map(({ id }) => [id, 'red']),
  );
  const instants = [...new Set(changes.map(({ atMs }) => atMs))].sort((a, b) => a - b);
  const applyChangesAt = (atMs: number) => {
    const simultaneous = changes.filter((change) => change.atMs === atMs);
    const [greens, others] = [simultaneous.filter(({ lamp }) => isLit(lamp)), simultaneous];
    for (const { group, lamp } of [...others, ...greens]) lamps[group] = lamp;
  };
  // Run through the cycle once beforehand, to find the signal states that carry over from the end
  // of one cycle to the start of the next.
  for (const atMs of instants) applyChangesAt(atMs);
  if (instants.length === 0) return [];
  const spans = instants.map((atMs, k): Interval => {
    applyChangesAt(atMs);
    const untilMs = instants[k + 1] ?? (instants[0] ?? 0) + cycleMs;
    return { lamps: { ...lamps }, fromMs: atMs, untilMs };
  });
  return mergeIntervals(spans);
};

const hasSameLamps = (a: Interval, b: Interval): boolean =>
  Object.entries(a.lamps).every(([group, lamp]) => b.lamps[group] === lamp);

const mergeIntervals = (spans: readonly Interval[]): Interval[] => {
  const found: Interval[] = [];
  for (const span of spans) {
    const last = found.at(-1);
    if (last && hasSameLamps(last, span))
      found[found.length - 1] = { ...last, untilMs: span.untilMs };
    else found.push(span);
  }
  const [first, last] = [found[0], found.at(-1)];
  if (!first || !last || found.length < 2 || !hasSameLamps(first, last)) return found;
  return [...found.slice(1, -1), { ...last, untilMs: last.untilMs + first.untilMs - first.fromMs }];
};

const splitLongInterval = (span: Interval): Interval[] => {
  const count = Math.ceil((span.untilMs - span.fromMs) / MAX_STEP_MS);
  const partMs = (span.untilMs - span.fromMs) / count;
  return Array.from({ length: count }, (_, k) => ({
    ...span,
    fromMs: span.fromMs + k * partMs,
    untilMs: span.fromMs + (k + 1) * partMs,
  }));
};

/**
 * Returns the configured stage that has the same signal states as a program interval. If there is
 * none, creates a stage named after that interval.
 */
const resolveStage = (
  { stages }: Intersection,
  { steps }: Program,
  { lamps, fromMs }: Interval,
): Stage => {
  const lit = (state: SignalState) => Object.keys(lamps).filter((group) => lamps[group] === state);
  const [green, permissive] = [lit('green'), lit('greenPermissive')];
  const shown: Stage = { id: '', green, ...(permissive.length > 0 && { permissive }) };
  const configured = stages.find((stage) => isSameStage(stage, shown));
  if (configured) return configured;
  let endMs = 0;
  const step = steps.find(({ greenS, splitS = greenS }) => {
    endMs += splitS * 1000;
    return fromMs < endMs;
  });
  return { ...shown, id: (step ?? steps[0])?.stage ?? '' };
};

/** True if two stages have the same protected and permissive signal groups. */
export const isSameStage = (a: Stage, b: Stage): boolean => {
  const isSameSet = (ids: readonly string[] = [], others: readonly string[] = []) =>
    ids.length === others.length && ids.every((id) => others.includes(id));
  return isSameSet(a.green, b.green) && isSameSet(a.permissive, b.permissive);
};

/**
 * Returns the timed signal states of each signal group between two points in the cycle. Times are
 * relative to `fromMs`.
 */
const extractChange = (
  spans: readonly Interval[],
  fromMs: number,
  untilMs: number,
  cycleMs: number,
): Change => {
  const change: Change = {};
  const repeated = [-cycleMs, 0, cycleMs].flatMap((shiftMs) =>
    spans.map((span) => ({
      lamps: span.lamps,
      fromMs: Math.max(span.fromMs + shiftMs, fromMs),
      untilMs: Math.min(span.untilMs + shiftMs, untilMs),
    })),
  );
  for (const span of repeated) {
    if (span.untilMs <= span.fromMs) continue;
    for (const [group, shown] of Object.entries(span.lamps)) {
      const lamp = shown === 'clearing' ? 'red' : shown;
      const steps = change[group] ?? [];
      const last = steps.at(-1);
      const step = { lamp, untilMs: span.untilMs - fromMs };
      change[group] = last?.lamp === lamp ? [...steps.slice(0, -1), step] : [...steps, step];
    }
  }
  return change;
};

/**
 * True if `change` equals the amber and red clearance sequence that the controller would generate
 * between the two stages by default.
 */
const isStandardChange = (
  intersection: Intersection,
  [from, to]: readonly [Stage, Stage],
  { changeMs, change }: { readonly changeMs: number; readonly change: Change },
): boolean => {
  const current: Green = { stage: from, fromMs: 0, untilMs: 1 };
  const next: Green = { stage: to, fromMs: 1 + changeMs, untilMs: 2 + changeMs };
  const serialiseSequence = (green: Green) => {
    const { timelines } = buildSequence(intersection, { current, next: green });
    return JSON.stringify(
      Object.entries(timelines).map(([id, steps]) => [id, withoutEmpty(steps)]),
    );
  };
  return serialiseSequence(next) === serialiseSequence({ ...next, change });
};

type Steps = Change[string];

const withoutEmpty = (steps: Steps): Steps => {
  const compacted: Steps = [];
  for (const step of steps) {
    const last = compacted.at(-1);
    if (step.untilMs <= (last?.untilMs ?? 0)) continue;
    if (last?.lamp === step.lamp) compacted.pop();
    compacted.push(step);
  }
  return compacted;
};

const computeMinGreenDeficitMs = (
  { groups }: Intersection,
  runs: readonly GreenRun[],
  { span, cycleMs }: { readonly span: Interval; readonly cycleMs: number },
): number => {
  const minMs = new Map(groups.map(({ id, minGreenS }) => [id, minGreenS * 1000]));
  return Math.max(
    0,
    ...runs.map(({ group, fromS, untilS, isEndless }) => {
      const litMs = mod(span.untilMs - fromS * 1000, cycleMs);
      const isLit = !isEndless && litMs <= (untilS - fromS) * 1000;
      return isLit && litMs > 0 ? (minMs.get(group) ?? 0) - litMs : 0;
    }),
  );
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
    current !== null && last >= 0 && isSameStage((steps[last] as Step).stage, current.stage);
  const syncFlag = offsetMs === null && ({ isUnsynchronised: true } as const);
  if (!followsProgram) {
    const fromMs = stepStartMs(run, step);
    const untilMs = fromMs + stepLengthMs(run, { index, fromMs, startsAllGreens: true });
    return { stage: step.stage, fromMs, untilMs, step: index, ...syncFlag };
  }
  const fromMs = current.untilMs + step.changeMs;
  return {
    stage: step.stage,
    fromMs,
    step: index,
    ...syncFlag,
    untilMs: fromMs + stepLengthMs(run, { index, fromMs, startsAllGreens: false }),
    ...(step.change && { change: step.change }),
    ...(step.minGreenDeficitMs > 0 && { minGreenDeficitMs: step.minGreenDeficitMs }),
  };
};

/**
 * If the node has just synchronised its clock and is about to jump to another position in the
 * cycle, extends the current green so that the minimum green time is met. Otherwise returns the
 * green unchanged.
 */
export const extendBeforeJump = (current: Green, offsetMs: number | null): Green => {
  const { minGreenDeficitMs = 0, ...rest } = current;
  const isJump = current.isUnsynchronised && offsetMs !== null && minGreenDeficitMs > 0;
  return isJump ? { ...rest, untilMs: current.untilMs + minGreenDeficitMs } : current;
};

/**
 * Returns the start time of a program interval that follows the current green after the usual amber
 * and red clearance.
 */
const stepStartMs = ({ intersection, current, fromMs }: ProgramRun, { stage }: Step): number =>
  current ? current.untilMs + changeMs(intersection, current.stage, stage) : fromMs;

/**
 * Chooses the interval at which the controller joins the fixed-time cycle. Of the intervals that
 * still allow a full minimum green, it picks the one that is scheduled to end first.
 */
const findEarliestSynchronisedGreen = (run: ProgramRun, offsetMs: number): Green => {
  const { intersection, program } = run;
  const greens = program.steps.map((step, index): Green => {
    const fromMs = stepStartMs(run, step);
    const minMs = minGreenMs(intersection, step.stage) + TIMER_MARGIN_MS;
    const remainingMs = mod(
      program.offsetMs + step.untilMs - offsetMs - fromMs - minMs,
      program.cycleMs,
    );
    return { stage: step.stage, fromMs, untilMs: fromMs + minMs + remainingMs, step: index };
  });
  return greens.reduce((best, green) => (green.untilMs < best.untilMs ? green : best));
};

/**
 * Tolerance for clock drift, in milliseconds. A program interval may fall short of its minimum
 * duration by this amount and still count as synchronised.
 */
const DRIFT_MS = 10;
/**
 * The first interval of a cycle may be shortened by this many milliseconds, so that even a program
 * without spare green time can synchronise with cluster time.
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
