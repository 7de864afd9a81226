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
import { mod, remainderOf } from '../../../protocol/arithmetic.ts';

/** A green interval, in seconds from the start of its intersection's cycle. */
export interface GreenWindow {
  readonly fromS: number;
  readonly lengthS: number;
}

/**
 * An intersection on the street. Travel times are in seconds, relative to the first intersection.
 */
export interface BandStop {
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

/** Step size, in seconds, of the search for the best start time of the inbound green band. */
const SEARCH_STEP_S = 0.1;
/**
 * Discount factor for a one-way green band. Traffic flows in both directions, so two bands are
 * preferred to a single band of the same total width.
 */
const ONE_WAY_DISCOUNT = 0.96;
/** A green that is within this tolerance of the cycle length counts as permanently green. */
const ALWAYS_GREEN_TOLERANCE_S = 1e-6;

/**
 * Returns the offsets that maximise the bandwidth. `ratio` is the weight of inbound bandwidth
 * relative to outbound bandwidth.
 */
export const maximiseBandwidth = (stops: readonly BandStop[], cycleS: number, ratio = 1): Band => {
  const limits = computeWidthLimits(stops);
  if (!isTwoWay(stops)) return computeOffsets(stops, cycleS, { ...limits, back: 0, passS: null });
  const scale = Math.max(1, ratio);
  const weights = { out: 1 / scale, back: ratio / scale };
  const oneWay =
    weights.out * limits.out >= weights.back * limits.back
      ? { out: limits.out, back: 0, score: weights.out * limits.out }
      : { out: 0, back: limits.back, score: weights.back * limits.back };
  const { sumS, passS } = findBestInboundTime(stops, cycleS);
  const twoWay = sumS > 0 ? divideBand(sumS, limits, weights) : null;
  if (!twoWay || twoWay.score < ONE_WAY_DISCOUNT * oneWay.score) {
    return computeOffsets(stops, cycleS, { ...oneWay, passS: null });
  }
  return computeOffsets(stops, cycleS, { ...twoWay, passS });
};

type TwoWayStop = BandStop & { readonly back: GreenWindow; readonly backS: number };
const isTwoWay = (stops: readonly BandStop[]): stops is readonly TwoWayStop[] =>
  stops.every(({ back, backS }) => back !== undefined && backS !== undefined);

/**
 * Returns the maximum bandwidth in each direction, which is the shortest green in that direction.
 */
const computeWidthLimits = (stops: readonly BandStop[]) => ({
  out: Math.min(...stops.map(({ out }) => out.lengthS)),
  back: Math.min(...stops.map(({ back }) => back?.lengthS ?? 0)),
});

const midpointOf = ({ fromS, lengthS }: GreenWindow) => fromS + lengthS / 2;

/** Returns the offset that centres the outbound band in the outbound green. */
const idealOutboundOffset = ({ out, outS }: BandStop) => outS - midpointOf(out);
const idealInboundOffset = ({ back, backS }: TwoWayStop, passS: number) =>
  passS - backS - midpointOf(back);

/** Returns the shortest signed distance from `a` to `b`, modulo the cycle length. */
const cyclicDistance = (a: number, b: number, cycleS: number): number => {
  const forwards = mod(b - a, cycleS);
  return forwards > cycleS / 2 ? forwards - cycleS : forwards;
};

/**
 * Searches for the time at which the inbound green band should pass the first intersection to
 * maximise the sum of both bandwidths. Returns that time and the sum.
 */
const findBestInboundTime = (stops: readonly TwoWayStop[], cycleS: number) => {
  // An intersection that is always green in one direction does not limit the sum of the outbound
  // and inbound bandwidths.
  const constraints = stops
    .filter(
      ({ out, back }) => Math.max(out.lengthS, back.lengthS) < cycleS - ALWAYS_GREEN_TOLERANCE_S,
    )
    .map((stop) => ({
      lengthS: stop.out.lengthS + stop.back.lengthS,
      mismatchS: cyclicDistance(idealOutboundOffset(stop), idealInboundOffset(stop, 0), cycleS),
    }));
  let best = { sumS: Number.NEGATIVE_INFINITY, passS: 0 };
  for (let passS = 0; passS < cycleS; passS += SEARCH_STEP_S) {
    let sumS = Number.POSITIVE_INFINITY;
    for (const { lengthS, mismatchS } of constraints) {
      const wrappedS = remainderOf(mismatchS + passS + cycleS / 2, cycleS);
      sumS = Math.min(
        sumS,
        lengthS - 2 * Math.abs((wrappedS < 0 ? wrappedS + cycleS : wrappedS) - cycleS / 2),
      );
      if (sumS <= best.sumS) break;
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
 * Divides the total bandwidth between the outbound and inbound directions according to their
 * weights. The lower-weighted direction receives at least its share, provided that its greens are
 * long enough.
 */
const divideBand = (sum: number, limits: Widths, weights: Widths) => {
  const isOutFirst = weights.out >= weights.back;
  const [first, second] = isOutFirst ? [limits.out, limits.back] : [limits.back, limits.out];
  const ratio = Math.min(weights.out, weights.back);
  const proportional = Math.min(first, sum / (1 + ratio));
  const minor = Math.min(second, sum - proportional);
  const major = Math.min(first, sum - minor);
  const score = major + ratio * minor;
  return isOutFirst ? { out: major, back: minor, score } : { out: minor, back: major, score };
};

/**
 * Computes the offsets that achieve the given bandwidths. Each offset lies between the ideal offset
 * for outbound traffic and the ideal offset for inbound traffic. It is closer to the ideal of the
 * direction with less spare green time.
 */
const computeOffsets = (
  stops: readonly BandStop[],
  cycleS: number,
  { out, back, passS }: Widths & { passS: number | null },
): Band => {
  const isOut = out > 0 || !isTwoWay(stops);
  const offsetsS = stops.map((stop) => {
    if (passS === null)
      return isOut ? idealOutboundOffset(stop) : idealInboundOffset(stop as TwoWayStop, 0);
    const outSlackS = computeSlack(stop.out, out, cycleS);
    const backSlackS = computeSlack((stop as TwoWayStop).back, back, cycleS);
    const [outIdealS, backIdealS] = [
      idealOutboundOffset(stop),
      idealInboundOffset(stop as TwoWayStop, passS),
    ];
    if (backSlackS === Number.POSITIVE_INFINITY) return outIdealS;
    if (outSlackS === Number.POSITIVE_INFINITY) return backIdealS;
    const share = outSlackS > 0 ? outSlackS / (outSlackS + backSlackS) : 0;
    return outIdealS + cyclicDistance(outIdealS, backIdealS, cycleS) * share;
  });
  return {
    offsetsS: offsetsS.map((s) => mod(s, cycleS)),
    outS: out,
    backS: back,
  };
};

const computeSlack = ({ lengthS }: GreenWindow, bandS: number, cycleS: number): number =>
  lengthS >= cycleS - ALWAYS_GREEN_TOLERANCE_S ? Number.POSITIVE_INFINITY : lengthS - bandS;
