/**
 * Resolves the right of way between the greens of a SUMO state string. A vehicle with `G` never
 * yields, so one of two foe links must have `g`. That link must also be required to yield by the
 * junction's right-of-way matrix, because `g` has no effect otherwise.
 */
import type { Light } from '../import/lights.ts';

/**
 * SUMO directions in the order in which they yield if both links could: U-turn, left, right,
 * straight.
 */
const YIELDING = 'tlLrRs';

export interface Judged {
  readonly state: string;
  /** Link indices that were set to red because their right of way cannot be resolved. */
  readonly parted: readonly number[];
}

export const withRightOfWay = (light: Light, letters: readonly string[]): Judged => {
  const shown = [...letters];
  const parted: number[] = [];
  const isLit = (link: number) => /g/i.test(shown[link] ?? 'r');
  const eagerness = new Map(
    light.signals.map(({ link, movements: [first] }) => [
      link,
      YIELDING.indexOf(first?.direction ?? 's'),
    ]),
  );
  const mustYield = (one: number, other: number) => light.relation(one, other).mustYield;
  const inOrder = (some: readonly number[]) =>
    some.toSorted((one, other) => (eagerness.get(one) ?? 0) - (eagerness.get(other) ?? 0));
  const links = light.signals.map(({ link }) => link).filter(isLit);
  const foes = links.flatMap((a, k) =>
    links.slice(k + 1).flatMap((b) => (light.relation(a, b).isFoe ? [[a, b] as const] : [])),
  );
  for (const [a, b] of foes) {
    const able = inOrder([...(mustYield(a, b) ? [a] : []), ...(mustYield(b, a) ? [b] : [])]);
    const [first] = able;
    if (first !== undefined && able.every((link) => shown[link] === 'G')) shown[first] = 'g';
  }
  for (const [a, b] of foes) {
    const [first = a] = inOrder([a, b]);
    const yielding = [mustYield(a, b) && shown[a] === 'g', mustYield(b, a) && shown[b] === 'g'];
    // Either neither link yields, or each yields to the other, which SUMO rejects.
    if (isLit(a) && isLit(b) && yielding[0] === yielding[1]) {
      shown[first] = 'r';
      parted.push(first);
    }
  }
  return { state: shown.join(''), parted };
};
