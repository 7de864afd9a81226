/** What a driver meets who travels along a whole street, in each direction. */
import { sumOf } from '../../../protocol/arithmetic.ts';
import type { DirectionData } from '../../diagrams/time-space-diagram.ts';
import { assessSignal } from '../analysis/performance.ts';
import type { Traffic } from '../analysis/platoons.ts';
import type { UtdfRetiming } from '../retime-utdf.ts';
import { buildStreetDiagrams, findSignal, findThroughLanes } from './planned-diagrams.ts';

export interface DirectionResult {
  /** The control delay and the stops of a through vehicle, summed over the signals with counts. */
  readonly delayS: number;
  readonly stops: number;
  /** The delay, plus the time from the first to the last signal at the speed limit. */
  readonly travelTimeS: number;
  /** The widest green band at full splits. Undefined if a signal has no fixed cycle. */
  readonly bandwidthS: number | undefined;
}

export const summariseStreets = (retiming: UtdfRetiming) =>
  buildStreetDiagrams(retiming).map(({ title, before, after }) => ({
    name: title,
    signals: before.corridor.stops.map(({ intersection }) => intersection.id),
    directions: before.ways.map((way, k) => ({
      name: way.way.name,
      before: assessDirection(way, retiming.traffic.before),
      after: assessDirection(after.ways[k] ?? way, retiming.traffic.after),
    })),
  }));

const assessDirection = (
  { way, stops, bands }: DirectionData,
  traffic: Traffic,
): DirectionResult => {
  const through = way.stops.flatMap((stop) => {
    const [signal] = findSignal(stop, traffic);
    const lanes = findThroughLanes(signal, stop);
    return signal.missingCounts
      ? []
      : assessSignal(signal, traffic).filter(({ group }) => group === lanes?.group);
  });
  const delayS = sumOf(through.map((one) => one.delayS));
  const cycleS = Math.max(...way.stops.map((stop) => findSignal(stop, traffic)[1].cycleS));
  const widestS = Math.max(0, ...bands.map(({ fromMs, toMs }) => (toMs - fromMs) / 1000));
  return {
    delayS,
    stops: sumOf(through.map(({ stoppedShare }) => stoppedShare)),
    travelTimeS: delayS + (way.stops.at(-1)?.travelMs ?? 0) / 1000,
    bandwidthS: stops.every(({ shown }) => shown.length > 0)
      ? Math.min(cycleS, widestS)
      : undefined,
  };
};
