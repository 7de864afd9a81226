/**
 * Extends or shortens a green for a transit vehicle. Pure helper functions for `phases.ts`. No
 * stage is skipped, and the waiting limit takes precedence. Adaptive control instead passes the
 * vehicle to its planner (`vehicle-weights.ts`).
 */

import type { Intersection } from '../../../../protocol/district/district.ts';
import { greenGroupsOf } from '../../../../protocol/district/queries.ts';
import { timedBy } from '../../intersection-model/green-reasons.ts';
import { type Green, maxGreenMs } from '../../intersection-model/stage-sequence.ts';
import type { TransitArrival } from '../planner/vehicle-weights.ts';
import { activePriority, type Call } from '../stages/preemption-calls.ts';
import {
  type ControllerState,
  cycleSlack,
  findPlan,
  plannedMinGreenMs,
  splitsOf,
} from '../stages/splits.ts';
import { COMMAND_LEAD_MS } from '../stages/stage-change.ts';
import { computeLatenessMs } from '../stages/waiting-limit.ts';
import { programSlack } from './program-run.ts';

/** Maximum green extension for a transit vehicle. */
export const TRANSIT_EXTENSION_MS = 10_000;

/** Returns the transit vehicles that have called, for the adaptive planner. */
export const listTransitArrivals = (calls: readonly Call[], at: number): TransitArrival[] =>
  calls
    .filter(({ kind, untilMs }) => kind === 'transit' && (untilMs === null || at < untilMs))
    .map(({ group, arrivalMs = at }) => ({ group, etaS: (arrivalMs - at) / 1000 }));

/**
 * Returns the transit call that adjusts the current green under adaptive control. The planner
 * cannot tell how long to hold a green for a vehicle without an arrival time, so that vehicle gets
 * the fixed extension.
 */
export const findAdaptiveExtension = (
  calls: readonly Call[],
  { stage }: Green,
  at: number,
): Call | undefined =>
  activePriority(
    calls.filter(
      ({ group, arrivalMs }) => arrivalMs === undefined && greenGroupsOf(stage).includes(group),
    ),
    at,
  );

/**
 * Returns the current green with its end adjusted for a transit call. If the transit vehicle needs
 * another signal group, the green is shortened by at most half of the time by which it exceeds the
 * minimum green. An extension is limited to the spare green time of one cycle, so that the other
 * signal groups recover within the next cycle.
 */
export const adjustForPriority = (
  state: ControllerState,
  { current, call }: { readonly current: Green; readonly call: Call },
  at: number,
): Green => {
  const { intersection } = state;
  const previousEndMs = current.untilMs;
  // An end that stays keeps its rule, unless it was provisional: sensors no longer extend it.
  const endingAt = (untilMs: number, rule: string): Green =>
    untilMs === previousEndMs && current.hold?.setsEnd
      ? current
      : { ...current, untilMs, ...timedBy(rule) };
  if (!greenGroupsOf(current.stage).includes(call.group)) {
    const halfMs = Math.max(
      current.fromMs + halfSlackMs(intersection, current),
      at + COMMAND_LEAD_MS,
    );
    return endingAt(Math.min(previousEndMs, halfMs), 'earlyGreen');
  }
  const requestedMs = Math.min(
    at + TRANSIT_EXTENSION_MS,
    previousEndMs + spareMs(state),
    current.fromMs + maxGreenMs(intersection, current.stage),
  );
  const latenessMs = computeLatenessMs(state, current, { atMs: at, untilMs: requestedMs });
  const untilMs = Math.max(previousEndMs, requestedMs - latenessMs);
  const extended = endingAt(untilMs, 'transitExtension');
  return { ...extended, ...(latenessMs === 0 && { extendedUntilMs: untilMs }) };
};

/**
 * Returns the longest green extension for which the controller can compensate by shortening the
 * greens of the next cycle.
 */
const spareMs = (state: ControllerState): number => {
  const { intersection, program } = state;
  if (program) return programSlack(intersection, program).spareMs;
  const isPlanned = findPlan(state) !== undefined;
  return isPlanned ? cycleSlack(intersection, splitsOf(state)).spareMs : TRANSIT_EXTENSION_MS;
};

/**
 * Returns a shortened green duration, halfway between the minimum green and the unshortened
 * duration.
 */
export const halfSlackMs = (
  intersection: Intersection,
  { stage, fromMs, untilMs }: Pick<Green, 'stage' | 'fromMs' | 'untilMs'>,
): number => {
  const minMs = plannedMinGreenMs(intersection, stage);
  return minMs + Math.max(0, untilMs - fromMs - minMs) / 2;
};
