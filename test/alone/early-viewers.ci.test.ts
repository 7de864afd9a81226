/**
 * Tests viewers that start before any node. Without a file, `watch` first looks for the bundled
 * district on its default port, so no other test may run that district meanwhile.
 */
import { afterEach, beforeEach, expect, test } from 'vitest';
import { discoveryPort, Sandbox } from '../e2e/processes.ts';

let sandbox: Sandbox;
beforeEach(() => {
  sandbox = new Sandbox();
});
afterEach(() => sandbox.clear());

test('watch and inspect may start before an ad hoc node, and inspect names a node that it omits', async () => {
  const env = { TMPDIR: sandbox.folder, GREENWAVE_AD_HOC_PORT: `${discoveryPort(9)}` };
  const watch = sandbox.launch(['watch', '--json', '--page-port', '0'], { env });
  const inspector = sandbox.launch(['inspect', '--port', '0', '--nodes', 'n9'], { env });
  await watch.until('the notice', () => watch.stderr.includes('Waiting for a node'));
  sandbox.launch(['node'], { env });
  expect(await watch.fact('election.elected')).toMatchObject({ leader: 'n1' });
  await inspector.until('the notice', () => inspector.stdout.includes('ad-hoc/n1 is not shown'));
});
