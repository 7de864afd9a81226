/**
 * Tests `greenwave lamps` with file-backed bulbs, and `greenwave clear`. Checks the output that an
 * operator sees when a bulb's sensed state differs from its commanded state, with and without a
 * running driver.
 */

import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { DistrictFile } from '../../protocol/district/district.ts';
import { acceptTimes } from '../cabinet/accepted-times.ts';
import { quickCrossing } from '../cabinet/quick-district.ts';
import { discoveryPort, type Process, Sandbox } from './processes.ts';

let sandbox: Sandbox;
beforeEach(() => {
  sandbox = new Sandbox();
});
afterEach(() => sandbox.clear());

const bulb = (name: string) => join(sandbox.path('bulbs'), 'crossing', name, 'value');
/**
 * Overwrites the value without truncating the file, like a GPIO pin. A truncated file could be read
 * while it is empty.
 */
const set = (name: string, isOn: boolean) =>
  writeFileSync(bulb(name), isOn ? '1\n' : '0\n', { flag: 'r+' });

const start = () => {
  const district: DistrictFile = {
    name: 'lamps',
    intersections: [acceptTimes(quickCrossing())],
    discovery: { port: discoveryPort(12) },
  };
  const file = sandbox.file('district.json', district);
  const latch = ['--latch', sandbox.path('latches')];
  const drive = () =>
    sandbox.start('lamps', file, '--driver', `files:${sandbox.path('bulbs')}`, ...latch, '--json');
  const clear = (...rest: string[]) => sandbox.start('clear', 'crossing', file, ...latch, ...rest);
  return { file, drive, clear };
};

const waitForLamp = (driver: Process, lamp: string) =>
  driver.until(`north shows ${lamp}`, () => {
    const line = driver.lines.findLast(({ kind }) => kind === 'lamps');
    return line?.kind === 'lamps' && line.lamps['north'] === lamp;
  });
const waitForError = (driver: Process, text: string) =>
  driver.until(text, () =>
    driver.lines.some((line) => line.kind === 'error' && line.message.includes(text)),
  );

const REASON = 'north green is lit but switched off';

test('a latch cannot be cleared while the fault is present, but can be cleared after the repair', async () => {
  const { drive, clear } = start();
  const driver = drive();
  await waitForLamp(driver, 'flashingAmber');
  const early = clear();
  expect(await early.ended()).toBe(0);
  expect(early.stdout).toBe('crossing is not latched: nothing to clear.\n');
  set('north/green', true);
  await waitForError(driver, `latched to flashing: ${REASON}`);
  await waitForLamp(driver, 'flashingRed');
  const refused = clear('--json');
  expect(await refused.ended()).toBe(1);
  expect(JSON.parse(refused.stdout)).toEqual({
    intersection: 'crossing',
    isRunning: true,
    reason: REASON,
    isCleared: false,
    refused: `the fault is still present: ${REASON}`,
  });
  set('north/green', false);
  // Retry, because a bulb fault stays active for one full flash cycle after it was last detected.
  const cleared = await vi.waitFor(async () => {
    const attempt = clear();
    expect(await attempt.ended()).toBe(0);
    return attempt.stdout;
  }, 20_000);
  expect(cleared).toBe(
    `crossing was latched to flashing: ${REASON}\nCleared: the intersection shows steady red, then resumes normal control.\n`,
  );
  await waitForError(driver, `an operator cleared the latch: ${REASON}`);
  await waitForLamp(driver, 'flashingAmber');
  driver.signal('SIGTERM');
  expect(await driver.ended()).toBe(0);
  expect(readFileSync(bulb('north/red'), 'utf8')).toBe('1\n');
});

test('a latch persists after the driver exits and can be cleared without a driver, and a missing latch is reported', async () => {
  const { drive, clear } = start();
  const first = drive();
  await waitForLamp(first, 'flashingAmber');
  set('north/green', true);
  await waitForError(first, `latched to flashing: ${REASON}`);
  first.signal('SIGKILL');
  await first.ended();
  set('north/green', false);
  const second = drive();
  await waitForError(
    second,
    `still latched to flashing: ${REASON}; after the repair, run: greenwave clear`,
  );
  await waitForLamp(second, 'flashingRed');
  second.signal('SIGKILL');
  await second.ended();
  const cleared = clear('--json');
  expect(await cleared.ended()).toBe(0);
  expect(JSON.parse(cleared.stdout)).toEqual({
    intersection: 'crossing',
    isRunning: false,
    reason: REASON,
    isCleared: true,
  });
  const repeated = clear();
  expect(await repeated.ended()).toBe(2);
  expect(repeated.stderr).toMatch(
    /^greenwave: no lamp driver for crossing is listening at .*, and the latch file .*crossing\.latch does not exist; run this command at the cabinet, with the same --socket or --latch as the driver\n$/,
  );
});

test('an unknown intersection or driver type is rejected with a list of valid values', async () => {
  const { file } = start();
  const nowhere = sandbox.start('clear', 'nowhere', file);
  expect(await nowhere.ended()).toBe(2);
  expect(nowhere.stderr).toBe(
    `greenwave: ${file} has no intersection nowhere; available intersections: crossing\n`,
  );
  const kind = sandbox.start('lamps', file, '--driver', 'sumo');
  expect(await kind.ended()).toBe(2);
  expect(kind.stderr).toContain('It must be terminal, memory or files:DIR.');
  const help = sandbox.start('clear', '--help');
  expect(await help.ended()).toBe(0);
  expect(help.stdout).toContain('0  the latch was cleared, or the intersection was not latched');
});

test('a driver refuses to start if bulb files are missing, and lists them', async () => {
  const { drive } = start();
  const first = drive();
  await waitForLamp(first, 'flashingAmber');
  first.signal('SIGTERM');
  await first.ended();
  rmSync(bulb('east/red'));
  const second = drive();
  expect(await second.ended()).toBe(2);
  expect(second.stderr).toContain(`are missing; link each bulb to its pin:\n  ${bulb('east/red')}`);
});

test('a node with --lamps own waits for its intersection’s driver instead of starting one', async () => {
  const { file, drive } = start();
  const node = sandbox.start('node', file, 'n1', '--insecure', '--lamps', 'own', '--json');
  await node.fact('lamps.lost');
  // Starting a lamp driver here proves that the node did not start one itself, because the socket
  // would then be in use.
  const driver = drive();
  await node.fact('lamps.ready');
  expect(driver.code).toBeUndefined();
});
