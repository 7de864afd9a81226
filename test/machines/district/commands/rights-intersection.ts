/**
 * Building blocks for the randomised right-of-way simulations: an intersection with four nodes, its
 * conflict table, and clocks that change their rate.
 */

import type { Intersection } from '../../../../protocol/district/district.ts';
import type { Command } from '../../../../protocol/district/log/log-commands.ts';

export const NODES = ['n1', 'n2', 'n3', 'n4'] as const;
const group = (id: string) =>
  ({ id, kind: 'vehicle', minGreenS: 5, maxGreenS: 30, amberS: 3, redClearanceS: 2 }) as const;

/**
 * Signal group `c` yields to `a`, and `d` is compatible with `a` and `c`. All other pairs conflict.
 */
export const INTERSECTION: Intersection = {
  id: 'x',
  nodes: { a: 'n1', b: 'n2', c: 'n3', d: 'n4' },
  position: [0, 0],
  groups: ['a', 'b', 'c', 'd'].map(group),
  conflicts: [
    ['a', 'b'],
    ['a', 'c'],
    ['b', 'c'],
    ['b', 'd'],
  ],
  yields: [['c', 'a']],
  stages: [
    { id: 'A', green: ['a', 'd'] },
    { id: 'B', green: ['b'] },
    { id: 'C', green: ['c', 'd'] },
  ],
};

export const admit = (node: string): Command => ({
  kind: 'district.admit',
  node,
  store: node,
  intersection: INTERSECTION,
  links: [],
});
/** All simulations share these command objects, so that they are validated only once. */
export const admissions = NODES.map(admit);

interface Light {
  readonly group: string;
  readonly permissive: boolean;
}

/**
 * True if two signal groups may be green or amber together. Implemented independently of the code
 * under test, so that it can serve as an oracle.
 */
export const areCompatible = (a: Light, b: Light): boolean => {
  const pair = [a.group, b.group].sort().join('');
  const yielding = [a, b].find((lit) => lit.group === 'c');
  return pair === 'ac'
    ? yielding?.permissive === true
    : ['aa', 'bb', 'cc', 'dd', 'ad', 'cd'].includes(pair);
};

/** A clock that runs at one rate until `turnMs`, and at another rate afterwards. */
export class Clock {
  readonly #parts: readonly { atMs: number; ms: number; rate: number }[];

  constructor(
    atMs: number,
    ms: number,
    [before, after]: readonly [number, number],
    turnMs: number,
  ) {
    const turned = ms + (turnMs - atMs) * before;
    this.#parts = [
      { atMs, ms, rate: before },
      { atMs: turnMs, ms: turned, rate: after },
    ];
  }

  /** Returns the clock reading at the given real time. */
  at(trueMs: number): number {
    const [first, second] = this.#parts as [Part, Part];
    const { atMs, ms, rate } = trueMs < second.atMs ? first : second;
    return ms + (trueMs - atMs) * rate;
  }

  /** Returns the real time at which the clock reads `shownMs`. */
  when(shownMs: number): number {
    const [first, second] = this.#parts as [Part, Part];
    const { atMs, ms, rate } = shownMs < second.ms ? first : second;
    return atMs + (shownMs - ms) / rate;
  }
}
type Part = { readonly atMs: number; readonly ms: number; readonly rate: number };
