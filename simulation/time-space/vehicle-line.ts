/** Builds the polyline of one vehicle in a time-space diagram, omitting redundant points. */

/** A point of a trajectory: a time and a distance along the corridor. */
export interface Point {
  readonly ms: number;
  readonly m: number;
}

/** One polyline for each vehicle trajectory. */
export type Polylines = readonly (readonly Point[])[];

/**
 * If a vehicle's position has not been reported for this long, its next position starts a new
 * trajectory.
 */
export const TRAJECTORY_TIMEOUT_MS = 10_000;
/**
 * A point is omitted if it deviates from the line between its neighbours by less than this many
 * metres.
 */
const TOLERANCE_M = 1.5;

/** Appends a point to a polyline, and removes the previous point if it is nearly collinear. */
export const appendPoint = (line: Point[], point: Point): void => {
  const [first, last] = [line.at(-2), line.at(-1)];
  if (first && last) {
    const fraction = (last.ms - first.ms) / (point.ms - first.ms || 1);
    const deviationM = first.m + (point.m - first.m) * fraction - last.m;
    if (Math.abs(deviationM) < TOLERANCE_M && point.ms - first.ms < TRAJECTORY_TIMEOUT_MS)
      line.pop();
  }
  line.push(point);
};
