/**
 * Compares the predictions of the adaptive planner with observed traffic. The planner predicts how
 * many vehicles it cannot discharge within a minute. If far more vehicles repeatedly wait that
 * long, its model of the sensors, lanes or driver behaviour is wrong. The intersection then falls
 * back to the program that was imported with the network and retries adaptive control later. Pure
 * helper functions for `phases.ts`.
 */
import { expectedToWait } from './adaptive-planner.ts';
import type { TrafficView } from './planner-input.ts';

/** Prediction horizon, and the interval at which predictions are recorded, in milliseconds. */
const REACH_MS = 60_000;
const NOTED_MS = 10_000;
/**
 * A prediction is wrong if the observed queue exceeds `factor` times the predicted queue by more
 * than `margin` vehicles.
 */
const SURPRISE = { more: 5, factor: 2 };
/**
 * Excess of wrong over correct predictions that triggers the fallback. Equals five minutes of
 * predictions.
 */
const SURPRISES_MAX = 30;
/** Duration of the fallback in milliseconds. */
const DOUBT_MS = 600_000;

export interface ForecastCheck {
  /**
   * Recorded predictions: the number of vehicles expected to be still waiting one minute after
   * `atMs`.
   */
  readonly forecasts: readonly { readonly atMs: number; readonly waiting: number }[];
  /** Number of recent wrong predictions minus the number of correct ones, never below zero. */
  readonly mispredictions: number;
  /** Time until which the adaptive planner is disabled, or null before the first fallback. */
  readonly doubtUntilMs: number | null;
}

export const initialForecastCheck: ForecastCheck = {
  forecasts: [],
  mispredictions: 0,
  doubtUntilMs: null,
};

export const isInDoubt = ({ doubtUntilMs }: ForecastCheck, at: number): boolean =>
  doubtUntilMs !== null && at < doubtUntilMs;

/** Returns the state of the forecast check after one more step of adaptive control. */
export const checkForecast = (
  check: ForecastCheck,
  view: TrafficView,
  at: number,
): ForecastCheck => {
  const last = check.forecasts.at(-1);
  if (isInDoubt(check, at) || (last && at - last.atMs < NOTED_MS)) return check;
  const [due, ...later] = check.forecasts;
  const isDue = due !== undefined && at - due.atMs >= REACH_MS;
  const kept = isDue ? later : check.forecasts;
  const forecasts = [...kept, { atMs: at, waiting: expectedToWait(view) }];
  if (!isDue) return { ...check, forecasts };
  const waiting = view.expected.lanes
    .flatMap(({ vehicles }) => vehicles)
    .filter(({ waitedS }) => waitedS * 1000 >= at - due.atMs).length;
  const isSurprise = waiting > due.waiting * SURPRISE.factor + SURPRISE.more;
  const mispredictions = Math.max(0, check.mispredictions + (isSurprise ? 1 : -1));
  if (mispredictions < SURPRISES_MAX) return { ...check, forecasts, mispredictions };
  return { forecasts: [], mispredictions: 0, doubtUntilMs: at + DOUBT_MS };
};
