/**
 * Caches a node's state forecast, so that readers cannot take much processor time from the node.
 * The forecast is computed on request, and only if the machines have changed or it has aged.
 */
import type { ForecastLine } from '../../../protocol/cabinet/state-forecast.ts';
import { computeStateForecast, type StateOf } from './node-forecast.ts';

const AGE_MS_MAX = 1000;
const INTERVAL_MS_MIN = 50;
/** Forecasts may use this share of the time. If they are slower, they become less frequent. */
const PROCESSOR_SHARE_MAX = 0.1;

const CLOCK_READINGS_MAX = 5;

export interface ForecastCacheOptions {
  readonly stateOf: StateOf;
  /** The node's clock. */
  readonly now: () => number;
  /** The host's monotonic clock. */
  readonly hostNow: () => number;
  /** The processor time that the process has used. */
  readonly processorMs: () => number;
  /** Called if the forecast throws. The node continues, and the line has no forecast. */
  readonly onError: (error: unknown) => void;
}

export const createForecastCache = (options: ForecastCacheOptions): (() => ForecastLine) => {
  const { stateOf, hostNow, processorMs, onError } = options;
  let cached: { line: ForecastLine; contexts: unknown[]; pauseMs: number } | undefined;
  return () => {
    const contexts = [stateOf('phases')?.context, stateOf('holder')?.context];
    if (cached) {
      const ageMs = hostNow() - cached.line.hostMs;
      const isSame = cached.contexts.every((context, k) => context === contexts[k]);
      if (ageMs < cached.pauseMs || (isSame && ageMs < AGE_MS_MAX)) return cached.line;
    }
    const startMs = processorMs();
    const { hostMs, at } = readClocks(options);
    let line: ForecastLine = { type: 'node.states', hostMs };
    try {
      const forecast = computeStateForecast(stateOf, at);
      if (forecast) line = { ...line, forecast };
    } catch (error) {
      onError(error);
    }
    const pauseMs = Math.max(INTERVAL_MS_MIN, (processorMs() - startMs) / PROCESSOR_SHARE_MAX);
    cached = { line, contexts, pauseMs };
    return line;
  };
};

/** Reads both clocks at the same instant. Retries if the process was descheduled in between. */
const readClocks = ({ now, hostNow }: ForecastCacheOptions) => {
  for (let reading = 1; ; reading += 1) {
    const [hostMs, at, afterMs] = [hostNow(), now(), hostNow()];
    if (afterMs - hostMs < 1 || reading === CLOCK_READINGS_MAX) return { hostMs, at };
  }
};
