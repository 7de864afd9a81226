/**
 * Deliberate faults in rights of way that a simulated city must detect. The machines are changed as
 * in `sabotage.test.ts`, and each fault gets the city in which it matters. In the same cities the
 * unchanged machines violate nothing.
 *
 * One fault is left to the model checker: a node that trusts its own disk after a start. It only
 * matters when one message is lost and another is not, which an exhaustive search finds sooner than
 * seeds do.
 *
 * @module-tag long
 */
import { afterAll, expect, test } from 'vitest';
import type * as Cities from '../../../simulation/district/city.ts';
import { type Copy, copyOf, original, type Sabotage } from '../model-checker/sabotaged-copy.ts';
import { callsAndLeaderChanges, lateGreen, separateGroups, skewClocks } from './shared-cities.ts';

const copies: Copy[] = [];
afterAll(() => {
  for (const copy of copies) copy.remove();
});
const sabotaged = (sabotage: Sabotage): Copy => {
  const copy = copyOf(sabotage);
  copies.push(copy);
  return copy;
};

type Run = (cityModule: typeof Cities) => Promise<Cities.City>;

const ran = async ({ load }: Pick<Copy, 'load'>, run: Run): Promise<Cities.City> =>
  run((await load('simulation/district/city.ts')) as typeof Cities);

const apart: Run = async (cityModule) => {
  const { city } = await separateGroups(cityModule);
  await city.run(city.now() + 60_000);
  return city;
};
/** Half of it is the error of a clock: most of the bound, and more than the whole bound. */
const slightly: Run = (cityModule) => skewClocks(cityModule, 330);
const widely: Run = (cityModule) => skewClocks(cityModule, 700);

test.each([
  ['calls and changes of leaders', callsAndLeaderChanges],
  ['greens that are lit late', lateGreen],
  ['clocks that are off by as much as they may', slightly],
  ['clocks that are off by more', widely],
] as const)(
  'the unchanged machines violate nothing with %s',
  async (_, run) => {
    const { violations, invariants } = await ran(original, run);
    expect(violations).toEqual([]);
    expect(invariants.streets.counts.greens).toBeGreaterThan(0);
  },
  60_000,
);

test.each<[string, Run, Sabotage, string[]]>([
  [
    'ignore the clock bound',
    widely,
    {
      file: 'machines/shared-intersection/granted-greens.ts',
      replace: 'boundMs(atMs) + lampBoundMs + MOVED_MS <= allowedMs;',
      by: 'boundMs(atMs) + lampBoundMs + MOVED_MS <= allowedMs * 9;',
    },
    ['greens have a right', 'never two greens'],
  ],
  [
    'one bound instead of two',
    slightly,
    {
      file: 'machines/replicated-state/right-of-way.ts',
      replace: 'const boundsMs = newest.clockBoundMs + own.clockBoundMs;',
      by: 'const boundsMs = newest.clockBoundMs;',
    },
    ['never two greens'],
  ],
  [
    'no clearance between rights of way',
    callsAndLeaderChanges,
    {
      file: 'machines/shared-intersection/grant.ts',
      replace: '  (amberS + redClearanceS) * 1000 + LATE_MS;',
      by: '  (amberS + redClearanceS) * 0 + LATE_MS;',
    },
    ['never two greens'],
  ],
  [
    'cut short without a release',
    callsAndLeaderChanges,
    {
      file: 'machines/replicated-state/right-of-way.ts',
      replace: 'if (own === newest) return interval.untilMs + boundsMs;',
      by: 'if (own === newest) return interval.untilMs - 6_000 + boundsMs;',
    },
    // The log forgets a right that has ended, and its holder forgets it too.
    ['never two greens', 'greens are kept'],
  ],
  [
    'released when the lamps were meant to let go',
    lateGreen,
    {
      file: 'machines/shared-intersection/granted-greens.ts',
      replace: 'untilMs: Math.max(gave.untilMs, clearMs + clock.offsetMs)',
      by: 'untilMs: gave.untilMs + 0 * clearMs',
    },
    ['never two greens'],
  ],
  [
    'green without a committed right of way',
    callsAndLeaderChanges,
    {
      file: 'machines/consensus/primary.ts',
      replace: 'const index = reached[Math.floor(voters.length / 2)] ?? 0;',
      by: 'const index = reached[0 * voters.length] ?? 0;',
    },
    ['committed is final', 'logs match', 'states agree', 'leaders are complete'],
  ],
  [
    'counted in another group at once',
    apart,
    {
      file: 'machines/replicated-state/right-of-way.ts',
      replace: '): number => longestMs(timing.rightHorizonMs + timing.clockBoundMsMax, ',
      by: '): number => 1 + 0 * longestMs(timing.rightHorizonMs + timing.clockBoundMsMax, ',
    },
    ['never two greens'],
  ],
])(
  '"%s" is detected',
  async (_, run, sabotage, expected) => {
    const { violations } = await ran(sabotaged(sabotage), run);
    expect(expected).toContain(violations[0]?.invariant);
  },
  120_000,
);
