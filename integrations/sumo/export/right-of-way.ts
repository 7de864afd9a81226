/**
 * Gives each green of a SUMO state its right of way. `G` drives on without a look, so of two signals
 * whose ways cross, one has to yield with `g`, and the network must know of that duty: SUMO obeys a
 * `g` only where the junction's matrix says so.
 */
import type { Light } from '../import/lights.ts';

/** Who has to yield first where both could: U-turns, left turns, right turns, then the rest. */
const YIELDING = 'tlLrRs';

export interface Judged {
  readonly state: string;
  /** Signals that have red in the state, because right of way cannot be settled for them. */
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
    // Nobody would yield, or each would wait for the other, which SUMO refuses.
    if (isLit(a) && isLit(b) && yielding[0] === yielding[1]) {
      shown[first] = 'r';
      parted.push(first);
    }
  }
  return { state: shown.join(''), parted };
};
