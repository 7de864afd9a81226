/** Cuts the power at many moments of a change, on every set of hosts that matters. */
import { expect, test } from 'vitest';
import { sized } from '../../../size.ts';
import { changeWithPowerCut, SHARED, SINGLE } from './power-cuts.ts';

const MOMENTS_MS = [-1_500, -800, -200, 0, 1, 2, 3, 5, 8, 150, 305, 310, 600, 850, 1_200].concat(
  Array.from({ length: 14 }, (_, k) => 2_000 + k * 1_700),
);

test.each([
  ['one node', SINGLE, ['n1']],
  ['one node', SINGLE, ['n1', 'n2', 'n3']],
  ['a shared intersection', SHARED, ['n2']],
  ['a shared intersection', SHARED, ['n1', 'n2', 'n3']],
])('a power cut leaves old or new (%s, case %#)', async (_, change, hosts) => {
  const outcomes: string[] = [];
  for (const [k, atMs] of MOMENTS_MS.entries()) {
    if (k % sized(7, 1) !== 0) continue;
    const cut = { change, hosts, atMs, forMs: k % 2 === 0 ? 100 : 5_000, seed: k };
    const outcome = await changeWithPowerCut(cut).catch((error: Error) => {
      throw new Error(`cut at ${atMs} ms: ${error.message}`, { cause: error });
    });
    outcomes.push(outcome);
  }
  expect(outcomes.at(-1)).toBe('new');
});
