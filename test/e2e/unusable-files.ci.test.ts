/** Tests a cabinet whose key file or district file has become unusable. */

import { chmodSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { acceptTimes } from '../cabinet/accepted-times.ts';
import { quickCrossing } from '../cabinet/quick-district.ts';
import { discoveryPort, type Process, Sandbox } from './processes.ts';

let sandbox: Sandbox;
beforeEach(async () => {
  sandbox = new Sandbox();
  writeDistrict();
  await sandbox.start('key', 'town.key').ended();
});
afterEach(() => sandbox.clear());

const writeDistrict = (intersection = quickCrossing()) =>
  sandbox.file('town.json', {
    name: 'unusable-files',
    expect: 1,
    discovery: { port: discoveryPort(0) },
    intersections: [acceptTimes(intersection)],
  });

const startLamps = (...more: string[]) =>
  sandbox.start('lamps', 'town.json', '--driver', 'files:pins', '--json', ...more);
const startNode = (file: string, key: string) =>
  sandbox.start('node', file, 'n1', '--lamps', 'own', '--key-file', key, '--json');
const listShown = ({ lines }: Process) =>
  lines.flatMap((line) => (line.kind === 'lamps' ? Object.values(line.lamps) : []));
const waitForLamp = (driver: Process, lamp: string) =>
  driver.until(lamp, () => listShown(driver).some((one) => one === lamp));
const waitForAlarm = (node: Process, alarm: string, standing: string) =>
  node.until(`${alarm} to be ${standing}`, () =>
    node.lines.find(
      (line) => line.kind === 'alarm' && line.alarm === alarm && line.standing === standing,
    ),
  );

/** Runs a driver once, so that it has stored a description for its pins. */
const driveOnce = async (...more: string[]) => {
  const driver = startLamps(...more);
  await waitForLamp(driver, 'flashingRed');
  driver.signal('SIGTERM');
  await driver.ended();
};

test('with an unusable key, a driver flashes and refuses greens and clear until it is corrected', {
  tags: 'linux',
}, async () => {
  await driveOnce('--key-file', 'town.key');
  chmodSync(sandbox.path('town.key'), 0o644);
  const driver = startLamps('--key-file', 'town.key');
  const node = startNode('town.json', 'town.operator.key');
  expect(await waitForAlarm(node, 'lampsLatched', 'raised')).toMatchObject({
    reason: expect.stringContaining('mode 644'),
  });
  const clear = sandbox.start('clear', 'crossing', 'town.json', '--key-file', 'town.operator.key');
  expect(await clear.ended()).toBe(1);
  await clear.until('the reason', () => (clear.stdout + clear.stderr).includes('mode 644'));
  await waitForLamp(driver, 'flashingRed');
  expect(new Set(listShown(driver))).toEqual(new Set(['red', 'flashingAmber', 'flashingRed']));
  chmodSync(sandbox.path('town.key'), 0o600);
  await waitForLamp(driver, 'green');
  await waitForAlarm(node, 'lampsLatched', 'ended');
});

test.for<[string, () => unknown, string]>([
  ['is truncated', () => sandbox.file('town.json', '{ "name'), 'not valid JSON'],
  ['is missing', () => rmSync(sandbox.path('town.json')), 'does not exist'],
  [
    'is unreviewed',
    () => writeDistrict({ ...quickCrossing(), unreviewed: true } as never),
    'review',
  ],
])('a driver flashes its pins if its district file %s', { tags: 'linux' }, async (row) => {
  const [, damage, cause] = row;
  await driveOnce();
  damage();
  const driver = startLamps();
  await driver.until('the cause', () => driver.stderr.includes(cause));
  await waitForLamp(driver, 'flashingRed');
  const pin = sandbox.path('pins/crossing/north/amber/value');
  for (const level of ['0', '1'])
    await expect.poll(() => readFileSync(pin, 'utf8').trim(), { timeout: 20_000 }).toBe(level);
});

test('a description that was stored for other pins is not used', { tags: 'linux' }, async () => {
  await driveOnce('--latch', 'latch');
  renameSync(sandbox.path('pins'), sandbox.path('other'));
  writeFileSync(sandbox.path('town.json'), '');
  expect(await startLamps('--latch', 'latch', '--driver', 'files:other').ended()).toBe(2);
});

test('the description that an earlier release stored is enough', { tags: 'linux' }, async () => {
  await driveOnce('--latch', 'latch');
  rmSync(sandbox.path('latch.descriptions/crossing.start'));
  writeFileSync(sandbox.path('town.json'), '');
  await waitForLamp(startLamps('--latch', 'latch'), 'flashingRed');
});

test('a running node raises an alarm for each file that would stop its next start', {
  tags: 'posix',
}, async () => {
  const node = startNode('town.json', 'town.key');
  await node.fact('enrolment.enrolled');
  chmodSync(sandbox.path('town.key'), 0o644);
  rmSync(sandbox.path('town.json'));
  const alarms = ['keyFileUnusable', 'descriptionDiffers'];
  for (const alarm of alarms) await waitForAlarm(node, alarm, 'raised');
  chmodSync(sandbox.path('town.key'), 0o600);
  writeDistrict();
  for (const alarm of alarms) await waitForAlarm(node, alarm, 'ended');
});
