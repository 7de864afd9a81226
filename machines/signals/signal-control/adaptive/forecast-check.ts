/**
 * Compares the predictions of the adaptive planner with observed traffic. The planner predicts how
 * many vehicles it cannot discharge within a minute. If far more vehicles repeatedly wait that
 * long, its model of the sensors, lanes or driver behaviour is wrong. The intersection then falls
 * back to the program that was imported with the network and retries adaptive control later. Pure
 * helper functions for `phases.ts`.
 *
 * Predictions are discarded when an exit is blocked. The model is not at fault then, and a fixed-time
 * program would go on feeding the full links.
 */

import { predictResidualQueue } from '../planner/adaptive-planner.ts';
import { listBlockedGroups } from '../planner/congestion-policy.ts';
import type { TrafficView } from '../planner/planner-input.ts';

/** Prediction horizon, and the interval at which predictions are recorded, in milliseconds. */
const HORIZON_MS = 60_000;
const SAMPLE_INTERVAL_MS = 10_000;
/**
 * A prediction is wrong if the observed queue exceeds `factor` times the predicted queue by more
 * than `margin` vehicles.
 */
const TOLERANCE = { margin: 5, factor: 2 };
/**
 * The controller falls back to its fixed-time program when the adaptive planner has made this many
 * more wrong predictions than correct ones. That takes five minutes if every prediction is wrong.
 */
const MISPREDICTIONS_MAX = 30;
/**
 * Time for which the fixed-time program runs before adaptive control is retried, in milliseconds.
 */
const FALLBACK_MS = 600_000;

export interface ForecastCheck {
  /**
   * Recorded predictions: the number of vehicles expected to be still waiting one minute after
   * `atMs`.
   */
  readonly forecasts: readonly { readonly atMs: number; readonly waiting: number }[];
  /** Number of recent wrong predictions minus the number of correct ones, never below zero. */
  readonly mispredictions: number;
  /** Time until which the adaptive planner is disabled, or null before the first fallback. */
  readonly fallbackUntilMs: number | null;
}

export const initialForecastCheck: ForecastCheck = {
  forecasts: [],
  mispredictions: 0,
  fallbackUntilMs: null,
};

export const isInFallback = ({ fallbackUntilMs }: ForecastCheck, at: number): boolean =>
  fallbackUntilMs !== null && at < fallbackUntilMs;

/** Updates the prediction accuracy statistics after one iteration of adaptive control. */
export const checkForecast = (
  check: ForecastCheck,
  view: TrafficView,
  at: number,
): ForecastCheck => {
  if (listBlockedGroups(view.expected).length > 0)
    return check.forecasts.length === 0 ? check : { ...check, forecasts: [] };
  const last = check.forecasts.at(-1);
  if (isInFallback(check, at) || (last && at - last.atMs < SAMPLE_INTERVAL_MS)) return check;
  const [due, ...later] = check.forecasts;
  const isDue = due !== undefined && at - due.atMs >= HORIZON_MS;
  const pending = isDue ? later : check.forecasts;
  const forecasts = [
    ...pending,
    { atMs: at, waiting: predictResidualQueue(view, HORIZON_MS / 1000) },
  ];
  if (!isDue) return { ...check, forecasts };
  const waiting = view.expected.lanes
    .flatMap(({ vehicles }) => vehicles)
    // With main-street priority, the long waits of other traffic are intended.
    .filter(({ groups }) => view.mainStreet?.some((group) => groups.includes(group)) ?? true)
    .filter(({ waitedS }) => waitedS * 1000 >= at - due.atMs).length;
  const isMisprediction = waiting > due.waiting * TOLERANCE.factor + TOLERANCE.margin;
  const mispredictions = Math.max(0, check.mispredictions + (isMisprediction ? 1 : -1));
  if (mispredictions < MISPREDICTIONS_MAX) return { ...check, forecasts, mispredictions };
  return { forecasts: [], mispredictions: 0, fallbackUntilMs: at + FALLBACK_MS };
};
