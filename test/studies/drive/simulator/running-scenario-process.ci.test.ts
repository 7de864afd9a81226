/**
 * Runs scenarios in real SUMO with lamp states set by the test, and checks signal states, sensor
 * readings and error handling.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Compile } from 'typebox/compile';
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { importNetwork } from '../../../../formats/sumo/import/import-network.ts';
import { readScenario, type SumoScenario } from '../../../../formats/sumo/scenario.ts';
import { get, setTrafficLight } from '../../../../formats/sumo/traci/commands.ts';
import {
  inductionLoop,
  lane,
  trafficLight,
  vehicle,
} from '../../../../formats/sumo/traci/variables.ts';
import type { Lamp, Lamps } from '../../../../protocol/cabinet/lamp.ts';
import {
  type LaneReading,
  type LoopReading,
  type Reading,
  readingSchema,
  SENSING,
  SENSOR_RANGE_M,
  type Sensing,
  type VehicleReading,
} from '../../../../protocol/cabinet/sensor-readings.ts';
import type { Intersection } from '../../../../protocol/district/district.ts';
import {
  type RunningScenario,
  type RunningScenarioOptions,
  startScenario,
} from '../../../../studies/drive/simulator/running-scenario.ts';
import {
  hasScenarios,
  SCENARIOS,
  scenarioFile,
  warnIfScenariosMissing,
} from '../../../formats/sumo/read-fixture.ts';
import {
  isInstalled,
  isProcessAlive,
  makeSmallTown,
  warnIfSumoMissing,
} from '../../../simulation/traffic/small-town.ts';

warnIfSumoMissing('lamps and sensors in a running simulation');
warnIfScenariosMissing('lamps and sensors in the seven scenarios');

const isReading = Compile(readingSchema);

const open = async (
  scenario: SumoScenario,
  options: Partial<RunningScenarioOptions> = {},
): Promise<{ street: RunningScenario; intersections: readonly Intersection[] }> => {
  const { intersections } = importNetwork(scenario.roads, { name: 'town' }).district;
  const street = await startScenario({
    scenario,
    intersections,
    sensing: 'vehicles',
    environment: process.env,
    args: ['--seed', '1', '--no-warnings', 'true'],
    ...options,
  });
  onTestFinished(async () => {
    await street.close();
    expect(isProcessAlive(street.sumo.pid)).toBe(false);
  });
  return { street, intersections };
};

const all = ({ groups }: Intersection, lamp: Lamp): Lamps =>
  Object.fromEntries(groups.map(({ id }) => [id, lamp]));

/**
 * Returns the lamp states of a fixed cycle through the stages: 20 s of green, 4 s of amber and 2 s
 * of red each.
 */
const stageLamps = (intersection: Intersection, timeS: number): Lamps => {
  const { stages } = intersection;
  const { green = [], permissive = [] } = stages[Math.floor(timeS / 26) % stages.length] ?? {};
  const phaseS = timeS % 26;
  const lamps = all(intersection, 'red');
  if (phaseS >= 24) return lamps;
  for (const id of green) lamps[id] = phaseS < 20 ? 'green' : 'amber';
  for (const id of permissive) lamps[id] = phaseS < 20 ? 'greenPermissive' : 'amber';
  return lamps;
};

interface Run {
  readonly readings: readonly (readonly Reading[])[];
  readonly arrived: number;
  readonly errors: readonly string[];
}

/**
 * Runs simulation steps with the given lamp states. After each step, checks that SUMO shows these
 * states and that the readings are valid.
 */
const run = async (
  street: RunningScenario,
  intersections: readonly Intersection[],
  { steps, lampsAt }: { steps: number; lampsAt: (one: Intersection, timeS: number) => Lamps },
): Promise<Run> => {
  const readings: Reading[][] = [];
  const errors: string[] = [];
  let arrived = 0;
  for (let k = 0; k < steps; k++) {
    for (const one of intersections) street.show(one.id, lampsAt(one, k));
    const step = await street.step();
    for (const { id } of intersections) expect(street.fault(id)).toBeUndefined();
    const received = [...step.readings.values()].flat();
    for (const reading of received)
      expect(isReading.Check(reading), JSON.stringify(reading)).toBe(true);
    expect(step.colliding).toEqual([]);
    readings.push(received);
    errors.push(...step.errors);
    arrived += step.arrived.length;
  }
  return { readings, arrived, errors };
};

describe.skipIf(!isInstalled)('a small scenario', () => {
  const { config, folder } = isInstalled ? makeSmallTown() : { config: '', folder: '' };
  let scenario: SumoScenario;
  beforeAll(async () => {
    scenario = await readScenario(config);
  });

  const town = async (sensing: Sensing = 'vehicles') => {
    const { street, intersections } = await open(scenario, { sensing });
    const [crossing] = intersections;
    if (!crossing) throw new Error('expected an intersection');
    return { street, intersections, crossing };
  };

  test('runs SUMO’s program until lamp states are set, and then shows only those states', async () => {
    const { street, crossing } = await town();
    await street.step();
    const { client } = street.sumo;
    expect(await client.request(get(trafficLight, 'program', 'C'))).toBe('0');
    street.show(crossing.id, all(crossing, 'red'));
    await street.step();
    expect(await client.request(get(trafficLight, 'state', 'C'))).toBe('r'.repeat(12));
    await street.step(10);
    expect(street.timeS).toBe(10);
    expect(street.fault(crossing.id)).toBeUndefined();
  });

  test('reports a signal state that was changed externally, and restores the lamp states', async () => {
    const { street, crossing } = await town();
    street.show(crossing.id, all(crossing, 'red'));
    await street.step();
    await street.sumo.client.request(setTrafficLight('C', 'state', 'G'.repeat(12)));
    await street.step();
    expect(street.fault(crossing.id)).toBe(
      `SUMO shows ${'G'.repeat(12)} at C, but was set to ${'r'.repeat(12)}`,
    );
    await street.step();
    expect(street.fault(crossing.id)).toBeUndefined();
  });

  test('has vehicles that move on green and stop on red', async () => {
    const { street, intersections } = await town();
    const moving = await run(street, intersections, { steps: 300, lampsAt: stageLamps });
    expect(moving.arrived).toBeGreaterThan(50);
    expect(moving.errors).toEqual([]);
    const still = await run(street, intersections, {
      steps: 60,
      lampsAt: (one) => all(one, 'red'),
    });
    const received = (still.readings.at(-1) ?? []) as VehicleReading[];
    expect(received.length).toBeGreaterThan(5);
    expect(received.every(({ place }) => place === 'approach')).toBe(true);
    expect(Math.min(...received.map(({ distanceM }) => distanceM))).toBeLessThan(2);
  });

  test.each<Lamp>(['flashingAmber', 'flashingRed', 'dark'])(
    'keeps traffic moving without collisions while the signals are %s',
    async (lamp) => {
      const { street, intersections } = await town('lanes');
      const lampsAt = (one: Intersection) => all(one, lamp);
      const { arrived } = await run(street, intersections, { steps: 300, lampsAt });
      expect(arrived).toBeGreaterThan(20);
    },
  );

  test('reports the position, speed and signal group of each vehicle within range', async () => {
    const { street, intersections } = await town('vehicles');
    const { client } = street.sumo;
    for (let k = 0; k < 40; k++) {
      const { readings } = await street.step();
      const received = [...(readings.get('C') ?? [])] as VehicleReading[];
      for (const reading of received) {
        expect(reading.distanceM).toBeLessThanOrEqual(SENSOR_RANGE_M);
        const [speed, at, position] = await client.requestAll([
          get(vehicle, 'speedMps', reading.vehicle),
          get(vehicle, 'lane', reading.vehicle),
          get(vehicle, 'lanePositionM', reading.vehicle),
        ]);
        expect(speed).toEqual({ value: reading.speedMps });
        if (reading.place === 'inside') {
          expect(at).toEqual({ value: expect.stringMatching(/^:C_/) });
          continue;
        }
        expect(at).toEqual({ value: reading.lane });
        const lengthM = await client.request(get(lane, 'lengthM', reading.lane));
        expect(position).toEqual({ value: expect.closeTo(lengthM - reading.distanceM, 1) });
        const group = intersections[0]?.groups.find(({ id }) => id === reading.group);
        expect(group?.movements?.map(({ from }) => from)).toContain(reading.lane);
      }
      if (k === 39) expect(received.length).toBeGreaterThan(3);
    }
  });

  test('counts each passing vehicle once per loop', async () => {
    const { street, intersections } = await town('loops');
    const { readings } = await run(street, intersections, { steps: 200, lampsAt: stageLamps });
    const passed = (place: LoopReading['place']) =>
      (readings.flat() as LoopReading[])
        .filter((one) => one.place === place && one.lanes.includes('EC_0'))
        .reduce((sum, one) => sum + one.passed, 0);
    // A vehicle departs every 9 s. Fewer pass the stop line, because they have to wait for green.
    expect(passed('advance')).toBeGreaterThan(12);
    expect(passed('stopLine')).toBeGreaterThan(8);
    expect(passed('stopLine')).toBeLessThanOrEqual(passed('advance'));
  });

  test('reports the time since the last vehicle as the gap of a loop', async () => {
    const { street, intersections } = await town('loops');
    const lampsAt = (one: Intersection) => all(one, 'red');
    const { readings } = await run(street, intersections, { steps: 120, lampsAt });
    const last = (readings.at(-1) ?? []) as LoopReading[];
    const at = (lane: string) =>
      last.find((one) => one.place === 'stopLine' && one.lanes.includes(lane));
    expect(at('EC_0')).toMatchObject({ occupancy: 1, gapS: 0, passed: 0 });
    expect(at('SC_0')).toMatchObject({ occupancy: 0, passed: 0 });
    expect(at('SC_0')?.gapS).toBeGreaterThan(100);
  });

  test('counts the vehicles and the queued vehicles on each lane', async () => {
    const { street, intersections } = await town('lanes');
    const lampsAt = (one: Intersection) => all(one, 'red');
    const { readings } = await run(street, intersections, { steps: 120, lampsAt });
    const last = (readings.at(-1) ?? []) as LaneReading[];
    const at = (lane: string) => last.find(({ lanes }) => lanes.includes(lane));
    expect(at('EC_0')).toMatchObject({ nearM: 0, farM: 200 });
    expect(at('EC_0')?.queue).toBeGreaterThan(5);
    expect(at('EC_0')?.vehicles).toBeGreaterThanOrEqual(at('EC_0')?.queue ?? 0);
    expect(at('SC_0')).toMatchObject({ vehicles: 0, queue: 0 });
  });

  test('loads the scenario’s own additional files', async () => {
    const { street } = await town('loops');
    expect(await street.sumo.client.request(get(inductionLoop, 'ids'))).toContain('own');
  });

  test('rejects a district from another network, and leaves no process running', async () => {
    const { intersections } = importNetwork(scenario.roads, { name: 'town' }).district;
    const turned = intersections.map((one) => ({
      ...one,
      groups: one.groups.map((group) => ({
        ...group,
        movements: (group.movements ?? []).map((movement) => ({
          ...movement,
          link: 11 - movement.link,
        })),
      })),
    }));
    await expect(open(scenario, { intersections: turned })).rejects.toThrow(
      /^the district does not match the network; import it again:\n {2}C N/,
    );
  });

  test("a configuration whose network is missing is rejected with the file's name", async () => {
    const file = join(folder, 'lost.sumocfg');
    writeFileSync(file, '<configuration><net-file value="lost.net.xml"/></configuration>');
    await expect(readScenario(file)).rejects.toThrow(
      `${join(folder, 'lost.net.xml')}: cannot be read (ENOENT)`,
    );
  });
});

describe.skipIf(!isInstalled || !hasScenarios).each(SCENARIOS)('%s', (name) => {
  test.each(SENSING)(
    'shows the lamp states and produces readings with sensing level %s',
    async (sensing) => {
      const config = scenarioFile(name).replace('.net.xml', '.sumocfg');
      const { street, intersections } = await open(await readScenario(config), { sensing });
      const seen = await run(street, intersections, { steps: 150, lampsAt: stageLamps });
      expect(seen.errors).toEqual([]);
      const kinds = new Set(seen.readings.flat().map(({ kind }) => kind));
      expect([...kinds]).toEqual([{ loops: 'loop', lanes: 'lane', vehicles: 'vehicle' }[sensing]]);
    },
  );
});
