/** Tests the clean-up that keeps one test file's processes from disturbing the next file. */
import { expect, onTestFinished, test } from 'vitest';
import { cabinetSocket, isListening } from '../../cabinet/host/address.ts';
import { readDistrict } from '../../runtime/district/files/district-file.ts';
import { createMarker, killMarked } from '../leftover-processes.ts';
import { crossroads } from './crossroads.ts';
import { discoveryPort, processesWith, Sandbox } from './processes.ts';

test('the lamp driver of a killed node is ended, and that of another test is not', {
  tags: ['linux'],
}, async () => {
  const sandbox = new Sandbox();
  onTestFinished(() => sandbox.clear());
  const orphanDriver = async (index: number) => {
    const marker = createMarker();
    const file = sandbox.file(`${index}.json`, crossroads(1, discoveryPort(index), `d${index}`));
    const node = sandbox.launch(['node', file, 'n1'], { env: { [marker]: '1' } });
    await expect.poll(() => isListening(cabinetSocket(readDistrict(file), 'x1'))).toBe(true);
    node.signal('SIGKILL');
    await node.ended();
    return { marker, count: () => processesWith(file).length };
  };
  const [own, other] = await Promise.all([orphanDriver(0), orphanDriver(1)]);
  expect([own.count(), other.count()]).toEqual([1, 1]);
  await killMarked(own.marker);
  expect([own.count(), other.count()]).toEqual([0, 1]);
  await killMarked(other.marker);
});
