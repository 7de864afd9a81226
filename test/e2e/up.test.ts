/**
 * Tests `greenwave up` from the command line. One command runs a whole district, which further
 * nodes can join.
 */

import { afterEach, beforeEach, expect, test } from 'vitest';
import { crossroads } from './crossroads.ts';
import { discoveryPort, processesWith, Sandbox } from './processes.ts';
import { waitUntilRunning } from './up-progress.ts';

let sandbox: Sandbox;
beforeEach(() => {
  sandbox = new Sandbox();
});
afterEach(() => sandbox.clear());

test('the bundled six-node arterial runs, prints only journal lines, and exits after the given duration', async () => {
  const up = sandbox.start('up', '--json', '--for', '20');
  await waitUntilRunning(up, 6);
  expect(await up.ended(45_000)).toBe(0);
  expect(up.nonJsonLines).toEqual([]);
  const last = up.lines.at(-1);
  expect(last).toMatchObject({ kind: 'summary', unsafe: 0, nodes: 6, largestView: 6 });
  expect(last).not.toMatchObject({ commit: 0 });
  // The nodes waited for the lamp driver before they started.
  expect(up.findFact('lamps.lost')).toBeUndefined();
  // Traffic is simulated, and every node receives sensor readings.
  expect(last).toMatchObject({ traffic: { came: expect.any(Number) } });
  expect(up.lines.filter(({ kind }) => kind === 'roads')).toHaveLength(1);
  expect(up.lines.filter(({ kind }) => kind === 'traffic').length).toBeGreaterThan(5);
  const sighted = up.lines.flatMap((line) =>
    line.kind === 'state' && line.machine === 'arrivals' && line.value === 'sighted'
      ? [line.node]
      : [],
  );
  expect(new Set(sighted).size).toBe(6);
}, 90_000);

test('if the lamp driver cannot start, the nodes exit immediately without starting their machines', {
  tags: 'linux',
}, async () => {
  const file = sandbox.file('crossroads.json', crossroads(2, discoveryPort(7)));
  const driver = sandbox.start('lamps', file, '--json');
  await driver.until('lamps', () => driver.lines.some(({ kind }) => kind === 'lamps'));
  const up = sandbox.start('up', file, '--json', '--no-traffic');
  expect(await up.ended()).toBe(2);
  expect(up.lines.filter(({ kind }) => kind === 'fact' || kind === 'state')).toEqual([]);
  expect(processesWith(file)).toEqual([`${driver.pid}`]);
});
