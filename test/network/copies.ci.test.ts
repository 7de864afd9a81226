/**
 * Simulates a process supervisor that considers a suspended node dead and starts a second instance
 * of it. No matter when the first instance resumes, one of the two must exit and the other must
 * control the lamps.
 */
import { setTimeout as pass } from 'node:timers/promises';
import { expect } from 'vitest';
import type { JournalLine } from '../../protocol/district/journal/journal.ts';
import type { HostCluster } from './host-cluster.ts';
import { randomStopMs, waitIntoGreenOf } from './random-timing.ts';
import { scenarios } from './scenarios.ts';

const isAccepted = (line: JournalLine): boolean =>
  line.kind === 'fact' && line.event.type === 'lamps.accepted';

/**
 * Waits until the lamp driver accepts a command from the surviving instance of the node, because
 * the current green may have been commanded by the instance that exited. Returns immediately if the
 * intersection is not shared, because the driver then sends no acknowledgements and a node
 * schedules at most a few greens in advance.
 */
const waitForLampControl = async (cluster: HostCluster, node: string): Promise<void> => {
  if (!cluster.kind.isShared) return;
  const mark = cluster.nodeLines(node).length;
  await cluster.until(
    () => cluster.nodeLines(node).slice(mark).some(isAccepted),
    () => `the lamp driver to accept a command from the surviving instance of ${node}`,
  );
};

scenarios('duplicate nodes', ['shared', 'own'], ({ scenario, rounds }) => {
  scenario(
    'when a suspended node resumes while a second instance of it is running, one of the two instances exits',
    async (testbed) => {
      const { cluster } = testbed;
      for (let round = 0; round < rounds; round += 1) {
        const [node, stoppedMs] = [testbed.randomNode, randomStopMs(testbed)];
        await waitIntoGreenOf(testbed, node);
        testbed.expectLampsOf(testbed.others(node));
        testbed.noteRandomChoice(
          `suspend ${node}, start a second instance, and resume the first after ${stoppedMs} ms`,
        );
        cluster.signal(node, 'SIGSTOP');
        const { former, copy, adoptSurvivor } = cluster.startCopy(node);
        await pass(stoppedMs);
        former.signal('SIGCONT');
        await cluster.until(
          () => former.code !== undefined || copy.code !== undefined,
          () => `one of the two instances of ${node} to exit`,
        );
        expect([former.code, copy.code]).toContain(3);
        adoptSurvivor();
        await waitForLampControl(cluster, node);
        await testbed.heal('node suspended, duplicated and resumed');
      }
    },
  );
});
