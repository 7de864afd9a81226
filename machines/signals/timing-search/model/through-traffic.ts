/**
 * Computes the trip and the green band of those who drive along a street from end to end. The search
 * and the report use the same figures. The search asks for them at every step, so greens are cached.
 */

import { mod, sumOf } from '../../../../protocol/arithmetic.ts';
import type { GreenWindow } from '../../coordination/bandwidth.ts';
import { findCommonCycleS } from '../../coordination/own-cycle.ts';
import { runsFree, type ThroughStop } from './network.ts';
import { changeOf, isContinued, selectPhases } from './phases.ts';
import { type Traffic, timingOf } from './platoons.ts';
import type { Timing } from './search-input.ts';
import { followThroughTrip, type ThroughTrip } from './through-trip.ts';

interface Band {
  /** The widest green band at full splits. Undefined if a signal has no fixed cycle. */
  readonly bandwidthS: number | undefined;
  /** The bandwidth or, without a band, minus the time by which the greens miss each other. */
  readonly overlapS: number;
  /** The longest cycle of the signals. */
  readonly cycleS: number;
}

export interface ThroughFigures extends ThroughTrip, Band {
  /** The delay, plus the time from the first to the last signal at the speed limit. */
  readonly travelTimeS: number;
}

/** A narrower band lets no vehicle through. */
const BAND_S_MIN = 1;
/** Greens that are closer than this form one green. */
const JOIN_S = 1e-3;

const greens = new WeakMap<Timing['phases'], Map<ThroughStop, readonly GreenWindow[]>>();

export const assessThroughTraffic = (
  stops: readonly ThroughStop[],
  traffic: Traffic,
): ThroughFigures => {
  const { delayS, stops: stopCount } = followThroughTrip(stops, traffic);
  const travelTimeS = delayS + (stops.at(-1)?.travelS ?? 0) - (stops[0]?.travelS ?? 0);
  const { bandwidthS, overlapS, cycleS } = measureBand(stops, traffic);
  return { delayS, stops: stopCount, travelTimeS, bandwidthS, overlapS, cycleS };
};

const measureBand = (stops: readonly ThroughStop[], traffic: Traffic): Band => {
  const isTimed = stops.every(({ signal, phases }) => !runsFree(signal) && phases.length > 0);
  const overlapS = isTimed ? measureOverlapS(stops, traffic) : 0;
  const widthS = overlapS >= BAND_S_MIN ? overlapS : 0;
  return {
    bandwidthS: isTimed ? widthS : undefined,
    overlapS,
    cycleS: Math.max(...stops.map(({ signal }) => traffic.timings.get(signal)?.cycleS ?? 0)),
  };
};

/** Returns the mean through flow of the signals with counts. */
export const averageThroughFlowVph = (stops: readonly ThroughStop[]): number => {
  const flowsVph = stops.flatMap(({ signal, lanes }) =>
    signal.hasCounts ? (lanes?.group.flowVph ?? []) : [],
  );
  return sumOf(flowsVph) / (flowsVph.length || 1);
};

/** Returns the greens of the through traffic in the signal's local time, at full splits. */
export const listThroughGreens = (stop: ThroughStop, timing: Timing): readonly GreenWindow[] => {
  const known = greens.getOrInsertComputed(timing.phases, () => new Map());
  return known.getOrInsertComputed(stop, () => computeGreens(stop, timing));
};

/** Each green is extended through the greens that it runs into. */
const computeGreens = ({ phases }: ThroughStop, timing: Timing): GreenWindow[] => {
  const own = selectPhases(timing.phases, phases);
  const parts = own.map((phase) => ({
    fromS: phase.startS,
    untilS:
      phase.startS + phase.splitS - (isContinued(phase, own, timing.cycleS) ? 0 : changeOf(phase)),
  }));
  const extend = (fromS: number, lengthS: number): GreenWindow => {
    if (lengthS >= timing.cycleS - JOIN_S) return { fromS, lengthS: Number.POSITIVE_INFINITY };
    const addedS = Math.max(
      ...parts.map(
        (part) =>
          part.untilS - part.fromS - mod(fromS + lengthS + JOIN_S - part.fromS, timing.cycleS),
      ),
    );
    return addedS > 0 ? extend(fromS, lengthS + addedS + JOIN_S) : { fromS, lengthS };
  };
  return parts.map(({ fromS, untilS }) => extend(fromS, untilS - fromS));
};

/** The widest band begins with one of the greens, and ends with the first green that ends. */
const measureOverlapS = (stops: readonly ThroughStop[], traffic: Traffic): number => {
  const signals = stops.map((stop) => {
    const timing = timingOf(stop.signal, traffic);
    const { cycleS, offsetS } = timing;
    return { cycleS, zeroS: offsetS - stop.travelS, windows: listThroughGreens(stop, timing) };
  });
  const commonS = Math.max(...signals.map(({ cycleS }) => cycleS));
  let widestS = -commonS;
  if (signals.some(({ cycleS }) => !findCommonCycleS(cycleS, commonS))) return widestS;
  const measureFrom = (startS: number) => {
    let widthS = commonS;
    for (const { cycleS, zeroS, windows } of signals) {
      let leftS = -commonS;
      for (const { fromS, lengthS } of windows)
        leftS = Math.max(leftS, lengthS - mod(startS - zeroS - fromS, cycleS));
      widthS = Math.min(widthS, leftS);
      if (widthS <= widestS) break;
    }
    return widthS;
  };
  for (const { cycleS, zeroS, windows } of signals) {
    for (const { fromS } of windows) {
      for (let laterS = JOIN_S; laterS < commonS; laterS += cycleS)
        widestS = Math.max(widestS, measureFrom(zeroS + fromS + laterS));
    }
  }
  return Math.round(100 * widestS) / 100;
};
