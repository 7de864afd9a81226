/**
 * Positions districts on the city map. Each district has its own coordinates, in metres, and the
 * files do not specify whether two districts share an origin. If the districts' bounding boxes are
 * close together and do not overlap, a shared origin is assumed. Otherwise the districts are laid
 * out side by side in rows, except for those with a configured offset.
 */
import type { DistrictMap } from '../messages.ts';

/** Offset of a district's origin from the city's origin, in metres east and north. */
export type DistrictOffset = readonly [x: number, y: number];

interface Rectangle {
  readonly left: number;
  readonly low: number;
  readonly right: number;
  readonly high: number;
}

/**
 * Margin around a district on the map, as a fraction of the district's longer side. `MARGIN_M_MIN`
 * is the minimum margin in metres.
 */
const MARGIN_RATIO = 0.08;
const MARGIN_M_MIN = 60;
/** Space for the district's name, as a fraction of the district's height. */
const LABEL_HEIGHT_RATIO = 0.2;
/**
 * Maximum width or height of a city. Districts that are farther apart are assumed to use different
 * coordinate origins.
 */
const CITY_M_MAX = 200_000;
/** Target aspect ratio (width / height) of the row layout. */
const ASPECT_RATIO = 1.6;

const computeBounds = ({ intersections }: DistrictMap): Rectangle => {
  let [left, low, right, high] = [
    Number.POSITIVE_INFINITY,
    Number.POSITIVE_INFINITY,
    Number.NEGATIVE_INFINITY,
    Number.NEGATIVE_INFINITY,
  ] as [number, number, number, number];
  for (const { x, y } of intersections) {
    [left, right] = [Math.min(left, x), Math.max(right, x)];
    [low, high] = [Math.min(low, y), Math.max(high, y)];
  }
  return left > right ? { left: 0, low: 0, right: 0, high: 0 } : { left, low, right, high };
};

/** Returns a district's bounding box in its own coordinates, with space for its name at the top. */
export const computeFrame = (map: DistrictMap): Rectangle => {
  const { left, low, right, high } = computeBounds(map);
  const margin = Math.max(MARGIN_M_MIN, MARGIN_RATIO * Math.max(right - left, high - low));
  const name = Math.max(margin, LABEL_HEIGHT_RATIO * (high - low));
  return {
    left: left - margin,
    low: low - margin,
    right: right + margin,
    high: high + margin + name,
  };
};

export const layOutDistricts = (
  maps: readonly DistrictMap[],
  configured: ReadonlyMap<string, DistrictOffset> = new Map(),
): ReadonlyMap<string, DistrictOffset> => {
  const unpositioned = maps.filter(({ district }) => !configured.has(district));
  const fixedFrames = maps.flatMap((map) => {
    const offset = configured.get(map.district);
    return offset ? [translate(computeFrame(map), offset)] : [];
  });
  const offsets = new Map(configured);
  if (shareOrigin([...fixedFrames, ...unpositioned.map(computeBounds)], fixedFrames.length)) {
    for (const { district } of unpositioned) offsets.set(district, [0, 0]);
    return offsets;
  }
  const rest = unpositioned.map((map) => ({ name: map.district, frame: computeFrame(map) }));
  // Place the rows of districts from top to bottom, below all districts that have a configured
  // position.
  const area = rest.reduce((sum, { frame }) => sum + widthOf(frame) * heightOf(frame), 0);
  const widest = Math.max(...rest.map(({ frame }) => widthOf(frame)));
  const width = Math.max(widest, Math.sqrt(area * ASPECT_RATIO));
  const corner = fixedFrames.length > 0 ? enclose(fixedFrames) : { left: 0, low: 0 };
  const { left } = corner;
  let [x, top] = [left, corner.low];
  let rowHeight = 0;
  for (const { name, frame } of rest.sort((one, other) => compareNames(one.name, other.name))) {
    // Allow slightly more than the row width to absorb rounding errors.
    if (x > left && x + widthOf(frame) > left + width * 1.001) {
      [x, top, rowHeight] = [left, top - rowHeight, 0];
    }
    offsets.set(name, [x - frame.left, top - frame.high]);
    x += widthOf(frame);
    rowHeight = Math.max(rowHeight, heightOf(frame));
  }
  return offsets;
};

const collator = new Intl.Collator('en', { numeric: true });
/** Compares names in natural order, so that `d2` sorts before `d10`. */
export const compareNames = (one: string, other: string): number => collator.compare(one, other);

const widthOf = ({ left, right }: Rectangle): number => right - left;
const heightOf = ({ low, high }: Rectangle): number => high - low;

const translate = ({ left, low, right, high }: Rectangle, [x, y]: DistrictOffset): Rectangle => ({
  left: left + x,
  low: low + y,
  right: right + x,
  high: high + y,
});

const enclose = (all: readonly Rectangle[]): Rectangle => ({
  left: Math.min(...all.map(({ left }) => left)),
  low: Math.min(...all.map(({ low }) => low)),
  right: Math.max(...all.map(({ right }) => right)),
  high: Math.max(...all.map(({ high }) => high)),
});

/**
 * True if the positions of the districts' bounding boxes suggest that the districts share a
 * coordinate origin. The first `fixedCount` boxes have configured positions and may overlap each
 * other.
 */
const shareOrigin = (all: readonly Rectangle[], fixedCount: number): boolean => {
  if (all.length === 0) return true;
  const whole = enclose(all);
  if (Math.max(widthOf(whole), heightOf(whole)) > CITY_M_MAX) return false;
  return !all.some((one, k) =>
    all.some(
      (other, otherIndex) => otherIndex > k && otherIndex >= fixedCount && overlap(one, other),
    ),
  );
};

const overlap = (one: Rectangle, other: Rectangle): boolean =>
  one.left < other.right && other.left < one.right && one.low < other.high && other.low < one.high;
