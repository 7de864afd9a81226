/** Builds a vehicle signal group from a short list of its movements. */
import type { Group } from '../../../protocol/district/district.ts';

/** Each movement is `from to direction`. The direction may be missing. */
export const createGroup = (id: string, movements: readonly string[]): Group => ({
  id,
  kind: 'vehicle',
  minGreenS: 5,
  maxGreenS: 30,
  amberS: 3,
  redClearanceS: 1,
  movements: movements.map((text, link) => {
    const [from = '', to = '', direction] = text.split(' ');
    return { link, from, to, ...(direction && { direction }) };
  }),
});
