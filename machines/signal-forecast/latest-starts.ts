/**
 * Computes the latest start of green for each signal group with waiting traffic under actuated or
 * adaptive control. Two rules provide this bound. First, a signal group that exceeds its maximum
 * waiting time is served next. Second, if there is a conflicting call, actuated control ends a
 * green at its maximum duration and then serves the next stage in sequence.
 *
 * The bound for a signal group holds only while the sensors detect traffic waiting there.
 */
import type { Stage } from '../../protocol/district/district.ts';
import { greenGroupsOf } from '../../protocol/district/queries.ts';
import { maxGreenMs } from '../intersection-model/stage-sequence.ts';
import type { StageTable } from '../signal-control/planner-input.ts';
import { GREEN_DELAY_MS_MAX, sensorControlMode } from '../signal-control/sensor-control.ts';
import { COMMAND_LEAD_MS } from '../signal-control/stage-change.ts';
import { MAX_RED_S, MAX_WAIT_AT_RED_S } from '../vehicle-detection/traffic-estimate.ts';
import type { ForecastInput } from './forecast-types.ts';

/** Latest start of green, keyed by signal group. A group without an entry has no upper bound. */
export type LatestStarts = ReadonlyMap<string, number>;

export const computeLatestStarts = (
  input: ForecastInput,
  at: number,
  table: StageTable,
): LatestStarts => {
  const { expected } = input;
  const stepMs = (expected?.stepS ?? 1) * 1000 + COMMAND_LEAD_MS;
  const changeMs = Math.max(...table.changeS.flat()) * 1000 + GREEN_DELAY_MS_MAX + stepMs;
  const overdue = computeOverdueTimes(input, at);
  const turnMs = Math.max(...table.minGreenS) * 1000 + changeMs;
  // Signal groups that exceed their maximum waiting time are served in first-come, first-served
  // order. Add the duration of one more stage, because a stage may have just started.
  const latest = new Map(overdue.map(({ group, fromMs }, k) => [group, fromMs + (k + 2) * turnMs]));
  if (sensorControlMode(input) !== 'actuated') return latest;
  const firstMs = overdue[0]?.fromMs ?? Number.POSITIVE_INFINITY;
  for (const [group, atMs] of computeMaxOutStarts(input, at, changeMs)) {
    // The latest start times derived from the stage sequence hold only until a signal group exceeds
    // its maximum wait, because that group is then served out of sequence.
    if (atMs < firstMs) latest.set(group, Math.min(atMs, latest.get(group) ?? atMs));
  }
  return latest;
};

/**
 * Returns the time at which each signal group with waiting traffic will exceed its maximum waiting
 * time, earliest first.
 */
const computeOverdueTimes = ({ intersection, waits = [] }: ForecastInput, at: number) =>
  waits
    .flatMap(({ group, waitAtRedS, redS, stuckS }) => {
      const { recall } = intersection.groups.find(({ id }) => id === group) ?? {};
      const remainingS = Math.min(
        waitAtRedS > 0 && stuckS === 0 ? MAX_WAIT_AT_RED_S - waitAtRedS : Number.POSITIVE_INFINITY,
        recall && redS > 0 ? MAX_RED_S - redS : Number.POSITIVE_INFINITY,
      );
      return Number.isFinite(remainingS)
        ? [{ group, fromMs: at + Math.max(0, remainingS) * 1000 }]
        : [];
    })
    .sort((a, b) => a.fromMs - b.fromMs);

/**
 * Returns the time at which actuated control serves each waiting signal group if all preceding
 * greens max out.
 */
const computeMaxOutStarts = (
  { intersection, current, next, expected, walks }: ForecastInput,
  at: number,
  changeMs: number,
): [string, number][] => {
  const last = next ?? current;
  if (!last || !expected) return [];
  const { stages } = intersection;
  const lit = new Set(greenGroupsOf(last.stage));
  const called = new Set([
    ...expected.lanes.flatMap(({ vehicles }) =>
      vehicles.flatMap(({ groups }) => (groups.length === 1 ? groups : [])),
    ),
    ...walks,
  ]);
  const index = stages.findIndex(({ id }) => id === last.stage.id);
  const order: Stage[] = [...stages.slice(index + 1), ...stages.slice(0, Math.max(0, index))];
  const starts = new Map<string, number>();
  let startMs = Math.max(at, last.fromMs + maxGreenMs(intersection, last.stage)) + changeMs;
  for (const stage of order) {
    for (const group of greenGroupsOf(stage)) {
      if (called.has(group) && !lit.has(group) && !starts.has(group)) starts.set(group, startMs);
    }
    startMs += maxGreenMs(intersection, stage) + changeMs;
  }
  return [...starts];
};
