/** The figures of real SUMO runs account for every vehicle, whatever the scenario's options. */
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { findSumo } from '../../../../formats/sumo/io/executables.ts';
import { readScenario } from '../../../../formats/sumo/scenario.ts';
import { driveScenario } from '../../../../library/sumo.ts';
import { runBaselinePrograms } from '../../../../studies/random-towns/baseline-run.ts';
import { warnIfSumoMissing } from '../../../simulation/traffic/small-town.ts';
import {
  canRun,
  FROM_NORTH,
  FROM_WEST,
  formatConfiguration,
  makeCrossroads,
} from './crossroads.ts';

warnIfSumoMissing('the figures of SUMO runs');

const runFile = async (file: string, teleportS = 300) =>
  runBaselinePrograms(await readScenario(file), { control: 'sumo-fixed', seed: 101, teleportS });
const run = (scenario: Parameters<typeof makeCrossroads>[0], teleportS?: number) =>
  runFile(makeCrossroads(scenario), teleportS);

const LIGHT = `<flow id="w" ${FROM_WEST} begin="0" end="200" period="10"/>`;
const HEAVY = `<flow id="w" ${FROM_WEST} begin="0" end="200" period="1"/>`;
const listTrips = (count: number, periodS: number) =>
  Array.from(
    { length: count },
    (_, k) => `<trip id="t${k}" depart="${k * periodS}" ${FROM_WEST}/>`,
  ).join('');
const withParameter = (key: string, value: string) =>
  `<vType id="DEFAULT_VEHTYPE"><param key="${key}" value="${value}"/></vType>`;

describe.skipIf(!canRun)('the account of vehicles', () => {
  test.each([
    ['a sampled trip output', { routes: LIGHT, options: { 'device.tripinfo.probability': 0.3 } }],
    [
      'a trip output for one vehicle',
      { routes: LIGHT, options: { 'device.tripinfo.explicit': 'w.0' } },
    ],
    [
      'a type without trip output',
      { routes: withParameter('has.tripinfo.device', 'false') + LIGHT },
    ],
    [
      'a sampled type in an additional file',
      { routes: LIGHT, additional: withParameter('device.tripinfo.probability', '0.2') },
    ],
    [
      'readable times and a prefix',
      { routes: LIGHT, options: { 'human-readable-time': 'true', 'output-prefix': 'TIME' } },
    ],
  ])('is not changed by %s', async (_, scenario) => {
    const { vehicles, meanDelayS, co2Kg, intersections } = await run({ routes: LIGHT });
    expect(vehicles).toBe(20);
    expect(await run(scenario)).toMatchObject({ vehicles, meanDelayS, co2Kg, intersections });
  });

  test('names the vehicles whose trip output cannot be enabled', async () => {
    const loop = '<inductionLoop id="l" lane="left0A0_0" pos="9" period="60" file="loop.xml"/>';
    const additional = withParameter('has.tripinfo.device', 'false') + loop;
    expect(await run({ routes: LIGHT, additional })).toMatchObject({ loaded: 20, unmeasured: 20 });
  });

  test.each([
    ['max-depart-delay', 20, 'discarded'],
    ['max-depart-delay', 0, 'discarded'],
    ['max-num-vehicles', 5, 'waitingOutside'],
  ] as const)('gives no lower delay if %s=%d keeps traffic out', async (option, value, field) => {
    const all = await run({ routes: HEAVY });
    const limited = await run({ routes: HEAVY, options: { [option]: value } });
    expect(limited).toMatchObject({ vehicles: 200, loaded: 200 });
    expect(limited[field]).toBeGreaterThan(100);
    expect(limited.meanDelayS).toBeGreaterThan(all.meanDelayS * 0.97);
  });

  test('counts a vehicle that is removed from a jam as delayed until the end', async () => {
    const options = { 'time-to-teleport.remove': 'true', 'max-num-teleports': 0 };
    const figures = await run({ routes: listTrips(1, 0), options }, 10);
    expect(figures).toMatchObject({ vehicles: 1, arrived: 0, removed: 1 });
    // The vehicle reaches the red signal after about 12 s of the 200 s.
    expect(figures.meanDelayS).toBeGreaterThan(180);
  });

  test('counts vehicles that are removed after a collision as not arrived', async () => {
    const options = { 'collision.action': 'remove', 'collision.mingap-factor': 3 };
    const figures = await run({ routes: listTrips(2, 5), options });
    expect(figures).toMatchObject({ vehicles: 2, arrived: 0, removed: 2 });
  });

  test('separates vehicles that are scaled away or not yet due from the demand', async () => {
    const figures = await run({
      routes: listTrips(30, 11),
      options: { scale: 0.5, 'route-steps': 0 },
    });
    expect(figures).toMatchObject({ loaded: 30, vehicles: 10, skipped: 15, notDue: 5 });
  });

  test('names a vehicle that SUMO ignores because of a route error as skipped', async () => {
    const routes = `<trip id="lost" depart="0" departLane="5" ${FROM_NORTH}/>${LIGHT}`;
    const figures = await run({ routes, options: { 'ignore-route-errors': 'true' } });
    expect(figures).toMatchObject({ loaded: 21, vehicles: 20, skipped: 1, discarded: 0 });
  });

  test.each([
    [{}, false],
    [{ 'collision.check-junctions': 'true' }, true],
    [{ 'collision.check-junctions': 'true', 'collision.action': 'none' }, false],
  ])('with %o says whether junctions were checked for collisions: %s', async (options, checked) => {
    expect((await run({ routes: '', options })).junctionCollisionsChecked).toBe(checked);
  });
});

describe.skipIf(!canRun)('the breakdown', () => {
  test('attributes a wait at red to its class, its occupants and its approach', async () => {
    const routes = `<vType id="b" vClass="bus"/><trip id="car" depart="0" ${FROM_NORTH}/>
      <flow id="line" type="b" personNumber="9" begin="0" end="1" number="1" ${FROM_WEST}/>`;
    const { classes, intersections, occupants, meanOccupantDelayS } = await run({ routes });
    const [carS = 0, busS = 0] = ['passenger', 'bus'].map(
      (name) => classes.find(({ vehicleClass }) => vehicleClass === name)?.meanDelayS,
    );
    expect(carS).toBeLessThan(8);
    expect(busS).toBeGreaterThan(30);
    expect(occupants).toBe(10);
    expect(meanOccupantDelayS).toBeCloseTo((carS + 9 * busS) / 10);
    expect(intersections).toMatchObject([{ id: 'A0', vehicles: 2 }]);
    const [north, , , west] = intersections[0]?.approaches ?? [];
    expect(north).toMatchObject({ name: 'N', vehicles: 1, maxQueueVehicles: 0 });
    expect(west).toMatchObject({ name: 'W', vehicles: 1, p95QueueVehicles: 1 });
    expect(Math.abs((west?.meanDelayS ?? 0) - busS)).toBeLessThan(5);
  });

  test('does not count a planned stop as a queue or a wait at red', async () => {
    const stop = '<stop lane="left0A0_0" endPos="120" duration="900"/>';
    const file = makeCrossroads({
      routes: `<trip id="van" depart="0" ${FROM_WEST}>${stop}</trip>`,
    });
    const { maxRedWaitS, intersections } = await driveScenario(file, {
      control: 'fixed',
      endS: 60,
    });
    expect(maxRedWaitS).toBeLessThan(3);
    expect(intersections[0]?.approaches.at(-1)).toMatchObject({ vehicles: 1, maxQueueVehicles: 0 });
  });
});

describe.skipIf(!canRun)('the scenario’s own files', () => {
  test('are not written by a baseline, so that runs can be concurrent', async () => {
    const file = makeCrossroads({
      routes: LIGHT,
      additional: '<edgeData id="e" file="edges.xml"/>',
      options: { log: 'log.txt', tripinfo: 'trips.xml', 'summary-output': 'summary.xml' },
    });
    const files = readdirSync(dirname(file));
    const [first, second] = await Promise.all([runFile(file), runFile(file)]);
    expect(first).toEqual(second);
    expect(readdirSync(dirname(file))).toEqual(files);
  });

  test('include a summary with the period that the scenario requests', async () => {
    const options = { 'summary-output': 'summary.xml', 'summary-output.period': 4 };
    const file = makeCrossroads({ routes: LIGHT, options });
    await driveScenario(file, { endS: 10 });
    const text = readFileSync(join(dirname(file), 'summary.xml'), 'utf8');
    expect(text.match(/(?<=<step time=")\d+/g)).toEqual(['0', '4', '8']);
  });
});

test.skipIf(!canRun).each([30, 70])(
  'a run from a state saved at %d s has the delay of plain SUMO, as a baseline and under fixed control',
  async (atS) => {
    const options = { 'save-state.times': atS, 'save-state.files': 'state.xml' };
    const file = makeCrossroads({ routes: LIGHT, options });
    const sumo = (...args: string[]) =>
      `${execFileSync(findSumo('sumo', process.env), ['-c', file, '--seed', '101', '-X', 'never', ...args])}`;
    sumo();
    writeFileSync(file, formatConfiguration({ 'load-state': 'state.xml' }));
    const output = sumo('--duration-log.statistics', '--tripinfo-output.write-unfinished');
    const delayS = Number(/TimeLoss: (.*)/.exec(output)?.[1]);
    const baseline = await runFile(file);
    const { vehicles } = await driveScenario(file, { control: 'fixed', seed: 101 });
    expect(baseline).toMatchObject({ loaded: baseline.vehicles, unmeasured: 0 });
    expect(baseline.meanDelayS).toBeCloseTo(delayS, 1);
    expect(vehicles.meanDelayS).toBeCloseTo(delayS, 1);
  },
);
