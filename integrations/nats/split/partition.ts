/**
 * Partitions a city into districts of similar size by recursive bisection. Each cut leaves slack in
 * the size limits for later cuts.
 */
import { bisect, type Place } from './bisection.ts';

/**
 * Target size as a fraction of the maximum. Full districts would leave no choice of cut and no
 * capacity for new signals.
 */
const FILL = 0.9;
/** Minimum district size, as a fraction of the mean size. */
const SMALLEST = 0.75;

/** Returns the vertex indices of each district. `most` is the maximum district size. */
export const partition = (places: readonly Place[], most: number): number[][] => {
  const all = places.map((_, k) => k);
  if (all.length <= most) return [all];
  const needed = Math.ceil(all.length / most);
  const count = Math.max(needed, Math.min(all.length, Math.round(all.length / (most * FILL))));
  const least = Math.max(1, Math.floor((SMALLEST * all.length) / count));
  const parts: number[][] = [];
  const part = (members: readonly number[], into: number) => {
    if (into === 1) {
      parts.push([...members]);
      return;
    }
    const range = rangeOf(members.length, { into, least, most });
    const [first, second] = bisect(places, members, range);
    part(first, Math.floor(into / 2));
    part(second, Math.ceil(into / 2));
  };
  part(all, count);
  return parts;
};

interface Sizes {
  readonly into: number;
  readonly least: number;
  readonly most: number;
}

/** Returns the size range for the first half that allows both halves to be partitioned further. */
const rangeOf = (count: number, { into, least, most }: Sizes) => {
  const [first, second] = [Math.floor(into / 2), Math.ceil(into / 2)];
  const bounds = {
    least: Math.max(first * least, count - second * most),
    most: Math.min(first * most, count - second * least),
  };
  // Narrow the range towards an even split, to leave slack for later cuts.
  const even = (count * first) / into;
  const middle = {
    least: Math.ceil((bounds.least + even) / 2),
    most: Math.floor((bounds.most + even) / 2),
  };
  return into <= 3 || middle.least > middle.most ? bounds : middle;
};
