/**
 * Parts a city into districts of about the same size, by halves. Each cut leaves room for those
 * after it.
 */
import { bisect, type Place } from './bisection.ts';

/** Full districts leave no choice where to cut, and no room for new signals. */
const FILL = 0.9;
/** The smallest district, as a part of the mean. */
const SMALLEST = 0.75;

/** The places of each district. `most`: how many it may have. */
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

/** How many places the first half may have, so that both can be parted further. */
const rangeOf = (count: number, { into, least, most }: Sizes) => {
  const [first, second] = [Math.floor(into / 2), Math.ceil(into / 2)];
  const bounds = {
    least: Math.max(first * least, count - second * most),
    most: Math.min(first * most, count - second * least),
  };
  // Later cuts need room, too.
  const even = (count * first) / into;
  const middle = {
    least: Math.ceil((bounds.least + even) / 2),
    most: Math.floor((bounds.most + even) / 2),
  };
  return into <= 3 || middle.least > middle.most ? bounds : middle;
};
