/**
 * Tests `greenwave up --supervisor`, which runs a whole district together with its RSMP gateway.
 */
import { afterAll, expect, test } from 'vitest';
import { crossroads } from '../crossroads.ts';
import { discoveryPort, Sandbox } from '../processes.ts';

const sandbox = new Sandbox();
afterAll(() => sandbox.clear());

test('greenwave up --supervisor connects its sites to an RSMP supervisor', async () => {
  const port = `${discoveryPort(19)}`;
  const room = sandbox.start('rsmp-supervisor', '--port', port, '--do', 'status S0001');
  await room.until('listening', () => room.stdout.includes('listening on'));
  const file = sandbox.file('district.json', crossroads(2, discoveryPort(20), 'shown'));
  const up = sandbox.start('up', file, '--json', '--supervisor', `127.0.0.1:${port}`);
  await room.until('lamps', () => /shown\+x2=001TC000: S0001 signalgroupstatus/.test(room.stdout));
  up.signal('SIGINT');
  expect(await up.ended(45_000)).toBe(0);
  expect(room.stdout).toContain('shown+x2=001TC000 disconnected');
});
