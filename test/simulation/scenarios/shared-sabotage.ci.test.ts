/**
 * Deliberate faults in rights of way that the simulation must detect. The machines are modified as
 * in `sabotage.ci.test.ts`, and each fault runs in a scenario that exposes it. The unchanged
 * machines violate no invariant in the same scenarios.
 *
 * One fault is left to the model checker: a restarted node that relies on its stored state. That
 * fault matters only if one particular message is lost and another is delivered, which an
 * exhaustive search finds sooner than random seeds do.
 */
import { expect, test } from 'vitest';
import type * as Cities from '../../../simulation/district/simulation.ts';
import {
  type Copy,
  copyOf,
  original,
  type Sabotage,
  sampledFaults,
} from '../model-checker/sabotaged-copy.ts';
import {
  callsAndLeaderChanges,
  lateGreen,
  separateClusters,
  skewClocks,
} from './shared-scenarios.ts';

type Run = (cityModule: typeof Cities) => Promise<Cities.Simulation>;

const runScenario = async ({ load }: Copy, run: Run): Promise<Cities.Simulation> =>
  run((await load('simulation/district/simulation.ts')) as typeof Cities);

const apart: Run = async (cityModule) => {
  const { city } = await separateClusters(cityModule);
  await city.run(city.now() + 60_000);
  return city;
};
/**
 * A node's clock estimate is wrong by half of the one-way network delay. With a delay of 330 ms,
 * the error is just within the allowed bound. With 700 ms, it exceeds the bound.
 */
const smallSkew: Run = (cityModule) => skewClocks(cityModule, 330);
const largeSkew: Run = (cityModule) => skewClocks(cityModule, 700);

test.each([
  ['preemption calls and leader changes', callsAndLeaderChanges],
  ['greens that are lit late', lateGreen],
  ['clock errors within the bound', smallSkew],
  ['clock errors beyond the bound', largeSkew],
] as const)('the unchanged machines violate no invariant with %s', async (_, run) => {
  const { violations, invariants } = await runScenario(original, run);
  expect(violations).toEqual([]);
  expect(invariants.streets.counts.greens).toBeGreaterThan(0);
});

test.each(
  sampledFaults<[string, Run, Sabotage, string[]]>(3, [
    [
      'the simulation finds a violation if a node ignores the limit on its clock error',
      largeSkew,
      {
        file: 'machines/signals/shared-intersection/granted-greens.ts',
        replace: 'boundMs(atMs) + lampBoundMs + RESEND_TOLERANCE_MS <= allowedMs;',
        by: 'boundMs(atMs) + lampBoundMs + RESEND_TOLERANCE_MS <= allowedMs * 9;',
      },
      ['greens have a right', 'never two greens'],
    ],
    [
      'the simulation finds a violation if right-of-way leases are separated by the maximum clock error instead of twice that error',
      smallSkew,
      {
        file: 'machines/district/commands/right-of-way.ts',
        replace: 'const boundsMs = newest.clockBoundMs + timescale.clockBoundMs;',
        by: 'const boundsMs = newest.clockBoundMs;',
      },
      ['never two greens'],
    ],
    [
      'the simulation finds a violation if a right-of-way lease omits the amber and the red clearance',
      callsAndLeaderChanges,
      {
        file: 'machines/signals/shared-intersection/grant.ts',
        replace: '  (amberS + redClearanceS) * 1000 + LATE_MS;',
        by: '  (amberS + redClearanceS) * 0 + LATE_MS;',
      },
      ['never two greens'],
    ],
    [
      'the simulation finds a violation if a right-of-way lease is shortened although its node has not released it',
      callsAndLeaderChanges,
      {
        file: 'machines/district/commands/right-of-way.ts',
        replace: 'if (timescale === newest) return interval.untilMs + boundsMs;',
        by: 'if (timescale === newest) return interval.untilMs - 6_000 + boundsMs;',
      },
      // With this bug, the right of way expires early and is removed from the replicated state, so
      // the node also ends its green early.
      ['never two greens', 'greens are kept'],
    ],
    [
      'the simulation finds a violation if a node that releases a lease reports the planned end of its green instead of the actual end',
      lateGreen,
      {
        file: 'machines/signals/shared-intersection/granted-greens.ts',
        replace: 'untilMs: Math.max(release.untilMs, clearMs + clock.offsetMs)',
        by: 'untilMs: release.untilMs + 0 * clearMs',
      },
      ['never two greens'],
    ],
    [
      'the simulation finds a violation if a green is lit without a committed right-of-way lease',
      callsAndLeaderChanges,
      {
        file: 'machines/cluster/consensus/replica-leader.ts',
        replace: 'return matchIndices[Math.floor(voters.length / 2)] ?? 0;',
        by: 'return matchIndices[0 * voters.length] ?? 0;',
      },
      ['committed is final', 'logs match', 'states agree', 'leaders are complete'],
    ],
    [
      'the simulation finds a violation if a node does not wait after joining another cluster',
      apart,
      {
        file: 'machines/district/commands/right-of-way.ts',
        replace: '): number => maxElapsedMs(timing.rightHorizonMs + timing.clockBoundMsMax, ',
        by: '): number => 1 + 0 * maxElapsedMs(timing.rightHorizonMs + timing.clockBoundMsMax, ',
      },
      ['never two greens'],
    ],
  ]),
)('%s', async (_, run, sabotage, expected) => {
  const { violations } = await runScenario(copyOf(sabotage), run);
  expect(expected).toContain(violations[0]?.invariant);
});
