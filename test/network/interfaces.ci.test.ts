/**
 * Tests nodes on different interfaces of one host. The kernel delivers multicast datagrams from all
 * interfaces to every node, so the transport must filter them.
 */
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { crossroads } from '../e2e/crossroads.ts';
import { Process } from '../e2e/processes.ts';
import { Network } from './network.ts';
import { isSkipped, missingForHosts } from './prerequisites.ts';

const shouldSkip = isSkipped('nodes on two interfaces of one host', missingForHosts);

test.skipIf(shouldSkip)(
  'a trial cluster on loopback is isolated from a node on the host’s network interface',
  async () => {
    const folder = mkdtempSync(join(tmpdir(), 'greenwave-interfaces-'));
    const network = await Network.open(['host'], folder, 1);
    onTestFinished(() => network.close());
    const file = join(folder, 'crossroads.json');
    writeFileSync(file, JSON.stringify({ ...crossroads(2, 5007), expect: 1 }));
    const start = (node: string, address: string) => {
      // Give each node its own lamp driver and store, as if another user had started it.
      const home = join(folder, `${node}-${address}`);
      mkdirSync(home);
      const args = ['node', file, node, '--interface', address, '--insecure', '--json'];
      const via = network.enter('host', { monotonicAheadS: 0 });
      const env = { TMPDIR: home, XDG_STATE_HOME: home };
      return new Process([...args, '--lamps', 'own'], folder, { via, env });
    };
    const real = start('n1', network.addressOf('host'));
    await real.fact('genesis.formed');
    const trial = start('n1', '127.0.0.1');
    const other = start('n2', '127.0.0.1');
    await trial.fact('membership.joined', ({ peer }) => peer === 'n2');
    await other.fact('enrolment.enrolled');
    expect([real.code, trial.code]).toEqual([undefined, undefined]);
    expect(real.findFact('membership.sighted')).toBeUndefined();
  },
);
