/**
 * Kills leaders at random times. Conflicting signal groups must never be green or amber together,
 * and no green granted to a running node may be skipped or shortened. The killed node's green must
 * complete its minimum green, amber and red clearance.
 */
import { expect } from 'vitest';
import { machineMs } from './lamp-record.ts';
import { waitRandomly } from './random-timing.ts';
import { scenarios } from './scenarios.ts';

scenarios('leader failures', ['four', 'own'], ({ scenario, rounds }) => {
  scenario('a new leader is elected whenever the leader is killed', async (testbed) => {
    const { cluster } = testbed;
    for (let round = 0; round < rounds; round += 1) {
      await waitRandomly(testbed);
      const { leader } = testbed;
      const others = testbed.others(leader);
      testbed.expectLampsOf(others);
      testbed.noteRandomChoice(`kill the leader ${leader}`);
      const sinceMs = machineMs();
      await cluster.end([leader]);
      await testbed.expectRecovery('leader killed', others, sinceMs);
      await testbed.heal('… and restarted');
    }
    // An empty list of violations is meaningful only if `recorder.py` has actually checked node
    // failures and granted greens.
    const { deaths, agreed } = await cluster.record.check(0);
    expect(deaths.all).toBeGreaterThanOrEqual(rounds);
    if (cluster.kind.isShared) expect(agreed).toBeGreaterThanOrEqual(rounds);
  });
});
