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
import { mod } from '../../../protocol/arithmetic.ts';
import type { Lamp } from '../../../protocol/cabinet/lamp.ts';
import type {
  Intersection,
  Program,
  Stage,
  Timetable,
} from '../../../protocol/district/district.ts';
import { greenGroupsOf } from '../../../protocol/district/queries.ts';
import { computeGreenRuns, type GreenRun } from '../../../protocol/district/timetable.ts';
import {
  type GreenTimes,
  lampIn,
  lastGreenOf,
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

/**
 * Minimum duration of a program step (an interval with constant signal states). A shorter interval
 * becomes part of the surrounding stage change.
 */
export const MIN_STEP_MS = 3000;
/**
 * Maximum duration of a program step (an interval with constant signal states). A longer green is
 * split, because a lamp sequence may only extend a limited time ahead.
 */
const MAX_STEP_MS = 120_000;

/** Longest first green after flash, which must also fit into one lamp sequence. */
const MAX_DWELL_MS = 180_000;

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
  const compiled = program ? compileProgram(intersection, program) : null;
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

/**
 * True if a protected green turns permissive without clearance before the start of a group that it
 * yields to, and that yields to it. Such a program runs stage by stage, which adds the clearance.
 */
const lacksMutualClearance = (
  intersection: Intersection,
  runs: readonly GreenRun[],
  { cycleS }: Timetable,
): boolean => {
  const { groups, conflicts } = timingTableOf(intersection);
  return runs.some(({ group, parts }) => {
    const switches = parts.filter(
      (part, k) => k > 0 && part.permissive && !parts[k - 1]?.permissive,
    );
    return runs.some(({ group: other, fromS, isEndless }) => {
      if (isEndless || !conflicts.yields(group, other) || !conflicts.yields(other, group))
        return false;
      const clearMs = (groups.get(group)?.intergreensMs.get(other) ?? 0) - INTERGREEN_TOLERANCE_MS;
      return switches.some((part) => mod(fromS - part.fromS, cycleS) * 1000 < clearMs);
    });
  });
};

/** Divides a program into steps. Returns null if it must run stage by stage. */
export const compileProgram = (intersection: Intersection, program: Program): OwnProgram | null => {
  const { timetable } = program;
  if (!timetable) return null;
  const cycleMs = timetable.cycleS * 1000;
  const runs = intersection.groups.flatMap((group) => computeGreenRuns(timetable, group));
  if (lacksMutualClearance(intersection, runs, timetable)) return null;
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
    const edges = extractEdges(intersection, runs, { fromMs: startMs, changeMs, cycleMs });
    return {
      stage: stages[k] as Stage,
      fromMs: span.fromMs,
      untilMs: span.untilMs,
      changeMs,
      edges,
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
  const flashMs = new Map(groups.map(({ id, flashingGreenS = 0 }) => [id, flashingGreenS * 1000]));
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
          { lamp: 'flashingGreen', atMs: endMs - (flashMs.get(run.group) ?? 0) },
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

/** Returns the starts and ends of green during the `changeMs` after `fromMs` in the cycle. */
const extractEdges = (
  { groups }: Intersection,
  runs: readonly GreenRun[],
  { fromMs, changeMs, cycleMs }: { fromMs: number; changeMs: number; cycleMs: number },
): Edge[] =>
  runs
    .flatMap(({ group, parts, untilS, amberS, isEndless }): Edge[] => {
      const starts = parts.map(({ permissive, fromS }): Edge => {
        return { group, lamp: permissive ? 'greenPermissive' : 'green', atMs: fromS * 1000 };
      });
      const isLonger = groups.some((one) => one.id === group && one.amberS < amberS);
      const amber = isLonger && { amberMs: Math.round(amberS * 1000) };
      return isEndless ? starts : [...starts, { group, lamp: null, atMs: untilS * 1000, ...amber }];
    })
    .map((edge) => ({ ...edge, atMs: Math.round(mod(edge.atMs - fromMs + 0.5, cycleMs) - 0.5) }))
    .filter(({ atMs }) => atMs <= changeMs + 0.5)
    .sort((a, b) => a.atMs - b.atMs);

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

/** Tolerance of the lamp driver for an intergreen time, which clock corrections may use up. */
const INTERGREEN_TOLERANCE_MS = 40;

/**
 * Returns the time by which the changes of a program must be postponed. The timetable keeps all
 * rules, but an interval that was shortened may have been part of a minimum green, a long intergreen
 * or a minimum red.
 */
const computeDelayMs = (
  intersection: Intersection,
  { times, untilMs }: Green,
  edges: readonly Edge[],
): number => {
  const { groups, conflicts } = timingTableOf(intersection);
  const delaysMs = edges.flatMap(({ group, lamp, atMs }) =>
    [...groups.values()].flatMap((other) => {
      const last = lastGreenOf(times, other.id);
      if (lamp === null || !last || last.untilMs === null) return [];
      const [wasPermissive, isPermissive] = [last.lamp, lamp].map((one) => one !== 'green');
      const isConflict = !conflicts.allows(other.id, !!wasPermissive, group, !!isPermissive);
      const { amberMs, intergreensMs } = timingAfter(other, last);
      const ownMs = amberMs + (other.group.minRedS ?? 0) * 1000;
      const waitMs = other.id === group ? ownMs : isConflict && intergreensMs.get(group);
      return waitMs ? [last.untilMs + waitMs - untilMs - atMs] : [];
    }),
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

const jumpToStep = (run: ProgramRun, index: number): Green => {
  const green = enterStep(run, run.program.steps[index] as Step);
  const { fromMs } = green;
  const untilMs = fromMs + stepLengthMs(run, { index, fromMs, startsAllGreens: true });
  return { ...green, untilMs, step: index };
};

/** Times the change to a program interval from a green that is not the preceding interval. */
const enterStep = (
  { intersection, current, fromMs }: ProgramRun,
  { stage }: Step,
): StartedGreen => {
  const change = (from: Green) =>
    changeStage(intersection, from, stage, {
      atMs: from.untilMs,
      calls: greenGroupsOf(stage),
      keepsFiledTraps: false,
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
