/**
 * Runs a SUMO scenario step by step under lamps that the caller sets. All links of a light change
 * at once, each step checks that SUMO shows the lamps it was sent, and returns the sensor readings
 * of each intersection.
 *
 * Changed lamps, new subscriptions and the step travel in one message, and one answer brings all
 * values. Nothing is asked for singly while the simulation runs.
 *
 * A light keeps its program from the network until its lamps are set for the first time.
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
  /** Whether steps include sightings of every vehicle, for figures and diagrams. */
  readonly sights?: boolean;
  /** Further options of SUMO’s command line: `['--seed', '7', '--time-to-teleport', '300']`. */
  readonly args?: readonly string[];
}

/** The result of a step. Lists contain vehicle ids. */
export interface ScenarioStep {
  /** SUMO’s time after the step. */
  readonly timeS: number;
  readonly readings: Readings;
  /** What the nodes of each intersection get: its readings, and who waits at its crossings. */
  readonly reads: ReadonlyMap<string, Read>;
  /** Empty unless `sights` is set. */
  readonly sightings: readonly Sighting[];
  /** Those who stand at a crossing with lights, however vehicles are sensed. */
  readonly people: readonly WaitingPerson[];
  readonly departed: readonly string[];
  readonly arrived: readonly string[];
  readonly teleported: readonly string[];
  readonly emergencyStopping: readonly string[];
  readonly colliding: readonly string[];
  /** Vehicles that are driving or have yet to start. */
  readonly expected: number;
  /** Commands that SUMO rejected and values that it could not give, in words. */
  readonly troubles: readonly string[];
}

export interface RunningScenario {
  readonly timeS: number;
  readonly stepS: number;
  readonly sumo: Sumo;
  /** Shows these lamps from the next step on. Throws for an unknown intersection. */
  show(intersection: string, lamps: Lamps): void;
  /** What was wrong with the lamps of an intersection after the last step. */
  fault(intersection: string): string | undefined;
  /** Runs one step, or all steps up to an instant. Rejects when SUMO has ended. */
  step(timeS?: number): Promise<ScenarioStep>;
  /** Ends SUMO, whatever it is doing. */
  close(): Promise<Ending>;
}

const clock = watch(simulation, [
  ...(['timeS', 'departed', 'arrived', 'teleportStarted'] as const),
  ...(['emergencyStopping', 'colliding', 'expected'] as const),
]);
const states = watch(trafficLight, ['state']);

/** Starts a scenario. When it rejects with `SumoError`, it leaves nothing behind. */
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

/** Starts SUMO. Once everything is loaded, the file of detectors is not needed any more. */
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

/** The values of these outcomes. Throws one `SumoError` that lists all rejected commands. */
const valuesOf = <T>(outcomes: readonly Outcome<T>[]): T[] => {
  const refused = outcomes.flatMap((one) => ('refused' in one ? [one.refused.message] : []));
  if (refused.length > 0) throw new SumoError(`SUMO refuses:\n  ${refused.join('\n  ')}`);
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
    if (!lantern) throw new SumoError(`${intersection} is no intersection of this scenario`);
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
    if (!seen) throw new SumoError('SUMO did not say what time it is');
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
