/**
 * If two conflicting links are green, exactly one yields. If that is impossible, one of them is
 * red.
 */
import { expect, test } from 'vitest';
import type { Light } from '../../../../formats/sumo/import/lights.ts';
import { resolveRightOfWay } from '../../../../formats/sumo/match/right-of-way.ts';

/**
 * Builds a traffic light with a through link and a conflicting left turn. `yielding` lists the
 * links that must yield.
 */
const light = (yielding: readonly number[]): Light => ({
  id: 'x',
  position: [0, 0],
  farSide: 'l',
  programs: [],
  signals: ['s', 'l'].map((direction, link) => ({
    link,
    kind: 'vehicle',
    junctions: ['here'],
    movements: [
      { from: `${link}`, fromLane: 0, to: 'out', toLane: 0, direction, hasPriority: false },
    ],
  })),
  relation: (a, b) => {
    const isFoe = a !== b;
    return {
      isFoe,
      isMerge: false,
      mustYield: isFoe && yielding.includes(a),
      isSettled: true,
      isRegulated: true,
      isOncoming: false,
    };
  },
});

test.each([
  ['the turn yields to the through movement', [1], 'GG', 'Gg', []],
  ['a green that is already permissive is unchanged', [1], 'Gg', 'Gg', []],
  ['if either link could yield, the turn yields', [0, 1], 'GG', 'Gg', []],
  ['if two permissive links yield to each other, one turns red', [0, 1], 'gg', 'gr', [1]],
  ['if neither link must yield, one turns red', [], 'GG', 'Gr', [1]],
  ['a red link conflicts with no other link', [], 'Gr', 'Gr', []],
])('%s', (_, yielding, letters, state, parted) => {
  expect(resolveRightOfWay(light(yielding), [...letters])).toEqual({ state, parted });
});
