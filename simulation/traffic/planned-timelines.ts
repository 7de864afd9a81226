/**
 * Computes the lamp timelines that a plan prescribes if every signal group runs to its force-off.
 * Each stage change is timed by `transition.ts`, as it is in the controller.
 */
import {
  createGreenTimes,
  type GreenTime,
  withLast,
} from '../../machines/signals/intersection-model/green-times.ts';
import { changeMs } from '../../machines/signals/intersection-model/stage-sequence.ts';
import { buildTimelines } from '../../machines/signals/intersection-model/timelines.ts';
import { transition } from '../../machines/signals/intersection-model/transition.ts';
import { sumOf } from '../../protocol/arithmetic.ts';
import type { Intersection, Stage } from '../../protocol/district/district.ts';
import type { IntersectionPlan } from '../../protocol/district/plan.ts';
import { resolvePlanStages } from '../../protocol/district/plan-windows.ts';

type Timelines = ReturnType<typeof buildTimelines>;

/** A time before a stage change that exceeds every minimum green and every intergreen. */
const LONG_AGO_MS = -1_000_000;

/** Caches the timelines, because a diagram needs them for every frame. */
const cache = new WeakMap<IntersectionPlan, { intersection: Intersection; timelines: Timelines }>();

/** Returns the timelines of at least one cycle. Time 0 is the start of the first stage. */
export const buildPlannedTimelines = (
  intersection: Intersection,
  planned: IntersectionPlan,
): Timelines => {
  const cached = cache.get(planned);
  if (cached?.intersection === intersection) return cached.timelines;
  const timelines = computeTimelines(intersection, planned);
  cache.set(planned, { intersection, timelines });
  return timelines;
};

/** Runs three cycles, so that the middle one includes the changes that overlap its ends. */
const computeTimelines = (intersection: Intersection, planned: IntersectionPlan): Timelines => {
  const stages = resolvePlanStages(intersection, planned) ?? [];
  const splitsMs = planned.splits.map(({ splitS }) => Math.round(splitS * 1000));
  const cycleMs = sumOf(splitsMs);
  const changes = stages.map((from, k) =>
    timeChange(intersection, from, stages[(k + 1) % stages.length] ?? from),
  );
  const greens = new Map(Object.entries(createGreenTimes(intersection, stages[0], -cycleMs)));
  let boundaryMs = -cycleMs;
  for (const [k, change] of [...changes, ...changes, ...changes].entries()) {
    boundaryMs += splitsMs[k % splitsMs.length] ?? 0;
    for (const { id, endMs, start } of change) {
      const before = greens.get(id) ?? [];
      const ended =
        endMs === undefined ? before : withLast(before, { untilMs: boundaryMs + endMs });
      greens.set(id, start ? [...ended, { ...start, fromMs: boundaryMs + start.fromMs }] : ended);
    }
  }
  const closed = [...greens].map(([id, own]) => [
    id,
    withLast(own, { untilMs: own.at(-1)?.untilMs ?? boundaryMs + cycleMs }),
  ]);
  const range = { fromMs: 0, untilMs: Number.POSITIVE_INFINITY };
  return buildTimelines(intersection, Object.fromEntries(closed), range);
};

/** The green that a stage change ends or starts for one group, relative to the split boundary. */
interface GroupChange {
  readonly id: string;
  readonly endMs: number | undefined;
  readonly start: GreenTime | undefined;
}

const timeChange = (intersection: Intersection, from: Stage, to: Stage): GroupChange[] => {
  const before = createGreenTimes(intersection, from, 2 * LONG_AGO_MS);
  const options = { atMs: LONG_AGO_MS, startMs: 0, keepsAcceptedTraps: true };
  const { times } = transition(intersection, before, to, options);
  // A protected green that turns permissive without amber does so as soon as the change begins.
  const place = (ms: number) => (ms === LONG_AGO_MS ? -changeMs(intersection, from, to) : ms);
  return Object.entries(times).map(([id, greens]) => {
    const [old, start] = before[id]?.length ? greens : [undefined, ...greens];
    return {
      id,
      endMs: typeof old?.untilMs === 'number' ? place(old.untilMs) : undefined,
      start: start && { ...start, fromMs: place(start.fromMs) },
    };
  });
};
