/**
 * Computes the latest start of green for each signal group when sensors choose the stages. Two
 * rules provide this bound. First, the waiting limit applies under every control. Second, if there
 * is a conflicting call, actuated control ends a green at its maximum duration and then serves the
 * next stage in sequence. The second bound holds only while the sensors detect the waiting traffic.
 */
import type { Stage } from '../../protocol/district/district.ts';
import { greenGroupsOf } from '../../protocol/district/queries.ts';
import { lampIn } from '../intersection-model/green-times.ts';
import type { Green } from '../intersection-model/stage-sequence.ts';
import { timingTableOf } from '../intersection-model/timing-table.ts';
import { GREEN_DELAY_MS_MAX, sensorControlMode } from '../signal-control/sensor-control.ts';
import { COMMAND_LEAD_MS } from '../signal-control/stage-change.ts';
import { computeLatenessMs, findDeadlines } from '../signal-control/waiting-limit.ts';
import { MAX_RED_S, MAX_WAIT_AT_RED_S } from '../vehicle-detection/traffic-estimate.ts';
import type { ForecastInput } from './forecast-types.ts';

/** Latest start of green, keyed by signal group. A group without an entry has no upper bound. */
export type LatestStarts = ReadonlyMap<string, number>;

/** Returns the latest starts after `last`, which is the last green that was sent. */
export const computeLatestStarts = (
  input: ForecastInput,
  last: Green,
  at: number,
): LatestStarts => {
  const { intersection, expected } = input;
  const { groups } = timingTableOf(intersection);
  const timings = [...groups.values()];
  const stepMs = (expected?.stepS ?? 1) * 1000 + COMMAND_LEAD_MS;
  const leadMs = 1000 * Math.max(...timings.map(({ group }) => group.leadingIntervalS ?? 0));
  const changeMs =
    Math.max(...timings.map(({ longestMs }) => longestMs)) + leadMs + GREEN_DELAY_MS_MAX + stepMs;
  const turnMs = Math.max(...timings.map(({ minGreenMs }) => minGreenMs)) + changeMs;
  const latest = new Map<string, number>();
  // If the limit can no longer be kept, the groups are served in the order of their deadlines.
  for (const [k, { group, atMs }] of findDeadlines(input, last.times, at).entries()) {
    if (groups.get(group)?.group.skipWhenEmpty) continue;
    latest.set(group, Math.max(atMs + stepMs, Math.max(at, last.fromMs) + (k + 1) * turnMs));
  }
  if (sensorControlMode(input) !== 'actuated') return latest;
  const overdueMs = computeFirstOverdueMs(input, at);
  for (const [group, atMs] of computeMaxOutStarts(input, at, changeMs)) {
    // A signal group that has waited too long is served out of sequence.
    const isInSequence =
      atMs < overdueMs &&
      computeLatenessMs(input, last, { atMs: at, untilMs: atMs + turnMs }) === 0;
    if (isInSequence) latest.set(group, Math.min(atMs, latest.get(group) ?? atMs));
  }
  return latest;
};

/** Returns the first time at which the sensors can report a signal group as overdue. */
const computeFirstOverdueMs = ({ intersection, waits = [] }: ForecastInput, at: number): number => {
  const remainingS = waits.map(({ group, waitAtRedS, redS, hasMissingVehicle }) => {
    const { recall, kind } = intersection.groups.find(({ id }) => id === group) ?? {};
    const isLimitedByRed = recall || kind === 'pedestrian' || hasMissingVehicle;
    return Math.min(MAX_WAIT_AT_RED_S - waitAtRedS, isLimitedByRed ? MAX_RED_S - redS : Infinity);
  });
  return at + Math.min(...remainingS) * 1000;
};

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
  // Each signal group counts its own maximum, so a stage can last as long as the longest one.
  const longestMs = (stage: Stage) =>
    1000 *
    Math.max(
      ...intersection.groups.map(({ id, maxGreenS }) => (lampIn(stage, id) ? maxGreenS : 0)),
    );
  const starts = new Map<string, number>();
  let startMs = Math.max(at, last.fromMs + longestMs(last.stage)) + changeMs;
  for (const stage of order) {
    for (const group of greenGroupsOf(stage)) {
      if (called.has(group) && !lit.has(group) && !starts.has(group)) starts.set(group, startMs);
    }
    startMs += longestMs(stage) + changeMs;
  }
  return [...starts];
};
