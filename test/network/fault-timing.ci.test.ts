/**
 * Kills or suspends nodes at random times. Regardless of the node's state and the length of the
 * suspension, its greens must end safely and stay within their rights of way, and the lamps of all
 * other nodes must keep cycling.
 */
import { setTimeout as pass } from 'node:timers/promises';
import { machineMs } from './lamp-record.ts';
import { randomStopMs, waitIntoGreenOf, waitRandomly } from './random-timing.ts';
import { scenarios } from './scenarios.ts';

scenarios('node failures at random times', ['shared', 'own'], ({ scenario, rounds }) => {
  scenario(
    'the lamps of a suspended node are never lit after its right-of-way lease ends, however long the suspension lasts',
    async (testbed) => {
      for (let round = 0; round < rounds; round += 1) {
        await waitRandomly(testbed);
        const [node, stoppedMs] = [testbed.randomNode, randomStopMs(testbed)];
        testbed.expectLampsOf(testbed.others(node));
        testbed.noteRandomChoice(`suspend ${node} for ${stoppedMs} ms`);
        testbed.cluster.signal(node, 'SIGSTOP');
        await pass(stoppedMs);
        await testbed.heal('node suspended and resumed');
      }
    },
  );

  scenario('a green ends safely when its node is killed', async (testbed) => {
    for (let round = 0; round < rounds; round += 1) {
      const node = testbed.randomNode;
      const others = testbed.others(node);
      await waitIntoGreenOf(testbed, node);
      testbed.expectLampsOf(others);
      testbed.noteRandomChoice(`kill ${node}`);
      const sinceMs = machineMs();
      await testbed.cluster.end([node]);
      await testbed.expectRecovery('node killed during green', others, sinceMs);
      await testbed.heal('… and restarted');
    }
  });
});
