/**
 * Forecasts the signals of an intersection that one node serves: for each signal group when it turns
 * green, and when its green ends. A pure function of what the controller knows.
 *
 * The bounds hold unless something new happens: a preemption, an operator's command, a new plan, a
 * fault, or sensors that come or go. That is how SAE J2735 defines them. *Not taken:* bounds that
 * hold whatever happens. Anybody may call for green at any moment, so no latest instant would be
 * known, and no earliest one later than the next minimum green allows.
 */
import { isGreen } from '../../protocol/cabinet/lamp.ts';
import type { ExpectedChange, GroupForecast } from '../../protocol/signal-forecast.ts';
import { sensorControl } from '../signal-control/sensor-control.ts';
import { plannedChanges } from './planned-changes.ts';
import { sensedChanges } from './sensed-changes.ts';
import type { Change, Changes, Situation } from './situation.ts';

/** Instants are rounded outwards to this. In milliseconds. */
const UNIT_MS = 100;
/** How much earlier or later than its sequence a lamp may change. In milliseconds. */
const JITTER_MS = 20;
/** In how many of a hundred cases a change comes as planned beyond a preemption that is announced. */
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

/** From an announced preemption on, everything may change. */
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

/** The changes of a group as others get them: counted from now, and rounded outwards. */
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
