/**
 * Forecasts the signals of an intersection that a single node controls: the next start and end of
 * green for each signal group. The forecast is a pure function of the controller state.
 *
 * As in SAE J2735, the bounds hold unless a new event occurs: a preemption, an operator command, a
 * new plan, a fault, or the loss or recovery of sensors. Rejected alternative: bounds that hold
 * unconditionally. A call for green can arrive at any time, so there would be no latest time, and
 * the earliest time could never be later than the next minimum green allows.
 */
import { isGreen } from '../../protocol/cabinet/lamp.ts';
import type { ExpectedChange, GroupForecast } from '../../protocol/signal-forecast.ts';
import { sensorControl } from '../signal-control/sensor-control.ts';
import { plannedChanges } from './planned-changes.ts';
import { sensedChanges } from './sensed-changes.ts';
import type { Change, Changes, Situation } from './situation.ts';

/** Resolution of a forecast in milliseconds. Bounds are rounded outwards to a multiple of it. */
const UNIT_MS = 100;
/** Maximum deviation of an actual signal change from its scheduled time, in milliseconds. */
const JITTER_MS = 20;
/**
 * Probability, in percent, that a change occurs as planned after the start of a scheduled
 * preemption.
 */
const ANNOUNCED_CONFIDENCE = 50;

export const forecastSignals = (situation: Situation, at: number): GroupForecast[] => {
  const { intersection, shown, calls } = situation;
  const changesOf = (sensorControl(situation) ? sensedChanges : plannedChanges)(situation, at);
  const announced = calls.filter(({ kind, fromMs }) => kind !== 'transit' && fromMs > at);
  const callMs = Math.min(...announced.map(({ fromMs }) => fromMs));
  return intersection.groups.map((group) => {
    const { start, end } = changesOf(group);
    const changes = {
      start: start && upToCall(start, callMs),
      end: end && upToCall(end, callMs),
    };
    return {
      group: group.id,
      isGreen: isGreen(shown?.[group.id]),
      ...toldChanges(changes, at),
    };
  });
};

/**
 * Widens the bounds of a change that may occur after a scheduled preemption starts, because the
 * preemption can alter any later change.
 */
const upToCall = (change: Change, callMs: number): Change => {
  const { earliestMs, latestMs, confidence } = change;
  const isBefore = latestMs !== null && latestMs < callMs;
  if (isBefore || callMs === Number.POSITIVE_INFINITY) return change;
  return {
    ...change,
    earliestMs: Math.min(earliestMs, callMs),
    latestMs: null,
    confidence: Math.min(confidence, ANNOUNCED_CONFIDENCE),
  };
};

/**
 * Converts the changes of a signal group to their published form: relative to `at`, with the bounds
 * rounded outwards.
 */
export const toldChanges = (
  { start, end }: Changes,
  at: number,
): Pick<GroupForecast, 'greenStart' | 'greenEnd'> => ({
  ...(start && { greenStart: fromNow(start, at) }),
  ...(end && { greenEnd: fromNow(end, at) }),
});

const fromNow = (change: Change, at: number): ExpectedChange => {
  const { earliestMs, latestMs, likelyMs, confidence } = change;
  const inMs = (atMs: number, round: (value: number) => number) =>
    Math.max(0, round((atMs - at) / UNIT_MS) * UNIT_MS);
  return {
    earliestMs: inMs(earliestMs - JITTER_MS, Math.floor),
    ...(latestMs !== null && { latestMs: inMs(latestMs + JITTER_MS, Math.ceil) }),
    ...(likelyMs !== null && { likelyMs: inMs(likelyMs, Math.round), confidence }),
  };
};
