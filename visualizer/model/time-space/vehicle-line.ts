/** The line of one vehicle in a time-space diagram, with as few points as it needs. */

/** A point of a line: when, and how far along the corridor. */
export interface Point {
  readonly ms: number;
  readonly m: number;
}

/** A vehicle that was not reported for longer gets a new line. In milliseconds. */
export const GONE_MS = 10_000;
/** A point is left out when the line between its neighbours misses it by less. In metres. */
const STRAIGHT_M = 1.5;

/** Adds a point, and removes the one before if the line passes through it anyway. */
export const extend = (line: Point[], point: Point): void => {
  const [first, last] = [line.at(-2), line.at(-1)];
  if (first && last) {
    const part = (last.ms - first.ms) / (point.ms - first.ms || 1);
    const missedM = first.m + (point.m - first.m) * part - last.m;
    if (Math.abs(missedM) < STRAIGHT_M && point.ms - first.ms < GONE_MS) line.pop();
  }
  line.push(point);
};
