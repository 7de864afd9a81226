/**
 * Resolves the right of way between the greens of a SUMO state string. A vehicle with `G` never
 * yields, so one of two foe links must have `g`. That link must also be required to yield by the
 * junction's right-of-way matrix, because `g` has no effect otherwise.
 */
import type { Light } from '../import/lights.ts';
import type { FittedLight } from './fit-district.ts';

/**
 * SUMO turn directions, from lowest to highest priority: U-turn, left, right, straight. If either
 * of two links could yield, the link with the lower priority does.
 */
const YIELD_ORDER = 'tlLrRs';

export interface ResolvedState {
  readonly state: string;
  /**
   * Link indices that were set to red because it cannot be determined which of two conflicting
   * links must yield.
   */
  readonly parted: readonly number[];
}

/** Completes the state string of a light's signal heads with the turns that have no signal. */
export const resolveFittedState = ({ light, heads }: FittedLight, state: string): ResolvedState =>
  resolveRightOfWay(
    light,
    [...state].map((linkState, link) => (heads.has(link) && !heads.get(link) ? 'g' : linkState)),
  );

export const resolveRightOfWay = (light: Light, linkStates: readonly string[]): ResolvedState => {
  const resolved = [...linkStates];
  const forcedRed: number[] = [];
  const isGreen = (link: number) => /g/i.test(resolved[link] ?? 'r');
  const yieldRanks = new Map(
    light.signals.map(({ link, movements: [first] }) => [
      link,
      YIELD_ORDER.indexOf(first?.direction ?? 's'),
    ]),
  );
  const mustYield = (one: number, other: number) => light.relation(one, other).mustYield;
  const sortByYieldRank = (indices: readonly number[]) =>
    indices.toSorted((one, other) => (yieldRanks.get(one) ?? 0) - (yieldRanks.get(other) ?? 0));
  const links = light.signals.map(({ link }) => link).filter(isGreen);
  const foes = links.flatMap((a, k) =>
    links.slice(k + 1).flatMap((b) => (light.relation(a, b).isFoe ? [[a, b] as const] : [])),
  );
  for (const [a, b] of foes) {
    const candidates = sortByYieldRank([
      ...(mustYield(a, b) ? [a] : []),
      ...(mustYield(b, a) ? [b] : []),
    ]);
    const [first] = candidates;
    if (first !== undefined && candidates.every((link) => resolved[link] === 'G'))
      resolved[first] = 'g';
  }
  for (const [a, b] of foes) {
    const [first = a] = sortByYieldRank([a, b]);
    const yielding = [
      mustYield(a, b) && resolved[a] === 'g',
      mustYield(b, a) && resolved[b] === 'g',
    ];
    // The priority between the two links is undefined: neither link yields, or each yields to the
    // other, which SUMO rejects.
    if (isGreen(a) && isGreen(b) && yielding[0] === yielding[1]) {
      resolved[first] = 'r';
      forcedRed.push(first);
    }
  }
  return { state: resolved.join(''), parted: forcedRed };
};
