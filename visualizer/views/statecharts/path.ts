/** Builds the SVG path of a transition from straight segments with rounded corners. */

interface Point {
  readonly x: number;
  readonly y: number;
}

const CORNER_RADIUS_PX = 7;

export const buildRoundedPath = (points: readonly Point[]): string => {
  const [first, ...rest] = points;
  if (!first) return '';
  const parts = rest.map((point, k) => {
    const next = rest[k + 1];
    if (!next) return `L${formatPoint(point)}`;
    const [before, after] = [stepTowards(point, points[k] ?? point), stepTowards(point, next)];
    return `L${formatPoint(before)} Q${formatPoint(point)} ${formatPoint(after)}`;
  });
  return [`M${formatPoint(first)}`, ...parts].join(' ');
};

/**
 * Returns the end point of a rounded corner on the segment from `bend` to `other`. The point is one
 * corner radius away from `bend`, but no further than the midpoint of the segment.
 */
const stepTowards = (bend: Point, other: Point): Point => {
  const length = Math.hypot(other.x - bend.x, other.y - bend.y);
  const fraction = length === 0 ? 0 : Math.min(CORNER_RADIUS_PX, length / 2) / length;
  return { x: bend.x + (other.x - bend.x) * fraction, y: bend.y + (other.y - bend.y) * fraction };
};

const formatPoint = ({ x, y }: Point): string => `${round(x)} ${round(y)}`;
const round = (value: number): number => Math.round(value * 10) / 10;
