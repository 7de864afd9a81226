/** Builds the polyline of one vehicle in a time-space diagram, omitting redundant points. */

/** A point of a trajectory: a time and a distance along the corridor. */
export interface Point {
  readonly ms: number;
  readonly m: number;
}

/** A vehicle that has not been reported for this long starts a new trajectory. */
export const GONE_MS = 10_000;
/**
 * A point is omitted if it deviates from the line between its neighbours by less than this many
 * metres.
 */
const STRAIGHT_M = 1.5;

/** Appends a point to a polyline, and removes the previous point if it is nearly collinear. */
export const extend = (line: Point[], point: Point): void => {
  const [first, last] = [line.at(-2), line.at(-1)];
  if (first && last) {
    const part = (last.ms - first.ms) / (point.ms - first.ms || 1);
    const missedM = first.m + (point.m - first.m) * part - last.m;
    if (Math.abs(missedM) < STRAIGHT_M && point.ms - first.ms < GONE_MS) line.pop();
  }
  line.push(point);
};
