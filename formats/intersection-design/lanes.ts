/** Parses the lanes of an approach, such as `l/s/sr`, as a driver sees them from left to right. */
import type { DrivingSide } from '../../protocol/district/district.ts';
import { OperatorError } from '../../runtime/files/operator-error.ts';
import type { Direction } from './site.ts';

export const APPROACH_LANES_MAX = 6;
export const DIRECTIONS: readonly Direction[] = ['l', 's', 'r'];

/**
 * Returns the directions of each lane, from the kerb to the centre line. A number stands for that
 * many through lanes, of which the outer ones also turn.
 */
export const parseLanes = (place: string, text: string, side: DrivingSide): Direction[][] => {
  const letters = text.trim().toLowerCase();
  if (letters === 'none' || letters === '0') return [];
  const words = /^[1-9]$/.test(letters) ? spellLanes(Number(letters)) : letters.split(/[/|,+]/);
  if (
    words.length > APPROACH_LANES_MAX ||
    !words.every((word) => /^\s*[lsr]{1,3}\s*$/.test(word))
  ) {
    throw new OperatorError(
      `${place} must list up to ${APPROACH_LANES_MAX} lanes from left to right, each with the letters l (left), s (straight on) and r (right), such as l/s/sr, but is “${text}”`,
    );
  }
  const lanes = words.map((word) => DIRECTIONS.filter((direction) => word.includes(direction)));
  const ranks = lanes.flat().map((direction) => DIRECTIONS.indexOf(direction));
  if (ranks.some((rank, k) => rank < (ranks[k - 1] ?? 0))) {
    throw new OperatorError(
      `${place}: the paths from the lanes “${text}” cross each other; list the lanes from left to right, such as l/s/sr`,
    );
  }
  return side === 'right' ? lanes.reverse() : lanes;
};

const spellLanes = (count: number): string[] =>
  Array.from({ length: count }, (_, k) => `${k === 0 ? 'l' : ''}s${k === count - 1 ? 'r' : ''}`);

/** The inverse of `parseLanes`. */
export const formatLanes = (lanes: readonly (readonly Direction[])[], side: DrivingSide): string =>
  (side === 'right' ? lanes.toReversed() : lanes).map((lane) => lane.join('')).join('/') || 'none';

export const countLanes = (lanes: readonly (readonly Direction[])[], direction: Direction) =>
  lanes.filter((lane) => lane.includes(direction)).length;
