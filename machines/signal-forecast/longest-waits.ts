/**
 * Computes the latest start of green for each signal group with waiting traffic under sensor
 * control. Two rules provide the bound: an overdue group is served next, and actuated control maxes
 * out a green when there is a conflicting call and then serves the next stage in sequence.
 *
 * The bound for a signal group holds only while the sensors detect traffic waiting there.
 */
import type { Stage } from '../../protocol/district/district.ts';
import { litBy } from '../../protocol/district/queries.ts';
import { maxGreenMs } from '../intersection-model/stage-sequence.ts';
import type { StageTable } from '../signal-control/planner-input.ts';
import { GREEN_DELAY_MS_MAX, sensorControl } from '../signal-control/sensor-control.ts';
import { AT_ONCE_MS } from '../signal-control/stage-choice.ts';
import { DARK_S_MAX, HELD_S_MAX } from '../vehicle-detection/traffic-estimate.ts';
import type { Situation } from './situation.ts';

/** Latest start of green, keyed by signal group. A group without an entry has no upper bound. */
export type LatestStarts = ReadonlyMap<string, number>;

export const latestStarts = (situation: Situation, at: number, table: StageTable): LatestStarts => {
  const { expected } = situation;
  const stepMs = (expected?.stepS ?? 1) * 1000 + AT_ONCE_MS;
  const changeMs = Math.max(...table.changeS.flat()) * 1000 + GREEN_DELAY_MS_MAX + stepMs;
  const overdue = overdueFrom(situation, at);
  const turnMs = Math.max(...table.minGreenS) * 1000 + changeMs;
  // Overdue signal groups are served in the order in which they become overdue, and another stage
  // may have just started.
  const latest = new Map(overdue.map(({ group, fromMs }, k) => [group, fromMs + (k + 2) * turnMs]));
  if (sensorControl(situation) !== 'actuated') return latest;
  const firstMs = overdue[0]?.fromMs ?? Number.POSITIVE_INFINITY;
  for (const [group, atMs] of inTurn(situation, at, changeMs)) {
    // The bound from the stage order is valid only until the first signal group becomes overdue.
    if (atMs < firstMs) latest.set(group, Math.min(atMs, latest.get(group) ?? atMs));
  }
  return latest;
};

/** Returns the time at which each waiting signal group becomes overdue, earliest first. */
const overdueFrom = ({ intersection, waits = [] }: Situation, at: number) =>
  waits
    .flatMap(({ group, waitAtRedS, redS, stuckS }) => {
      const { recall } = intersection.groups.find(({ id }) => id === group) ?? {};
      const leftS = Math.min(
        waitAtRedS > 0 && stuckS === 0 ? HELD_S_MAX - waitAtRedS : Number.POSITIVE_INFINITY,
        recall && redS > 0 ? DARK_S_MAX - redS : Number.POSITIVE_INFINITY,
      );
      return Number.isFinite(leftS) ? [{ group, fromMs: at + Math.max(0, leftS) * 1000 }] : [];
    })
    .sort((a, b) => a.fromMs - b.fromMs);

/**
 * Returns the time at which actuated control serves each waiting signal group if all preceding
 * greens max out.
 */
const inTurn = (
  { intersection, now, next, expected, walks }: Situation,
  at: number,
  changeMs: number,
): [string, number][] => {
  const last = next ?? now;
  if (!last || !expected) return [];
  const { stages } = intersection;
  const lit = new Set(litBy(last.stage));
  const called = new Set([
    ...expected.lanes.flatMap(({ vehicles }) =>
      vehicles.flatMap(({ groups }) => (groups.length === 1 ? groups : [])),
    ),
    ...walks,
  ]);
  const place = stages.findIndex(({ id }) => id === last.stage.id);
  const order: Stage[] = [...stages.slice(place + 1), ...stages.slice(0, Math.max(0, place))];
  const found = new Map<string, number>();
  let startMs = Math.max(at, last.fromMs + maxGreenMs(intersection, last.stage)) + changeMs;
  for (const stage of order) {
    for (const group of litBy(stage)) {
      if (called.has(group) && !lit.has(group) && !found.has(group)) found.set(group, startMs);
    }
    startMs += maxGreenMs(intersection, stage) + changeMs;
  }
  return [...found];
};
