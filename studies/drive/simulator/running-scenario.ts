/**
 * Runs a SUMO scenario step by step, with lamp states set by the caller. All links of a traffic
 * light change at once. Each step verifies that SUMO shows the states that were sent, and returns
 * the sensor readings of each intersection.
 *
 * Lamp changes, new subscriptions and the step command are sent in one TraCI message, and one
 * response returns all values. No individual queries are sent while the simulation runs.
 *
 * A traffic light runs its program from the network until its lamps are set for the first time.
 */

import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { SumoError } from '../../../formats/sumo/io/error.ts';
import { explainFailure } from '../../../formats/sumo/io/executables.ts';
import { type PlacedIntersection, renameLanes } from '../../../formats/sumo/placed-intersection.ts';
import type { SumoScenario } from '../../../formats/sumo/scenario.ts';
import { type MatchedLight, matchLights } from '../../../formats/sumo/signal-heads.ts';
import {
  type Sumo,
  type SumoExit,
  type SumoOptions,
  startSumo,
  toSumoError,
} from '../../../formats/sumo/sumo.ts';
import type { Command, Outcome } from '../../../formats/sumo/traci/commands.ts';
import { get } from '../../../formats/sumo/traci/commands.ts';
import { createSubscription } from '../../../formats/sumo/traci/observations.ts';
import type { Collision } from '../../../formats/sumo/traci/value-types.ts';
import { simulation, trafficLight, vehicle } from '../../../formats/sumo/traci/variables.ts';
import type { Lamps } from '../../../protocol/cabinet/lamp.ts';
import type {
  Reading,
  Readings,
  Sensing,
  SensorFrame,
} from '../../../protocol/cabinet/sensor-readings.ts';
import { formatLines } from '../../../protocol/list-text.ts';
import type { WaitingPedestrian } from '../../../simulation/traffic/pedestrian-waits.ts';
import type { VehicleObservation } from '../../../simulation/traffic/vehicle-observation.ts';
import { createCabinetSensors } from './cabinet-sensors.ts';
import { type DetectionLevel, isExistingLevel, sensingOf } from './detection-levels.ts';
import { selectExistingDetectors } from './existing-detection.ts';
import { createPedestrianSensor, type PedestrianSensor } from './pedestrians/pedestrian-sensor.ts';
import { createPushButtons, type PushButtons } from './pedestrians/push-buttons.ts';
import { createSensors, type Sensors } from './sensors.ts';
import { createSightingSensor, type SightingSensor, type TrueVehicles } from './sightings.ts';
import { SumoTrafficLight } from './traffic-light.ts';

export interface RunningScenarioOptions
  extends Pick<SumoOptions, 'environment' | 'program' | 'answerMsMax'> {
  readonly scenario: SumoScenario;
  /** The intersections whose lamps are set and whose sensors are read. */
  readonly intersections: readonly PlacedIntersection[];
  /** The vehicle sensors. Without them, there are no `readings` and no `reads`. */
  readonly sensing?: DetectionLevel;
  /** The range of the sensors. Default: `SENSOR_RANGE_M`. */
  readonly rangeM?: number | undefined;
  /**
   * Whether each simulation step reports every vehicle's position relative to its next signal, for
   * statistics and diagrams.
   */
  readonly sights?: boolean;
  /** The seed of the pedestrians that the programs state. Default: they are not simulated. */
  readonly pedestrianSeed?: number;
  /**
   * Additional SUMO command-line arguments, such as `['--seed', '7', '--time-to-teleport', '300']`.
   */
  readonly args?: readonly string[];
}

/** The result of a simulation step. `departed`, `arrived` and similar lists contain vehicle ids. */
export interface ScenarioStep {
  /** SUMO's simulation time after the step. */
  readonly timeS: number;
  readonly readings: Readings;
  /**
   * The sensor readings to send to the nodes of each intersection: detected vehicles and waiting
   * pedestrians.
   */
  readonly reads: ReadonlyMap<string, SensorFrame>;
  /**
   * Each vehicle's position relative to its next signal. Empty unless vehicle tracking is enabled
   * in the options.
   */
  readonly sightings: readonly VehicleObservation[];
  /** All vehicles, also those before a light that is no intersection. Empty if `sightings` are off. */
  readonly vehicles: TrueVehicles;
  /** The link states that each traffic light of the network showed during the step. */
  readonly states: ReadonlyMap<string, string>;
  /**
   * The pedestrians waiting at signalised crossings, regardless of which vehicle sensors are
   * simulated.
   */
  readonly people: readonly WaitingPedestrian[];
  /** The number of pedestrians who arrived at the crossings that the programs state. */
  readonly pedestrianCalls: number;
  /** The vehicles that are at a planned stop, such as a bus stop or a parking space. */
  readonly atPlannedStop: ReadonlySet<string>;
  readonly departed: readonly string[];
  readonly arrived: readonly string[];
  readonly teleported: readonly string[];
  readonly emergencyStopping: readonly string[];
  readonly colliding: readonly string[];
  readonly collisions: readonly Collision[];
  /** Number of vehicles that are running or have yet to depart. */
  readonly expected: number;
  /** Error messages for the commands that SUMO rejected and the values that it could not return. */
  readonly errors: readonly string[];
}

export interface RunningScenario {
  readonly timeS: number;
  readonly stepS: number;
  readonly sumo: Sumo;
  /**
   * Sets an intersection's lamp states for the next step. Throws if the intersection is unknown.
   */
  show(intersection: string, lamps: Lamps): void;
  /**
   * Describes any mismatch between the commanded lamp states and those that SUMO showed at an
   * intersection in the last simulation step.
   */
  fault(intersection: string): string | undefined;
  /** Runs one step, or all steps up to `timeS`. Rejects if SUMO has exited. */
  step(timeS?: number): Promise<ScenarioStep>;
  /** Stops SUMO, even if it is busy. */
  close(): Promise<SumoExit>;
}

const simulationSubscription = createSubscription(simulation, [
  ...(['timeS', 'departed', 'arrived', 'teleportStarted'] as const),
  ...(['emergencyStopping', 'colliding', 'expected', 'stopStarted', 'stopEnded'] as const),
  'collisions',
]);
const stateSubscription = createSubscription(trafficLight, ['state']);

/** Starts a scenario. Rejects with `SumoError` after stopping SUMO and removing temporary files. */
export const startScenario = async (options: RunningScenarioOptions): Promise<RunningScenario> => {
  const { scenario, intersections, sights } = options;
  const sensing = options.sensing && sensingOf(options.sensing);
  let lights: readonly MatchedLight[] = [];
  const sensors = selectSensors(options, () => lights);
  const people = createPedestrianSensor(intersections, scenario.roads);
  const spotter = sights ? createSightingSensor(sensing, () => lights) : undefined;
  const sumo = await launchSumo(options, sensors).catch(async (error) => {
    if (!(error instanceof SumoError)) throw error;
    throw await explainFailure(error.message, scenario, options.environment);
  });
  try {
    lights = await queryLights(sumo, options);
    const start = await initialiseSubscriptions(sumo, { sensors, people, spotter });
    const { pedestrianSeed: seed } = options;
    const site = { roads: scenario.roads, intersections, lights, stepS: start.stepS };
    const buttons =
      seed === undefined ? undefined : await createPushButtons(sumo.client, { ...site, seed });
    return createRunningScenario({
      sumo,
      sensing,
      sensors,
      people,
      buttons,
      spotter,
      lights,
      ...start,
    });
  } catch (error) {
    await sumo.close();
    throw error;
  }
};

const NO_SENSORS: Sensors = { begin: () => [], read: () => new Map(), next: () => [] };

const selectSensors = (
  { scenario, intersections, sensing: level, rangeM }: RunningScenarioOptions,
  lights: () => readonly MatchedLight[],
): Sensors => {
  if (level === undefined) return NO_SENSORS;
  if (!isExistingLevel(level))
    return createSensors(level, { intersections, network: scenario.roads, rangeM }, lights);
  const { sites } = selectExistingDetectors({
    scenario,
    intersections,
    detection: { level, rangeM },
  });
  return createCabinetSensors(intersections, sites, scenario.beginS);
};

/**
 * Starts SUMO with a temporary detector file, which is removed once SUMO has loaded the scenario.
 */
const launchSumo = async (options: RunningScenarioOptions, sensors: Sensors): Promise<Sumo> => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'greenwave-sumo-'));
  return await startSumo({ ...options, args: await buildArguments(options, sensors, folder.path) });
};

const buildArguments = async (
  { scenario, args = [] }: RunningScenarioOptions,
  { file: text }: Sensors,
  folder: string,
): Promise<string[]> => {
  const file = join(folder, 'detectors.add.xml');
  if (text !== undefined) await writeFile(file, text);
  const files = [...scenario.additional, ...(text === undefined ? [] : [file])].join(',');
  return ['-c', scenario.file, ...(files ? ['--additional-files', files] : []), ...args];
};

const queryLights = async (
  { client }: Sumo,
  { scenario, intersections }: RunningScenarioOptions,
) => {
  const ids = await client.request(get(trafficLight, 'ids'));
  const links = await client.requestAll(ids.map((id) => get(trafficLight, 'controlledLinks', id)));
  const values = unwrapOutcomes(links);
  const controlledLinks = new Map(ids.map((id, k) => [id, values[k] ?? []]));
  return matchLights(intersections, controlledLinks, scenario.roads);
};

const initialiseSubscriptions = async (
  { client }: Sumo,
  { sensors, people, spotter }: Pick<ScenarioComponents, 'sensors' | 'people' | 'spotter'>,
): Promise<{ timeS: number; stepS: number }> => {
  const [timeS, stepS, vehicleIds, lightIds] = await Promise.all([
    client.request(get(simulation, 'timeS')),
    client.request(get(simulation, 'stepS')),
    client.request(get(vehicle, 'ids')),
    client.request(get(trafficLight, 'ids')),
  ]);
  const subscriptions: Command<unknown>[] = [
    simulationSubscription.on(''),
    ...lightIds.map(stateSubscription.on),
    ...sensors.begin(vehicleIds),
    ...people.begin(),
    ...(spotter?.begin(vehicleIds) ?? []),
  ];
  unwrapOutcomes(await client.requestAll(subscriptions));
  return { timeS, stepS };
};

/**
 * Returns the results of the TraCI commands. Throws one `SumoError` that lists the rejected
 * commands.
 */
const unwrapOutcomes = <T>(outcomes: readonly Outcome<T>[]): T[] => {
  const rejections = outcomes.flatMap((one) => ('refused' in one ? [one.refused.message] : []));
  if (rejections.length > 0)
    throw new SumoError(`SUMO rejected these commands:${formatLines(rejections)}`);
  return outcomes.flatMap((one) => ('value' in one ? [one.value] : []));
};

interface ScenarioComponents {
  readonly sumo: Sumo;
  readonly sensing: Sensing | undefined;
  readonly sensors: Sensors;
  readonly people: PedestrianSensor;
  readonly buttons: PushButtons | undefined;
  readonly spotter: SightingSensor | undefined;
  readonly lights: readonly MatchedLight[];
  readonly timeS: number;
  readonly stepS: number;
}

const throwSumoError = (error: unknown): never => {
  throw toSumoError(error);
};

const createRunningScenario = ({
  sumo,
  sensing,
  sensors,
  people,
  buttons,
  spotter,
  lights,
  stepS,
  timeS: startS,
}: ScenarioComponents): RunningScenario => {
  const trafficLights = new Map(
    lights.map((light) => [light.intersection, new SumoTrafficLight(light)]),
  );
  const trafficLightOf = (intersection: string): SumoTrafficLight => {
    const sumoLight = trafficLights.get(intersection);
    if (!sumoLight) throw new SumoError(`${intersection} is not an intersection of this scenario`);
    return sumoLight;
  };
  let nowS = startS;
  const atPlannedStop = new Set<string>();
  const lampsByIntersection = new Map<string, Lamps>();
  const step = async (toS?: number): Promise<ScenarioStep> => {
    const lampCommands = [...trafficLights.values()].flatMap((sumoLight) => sumoLight.commands());
    const subscriptions = [...sensors.next(), ...people.next(), ...(spotter?.next() ?? [])];
    const observations = await sumo.client
      .step([...lampCommands, ...(buttons?.next() ?? []), ...subscriptions], toS)
      .catch(throwSumoError);
    const status = simulationSubscription.in(observations).get('');
    if (!status) throw new SumoError('SUMO did not report the simulation time');
    nowS = status.timeS;
    const states = new Map<string, string>();
    for (const [light, { state }] of stateSubscription.in(observations)) states.set(light, state);
    for (const sumoLight of trafficLights.values())
      sumoLight.checkState(states.get(sumoLight.light));
    const { departed, arrived, teleportStarted, emergencyStopping, colliding, expected } = status;
    for (const id of status.stopStarted) atPlannedStop.add(id);
    for (const id of [...status.stopEnded, ...arrived]) atPlannedStop.delete(id);
    const arrivedIds = new Set(arrived);
    const driving = departed.filter((id) => !arrivedIds.has(id));
    const readings = new Map(sensors.read({ observations, timeS: nowS, departed: driving }));
    for (const { intersection: id, laneNames } of lights) {
      if (laneNames) readings.set(id, renameLanes(readings.get(id) ?? [], laneNames));
    }
    const pressed = await buttons
      ?.observe({ timeS: nowS, states, lamps: lampsByIntersection })
      .catch(throwSumoError);
    const waiting = [...people.observe(observations), ...(pressed?.waiting ?? [])];
    const pedestrianReadings = people.readingsOf(waiting, buttons?.signals);
    const edges = sensors.edges?.(nowS);
    const buildFrame = (id: string, list: readonly Reading[], sensing: Sensing): SensorFrame => {
      const [calls, detectorEdges] = [pedestrianReadings.get(id), edges?.get(id)];
      const frame = sensors.frameOf?.(id);
      // Simulated pedestrians call through the frame, and not through the lamp driver.
      if (frame) return calls ? { ...frame, people: [...calls], placesCalls: false } : frame;
      return {
        sensing,
        stepS,
        readings: [...list],
        ...(calls && { people: [...calls] }),
        ...(detectorEdges && { edges: [...detectorEdges] }),
      };
    };
    return {
      timeS: nowS,
      readings,
      reads: new Map(
        sensing && [...readings].map(([id, list]) => [id, buildFrame(id, list, sensing)]),
      ),
      ...(spotter?.observe(observations, driving) ?? { vehicles: new Map(), sightings: [] }),
      states,
      people: waiting,
      pedestrianCalls: pressed?.arrivals ?? 0,
      atPlannedStop,
      departed,
      arrived,
      teleported: teleportStarted,
      emergencyStopping,
      colliding,
      collisions: status.collisions,
      expected,
      errors: [...observations.refused.map(({ message }) => message), ...observations.errors],
    };
  };
  return {
    get timeS() {
      return nowS;
    },
    stepS,
    sumo,
    show: (intersection, lamps) => {
      trafficLightOf(intersection).show(lamps);
      lampsByIntersection.set(intersection, lamps);
    },
    fault: (intersection) => trafficLightOf(intersection).fault,
    step,
    close: () => sumo.close(),
  };
};
