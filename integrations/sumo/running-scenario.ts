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
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Lamps } from '../../protocol/cabinet/lamp.ts';
import type { Read, Reading, Readings, Sensing } from '../../protocol/cabinet/sensor-readings.ts';
import type { Intersection } from '../../protocol/district/district.ts';
import type { WaitingPerson } from '../../simulation/traffic/people-waits.ts';
import type { Sighting } from '../../simulation/traffic/sighting.ts';
import { SumoError } from './error.ts';
import { Lantern } from './lantern.ts';
import { type PeopleSensor, peopleSensor } from './people.ts';
import { newerThanSumo, unknownToSumo } from './program.ts';
import type { SumoScenario } from './scenario.ts';
import { type Sensors, sensorsOf } from './sensors.ts';
import { type SightingSensor, sightingSensor } from './sightings.ts';
import { type MatchedLight, matchLights } from './signal-heads.ts';
import { type Ending, type Sumo, type SumoOptions, startSumo, toSumoError } from './sumo.ts';
import type { Command, Outcome } from './traci/commands.ts';
import { get } from './traci/commands.ts';
import { watch } from './traci/observations.ts';
import { simulation, trafficLight, vehicle } from './traci/variables.ts';

export interface RunningScenarioOptions
  extends Pick<SumoOptions, 'environment' | 'program' | 'answerMsMax'> {
  readonly scenario: SumoScenario;
  /** The intersections whose lamps are set and whose sensors are read. */
  readonly intersections: readonly Intersection[];
  readonly sensing: Sensing;
  /** Whether each step includes a sighting of every vehicle, for statistics and diagrams. */
  readonly sights?: boolean;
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
  /** The sensor frame for each intersection's nodes: vehicle readings and waiting pedestrians. */
  readonly reads: ReadonlyMap<string, Read>;
  /**
   * Each vehicle's position relative to its next signal. Empty unless the `sights` option is set.
   */
  readonly sightings: readonly Sighting[];
  /** The pedestrians waiting at signalised crossings, regardless of the vehicle sensing level. */
  readonly people: readonly WaitingPerson[];
  readonly departed: readonly string[];
  readonly arrived: readonly string[];
  readonly teleported: readonly string[];
  readonly emergencyStopping: readonly string[];
  readonly colliding: readonly string[];
  /** Number of vehicles that are running or have yet to depart. */
  readonly expected: number;
  /** Error messages for the commands that SUMO rejected and the values that it could not return. */
  readonly troubles: readonly string[];
}

export interface RunningScenario {
  readonly timeS: number;
  readonly stepS: number;
  readonly sumo: Sumo;
  /**
   * Sets an intersection's lamp states for the next step. Throws if the intersection is unknown.
   */
  show(intersection: string, lamps: Lamps): void;
  /** Describes the lamp state mismatch at an intersection after the last step, if any. */
  fault(intersection: string): string | undefined;
  /** Runs one step, or all steps up to `timeS`. Rejects if SUMO has exited. */
  step(timeS?: number): Promise<ScenarioStep>;
  /** Stops SUMO, even if it is busy. */
  close(): Promise<Ending>;
}

const clock = watch(simulation, [
  ...(['timeS', 'departed', 'arrived', 'teleportStarted'] as const),
  ...(['emergencyStopping', 'colliding', 'expected'] as const),
]);
const states = watch(trafficLight, ['state']);

/** Starts a scenario. Rejects with `SumoError` after stopping SUMO and removing temporary files. */
export const startScenario = async (options: RunningScenarioOptions): Promise<RunningScenario> => {
  const { scenario, intersections, sensing, sights } = options;
  let lights: readonly MatchedLight[] = [];
  const surveyed = { intersections, network: scenario.roads };
  const sensors = sensorsOf(sensing, surveyed, () => lights);
  const people = peopleSensor(intersections, scenario.roads);
  const spotter = sights ? sightingSensor(sensing, () => lights) : undefined;
  const sumo = await started(options, sensors).catch(async (error) => {
    if (!(error instanceof SumoError)) throw error;
    const { environment } = options;
    const cause =
      (await newerThanSumo(scenario.roads.version, environment)) ??
      (await unknownToSumo(error.message, environment));
    throw cause ? new SumoError(`${error.message}\n${cause}`) : error;
  });
  try {
    lights = await lightsOf(sumo, options);
    const start = await beginning(sumo, { sensors, people, spotter, lights });
    return runningScenario({ sumo, sensing, sensors, people, spotter, lights, ...start });
  } catch (error) {
    await sumo.close();
    throw error;
  }
};

/**
 * Starts SUMO with a temporary detector file, which is removed once SUMO has loaded the scenario.
 */
const started = async (options: RunningScenarioOptions, sensors: Sensors): Promise<Sumo> => {
  const folder = await mkdtemp(join(tmpdir(), 'greenwave-sumo-'));
  try {
    return await startSumo({ ...options, args: await argumentsOf(options, sensors, folder) });
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
};

const argumentsOf = async (
  { scenario, args = [] }: RunningScenarioOptions,
  { file: text }: Sensors,
  folder: string,
): Promise<string[]> => {
  if (text === undefined) return ['-c', scenario.file, ...args];
  const file = join(folder, 'detectors.add.xml');
  await writeFile(file, text);
  const files = [...scenario.additional, file].join(',');
  return ['-c', scenario.file, '--additional-files', files, ...args];
};

const lightsOf = async ({ client }: Sumo, { scenario, intersections }: RunningScenarioOptions) => {
  const ids = await client.ask(get(trafficLight, 'ids'));
  const links = await client.askAll(ids.map((id) => get(trafficLight, 'controlledLinks', id)));
  const values = valuesOf(links);
  const seen = new Map(ids.map((id, k) => [id, values[k] ?? []]));
  return matchLights(intersections, seen, scenario.roads);
};

const beginning = async (
  { client }: Sumo,
  { sensors, people, spotter, lights }: Pick<Parts, 'sensors' | 'people' | 'spotter' | 'lights'>,
): Promise<{ timeS: number; stepS: number }> => {
  const [timeS, stepS, present] = await Promise.all([
    client.ask(get(simulation, 'timeS')),
    client.ask(get(simulation, 'stepS')),
    client.ask(get(vehicle, 'ids')),
  ]);
  const begin: Command<unknown>[] = [
    clock.on(''),
    ...lights.map(({ light }) => states.on(light)),
    ...sensors.begin(present),
    ...people.begin(),
    ...(spotter?.begin(present) ?? []),
  ];
  valuesOf(await client.askAll(begin));
  return { timeS, stepS };
};

/**
 * Returns the values of these command outcomes. Throws one `SumoError` that lists all rejected
 * commands.
 */
const valuesOf = <T>(outcomes: readonly Outcome<T>[]): T[] => {
  const refused = outcomes.flatMap((one) => ('refused' in one ? [one.refused.message] : []));
  if (refused.length > 0)
    throw new SumoError(`SUMO rejected these commands:\n  ${refused.join('\n  ')}`);
  return outcomes.flatMap((one) => ('value' in one ? [one.value] : []));
};

interface Parts {
  readonly sumo: Sumo;
  readonly sensing: Sensing;
  readonly sensors: Sensors;
  readonly people: PeopleSensor;
  readonly spotter: SightingSensor | undefined;
  readonly lights: readonly MatchedLight[];
  readonly timeS: number;
  readonly stepS: number;
}

const runningScenario = ({
  sumo,
  sensing,
  sensors,
  people,
  spotter,
  lights,
  stepS,
  timeS: startS,
}: Parts): RunningScenario => {
  const lanterns = new Map(lights.map((light) => [light.intersection, new Lantern(light)]));
  const lanternOf = (intersection: string): Lantern => {
    const lantern = lanterns.get(intersection);
    if (!lantern) throw new SumoError(`${intersection} is not an intersection of this scenario`);
    return lantern;
  };
  let nowS = startS;
  const step = async (toS?: number): Promise<ScenarioStep> => {
    const lit = [...lanterns.values()].flatMap((lantern) => lantern.commands());
    const asked = [...sensors.next(), ...people.next(), ...(spotter?.next() ?? [])];
    const observations = await sumo.client.step([...lit, ...asked], toS).catch((error) => {
      throw toSumoError(error);
    });
    const seen = clock.in(observations).get('');
    if (!seen) throw new SumoError('SUMO did not report the simulation time');
    nowS = seen.timeS;
    const shown = states.in(observations);
    for (const lantern of lanterns.values()) lantern.see(shown.get(lantern.light)?.state);
    const { departed, arrived, teleportStarted, emergencyStopping, colliding, expected } = seen;
    const gone = new Set(arrived);
    const driving = departed.filter((id) => !gone.has(id));
    const readings = sensors.read({ observations, departed: driving });
    const waiting = people.see(observations);
    const called = people.readingsOf(waiting);
    const edges = sensors.edges?.(nowS);
    const readAt = (id: string, list: readonly Reading[]): Read => {
      const [at, timed] = [called.get(id), edges?.get(id)];
      return {
        sensing,
        stepS,
        readings: [...list],
        ...(at && { people: [...at] }),
        ...(timed && { edges: [...timed] }),
      };
    };
    return {
      timeS: nowS,
      readings,
      reads: new Map([...readings].map(([id, list]) => [id, readAt(id, list)])),
      sightings: spotter?.see(observations, driving) ?? [],
      people: waiting,
      departed,
      arrived,
      teleported: teleportStarted,
      emergencyStopping,
      colliding,
      expected,
      troubles: [...observations.refused.map(({ message }) => message), ...observations.troubles],
    };
  };
  return {
    get timeS() {
      return nowS;
    },
    stepS,
    sumo,
    show: (intersection, lamps) => lanternOf(intersection).show(lamps),
    fault: (intersection) => lanternOf(intersection).fault,
    step,
    close: () => sumo.close(),
  };
};
