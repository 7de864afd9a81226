/** The run of real nodes in `npm test`. It needs no signals, so it also runs on Windows. */
import { expect, onTestFinished, test } from 'vitest';
import { crossroads } from './crossroads.ts';
import { discoveryPort, Sandbox } from './processes.ts';
import { waitUntilRunning } from './up-progress.ts';

test('`greenwave up` runs two nodes, which elect a leader and show greens', async () => {
  const sandbox = new Sandbox();
  onTestFinished(() => sandbox.clear());
  const file = sandbox.file('crossroads.json', crossroads(2, discoveryPort(0)));
  const up = sandbox.start('up', file, '--json', '--no-ui');
  await waitUntilRunning(up, 2);
  expect(up.nonJsonLines).toEqual([]);
  expect(up.findFact('lamps.lost')).toBeUndefined();
});
