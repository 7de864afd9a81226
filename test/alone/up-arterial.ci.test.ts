/** Runs `greenwave up` without arguments, as the README does, for a set time, and without a driver. */
import { afterEach, beforeEach, expect, test } from 'vitest';
import { crossroads } from '../e2e/crossroads.ts';
import { discoveryPort, processesWith, Sandbox } from '../e2e/processes.ts';
import { waitUntilRunning } from '../e2e/up-progress.ts';

let sandbox: Sandbox;
beforeEach(() => {
  sandbox = new Sandbox();
});
afterEach(() => sandbox.clear());

test('the bundled six-node arterial runs with traffic, and prints only journal lines', async () => {
  const up = sandbox.start('up', '--json');
  await waitUntilRunning(up, 6);
  const countLines = (kind: string) => up.lines.filter((line) => line.kind === kind).length;
  const listSighted = () =>
    up.lines.flatMap((line) =>
      line.kind === 'state' && line.machine === 'arrivals' && line.value === 'sighted'
        ? [line.node]
        : [],
    );
  await up.until('simulated traffic', () => countLines('traffic') > 5);
  await up.until('sensor readings at every node', () => new Set(listSighted()).size === 6);
  up.signal('SIGINT');
  expect(await up.ended(45_000)).toBe(0);
  expect(up.nonJsonLines).toEqual([]);
  const last = up.lines.at(-1);
  expect(last).toMatchObject({ kind: 'summary', unsafe: 0, nodes: 6, largestView: 6 });
  expect(last).not.toMatchObject({ commit: 0 });
  expect(last).toMatchObject({ traffic: { came: expect.any(Number) } });
  expect(countLines('roads')).toBe(1);
  // The nodes waited for the lamp driver before they started.
  expect(up.findFact('lamps.lost')).toBeUndefined();
});

test('with --for, the district stops by itself after that time', async () => {
  const file = sandbox.file('crossroads.json', crossroads(2, discoveryPort(8)));
  const up = sandbox.start('up', file, '--json', '--for', '3');
  expect(await up.ended(60_000)).toBe(0);
  const last = up.lines.at(-1);
  expect(last).toMatchObject({ kind: 'summary', unsafe: 0, nodes: 2 });
  expect(last?.kind === 'summary' && last.seconds).toBeGreaterThanOrEqual(3);
});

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
