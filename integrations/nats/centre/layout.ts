/**
 * Where districts stand on the map of their city. Each has coordinates of its own, in metres, and
 * nothing says whether two districts count from the same point. If their rectangles are apart and
 * near each other, they are taken to do so. Otherwise all are laid out side by side, in rows, except
 * for those whose place is given.
 */
import type { DistrictMap } from '../messages.ts';

/** Where the point 0, 0 of a district is in the city: metres to the east and to the north. */
export type Place = readonly [x: number, y: number];

interface Rectangle {
  readonly left: number;
  readonly low: number;
  readonly right: number;
  readonly high: number;
}

/** Around a district, by the length of its longer side, and at least so many metres. */
const ROOM = 0.08;
const ROOM_M_MIN = 60;
/** For the name, by the height of the district. */
const NAME_ROOM = 0.2;
/** Districts farther apart than a city is wide have no common point. In metres. */
const CITY_M_MAX = 200_000;
/** The width of all rows together, by their height. */
const ASPECT = 1.6;

const rectangleOf = ({ intersections }: DistrictMap): Rectangle => {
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

/** The frame of a district on the map, in its own coordinates, with room for its name at the top. */
export const frameOf = (map: DistrictMap): Rectangle => {
  const { left, low, right, high } = rectangleOf(map);
  const room = Math.max(ROOM_M_MIN, ROOM * Math.max(right - left, high - low));
  const name = Math.max(room, NAME_ROOM * (high - low));
  return { left: left - room, low: low - room, right: right + room, high: high + room + name };
};

export const layoutOf = (
  maps: readonly DistrictMap[],
  given: ReadonlyMap<string, Place> = new Map(),
): ReadonlyMap<string, Place> => {
  const free = maps.filter(({ district }) => !given.has(district));
  const placed = maps.flatMap((map) => {
    const place = given.get(map.district);
    return place ? [moved(frameOf(map), place)] : [];
  });
  const places = new Map(given);
  if (haveCommonPoint([...placed, ...free.map(rectangleOf)], placed.length)) {
    for (const { district } of free) places.set(district, [0, 0]);
    return places;
  }
  const rest = free.map((map) => ({ name: map.district, frame: frameOf(map) }));
  // Rows go down, below everything whose place is given.
  const area = rest.reduce((sum, { frame }) => sum + widthOf(frame) * heightOf(frame), 0);
  const widest = Math.max(...rest.map(({ frame }) => widthOf(frame)));
  const width = Math.max(widest, Math.sqrt(area * ASPECT));
  const corner = placed.length > 0 ? around(placed) : { left: 0, low: 0 };
  const { left } = corner;
  let [x, top] = [left, corner.low];
  let rowHeight = 0;
  for (const { name, frame } of rest.sort((one, other) => byName(one.name, other.name))) {
    // A little more than the width, because sums are rounded.
    if (x > left && x + widthOf(frame) > left + width * 1.001) {
      [x, top, rowHeight] = [left, top - rowHeight, 0];
    }
    places.set(name, [x - frame.left, top - frame.high]);
    x += widthOf(frame);
    rowHeight = Math.max(rowHeight, heightOf(frame));
  }
  return places;
};

const collator = new Intl.Collator('en', { numeric: true });
/** `d2` stands before `d10`. */
export const byName = (one: string, other: string): number => collator.compare(one, other);

const widthOf = ({ left, right }: Rectangle): number => right - left;
const heightOf = ({ low, high }: Rectangle): number => high - low;

const moved = ({ left, low, right, high }: Rectangle, [x, y]: Place): Rectangle => ({
  left: left + x,
  low: low + y,
  right: right + x,
  high: high + y,
});

const around = (all: readonly Rectangle[]): Rectangle => ({
  left: Math.min(...all.map(({ left }) => left)),
  low: Math.min(...all.map(({ low }) => low)),
  right: Math.max(...all.map(({ right }) => right)),
  high: Math.max(...all.map(({ high }) => high)),
});

/** Whether nothing speaks against it. The first rectangles stand where they do by intention. */
const haveCommonPoint = (all: readonly Rectangle[], placed: number): boolean => {
  if (all.length === 0) return true;
  const whole = around(all);
  if (Math.max(widthOf(whole), heightOf(whole)) > CITY_M_MAX) return false;
  return !all.some((one, k) =>
    all.some((other, place) => place > k && place >= placed && overlap(one, other)),
  );
};

const overlap = (one: Rectangle, other: Rectangle): boolean =>
  one.left < other.right && other.left < one.right && one.low < other.high && other.low < one.high;
