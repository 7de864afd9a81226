/**
 * Tests network faults. Conflicting signal groups must never be green or amber together, the lamps
 * of reachable nodes must keep cycling, and the cluster must recover fully after each fault.
 */
import { setTimeout as pass } from 'node:timers/promises';
import { expect } from 'vitest';
import { machineMs } from './lamp-record.ts';
import { scenarios } from './scenarios.ts';

/**
 * How long the leader is suspended: long enough for a new leader to be elected and for the old
 * leader's messages to become stale.
 */
const STOPPED_MS = 10_000;
/** How long the network stays degraded in each test round. */
const SLOW_MS = 5_000;

scenarios('network faults', ['shared', 'own'], ({ scenario, rounds }) => {
  scenario(
    'the nodes agree on a leader although their clocks differ by minutes',
    async (testbed) => {
      const { cluster } = testbed;
      const stamps = cluster.nodes.map((node) => cluster.nodeLines(node).at(-1)?.t ?? 0);
      expect(Math.max(...stamps) - Math.min(...stamps)).toBeGreaterThan(9 * 60_000);
      await testbed.expectStatus();
    },
  );

  scenario('a new leader is elected when the leader’s cable is unplugged', async (testbed) => {
    const { cluster } = testbed;
    const { leader } = testbed;
    const others = testbed.others(leader);
    testbed.expectLampsOf(others, [leader]);
    const sinceMs = machineMs();
    await cluster.network.unplug(leader);
    await testbed.expectRecovery('leader’s cable unplugged', others, sinceMs);
    await cluster.until(
      () => cluster.watch(leader).leader === undefined,
      () => `${leader} to step down`,
    );
    await testbed.heal('… and plugged in again');
  });

  scenario('the lamp driver rejects stale commands from a suspended leader', async (testbed) => {
    const { cluster } = testbed;
    const { leader } = testbed;
    const others = testbed.others(leader);
    const pipe = cluster.pipe(leader);
    pipe.hold();
    await cluster.until(
      () => pipe.held.some((line) => line.includes('"lamps.sequence"')),
      () => 'a lamp sequence to be buffered in the pipe',
    );
    testbed.expectLampsOf(others);
    const sinceMs = machineMs();
    cluster.signal(leader, 'SIGSTOP');
    const mark = cluster.driverLines(leader).length;
    await testbed.expectRecovery('leader suspended', others, sinceMs);
    await pass(STOPPED_MS - (machineMs() - sinceMs));
    pipe.release();
    // The lamp driver finishes the lamp sequence that it accepted earlier. The usual safety checks
    // apply to that sequence.
    const refusal = () =>
      cluster
        .driverLines(leader)
        .slice(mark)
        .find((line) => line.kind === 'refused');
    await cluster.until(
      () => refusal() !== undefined,
      () => 'the lamp driver to reject the stale command',
    );
    expect(refusal()).toMatchObject({ reason: expect.stringContaining('too late') });
    await testbed.heal('… and resumed');
  });

  scenario(
    'the majority elects a new leader when the leader is in the minority of a 2 | 3 partition',
    async (testbed) => {
      const { cluster } = testbed;
      const minority = [testbed.leader, ...testbed.others(testbed.leader).slice(0, 1)];
      const majority = testbed.others(...minority);
      testbed.expectLampsOf(minority, majority);
      const sinceMs = machineMs();
      await cluster.network.partition(minority, majority);
      await testbed.expectRecovery('partition 2 | 3, leader in the minority', majority, sinceMs);
      await testbed.heal('… and healed');
    },
  );

  scenario('a leader that cannot receive messages is replaced', async (testbed) => {
    const { cluster } = testbed;
    const minority = [testbed.leader];
    const majority = testbed.others(...minority);
    testbed.expectLampsOf(minority, majority);
    const sinceMs = machineMs();
    await cluster.network.block(majority, minority);
    // The other nodes still receive the old leader's messages, so it stays in their membership
    // view.
    await testbed.expectRecovery(
      'leader’s inbound traffic blocked',
      majority,
      sinceMs,
      cluster.nodes,
    );
    await testbed.heal('… and healed');
  });

  scenario('the cluster tolerates a slow network with 20 % frame loss', async (testbed) => {
    const { cluster } = testbed;
    const before = cluster.nodes.map((node) => ({ ...cluster.watch(node) }));
    await cluster.network.impair({ delayMs: 50, jitterMs: 20, loss: 0.2, duplicate: 0.02 });
    await pass(SLOW_MS * rounds);
    const totalIncrease = (of: 'elections' | 'departures') =>
      cluster.nodes.reduce(
        (sum, node, k) => sum + cluster.watch(node)[of] - (before[k]?.[of] ?? 0),
        0,
      );
    const note = `${totalIncrease('elections')} elections observed, ${totalIncrease('departures')} departures`;
    await testbed.heal('20 % loss, 50 ± 20 ms delay, healed');
    testbed.rows.push({ what: '20 % loss, 50 ± 20 ms delay, healed', note });
  });
});
