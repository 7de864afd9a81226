/**
 * The minimum cycle of an intersection: its `stages` in the file's order, each with its minimum
 * greens. The waiting limit falls back on this cycle, because it can be repeated for ever.
 *
 * A green normally ends as late as the next stage allows. At a joined light, that can delay a later
 * stage, because an intergreen may span several stages. The greens of each stage then end together.
 */
import type { Intersection, Stage } from '../../../../protocol/district/district.ts';
import { greenGroupsOf } from '../../../../protocol/district/queries.ts';
import { memoise } from '../../../../protocol/memoise.ts';
import {
  type GreenTimes,
  hasGreenAfter,
  lampIn,
  lastGreenOf,
} from '../../intersection-model/green-times.ts';
import { type GroupTiming, timingTableOf } from '../../intersection-model/timing-table.ts';
import { endWalksAtMinimum } from '../../intersection-model/walks.ts';
import {
  type ChangeOptions,
  changeStage,
  type StageChange,
  type StartedGreen,
  startStage,
  TIMER_SLACK_MS,
} from './stage-change.ts';

/** Time from the start of a stage to the controller's next chance to end it. */
export const DECISION_MS = 1200;
/** The waits are measured in the steady state, after this many cycles and for as many again. */
const SETTLING_CYCLES = 2;

export interface MinimumCycle {
  /** The longest wait of a signal group that any stage serves, if every group is called. */
  readonly waitMs: number;
  /** From any state, the cycle starts all its groups within this time of the last scheduled change. */
  readonly boundMs: number;
  readonly endsTogether: boolean;
  /** The groups that every stage contains. Such a crossing repeats its walk in the first stage. */
  readonly permanent: readonly string[];
}

export const allStagesOf = ({ stages, adaptiveStages = [] }: Intersection): Stage[] => [
  ...stages,
  ...adaptiveStages,
];

/**
 * Times the earliest change to a stage whose walks get only their minimum. It may interrupt any kind
 * of control, so it keeps no yellow trap that the file accepts for its own sequence.
 */
export const timeShortestChange = (
  intersection: Intersection,
  from: StartedGreen,
  stage: Stage,
  options: Pick<ChangeOptions, 'atMs' | 'calls' | 'endsAtOnce'>,
): StageChange => {
  const { next, beginMs } = changeStage(intersection, from, stage, {
    ...options,
    marginMs: TIMER_SLACK_MS,
    keepsAcceptedTraps: false,
  });
  return { next: { ...next, times: endWalksAtMinimum(intersection, next, beginMs) }, beginMs };
};

/** Times the change to a stage as the minimum cycle makes it, and not before `atMs`. */
export const timeCycleChange = (
  intersection: Intersection,
  from: StartedGreen,
  { stage, atMs }: { readonly stage: Stage; readonly atMs: number },
  { endsTogether, permanent }: Omit<MinimumCycle, 'waitMs' | 'boundMs'> = minimumCycleOf(
    intersection,
  ),
): StageChange => {
  const calls = stage.id === intersection.stages[0]?.id ? permanent : [];
  if (!endsTogether) return timeShortestChange(intersection, from, stage, { atMs, calls });
  const { groups } = timingTableOf(intersection);
  const endsMs = greenGroupsOf(from.stage).flatMap((id) => {
    const [last, timing] = [lastGreenOf(from.times, id), groups.get(id)];
    if (!last || !timing || lampIn(stage, id)) return [];
    return [last.sinceMs + timing.minGreenMs - timing.flashingMs];
  });
  const options = { atMs: Math.max(atMs, ...endsMs), calls, endsAtOnce: true };
  return timeShortestChange(intersection, from, stage, options);
};

/** Returns the stages of one cycle, beginning with the one that follows `last` in the file. */
export const listStagesAfter = ({ stages }: Intersection, last: Stage): Stage[] => {
  const first = stages.findIndex(({ id }) => id === last.id) + 1;
  return [...stages.slice(first), ...stages.slice(0, first)];
};

export const minimumCycleOf = memoise((intersection: Intersection): MinimumCycle => {
  const { groups, stages } = intersection;
  const permanent = groups
    .map(({ id }) => id)
    .filter((id) => stages.every((stage) => lampIn(stage, id)));
  const measure = (endsTogether: boolean): MinimumCycle => {
    const rules = { endsTogether, permanent };
    const [first] = stages as [Stage];
    const cycles = Array.from({ length: SETTLING_CYCLES }, () =>
      listStagesAfter(intersection, first),
    ).flat();
    const runCycles = (from: StartedGreen) =>
      cycles.reduce((green, stage) => {
        const atMs = green.fromMs + DECISION_MS;
        return timeCycleChange(intersection, green, { stage, atMs }, rules).next;
      }, from);
    const settled = runCycles(startStage(intersection, first, 0));
    const { times } = runCycles(settled);
    const waitMs = findLongestWaitMs(intersection, times, settled.fromMs);
    return { ...rules, waitMs, boundMs: computeBoundMs(intersection) };
  };
  const [usual, together] = [measure(false), measure(true)];
  return together.waitMs < usual.waitMs ? together : usual;
});

/**
 * Gives every change the longest minimum green, intergreen and hold of any group. A crossing that has
 * just had its walk can need one change more than the cycle has.
 */
const computeBoundMs = (intersection: Intersection): number => {
  const timings = [...timingTableOf(intersection).groups.values()];
  const maxOf = (select: (timing: GroupTiming) => number) => Math.max(...timings.map(select));
  const changeMs =
    DECISION_MS +
    TIMER_SLACK_MS +
    maxOf(({ minGreenMs }) => minGreenMs) +
    maxOf(({ flashingMs }) => flashingMs) +
    maxOf(({ longestMs }) => longestMs) +
    maxOf(({ redAmberMs }) => redAmberMs) +
    maxOf(({ group }) => (group.leadingIntervalS ?? 0) * 1000);
  return (intersection.stages.length + 1) * changeMs;
};

/** Returns the longest wait that ends after `afterMs`, or infinity if a group gets no green then. */
const findLongestWaitMs = (
  intersection: Intersection,
  times: GreenTimes,
  afterMs: number,
): number => {
  const waitsMs = [...new Set(allStagesOf(intersection).flatMap(greenGroupsOf))].flatMap((id) => {
    if (!hasGreenAfter(times, id, afterMs)) return Number.POSITIVE_INFINITY;
    return (times[id] ?? []).map(({ fromMs }, k, greens) =>
      fromMs > afterMs ? fromMs - (greens[k - 1]?.untilMs ?? fromMs) : 0,
    );
  });
  return Math.max(0, ...waitsMs);
};
