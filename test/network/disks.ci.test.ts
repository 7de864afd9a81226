/**
 * Tests lost, truncated and rolled-back disks, and a second instance of a node. Conflicting signal
 * groups must never be green or amber together, the lamps of running nodes must keep cycling, and a
 * restarted node must rejoin the cluster.
 */
import { cpSync, readdirSync, rmSync, statSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { expect } from 'vitest';
import { lan } from '../../protocol/cluster/timing.ts';
import { machineMs } from './lamp-record.ts';
import { scenarios } from './scenarios.ts';

scenarios('disk failures', ['shared', 'own'], ({ scenario }) => {
  scenario('a second instance with an empty disk replaces a suspended node', async (testbed) => {
    const { cluster } = testbed;
    const [node = ''] = testbed.others(testbed.leader);
    testbed.expectLampsOf(testbed.others(node));
    cluster.signal(node, 'SIGSTOP');
    // After a shorter pause, the first instance would still count as the established one.
    const hasLostContact = setTimeout(1.5 * lan().heartbeatTimeoutMs);
    const former = cluster.detachProcess(node);
    const refused = cluster.start(node);
    expect(await refused.ended()).toBe(2);
    expect(refused.stderr).toMatch(/another process is using it/);
    cluster.loseDisk(node);
    const sinceMs = machineMs();
    cluster.start(node);
    await testbed.expectRecovery(
      'second instance started with an empty disk',
      cluster.nodes,
      sinceMs,
    );
    await hasLostContact;
    former.signal('SIGCONT');
    expect(await former.ended()).toBe(3);
    await testbed.heal('… and first instance resumed');
  });

  scenario('a node rejoins after its disk is rolled back to an earlier state', async (testbed) => {
    const { cluster } = testbed;
    const [node = '', other = ''] = testbed.others(testbed.leader);
    const copy = join(cluster.folder, 'copy');
    cluster.signal(node, 'SIGSTOP');
    cpSync(cluster.dataOf(node), copy, { recursive: true });
    cluster.signal(node, 'SIGCONT');
    const { commit } = cluster.watch(node);
    // Restart another node with an empty store, to make the log grow.
    testbed.expectLampsOf(testbed.others(other));
    await cluster.end([other], 'SIGTERM');
    rmSync(cluster.dataOf(other), { recursive: true });
    await testbed.heal('node left and rejoined');
    expect(cluster.watch(node).commit).toBeGreaterThan(commit);
    testbed.expectLampsOf(testbed.others(node));
    await cluster.end([node]);
    rmSync(cluster.dataOf(node), { recursive: true });
    cpSync(copy, cluster.dataOf(node), { recursive: true });
    await testbed.heal('disk rolled back, node restarted');
  });

  scenario('a node rejoins after its disk has lost the most recent writes', async (testbed) => {
    const { cluster } = testbed;
    const [node = ''] = testbed.others(testbed.leader);
    testbed.expectLampsOf(testbed.others(node));
    await cluster.end([node]);
    const [log = ''] = readdirSync(cluster.dataOf(node)).filter((name) => name.endsWith('.log'));
    const file = join(cluster.dataOf(node), log);
    truncateSync(file, Math.floor(statSync(file).size * 0.6));
    await testbed.heal('most recent writes lost, node restarted');
  });
});
