/**
 * Reference implementation for `bandwidth.ci.test.ts` that shares no code with the machines. Finds
 * the
 * widest green bands of a street by trying all offsets in one-second steps, and measures bands by
 * simulating vehicle departures.
 */

/** Start of a green within the cycle and its duration, in seconds. */
export type GreenWindow = readonly [fromS: number, lengthS: number];

export interface Street {
  readonly cycleS: number;
  /**
   * For each traffic light, the green interval in each direction and the travel time between this
   * light and the first light of the street.
   */
  readonly lights: readonly {
    readonly out: GreenWindow;
    readonly outS: number;
    readonly back: GreenWindow;
    readonly backS: number;
  }[];
}

export interface Widths {
  readonly out: number;
  readonly back: number;
}

const modulo = (value: number, by: number) => ((value % by) + by) % by;

/** Interval between simulated departures, in seconds. */
const TICK_S = 0.05;

/**
 * Measures the bandwidth in each direction: the longest period in which every departing vehicle
 * meets green at all lights.
 */
export const measureBands = ({ cycleS, lights }: Street, offsets: readonly number[]): Widths => {
  const ticks = Math.round(cycleS / TICK_S);
  const longest = (isThrough: (atS: number) => boolean) => {
    let [run, best] = [0, 0];
    for (let k = 0; k < 2 * ticks && run < ticks; k += 1) {
      run = isThrough(k * TICK_S) ? run + 1 : 0;
      best = Math.max(best, run);
    }
    return best * TICK_S;
  };
  const isGreen = ([fromS, lengthS]: GreenWindow, k: number, atS: number) =>
    modulo(atS - fromS - (offsets[k] ?? 0), cycleS) < lengthS;
  return {
    out: longest((atS) => lights.every(({ out, outS }, k) => isGreen(out, k, atS + outS))),
    // Inbound vehicles travel the street in reverse, so `atS` is the time at which they reach the
    // first traffic light in the list.
    back: longest((atS) => lights.every(({ back, backS }, k) => isGreen(back, k, atS - backS))),
  };
};

/**
 * A list of `[start, end]` intervals within a signal cycle. No interval wraps around the end of the
 * cycle.
 */
type Intervals = readonly (readonly [number, number])[];

const toIntervals = (fromS: number, lengthS: number, cycleS: number): Intervals => {
  if (lengthS >= cycleS) return [[0, cycleS]];
  const a = modulo(fromS, cycleS);
  const b = a + lengthS;
  return b <= cycleS
    ? [[a, b]]
    : [
        [0, b - cycleS],
        [a, cycleS],
      ];
};

const intersect = (a: Intervals, b: Intervals): Intervals =>
  a.flatMap(([p, q]) =>
    b.flatMap(([r, s]) =>
      Math.min(q, s) > Math.max(p, r) ? [[Math.max(p, r), Math.min(q, s)] as const] : [],
    ),
  );

const widest = (intervals: Intervals, cycleS: number): number => {
  let [best, seam] = [0, 0];
  for (const [a, b] of intervals) {
    best = Math.max(best, b - a);
    if (a === 0 || b === cycleS) seam += b - a;
  }
  return intervals.length > 1 ? Math.max(best, seam) : best;
};

/**
 * Returns the maximum of `objective` over all offsets in whole seconds, by branch and bound.
 * `objective` must not decrease as bands widen. Coarse steps are tried first to find a good bound
 * early.
 */
export const findOptimum = (street: Street, objective: (widths: Widths) => number): number =>
  [9, 3, 1].reduce((best, stepS) => searchOffsets(street, objective, { stepS, best }), 0);

const searchOffsets = (
  { cycleS, lights }: Street,
  objective: (widths: Widths) => number,
  { stepS, best: initialBest }: { stepS: number; best: number },
): number => {
  let best = initialBest;
  const mostOut = Math.min(...lights.map(({ out }) => out[1]));
  const mostBack = Math.min(...lights.map(({ back }) => back[1]));
  const descend = (k: number, out: Intervals, back: Intervals) => {
    const bound = objective({
      out: Math.min(mostOut, widest(out, cycleS)),
      back: Math.min(mostBack, widest(back, cycleS)),
    });
    if (bound <= best) return;
    const light = lights[k];
    if (!light) {
      best = bound;
      return;
    }
    for (let offset = 0; offset < (k === 0 ? stepS : cycleS); offset += stepS) {
      const here = toIntervals(light.out[0] + offset - light.outS, light.out[1], cycleS);
      const there = toIntervals(light.back[0] + offset + light.backS, light.back[1], cycleS);
      descend(k + 1, intersect(out, here), intersect(back, there));
    }
  };
  descend(0, [[0, cycleS]], [[0, cycleS]]);
  return best;
};
