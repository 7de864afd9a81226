/**
 * Converts a repeating cycle into ordinary timelines, so that the lamp driver checks and executes it
 * like any sequence. The cycle is never shifted or stretched: the lamps join it from all-red, at its
 * current position. If the cycle is then between two greens, or its greens are nearly over, the next
 * ones start early. That keeps the plan's offset without any planning in the driver.
 */
import type { FallbackCycle, Timeline, Timelines } from '../protocol/cabinet/lamp-driver-lines.ts';
import type { Group, Intersection } from '../protocol/district/district.ts';
import { SignalHeads } from './heads.ts';
import { validateRules, validateSteps } from './rules/check-sequence.ts';
import { isSteadyGreen } from './rules/conflict-table.ts';
import { clearanceEndMs, type ShownGroup } from './rules/head-state.ts';
import { MIN_RED_BEFORE_RESUME_MS } from './rules/protected-green.ts';
import { TOLERANCE_MS, targetStateAt } from './rules/timeline.ts';
import { durationsOf } from './rules/timing-rules.ts';

export type Cycle = Required<FallbackCycle>;

/** The greens that the cycle shows at `atMs` start at `startMs`, and everything else is unchanged. */
export interface Join {
  readonly atMs: number;
  readonly startMs: number;
}

/** The lamps wait this long for the cycle's own next green, instead of starting it early. */
const WAIT_MS_MAX = 2_000;

/** A cycle's times are whole milliseconds. */
const ROUNDING_MS = 1;

/** The repetitions around the current one. Two whole ones follow it, to include the wrap-around. */
const REPETITIONS = [-1, 0, 1, 2];

const unroll = ({ cycleMs, originMs, timelines }: Cycle, group: string, atMs: number): Timeline => {
  const current = Math.floor((atMs - originMs) / cycleMs);
  return REPETITIONS.flatMap((k) =>
    (timelines[group] ?? []).map(({ lamp, untilMs }) => ({
      lamp,
      untilMs: originMs + ((current + k) * cycleMs + untilMs),
    })),
  ).filter(({ lamp }, k, steps) => steps[k + 1]?.lamp !== lamp);
};

const hasMinGreenLeft = (group: Group, steps: Timeline, atMs: number): boolean =>
  targetStateAt(steps, atMs).greenUntilMs - atMs >=
  durationsOf(group).minGreenMs - TOLERANCE_MS / 2;

/** True if a group has a green at `atMs` that can still start, with its leading interval. */
const canStartAt = (group: Group, steps: Timeline, atMs: number): boolean => {
  const { lamp, fromMs } = targetStateAt(steps, atMs);
  const wouldLoseLead = (group.leadingIntervalS ?? 0) > 0 && fromMs < atMs;
  return isSteadyGreen(lamp) && !wouldLoseLead && hasMinGreenLeft(group, steps, atMs);
};

/** Keeps a group red until the join. A green that is in progress then starts, or is omitted. */
const joinAt = (group: Group, steps: Timeline, { atMs, startMs }: Join): Timeline => {
  const { lamp, fromMs } = targetStateAt(steps, atMs);
  const rest = steps.filter(({ untilMs }) => untilMs > atMs);
  if (lamp === 'redAmber') return [{ lamp: 'red', untilMs: fromMs }, ...rest];
  if (!canStartAt(group, steps, atMs))
    return rest.slice(rest.findIndex((step) => step.lamp === 'red'));
  const { redAmberMs } = durationsOf(group);
  const redAmber: Timeline = redAmberMs > 0 ? [{ lamp: 'redAmber', untilMs: startMs }] : [];
  return [{ lamp: 'red', untilMs: startMs - redAmberMs }, ...redAmber, ...rest];
};

/** Returns the timelines for at least two cycles after `nowMs`. */
export const buildCycleTimelines = (
  groups: readonly Group[],
  cycle: Cycle,
  join: Join,
  nowMs: number,
): Timelines =>
  Object.fromEntries(
    groups.map((group) => [
      group.id,
      nowMs < join.atMs + cycle.cycleMs
        ? joinAt(group, unroll(cycle, group.id, join.atMs), join)
        : unroll(cycle, group.id, nowMs),
    ]),
  );

/**
 * Finds the first time at which a green can start, and every vehicle green in progress has its
 * minimum left. Omitting only some of them could show a permissive turn beside a red through signal.
 */
const findJoin = (groups: readonly Group[], cycle: Cycle, nowMs: number): Join | undefined => {
  const earliestMs = nowMs + Math.max(...groups.map((group) => durationsOf(group).redAmberMs));
  const unrolled = groups.map((group) => ({ group, steps: unroll(cycle, group.id, earliestMs) }));
  const changesMs = unrolled
    .flatMap(({ steps }) => steps.map(({ untilMs }) => untilMs))
    .filter((atMs) => atMs > earliestMs && atMs <= earliestMs + cycle.cycleMs);
  const atMs = [earliestMs, ...changesMs.sort((a, b) => a - b)].find(
    (ms) =>
      unrolled.some(({ group, steps }) => canStartAt(group, steps, ms)) &&
      unrolled.every(
        ({ group, steps }) =>
          group.kind === 'pedestrian' ||
          !isSteadyGreen(targetStateAt(steps, ms).lamp) ||
          hasMinGreenLeft(group, steps, ms),
      ),
  );
  if (atMs === undefined) return undefined;
  return { atMs, startMs: atMs - earliestMs <= WAIT_MS_MAX ? atMs : earliestMs };
};

/**
 * Returns when `starting` may leave red after the last green of `ended`. A node has not planned the
 * join, so it also keeps the rules that a file need not state: the default minimum red, and the
 * clearance between groups that yield to each other or, without a matrix, list no conflict.
 */
const computeRedEndMs = (
  { intergreensS }: Intersection,
  { table, rules }: SignalHeads,
  [ended, starting]: readonly [ShownGroup, Group],
): number => {
  const { group, shown } = ended;
  if (!shown.isAfterAmber) return Number.NEGATIVE_INFINITY;
  if (group.id === starting.id)
    return shown.sinceMs + (group.minRedS ?? MIN_RED_BEFORE_RESUME_MS / 1000) * 1000;
  const statedMs = rules.intergreenMs(group.id, starting.id);
  if (statedMs !== undefined) {
    const endMs = Math.max(...shown.greenEnds.map(({ atMs }) => atMs));
    return endMs + statedMs - durationsOf(starting).redAmberMs;
  }
  const asProtected = ({ id }: Group) => ({ group: id, priority: 'protected' as const });
  const isSeparated = !intergreensS || table.hasConflict(asProtected(group), asProtected(starting));
  return isSeparated ? clearanceEndMs(ended) : Number.NEGATIVE_INFINITY;
};

/** Returns for each signal group when it may leave red, if all signal heads are red. */
export const computeRedEnds = (intersection: Intersection, heads: SignalHeads, nowMs: number) => {
  const shown = heads.buildSchedules({}, new Map(), nowMs);
  return intersection.groups.map((group) => ({
    id: group.id,
    atMs: Math.max(...shown.map((ended) => computeRedEndMs(intersection, heads, [ended, group]))),
  }));
};

/** Returns how signal heads that are all red can join the cycle now, or the rule that forbids it. */
export const checkJoin = (
  intersection: Intersection,
  heads: SignalHeads,
  cycle: Cycle,
  nowMs: number,
): { readonly join: Join } | { readonly refused: string } => {
  const { groups } = intersection;
  const join = findJoin(groups, cycle, nowMs);
  if (!join) return { refused: 'no point of the cycle allows all minimum greens' };
  const timelines = buildCycleTimelines(groups, cycle, join, nowMs);
  const early = computeRedEnds(intersection, heads, nowMs).find(
    ({ id, atMs }) => (timelines[id]?.[0]?.untilMs ?? atMs) < atMs - ROUNDING_MS,
  );
  if (early) return { refused: `${early.id}: a clearance or the minimum red is not over` };
  // The last step is cut off by the unrolling, so it must not be checked for its length.
  const openEnded = Object.entries(timelines).map(([id, steps]): [string, Timeline] => [
    id,
    steps.map((step, k) => (steps[k + 1] ? step : { ...step, untilMs: Infinity })),
  ]);
  const schedules = heads.buildSchedules(Object.fromEntries(openEnded), new Map(), nowMs);
  const refused = validateRules(heads, schedules, heads.startTiming(nowMs));
  return refused === undefined ? { join } : { refused };
};

/** Returns the reason for rejecting a cycle. Times in the reason count from the cycle's start. */
export const validateCycle = (
  intersection: Intersection,
  { cycleMs, timelines }: FallbackCycle,
): string | undefined => {
  for (const [id, steps] of Object.entries(timelines)) {
    const problem = validateSteps(steps);
    if (problem) return `${id}: ${problem}`;
    if (steps.some(({ untilMs }) => untilMs <= 0) || steps.at(-1)?.untilMs !== cycleMs)
      return `${id}: the timeline does not run from 0 to ${cycleMs} ms`;
  }
  const staged = intersection.stages.flatMap(({ green, permissive = [] }) => [
    ...green,
    ...permissive,
  ]);
  const unserved = staged.find((id) => !timelines[id]?.some(({ lamp }) => isSteadyGreen(lamp)));
  if (unserved !== undefined) return `${unserved}: the cycle has no green`;
  const heads = new SignalHeads(intersection, 0);
  const result = checkJoin(intersection, heads, { cycleMs, timelines, originMs: 0 }, 0);
  return 'refused' in result ? result.refused : undefined;
};
