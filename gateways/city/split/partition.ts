/**
 * Partitions a city into districts of similar size by recursive bisection. Each bisection produces
 * halves that are well within the size limits, so that later bisections can still choose among
 * several cuts.
 */
import { bisect, type Vertex } from './bisection.ts';

/**
 * Target district size, as a fraction of the maximum size. Filling districts to the maximum would
 * leave no freedom in placing the borders, and no room for new signals.
 */
const TARGET_FILL = 0.9;
/** Minimum district size, as a fraction of the mean size. */
const SIZE_RATIO_MIN = 0.75;

/** Returns the vertex indices of each district. `most` is the maximum district size. */
export const partition = (vertices: readonly Vertex[], most: number): number[][] => {
  const all = vertices.map((_, k) => k);
  if (all.length <= most) return [all];
  const needed = Math.ceil(all.length / most);
  const count = Math.max(
    needed,
    Math.min(all.length, Math.round(all.length / (most * TARGET_FILL))),
  );
  const least = Math.max(1, Math.floor((SIZE_RATIO_MIN * all.length) / count));
  const parts: number[][] = [];
  const splitRecursively = (members: readonly number[], into: number) => {
    if (into === 1) {
      parts.push([...members]);
      return;
    }
    const range = computeSizeRange(members.length, { into, least, most });
    const [first, second] = bisect(vertices, members, range);
    splitRecursively(first, Math.floor(into / 2));
    splitRecursively(second, Math.ceil(into / 2));
  };
  splitRecursively(all, count);
  return parts;
};

interface Sizes {
  readonly into: number;
  readonly least: number;
  readonly most: number;
}

/**
 * Returns the minimum and maximum size of the first half of a bisection, such that both halves can
 * still be divided into districts of valid size.
 */
const computeSizeRange = (count: number, { into, least, most }: Sizes) => {
  const [first, second] = [Math.floor(into / 2), Math.ceil(into / 2)];
  const bounds = {
    least: Math.max(first * least, count - second * most),
    most: Math.min(first * most, count - second * least),
  };
  // Narrow the allowed size range towards an even split, so that later bisections still have a
  // choice of cuts.
  const even = (count * first) / into;
  const middle = {
    least: Math.ceil((bounds.least + even) / 2),
    most: Math.floor((bounds.most + even) / 2),
  };
  return into <= 3 || middle.least > middle.most ? bounds : middle;
};
