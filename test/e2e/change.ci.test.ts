/** Changes an intersection with real processes and keys, as `docs/operate/intersections.md` says. */

import { renameSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import type { Intersection } from '../../protocol/district/district.ts';
import { acceptTimes } from '../cabinet/accepted-times.ts';
import {
  findViolations,
  judgeChangeover,
} from '../machines/district/description/changeover-judge.ts';
import { withTimes } from '../machines/district/description/power-cuts.ts';
import { crossroad, crossroads } from './crossroads.ts';
import { discoveryPort, type Process, Sandbox } from './processes.ts';

const { programs: _, ...base } = crossroad(1);
const before = withTimes(base, { NS: { amberS: 2, redClearanceS: 2 } });
const after = withTimes(base, { EW: { amberS: 2 } });
const extended: Intersection = {
  ...after,
  groups: [
    ...after.groups,
    { id: 'walk', kind: 'pedestrian', minGreenS: 2, maxGreenS: 4, amberS: 1, redClearanceS: 1 },
  ],
  conflicts: [...after.conflicts, ['walk', 'EW']],
  stages: [
    { id: 'ns', green: ['NS', 'walk'] },
    { id: 'ew', green: ['EW'] },
  ],
};

const lampsOf = ({ lines }: Process) =>
  lines.flatMap((line) => (line.kind === 'lamps' ? [{ ...line, isCut: false }] : []));

const untilShown = (driver: Process, group: string, lamp: string) => {
  const from = lampsOf(driver).length;
  const isShown = () => lampsOf(driver).some(({ lamps }, k) => k >= from && lamps[group] === lamp);
  return driver.until(`${group} ${lamp}`, isShown, 60_000);
};

test('an amber and then a signal group change in a running district', async () => {
  const sandbox = new Sandbox();
  onTestFinished(() => sandbox.clear());
  const copyFile = (intersection: Intersection) => {
    const splits = ['ns', 'ew'].map((stage) => ({ stage, splitS: 6 }));
    const plans = [{ id: 'usual', cycleS: 12, intersections: [{ id: 'x1', offsetS: 0, splits }] }];
    const file = {
      ...crossroads(1, discoveryPort(0), 'changing'),
      intersections: [acceptTimes(intersection)],
      plans,
    };
    renameSync(sandbox.file('town.json.new', file), sandbox.path('town.json'));
  };
  const run = async (words: string, key = 'town.operator.key') => {
    const command = sandbox.start(...words.split(' '), 'town.json', '--key-file', key);
    const code = await command.ended(90_000);
    return `${code} ${command.stdout}${command.stderr}`;
  };
  const common = ['--key-file', 'town.key', '--json'];
  const startDriver = () => sandbox.start('lamps', 'town.json', '--driver', 'memory', ...common);
  copyFile(before);
  await sandbox.start('key', 'town.key').ended();
  const driver = startDriver();
  // Without a data directory, so that the in-memory store has to carry the order across a change.
  const node = sandbox.start('node', 'town.json', 'n1', '--lamps', 'own', '--no-data', ...common);
  await untilShown(driver, 'NS', 'green');

  copyFile(after);
  expect(await run('change x1', 'town.key')).toMatch(/^2 .*operator/s);
  const refusal = await run('change x1');
  expect(refusal).toMatch(/^2 .*! NS.amberS: 2 → 1.*nothing was changed/s);
  expect(await run('status --for 1', 'town.key')).toMatch(
    /descriptionDiffers.*greenwave change x1/s,
  );
  const code = /--confirm (\w+)/.exec(refusal)?.[1];
  expect(await run(`change x1 --confirm ${code}`)).toMatch(/^0 .*done/s);
  await untilShown(driver, 'NS', 'amber');
  await untilShown(driver, 'NS', 'red');
  expect(judgeChangeover(lampsOf(driver), { before, after, redMs: 4_000 })).toBe('new');

  copyFile(extended);
  expect(await run('change x1')).toMatch(/^2 .*must flash or be dark first/s);
  expect(await run('order x1 dark')).toMatch(/^1 .*not in the store of n1/s);
  driver.signal('SIGTERM');
  await driver.ended();
  const restarted = startDriver();
  await untilShown(restarted, 'walk', 'dark');
  expect(await run('change x1')).toMatch(/^0 .*signal group walk added.*done/s);
  expect(lampsOf(restarted).at(-1)?.lamps).toEqual({ NS: 'dark', EW: 'dark', walk: 'dark' });
  await Promise.all([untilShown(restarted, 'walk', 'green'), run('order x1 normal')]);
  expect(findViolations(lampsOf(restarted), extended)).toEqual([]);
  expect(await run('status --for 1', 'town.key')).not.toContain('Active alarms');
  expect(await run('history', 'town.key')).toContain('changes the description of x1');
  expect(node.code).toBeUndefined();
});

test('the restart of a changeover is not reported as an outage', async () => {
  const sandbox = new Sandbox();
  onTestFinished(() => sandbox.clear());
  const district = crossroads(3, discoveryPort(1), 'restarting');
  const write = (first: Intersection) => {
    const intersections = [acceptTimes(first), ...district.intersections.slice(1)];
    const file = sandbox.file('town.json.new', { ...district, intersections });
    renameSync(file, sandbox.path('town.json'));
  };
  write(crossroad(1));
  const nodes = ['n1', 'n2', 'n3'].map((id) => sandbox.start('node', 'town.json', id, '--json'));
  await Promise.all(nodes.map((node) => untilShown(node, 'NS', 'green')));

  write(withTimes(crossroad(1), { NS: { redClearanceS: 2 } }));
  const change = sandbox.start('change', 'x1', 'town.json');
  expect(await change.ended(90_000), change.stderr).toBe(0);
  expect(change.stdout + change.stderr).not.toMatch(/cannot reach|does not respond|stopped/);
});
