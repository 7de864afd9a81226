/**
 * Tests process, clock and power failures. Conflicting signal groups must never be green or amber
 * together, and the lamps of running nodes must keep cycling. A restarted node must rejoin, even if
 * all nodes have lost their state and formed separate clusters.
 */
import { expect } from 'vitest';
import { machineMs } from './lamp-record.ts';
import { waitForRecovery } from './recovery.ts';
import { scenarios } from './scenarios.ts';

scenarios('host failures', ['shared', 'own'], ({ scenario }) => {
  scenario('a node rejoins after its clock is set back by ten minutes', async (testbed) => {
    const { cluster } = testbed;
    const [node = ''] = testbed.others(testbed.leader);
    testbed.expectLampsOf(testbed.others(node));
    await cluster.end([node]);
    cluster.setWallClock(node, -600_000);
    await testbed.heal('clock set back, node restarted');
  });

  scenario('the cluster survives a rolling restart', async (testbed) => {
    const { cluster } = testbed;
    const beganMs = machineMs();
    for (const [k, node] of cluster.nodes.entries()) {
      // The lamps of restarted nodes are not required to cycle until all restarts are complete.
      cluster.record.expectLampsOf(cluster.nodes.slice(k + 1));
      await cluster.end([node], 'SIGTERM');
      const sinceMs = machineMs();
      cluster.start(node);
      await testbed.expectRecovery('one step of a rolling restart', cluster.nodes, sinceMs);
    }
    const note = `all five nodes restarted in ${Math.round(machineMs() - beganMs)} ms`;
    testbed.rows.push({ what: 'one step of a rolling restart', note });
    await testbed.waitForGreens();
    await testbed.expectStatus();
  });

  scenario('the cluster recovers from a power failure on all hosts', async (testbed) => {
    const { cluster } = testbed;
    testbed.expectLampsOf();
    await cluster.cutPower();
    await testbed.heal('full restart');
  });

  scenario('two clusters that were bootstrapped separately merge into one', async (testbed) => {
    const { cluster } = testbed;
    testbed.expectLampsOf();
    const [few, many] = [cluster.nodes.slice(0, 2), cluster.nodes.slice(2)];
    await cluster.end(cluster.nodes);
    cluster.loseEverything();
    await cluster.network.partition(few, many);
    for (const node of cluster.nodes) cluster.start(node);
    for (const side of [few, many]) await waitForRecovery(cluster, side, machineMs());
    const groups = new Set(cluster.nodes.map((node) => cluster.watch(node).group));
    expect(groups.size).toBe(2);
    await testbed.heal('two clusters merged');
    expect(new Set(cluster.nodes.map((node) => cluster.watch(node).group)).size).toBe(1);
  });
});
