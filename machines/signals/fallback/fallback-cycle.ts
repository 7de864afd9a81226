/**
 * Computes the fallback cycle of an intersection. It runs the stage controller's own functions without
 * sensors and with every signal group on recall, and records one cycle of the steady state. The cycle
 * therefore obeys the same timing rules as normal operation, and has the same force-off points.
 */

import { isGreen } from '../../../protocol/cabinet/lamp.ts';
import type {
  FallbackCycle,
  Timeline,
  Timelines,
} from '../../../protocol/cabinet/lamp-driver-lines.ts';
import {
  FALLBACK_CYCLE_MS,
  TIMELINE_STEPS_MAX,
} from '../../../protocol/cabinet/lamp-driver-lines.ts';
import { canonicalJson } from '../../../protocol/digest.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import type { Plan } from '../../../protocol/district/plan.ts';
import { followsPlan, greenGroupsOf } from '../../../protocol/district/queries.ts';
import { findFallbackWarnings } from '../../../protocol/district/sequence-limit.ts';
import {
  type GreenTimes,
  mapGreenTimes,
  pruneGreenTimes,
} from '../intersection-model/green-times.ts';
import type { Green } from '../intersection-model/stage-sequence.ts';
import { buildTimelines } from '../intersection-model/timelines.ts';
import { findCycle, nextWindowGreen } from '../signal-control/actuated/actuated-coordination.ts';
import {
  assemblePlan,
  existingTimingOf,
  listTimings,
  plannedProgramOf,
  type SignalTiming,
} from '../signal-control/plans/existing-timing.ts';
import { listOmittedCrossings } from '../signal-control/plans/omitted-crossings.ts';
import { ownProgramOf } from '../signal-control/plans/own-program.ts';
import { decideNext, firstGreen } from '../signal-control/plans/stage-choice.ts';
import { type ControllerState, cycleMsOf, findPlan } from '../signal-control/stages/splits.ts';

/** Factors for the splits of a plan that has no room to serve every crossing in every cycle. */
const STRETCH_FACTORS = [1.1, 1.25, 1.5, 2];
/** Number of cycles after which the controller must have reached its steady state. */
const CYCLES_MAX = 5;
const GREENS_PER_CYCLE_MAX = 256;

type Source = Pick<ControllerState, 'plan' | 'program'>;

/** A cycle, and how the controller has produced it. */
export interface Recording {
  readonly cycle: FallbackCycle;
  readonly source: Source;
  /** The time in the cycle at which each stage ends. */
  readonly stageEndsMs: ReadonlyMap<string, number>;
}

const cache = new WeakMap<Intersection, { key: string; recording: Recording | null }>();

/**
 * Returns a cycle that starts at cycle time 0. Returns null if no timing serves every signal group,
 * or an intergreen is too long for a lamp sequence.
 */
export const fallbackCycleOf = (
  intersection: Intersection,
  plan: Plan | null,
): FallbackCycle | null => recordingOf(intersection, plan)?.cycle ?? null;

export const recordingOf = (intersection: Intersection, plan: Plan | null): Recording | null => {
  const cached = cache.get(intersection);
  // Most new plans leave the timing of this intersection as it is.
  const key = JSON.stringify(plan && listTimings(plan).filter(({ id }) => id === intersection.id));
  if (cached?.key === key) return cached.recording;
  const recording = computeCycle(intersection, followsPlan(intersection) ? plan : null);
  cache.set(intersection, { key, recording });
  return recording;
};

const computeCycle = (described: Intersection, plan: Plan | null): Recording | null => {
  if (findFallbackWarnings(described).length > 0) return null;
  const groups = described.groups.map(({ onCall: _, ...group }) => group);
  const intersection = { ...described, groups };
  const staged = intersection.stages.flatMap(greenGroupsOf);
  // The waiting limit can reorder the stages so that they never repeat.
  const lastResort = { plan: null, intersection: { ...intersection, maxWaitS: Infinity } };
  for (const source of [...listSources(described, plan), lastResort]) {
    const recorded = recordCycle({
      intersection,
      ...source,
      offsetMs: 0,
      current: null,
      calls: [],
      walks: [],
    });
    const isServed = (id: string) =>
      recorded?.cycle.timelines[id]?.some(({ lamp }) => isGreen(lamp));
    if (staged.every(isServed)) return recorded && { ...recorded, source };
  }
  return null;
};

/**
 * Lists the timings in order of preference: the plan, the existing program, then free operation.
 */
const listSources = (intersection: Intersection, plan: Plan | null): Source[] => {
  const planned = plan && listTimings(plan).find(({ id }) => id === intersection.id);
  const plannedProgram = plannedProgramOf(intersection, plan);
  const program = plannedProgram ?? ownProgramOf(intersection);
  const existing = existingTimingOf(intersection);
  return [
    ...(planned && !plannedProgram ? listStretched(planned) : []),
    // A held green leaves the program's cycle, and the fallback cycle serves every crossing.
    ...(program && listOmittedCrossings(intersection, program).length === 0
      ? [{ plan: null, program }]
      : []),
    ...(existing ? listStretched(existing) : []),
    { plan: null },
  ];
};

const listStretched = (timing: SignalTiming): Source[] => {
  const stretched = STRETCH_FACTORS.map((factor) => {
    const splits = timing.splits.map((split) => ({
      ...split,
      splitS: Math.ceil(split.splitS * factor),
    }));
    return { ...timing, splits, cycleS: splits.reduce((sum, { splitS }) => sum + splitS, 0) };
  });
  return [timing, ...stretched].map((one) => ({ plan: assemblePlan('fallback', [one]) }));
};

/** Returns one cycle of the controller's output, or null if the output does not repeat. */
const recordCycle = (state: ControllerState): Omit<Recording, 'source'> | null => {
  const cycleMs = Math.round(cycleMsOf(state) || measureFreeCycleMs(state));
  if (cycleMs < FALLBACK_CYCLE_MS.minimum || cycleMs > FALLBACK_CYCLE_MS.maximum) return null;
  let green = firstGreen(state, (findPlan(state)?.offsetS ?? 0) * 1000 - cycleMs);
  let recorded = green.times;
  let previous: Timelines = {};
  const stageEndsMs = new Map<string, number>();
  for (let fromMs = 0; fromMs < CYCLES_MAX * cycleMs; fromMs += cycleMs) {
    for (let k = 0; k < GREENS_PER_CYCLE_MAX && green.fromMs < fromMs + cycleMs; k += 1) {
      green = computeNextGreen(state, green);
      recorded = appendGreens(recorded, green.times);
      stageEndsMs.set(green.stage.id, green.untilMs % cycleMs);
    }
    const timelines = buildCycle(state.intersection, recorded, { fromMs, cycleMs });
    if (Object.values(timelines).some(({ length }) => length > TIMELINE_STEPS_MAX)) return null;
    if (canonicalJson(timelines) === canonicalJson(previous))
      return { cycle: { cycleMs, timelines }, stageEndsMs };
    previous = timelines;
  }
  return null;
};

const computeNextGreen = (state: ControllerState, green: Green): Green => {
  const times = pruneGreenTimes(state.intersection, green.times, green.fromMs);
  const running = { ...state, current: { ...green, times } };
  // A plan that serves every group bounds all waits, so it needs no check of the waiting limit.
  const windows = findCycle(state);
  return windows
    ? nextWindowGreen(running, windows, green.untilMs)
    : decideNext(running, null, green.untilMs).next;
};

/** Returns the duration of one pass through the stages without a plan. */
const measureFreeCycleMs = (state: ControllerState): number => {
  const runStages = (from: Green) =>
    state.intersection.stages.reduce((green) => computeNextGreen(state, green), from);
  const settled = runStages(runStages(firstGreen(state, 0)));
  return runStages(settled).fromMs - settled.fromMs;
};

export const appendGreens = (recorded: GreenTimes, recent: GreenTimes): GreenTimes =>
  mapGreenTimes(recent, (greens, id) => [
    ...(recorded[id] ?? []).filter(({ fromMs }) => fromMs < (greens[0]?.fromMs ?? Infinity)),
    ...greens,
  ]);

/** Returns the steps of one cycle, with times in whole milliseconds since `fromMs`. */
const buildCycle = (
  intersection: Intersection,
  times: GreenTimes,
  { fromMs, cycleMs }: { readonly fromMs: number; readonly cycleMs: number },
): Timelines => {
  const closed = mapGreenTimes(times, (greens) =>
    greens.map((green) => ({ ...green, untilMs: green.untilMs ?? Infinity })),
  );
  const timelines = buildTimelines(intersection, closed, { fromMs, untilMs: Infinity });
  const clamp = (atMs: number) => Math.min(cycleMs, Math.max(0, Math.round(atMs - fromMs)));
  const slice = (timeline: Timeline) =>
    timeline
      .map(({ lamp, untilMs }) => ({ lamp, untilMs: clamp(untilMs) }))
      .filter(({ untilMs }, k, steps) => untilMs > (steps[k - 1]?.untilMs ?? 0));
  return Object.fromEntries(Object.entries(timelines).map(([id, steps]) => [id, slice(steps)]));
};
