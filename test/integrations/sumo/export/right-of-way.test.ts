/** Of two greens whose ways cross, exactly one yields; where that is impossible, one is red. */
import { expect, test } from 'vitest';
import { withRightOfWay } from '../../../../integrations/sumo/export/right-of-way.ts';
import type { Light } from '../../../../integrations/sumo/import/lights.ts';

/** Two signals that cross, straight ahead and to the left, and who must yield to the other. */
const light = (yielding: readonly number[]): Light => ({
  id: 'x',
  position: [0, 0],
  programs: [],
  signals: ['s', 'l'].map((direction, link) => ({
    link,
    kind: 'vehicle',
    movements: [
      { from: `${link}`, fromLane: 0, to: 'out', toLane: 0, direction, hasPriority: false },
    ],
  })),
  relation: (a, b) => {
    const isFoe = a !== b;
    return { isFoe, isMerge: false, mustYield: isFoe && yielding.includes(a), isSettled: true };
  },
});

test.each([
  ['who turns yields to who does not', [1], 'GG', 'Gg', []],
  ['a green that yields already stays', [1], 'Gg', 'Gg', []],
  ['where both could, who turns does', [0, 1], 'GG', 'Gg', []],
  ['two that wait for each other are parted', [0, 1], 'gg', 'gr', [1]],
  ['so are two of which neither must yield', [], 'GG', 'Gr', [1]],
  ['a red signal is nobody’s foe', [], 'Gr', 'Gr', []],
])('%s', (_, yielding, letters, state, parted) => {
  expect(withRightOfWay(light(yielding), [...letters])).toEqual({ state, parted });
});
