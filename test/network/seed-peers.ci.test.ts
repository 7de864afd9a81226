/**
 * Runs a district on a network that drops all multicast. The nodes and `greenwave status` know two
 * seed peers, of which one does not exist.
 */
import { afterAll, beforeAll, describe, test } from 'vitest';
import { ownIntersections } from './districts.ts';
import { machineMs } from './lamp-record.ts';
import { isSkipped, missingForHosts } from './prerequisites.ts';
import { SEED } from './rounds.ts';
import { Testbed } from './testbed.ts';

const LIMIT_MS = 240_000;
const SEED_NODE = 'n1';

describe.skipIf(isSkipped('seed peers', missingForHosts))('without multicast', () => {
  let testbed: Testbed;
  beforeAll(async () => {
    const name = 'five nodes without multicast';
    testbed = await Testbed.open({ ...ownIntersections, name, seedNode: SEED_NODE }, SEED);
  }, LIMIT_MS);
  afterAll(() => testbed?.close(), LIMIT_MS);

  const scenario = (name: string, run: () => Promise<void>) =>
    test(name, () => testbed.run(run), LIMIT_MS);

  scenario('a silent follower leaves every view, alone and together with the leader', async () => {
    const { cluster, leader } = testbed;
    const [follower = ''] = testbed.others(leader);
    testbed.expectLampsOf(testbed.others(leader, follower));
    cluster.signal(follower, 'SIGSTOP');
    await testbed.expectRecovery('follower suspended', testbed.others(follower), machineMs());
    cluster.signal(follower, 'SIGCONT');
    await testbed.expectRecovery('… and resumed', cluster.nodes, machineMs());
    for (const node of [leader, follower]) cluster.signal(node, 'SIGSTOP');
    await testbed.expectRecovery('both suspended', testbed.others(leader, follower), machineMs());
    await testbed.heal('… and resumed');
  });

  scenario('a partition heals and a node rejoins while the only seed is dead', async () => {
    const { cluster } = testbed;
    const running = testbed.others(SEED_NODE);
    const [isolated = '', ...majority] = running;
    testbed.expectLampsOf(majority);
    await cluster.end([SEED_NODE]);
    await testbed.expectRecovery('seed killed', running, machineMs());
    await cluster.network.partition([isolated], majority);
    await testbed.expectRecovery('partition 1 | 3', majority, machineMs());
    const healedMs = machineMs();
    await cluster.network.heal();
    await testbed.expectRecovery('… and healed', running, healedMs);
    await cluster.end([isolated]);
    cluster.start(isolated);
    await testbed.expectRecovery('node restarted without a seed', running, machineMs());
    await testbed.heal('seed restarted');
  });
});
