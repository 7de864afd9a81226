/**
 * Forecasts the signals of an intersection that a single node controls: the next start and end of
 * green for each signal group. The forecast is a pure function of the controller state.
 *
 * As in SAE J2735, the earliest and latest times hold unless a new event occurs: a preemption, an
 * operator command, a new plan, a fault, or the loss or recovery of sensors. Rejected alternative:
 * bounds that hold unconditionally. A call can arrive at any time, so there would be no latest
 * time, and the earliest time would always be limited to the end of the next minimum green.
 */
import { isGreen } from '../../../protocol/cabinet/lamp.ts';
import type {
  ExpectedChange,
  GroupForecast,
} from '../../../protocol/district/status/signal-forecast.ts';
import { findCycle } from '../signal-control/actuated/actuated-coordination.ts';
import { isSensorDriven } from '../signal-control/adaptive/sensor-control.ts';
import { activePreemption } from '../signal-control/stages/preemption-calls.ts';
import type { Change, Changes, ForecastInput } from './forecast-types.ts';
import { forecastPlannedChanges } from './planned-changes.ts';
import { forecastSensorChanges } from './sensor-changes.ts';

/**
 * Resolution of a forecast, in milliseconds. Earliest times are rounded down and latest times are
 * rounded up to a multiple of this value.
 */
const RESOLUTION_MS = 100;
/** Maximum deviation of an actual signal change from its scheduled time, in milliseconds. */
const JITTER_MS = 20;
/**
 * Confidence, in percent, reported for a signal change that is predicted to occur after a scheduled
 * preemption starts.
 */
const SCHEDULED_PREEMPTION_CONFIDENCE = 50;

export const forecastSignals = (input: ForecastInput, at: number): GroupForecast[] => {
  const { intersection, shown, calls } = input;
  // A plan that runs signal group by signal group skips the windows that a preemption has covered.
  const isOpen = isSensorDriven(input) || (activePreemption(calls, at) && findCycle(input));
  const changesOf = (isOpen ? forecastSensorChanges : forecastPlannedChanges)(input, at);
  const callMs = findScheduledPreemptionMs(calls, at);
  return intersection.groups.map((group) => {
    const { start, end } = changesOf(group);
    const changes = {
      start: start && widenForPreemption(start, callMs),
      end: end && widenForPreemption(end, callMs),
    };
    return {
      group: group.id,
      isGreen: isGreen(shown?.[group.id]),
      ...toRelativeChanges(changes, at),
    };
  });
};

/** Returns the start of the next preemption that is announced in advance, or infinity. */
export const findScheduledPreemptionMs = (calls: ForecastInput['calls'], at: number): number =>
  Math.min(
    ...calls.flatMap(({ kind, fromMs }) => (kind !== 'transit' && fromMs > at ? fromMs : [])),
  );

/**
 * Widens the range between the earliest and latest time of a signal change that may occur after a
 * scheduled preemption starts. The preemption can alter any such change.
 */
export const widenForPreemption = (change: Change, callMs: number): Change => {
  const { earliestMs, latestMs, confidence } = change;
  const isBefore = latestMs !== null && latestMs < callMs;
  if (isBefore || callMs === Number.POSITIVE_INFINITY) return change;
  return {
    ...change,
    earliestMs: Math.min(earliestMs, callMs),
    latestMs: null,
    confidence: Math.min(confidence, SCHEDULED_PREEMPTION_CONFIDENCE),
  };
};

/**
 * Converts a signal group's forecast to the published format. Times become relative to `at`,
 * earliest times are rounded down, and latest times are rounded up.
 */
export const toRelativeChanges = (
  { start, end }: Changes,
  at: number,
): Pick<GroupForecast, 'greenStart' | 'greenEnd'> => ({
  ...(start && { greenStart: toRelativeChange(start, at) }),
  ...(end && { greenEnd: toRelativeChange(end, at) }),
});

const toRelativeChange = (change: Change, at: number): ExpectedChange => {
  const { earliestMs, latestMs, likelyMs, confidence } = change;
  const inMs = (atMs: number, round: (value: number) => number) =>
    Math.max(0, round((atMs - at) / RESOLUTION_MS) * RESOLUTION_MS);
  return {
    earliestMs: inMs(earliestMs - JITTER_MS, Math.floor),
    ...(latestMs !== null && { latestMs: inMs(latestMs + JITTER_MS, Math.ceil) }),
    ...(likelyMs !== null && { likelyMs: inMs(likelyMs, Math.round), confidence }),
  };
};
