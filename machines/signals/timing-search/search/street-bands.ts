/** Gives the signals of a whole street the offsets, and phase orders, of its widest green bands. */
import { type BandStop, maximiseBandwidth } from '../../coordination/bandwidth.ts';
import { type ServedTiming, withOffset } from '../model/capacity-profiles.ts';
import type { Route, Signal, ThroughStop } from '../model/network.ts';
import type { Timings } from '../model/platoons.ts';
import { listThroughGreens } from '../model/through-traffic.ts';

/** The weights of a street's second direction, relative to the first, that are tried. */
const RATIOS = [1, 0.3, 3, 0.01, 100];
const ORDER_SWEEPS = 2;

/**
 * Lists timings with wide bands for the signals in `timings`. Their offsets are right only relative
 * to each other. `listOrders` returns the other phase orders that a signal may have.
 */
export const listBandTimings = (
  routes: readonly Route[],
  timings: Timings,
  listOrders: (signal: Signal, timing: ServedTiming) => ServedTiming[],
): Timings[] => {
  let best = alignStreet(routes, timings, 1);
  for (let sweep = 0; sweep < ORDER_SWEEPS; sweep += 1) {
    for (const [signal, timing] of best.timings) {
      for (const order of listOrders(signal, timing)) {
        const next = alignStreet(routes, new Map(best.timings).set(signal, order), 1);
        if (next.score > best.score) best = next;
      }
    }
  }
  const isReordered = [...timings].some(
    ([one, { phases }]) => best.timings.get(one)?.phases !== phases,
  );
  return (isReordered ? [timings, best.timings] : [timings]).flatMap((start) =>
    RATIOS.map((ratio) => alignStreet(routes, start, ratio).timings),
  );
};

const alignStreet = ([out, back]: readonly Route[], timings: Timings, ratio: number) => {
  const members = (out?.stops ?? []).flatMap((stop) => {
    const timing = timings.get(stop.signal);
    return timing ? { stop, timing } : [];
  });
  const cycleS = Math.max(...members.map(({ timing }) => timing.cycleS));
  const findGreen = (stop: ThroughStop, timing: ServedTiming) =>
    listThroughGreens(stop, timing)
      .map(({ fromS, lengthS }) => ({ fromS, lengthS: Math.min(lengthS, cycleS) }))
      .sort((a, b) => b.lengthS - a.lengthS)[0] ?? { fromS: 0, lengthS: cycleS };
  const stops = members.map(({ stop, timing }): BandStop => {
    const opposite = back?.stops.find(({ signal }) => signal === stop.signal);
    return {
      out: findGreen(stop, timing),
      outS: stop.travelS,
      ...(opposite && { back: findGreen(opposite, timing), backS: -opposite.travelS }),
    };
  });
  const { offsetsS, outS, backS } = maximiseBandwidth(stops, cycleS, ratio);
  return {
    score: outS + backS,
    timings: new Map(
      members.map(({ stop, timing }, k) => [stop.signal, withOffset(timing, offsetsS[k] ?? 0)]),
    ),
  };
};
