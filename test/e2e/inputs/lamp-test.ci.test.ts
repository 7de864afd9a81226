/** Tests `greenwave lamp-test` as a process, on bulb files. */

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { fileHardware } from '../../../cabinet/hardware/file-hardware.ts';
import { acceptTimes } from '../../cabinet/accepted-times.ts';
import { quickCrossing } from '../../cabinet/quick-district.ts';
import { Sandbox } from '../processes.ts';

let sandbox: Sandbox;
beforeEach(() => {
  sandbox = new Sandbox();
  sandbox.file('town.json', { name: 'lamp-test', intersections: [acceptTimes(quickCrossing())] });
  fileHardware(sandbox.path('bulbs'), quickCrossing());
});
afterEach(() => sandbox.clear());

const start = (command: string, options: string[] = [], tmp = sandbox.folder) =>
  sandbox.launch([command, 'town.json', '--driver', 'files:bulbs', ...options], {
    env: { TMPDIR: tmp },
  });
const readBulb = (bulb: string) =>
  readFileSync(sandbox.path(`bulbs/crossing/${bulb}/value`), 'utf8');

test('the lamp test switches nothing without a confirmation', async () => {
  const lampTest = start('lamp-test');
  expect(await lampTest.ended()).toBe(2);
  await lampTest.until('the remedy', () => lampTest.stderr.includes('--road-closed'));
  expect(readBulb('north/red')).toBe('0\n');
});

test('the lamp test refuses to run beside a driver, even one with another TMPDIR', async () => {
  const driver = start('lamps', ['--json']);
  await driver.until('the lamps', () => driver.lines.length > 0);
  for (const tmp of [sandbox.folder, sandbox.path('bulbs')]) {
    const lampTest = start('lamp-test', ['--road-closed'], tmp);
    expect(await lampTest.ended()).toBe(2);
    await lampTest.until('the cause', () =>
      lampTest.stderr.includes('lamp driver serves crossing'),
    );
  }
});

test.each([
  [
    'beside the bulbs',
    'latch.descriptions',
    [],
    '{"isDark":true}',
    /is ordered dark.*order crossing normal/s,
  ],
  ['at a mount point', 'disk', ['--latch', 'disk'], '{"isDark":true}', /is ordered dark/],
  ['that is corrupt', 'latch.descriptions', [], '{"isDa', /may be ordered dark/],
])(
  'the lamp test lights nothing under a dark record %s',
  async (_, folder, options, text, cause) => {
    mkdirSync(sandbox.path(folder));
    writeFileSync(sandbox.path(`${folder}/crossing.commands`), text);
    const lampTest = start('lamp-test', ['--road-closed', ...options]);
    expect(await lampTest.ended()).toBe(2);
    await lampTest.until('the cause', () => cause.test(lampTest.stderr));
    expect(readBulb('north/red')).toBe('0\n');
  },
);

test('the lamp test names a dark bulb, and leaves all heads red if it is interrupted', async () => {
  mkdirSync(sandbox.path('bulbs/crossing/north/green-sensed'));
  writeFileSync(sandbox.path('bulbs/crossing/north/green-sensed/value'), '0\n');
  const lampTest = start('lamp-test', ['--road-closed', '--hold', '0.5']);
  await lampTest.until('the green', () => lampTest.stdout.includes('north green is dark'));
  lampTest.signal('SIGINT');
  expect(await lampTest.ended()).toBe(1);
  expect(['north/green', 'north/amber', 'north/red'].map(readBulb)).toEqual(['0\n', '0\n', '1\n']);
  expect(lampTest.stdout).not.toContain('east:');
});
