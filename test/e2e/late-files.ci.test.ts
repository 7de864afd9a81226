/** Tests a cabinet whose pins, latch, I/O process or key records are late or unreadable at a start. */

import {
  cpSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import type { Intersection } from '../../protocol/district/district.ts';
import { readKeyring } from '../../runtime/keys/keyring.ts';
import { recordFolder } from '../../runtime/keys/registry-file.ts';
import { acceptTimes } from '../cabinet/accepted-times.ts';
import { quickCrossing } from '../cabinet/quick-district.ts';
import { TestRoot } from '../runtime/keys/test-root.ts';
import { discoveryPort, type Process, Sandbox } from './processes.ts';

const LINUX = { tags: 'linux' };
let sandbox: Sandbox;
let keyFile: string;
beforeEach(() => {
  sandbox = new Sandbox();
  vi.stubEnv('STATE_DIRECTORY', sandbox.path('service'));
  keyFile = new TestRoot('late').writeFile(sandbox.folder, 'n1', { role: 'board' });
  writeDistrict(quickCrossing());
});
afterEach(async () => {
  vi.unstubAllEnvs();
  await sandbox.clear();
});

const writeDistrict = (intersection: Intersection) => {
  const discovery = { port: discoveryPort(0) };
  sandbox.file('town.json', {
    name: 'late',
    discovery,
    intersections: [acceptTimes(intersection)],
  });
};
const start = (...args: string[]) => sandbox.start(...args, '--key-file', keyFile, '--json');
const startLamps = () => start('lamps', 'town.json', '--driver', 'files:pins', '--latch', 'latch');
const startNode = () => start('node', 'town.json', 'n1', '--lamps', 'own', '--data', 'store');
const listShown = ({ lines }: Process) =>
  lines.flatMap((line) => (line.kind === 'lamps' ? Object.values(line.lamps) : []));
const waitForLamp = (driver: Process, lamp: string) =>
  driver.until(lamp, () => listShown(driver).some((one) => one === lamp));
const waitForText = (process: Process, text: string) =>
  process.until(text, () => (process.stdout + process.stderr).includes(text));
const stop = async (process: Process) => {
  process.signal('SIGTERM');
  expect(await process.ended()).toBe(0);
};

/** A directory in place of a file is unreadable even for root. Returns the repair. */
const makeUnreadable = (path: string) => {
  rmSync(path, { force: true });
  mkdirSync(path, { recursive: true });
  return () => rmSync(path, { recursive: true });
};

test('a driver waits for a late pin, and can be stopped meanwhile', LINUX, async () => {
  const first = startLamps();
  await waitForLamp(first, 'flashingAmber');
  await stop(first);
  const bulb = sandbox.path('pins/crossing/east/red');
  renameSync(bulb, sandbox.path('unexported'));
  symlinkSync(sandbox.path('gpio5'), bulb);
  const [stopped, driver] = [startLamps(), startLamps()];
  for (const one of [stopped, driver]) await waitForText(one, 'east/red/value is missing');
  await stop(stopped);
  renameSync(sandbox.path('unexported'), sandbox.path('gpio5'));
  await waitForLamp(driver, 'flashingAmber');
});

test(
  'a driver flashes its earlier pins until the pin of a new signal group is ready',
  LINUX,
  async () => {
    const first = startLamps();
    await waitForLamp(first, 'flashingAmber');
    await stop(first);
    const renamed = JSON.stringify(quickCrossing()).replaceAll('"east"', '"west"');
    writeDistrict(JSON.parse(renamed));
    symlinkSync(sandbox.path('gpio'), sandbox.path('pins/crossing/west'));
    const driver = startLamps();
    await waitForText(driver, 'only the fault display');
    await waitForLamp(driver, 'flashingAmber');
    cpSync(sandbox.path('pins/crossing/east'), sandbox.path('unexported'), { recursive: true });
    renameSync(sandbox.path('unexported'), sandbox.path('gpio'));
    await waitForText(driver, '"west":"flashingRed"');
  },
);

test('greens follow the repair of the latch and of every key record', LINUX, async () => {
  const repairLatch = makeUnreadable(sandbox.path('latch/crossing.latch'));
  const repairDriverKeys = makeUnreadable(sandbox.path('latch.descriptions/crossing.keys'));
  const record = join(recordFolder(readKeyring('late', keyFile)), 'a.jws');
  const repairRecord = makeUnreadable(record);
  const [driver, stopped, node] = [startLamps(), startNode(), startNode()];
  await waitForText(driver, 'crossing.latch cannot be read');
  repairLatch();
  await waitForText(driver, `${dirname(record)} cannot be read`);
  for (const one of [stopped, node]) await waitForText(one, 'once it can read its key records');
  await stop(stopped);
  repairRecord();
  await node.fact('lamps.refused', ({ reason }) => reason.includes('crossing.keys cannot be read'));
  expect(new Set(listShown(driver))).toEqual(new Set(['flashingRed']));
  repairDriverKeys();
  await waitForLamp(driver, 'green');

  await stop(node);
  const repairPinned = makeUnreadable(sandbox.path('store/KEYS'));
  const restarted = startNode();
  await waitForText(restarted, 'KEYS cannot be read');
  expect(restarted.findFact('membership.settled')).toBeUndefined();
  repairPinned();
  await restarted.fact('membership.settled');
});

test.for([
  ['no latch', undefined, 'no latch is set'],
  ['a latch', 'a relay', 'still latched to flashing: a relay'],
] as const)('the late answer of the I/O process counts if there is %s', LINUX, async (row) => {
  const [, latch, message] = row;
  mkdirSync(sandbox.path('latch'));
  if (latch) writeFileSync(sandbox.path('latch/crossing.latch'), latch);
  const driver = startLamps();
  const children = `/proc/${driver.pid}/task/${driver.pid}/children`;
  const findIoProcess = () =>
    readFileSync(children, 'utf8')
      .split(' ')
      .map(Number)
      .find(
        (pid) => pid > 0 && readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes('io-program'),
      );
  const io = await vi.waitUntil(findIoProcess, { timeout: 30_000, interval: 1 });
  process.kill(io, 'SIGSTOP');
  const resume = () => void process.kill(io, 'SIGCONT');
  onTestFinished(({ task }) => (task.result?.state === 'fail' ? resume() : undefined));
  const readRed = () => readFileSync(sandbox.path('pins/crossing/north/red/value'), 'utf8').trim();
  for (const level of ['1', '0']) await expect.poll(readRed, { timeout: 30_000 }).toBe(level);
  resume();
  await waitForText(driver, 'has not answered');
  await waitForText(driver, message);
  if (!latch) await waitForLamp(driver, 'flashingAmber');
  await stop(driver);
  expect(listShown(driver).includes('flashingAmber')).toBe(!latch);
});
