/** Tests that real lamps and `greenwave change` refuse the hazards that a file does not accept. */
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { memoryHardware } from '../../cabinet/hardware/hardware.ts';
import type { Intersection, NumberedIntersection } from '../../protocol/district/district.ts';
import { readDistrict } from '../../runtime/district/files/district-file.ts';
import { runLamps } from '../../runtime/district/lamp-driver/run-lamp-driver.ts';
import { acceptTimes } from '../cabinet/accepted-times.ts';
import { crossroad, crossroads } from './crossroads.ts';
import { discoveryPort, type Process, Sandbox } from './processes.ts';

let sandbox: Sandbox;
beforeEach(() => {
  sandbox = new Sandbox();
});
afterEach(() => sandbox.clear());

const { programs: _, ...shortAmber } = crossroad(1);
const moving = (id: string) => ({
  id,
  kind: 'vehicle' as const,
  minGreenS: 2,
  maxGreenS: 4,
  amberS: 3,
  redClearanceS: 0,
  movements: [{ link: 0, from: `${id[0]}_0`, to: `${id[1]}-exit_0`, direction: 's' }],
});
const crossingGreens: Intersection = {
  ...shortAmber,
  groups: ['NS', 'EW', 'WE'].map(moving),
  conflicts: [['NS', 'WE']],
  stages: [
    { id: 'ns', green: ['NS', 'EW'] },
    { id: 'ew', green: ['EW', 'WE'] },
  ],
};

const writeFile = (intersection: NumberedIntersection) =>
  sandbox.file('town.json', { ...crossroads(1, discoveryPort(0)), intersections: [intersection] });
/** Leaves what a driver of 0.10.0 has stored at a cabinet that runs this description. */
const install = (description: Intersection) => {
  mkdirSync(sandbox.path('latch.descriptions'), { recursive: true });
  writeFileSync(sandbox.path('latch.descriptions/x1.description'), JSON.stringify(description));
};
const startLamps = (driver = 'files:pins') =>
  sandbox.start('lamps', 'town.json', '--driver', driver, '--latch', 'latch', '--json');
const startNode = () =>
  sandbox.start(
    'node',
    'town.json',
    'n1',
    '--insecure',
    '--lamps',
    'own',
    '--data',
    'store',
    '--json',
  );
const run = async (command: Process) =>
  `${await command.ended()} ${command.stdout}${command.stderr}`;
const hasShown = ({ lines }: Process, lamp: string) =>
  lines.some(
    (line) => line.kind === 'lamps' && Object.values(line.lamps).some((one) => one === lamp),
  );
const waitForLamp = (driver: Process, lamp: string) =>
  driver.until(lamp, () => hasShown(driver, lamp));
const findAlarm = ({ lines }: Process, alarm: string, standing = 'raised') =>
  lines.find((line) => line.kind === 'alarm' && line.alarm === alarm && line.standing === standing);
const stop = (child: Process) => {
  child.signal('SIGTERM');
  return child.ended();
};
const LINUX = { tags: 'linux' };

test('real lamps refuse crossing movements, even at a cabinet that ran them', LINUX, async () => {
  writeFile(crossingGreens);
  install(crossingGreens);
  expect(await run(startLamps())).toMatch(
    /^2 .*town\.json:\d+:\d+.*crosses EW.*add \["NS","EW"\] to conflicts/s,
  );
  expect(existsSync(sandbox.path('pins/x1'))).toBe(false);
});

test('custom hardware gets no hazard that the file does not accept', async () => {
  const district = readDistrict(writeFile(crossingGreens));
  const lamps = runLamps({
    district,
    socket: sandbox.path('s'),
    latch: sandbox.path('latch'),
    hardwareOf: (one) => ({ ...memoryHardware(one) }),
    report: () => {},
  });
  await expect(lamps).rejects.toThrow(/intersections\[0\]\.conflicts: NS .* crosses EW/);
});

test('a first installation refuses a short amber, also after a trial', LINUX, async () => {
  writeFile(shortAmber);
  const [simulated, node] = [startLamps('memory'), startNode()];
  await waitForLamp(simulated, 'green');
  expect(findAlarm(node, 'hazardUnaccepted')).toBeUndefined();
  await stop(simulated);
  expect(await run(startLamps())).toMatch(/^2 .*NS has 1 s of amber.*"acceptedAmberS": 1/s);
});

test('a cabinet that already runs a short amber keeps cycling with an alarm', LINUX, async () => {
  writeFile(shortAmber);
  // Such a cabinet also has a store, without which its node would wait.
  const [simulated, first] = [startLamps('memory'), startNode()];
  await waitForLamp(simulated, 'green');
  await Promise.all([stop(first), stop(simulated)]);
  install(shortAmber);
  const [driver, node] = [startLamps(), startNode()];
  await waitForLamp(driver, 'green');
  await node.until('the alarm', () => findAlarm(node, 'hazardUnaccepted'));
  writeFile(acceptTimes(shortAmber));
  await node.until('its end', () => findAlarm(node, 'hazardUnaccepted', 'ended'));
  expect(findAlarm(node, 'descriptionDiffers')).toBeUndefined();
});

test('a restart with a hazard in the file keeps the agreed description', LINUX, async () => {
  const safe = { ...shortAmber, groups: shortAmber.groups.map((one) => ({ ...one, amberS: 3 })) };
  writeFile(safe);
  const [before, first] = [startLamps(), startNode()];
  await first.fact('enrolment.enrolled');
  await waitForLamp(before, 'green');
  await Promise.all([stop(first), stop(before)]);
  writeFile(shortAmber);
  const [driver, node] = [startLamps(), startNode()];
  await waitForLamp(driver, 'green');
  expect(`${driver.stdout}${driver.stderr}`).toMatch(/stays in use.*NS has 1 s of amber/s);
  await stop(node);
  // Without its store, the node asks for the file's description.
  rmSync(sandbox.path('store'), { recursive: true });
  const empty = startNode();
  expect(await empty.until('the alarm', () => findAlarm(empty, 'lampsMismatched'))).toMatchObject({
    reason: expect.stringContaining('NS has 1 s of amber'),
  });
});

test('real lamps do not return to an agreed description with a hazard', LINUX, async () => {
  writeFile(crossingGreens);
  const [simulated, first] = [startLamps('memory'), startNode()];
  await first.fact('enrolment.enrolled');
  await Promise.all([stop(first), stop(simulated)]);
  writeFileSync(sandbox.path('latch.descriptions/x1.description'), JSON.stringify(crossingGreens));
  writeFile({
    ...crossingGreens,
    groups: crossingGreens.groups.map((group) => ({
      ...group,
      minGreenS: 1,
      acceptedMinGreenS: 1,
    })),
    conflicts: [...crossingGreens.conflicts, ['NS', 'EW']],
    stages: [
      { id: 'ns', green: ['NS'] },
      { id: 'ew', green: ['EW', 'WE'] },
    ],
  });
  const [driver, node] = [startLamps(), startNode()];
  expect(await node.until('the alarm', () => findAlarm(node, 'lampsMismatched'))).toMatchObject({
    reason: expect.stringContaining('the agreed description has a hazard'),
  });
  expect(hasShown(driver, 'green')).toBe(false);
});

test.each([
  ['crosses EW', crossingGreens],
  ['1 s of amber', shortAmber],
])('change and lamps --check name the hazard "%s"', async (cause, intersection) => {
  writeFile(intersection);
  const expected = new RegExp(`^2 .*town\\.json:\\d+:\\d+ .*${cause}`, 's');
  expect(await run(sandbox.start('change', 'x1', 'town.json'))).toMatch(expected);
  expect(await run(sandbox.start('lamps', 'town.json', '--check'))).toMatch(expected);
});
