/**
 * Maximises the two-way green band along one street. Computes when each intersection's cycle must
 * start so that a platoon from either end arrives on green at every intersection. Pure helper
 * functions for `offsets.ts`.
 *
 * Sources: Morgan, Little, "Synchronizing traffic signals for maximal bandwidth", Operations
 * Research 12 (1964). The objective and the ratio of the two bands follow Little, Kelson, Gartner,
 * "MAXBAND", Transportation Research Record 795 (1981).
 *
 * The cycle, the splits and the stage order are fixed here, so no integer programming is needed.
 * Once the times at which the two bands pass the first intersection are fixed, each intersection
 * constrains only the *sum* of the bandwidths. That constraint depends on how far the midpoints of
 * its two greens are from their ideal times. A single search over one cycle is therefore sufficient
 * for any number of intersections. A test compares the result with an exhaustive search over all
 * offsets.
 */

/** A green interval, in seconds from the start of its intersection's cycle. */
export interface GreenWindow {
  readonly fromS: number;
  readonly lengthS: number;
}

/**
 * An intersection on the street. Travel times are in seconds, relative to the first intersection.
 */
export interface Stop {
  readonly out: GreenWindow;
  readonly outS: number;
  /** The inbound green. Undefined on a one-way street. */
  readonly back?: GreenWindow;
  /** The inbound travel time from this intersection to the first intersection. */
  readonly backS?: number;
}

export interface Band {
  /** The start of each intersection's cycle within the common cycle, in seconds. */
  readonly offsetsS: readonly number[];
  /** The outbound and inbound bandwidths, in seconds. */
  readonly outS: number;
  readonly backS: number;
}

/** Step size of the search for the time at which the inbound band passes the first intersection. */
const GRAIN_S = 0.1;
/**
 * Discount applied to a one-way band when it is compared with two bands of the same total width,
 * because traffic flows in both directions.
 */
const ONE_WAY_WORTH = 0.96;
/** A green that is within this tolerance of the cycle length counts as permanently green. */
const ALWAYS_S = 1e-6;

/**
 * Returns the offsets that maximise the bandwidth. `ratio` is the weight of inbound bandwidth
 * relative to outbound bandwidth.
 */
export const widestBand = (stops: readonly Stop[], cycleS: number, ratio = 1): Band => {
  const limits = limitsOf(stops);
  if (!hasBack(stops)) return bandAt(stops, cycleS, { ...limits, back: 0, passS: null });
  const scale = Math.max(1, ratio);
  const weights = { out: 1 / scale, back: ratio / scale };
  const alone =
    weights.out * limits.out >= weights.back * limits.back
      ? { out: limits.out, back: 0, score: weights.out * limits.out }
      : { out: 0, back: limits.back, score: weights.back * limits.back };
  const { sumS, passS } = widestPass(stops, cycleS);
  const both = sumS > 0 ? divideBand(sumS, limits, weights) : null;
  if (!both || both.score < ONE_WAY_WORTH * alone.score) {
    return bandAt(stops, cycleS, { ...alone, passS: null });
  }
  return bandAt(stops, cycleS, { ...both, passS });
};

type TwoWay = Stop & { readonly back: GreenWindow; readonly backS: number };
const hasBack = (stops: readonly Stop[]): stops is readonly TwoWay[] =>
  stops.every(({ back, backS }) => back !== undefined && backS !== undefined);

/**
 * Returns the maximum bandwidth in each direction, which is the shortest green in that direction.
 */
const limitsOf = (stops: readonly Stop[]) => ({
  out: Math.min(...stops.map(({ out }) => out.lengthS)),
  back: Math.min(...stops.map(({ back }) => back?.lengthS ?? 0)),
});

const middle = ({ fromS, lengthS }: GreenWindow) => fromS + lengthS / 2;

/** Returns the offset that centres the outbound band in the outbound green. */
const outMiddle = ({ out, outS }: Stop) => outS - middle(out);
const backMiddle = ({ back, backS }: TwoWay, passS: number) => passS - backS - middle(back);

/** Returns the shortest signed distance from `a` to `b`, modulo the cycle length. */
const turn = (a: number, b: number, cycleS: number): number => {
  const forwards = (((b - a) % cycleS) + cycleS) % cycleS;
  return forwards > cycleS / 2 ? forwards - cycleS : forwards;
};

/**
 * Finds the best time for the inbound band to pass the first intersection, and the resulting sum of
 * both bandwidths.
 */
const widestPass = (stops: readonly TwoWay[], cycleS: number) => {
  // An intersection that is permanently green in either direction does not constrain the sum.
  const rooms = stops
    .filter(({ out, back }) => Math.max(out.lengthS, back.lengthS) < cycleS - ALWAYS_S)
    .map((stop) => ({
      lengthS: stop.out.lengthS + stop.back.lengthS,
      mismatchS: turn(outMiddle(stop), backMiddle(stop, 0), cycleS),
    }));
  let best = { sumS: Number.NEGATIVE_INFINITY, passS: 0 };
  for (let passS = 0; passS < cycleS; passS += GRAIN_S) {
    let sumS = Number.POSITIVE_INFINITY;
    for (const { lengthS, mismatchS } of rooms) {
      const onS = (mismatchS + passS + cycleS / 2) % cycleS;
      sumS = Math.min(sumS, lengthS - 2 * Math.abs((onS < 0 ? onS + cycleS : onS) - cycleS / 2));
    }
    if (sumS > best.sumS + 1e-9) best = { sumS, passS };
  }
  return best;
};

interface Widths {
  readonly out: number;
  readonly back: number;
}

/**
 * Divides the total bandwidth between the two directions. The lower-weighted band receives at least
 * its weighted share, if its greens allow it.
 */
const divideBand = (sum: number, limits: Widths, weights: Widths) => {
  const isOutFirst = weights.out >= weights.back;
  const [first, second] = isOutFirst ? [limits.out, limits.back] : [limits.back, limits.out];
  const ratio = Math.min(weights.out, weights.back);
  const fair = Math.min(first, sum / (1 + ratio));
  const less = Math.min(second, sum - fair);
  const more = Math.min(first, sum - less);
  const score = more + ratio * less;
  return isOutFirst ? { out: more, back: less, score } : { out: less, back: more, score };
};

/**
 * Computes the offsets for the given bandwidths. Each offset lies between the ideal offsets of the
 * two bands, closer to that of the band with less slack in its green.
 */
const bandAt = (
  stops: readonly Stop[],
  cycleS: number,
  { out, back, passS }: Widths & { passS: number | null },
): Band => {
  const isOut = out > 0 || !hasBack(stops);
  const offsetsS = stops.map((stop) => {
    if (passS === null) return isOut ? outMiddle(stop) : backMiddle(stop as TwoWay, 0);
    const outRoomS = roomIn(stop.out, out, cycleS);
    const backRoomS = roomIn((stop as TwoWay).back, back, cycleS);
    const [wantedS, otherS] = [outMiddle(stop), backMiddle(stop as TwoWay, passS)];
    if (backRoomS === Number.POSITIVE_INFINITY) return wantedS;
    if (outRoomS === Number.POSITIVE_INFINITY) return otherS;
    const share = outRoomS > 0 ? outRoomS / (outRoomS + backRoomS) : 0;
    return wantedS + turn(wantedS, otherS, cycleS) * share;
  });
  return {
    offsetsS: offsetsS.map((s) => ((s % cycleS) + cycleS) % cycleS),
    outS: out,
    backS: back,
  };
};

const roomIn = ({ lengthS }: GreenWindow, bandS: number, cycleS: number): number =>
  lengthS >= cycleS - ALWAYS_S ? Number.POSITIVE_INFINITY : lengthS - bandS;
