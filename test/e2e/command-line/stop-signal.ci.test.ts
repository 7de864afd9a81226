/**
 * Once a command has printed its first output, SIGINT makes it shut down cleanly with exit code 0.
 */
import { afterAll, expect, test } from 'vitest';
import { crossroads } from '../crossroads.ts';
import { discoveryPort, Sandbox } from '../processes.ts';

const sandbox = new Sandbox();
afterAll(() => sandbox.clear());
sandbox.file('town.json', crossroads(2, discoveryPort(4), 'stopped'));

test.each([
  'watch town.json --page-port 0',
  'inspect --port 0',
  'lamps town.json x1 --driver memory',
  'node town.json n1',
])('greenwave %s exits cleanly on SIGINT after its first line of output', async (line) => {
  const process = sandbox.start(...line.split(' '));
  await process.until('the first line of output', () => process.stdout !== '');
  process.signal('SIGINT');
  expect(await process.ended()).toBe(0);
});
