/**
 * Generates held-out benchmark scenarios, which no controller was tuned for: random networks from
 * SUMO's `netgenerate`, with enough demand to congest their fixed-time programs. Some have crossings
 * and pedestrians. The same seed generates the same scenarios on every host with the same SUMO
 * version.
 */
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { SumoError } from '../../formats/sumo/io/error.ts';
import { readScenario } from '../../formats/sumo/scenario.ts';
import { createRandom, type Random } from '../../simulation/district/random.ts';
import { runBaselinePrograms } from './baseline-run.ts';
import {
  formatConfiguration,
  formatRoutes,
  listTrips,
  OD_PAIR_COUNT,
  sampleOdPairs,
  sampleWalks,
} from './random-demand.ts';
import { generateNetwork, type NetworkKind } from './random-network.ts';

/**
 * Length of the period in which vehicles depart. The rest of the simulation, until `END_S`, gives
 * them time to finish their trips.
 */
const DEPARTURE_PERIOD_S = 1200;
const END_S = 1800;
/**
 * Range of the target mean delay. The generator increases demand until the delay under fixed-time
 * control reaches the target.
 */
const TARGET_DELAY_S = { mixed: { min: 90, max: 240 }, joined: { min: 180, max: 240 } };
const GROWTH_FACTOR = 1.3;
const GROWTH_STEPS_MAX = 20;
/**
 * Maximum number of vehicle teleports in a generated scenario. More teleports indicate gridlock, in
 * which signal control has little effect.
 */
const TELEPORTS_MAX = 2;
/** Minimum number of traffic lights in a generated network. */
const LIGHTS_MIN = 4;
const WALKS_PER_LIGHT = 30;
/** Maximum number of attempts to generate a network. */
const ATTEMPTS_MAX = 100;

/** Generates the scenario `name` in a directory and returns its path. Rejects with `SumoError`. */
export const generateScenario = async (
  folder: string,
  seed: string,
  name: string,
  kind: NetworkKind = 'mixed',
): Promise<string> => {
  const rng = createRandom(0, `${seed} ${name}`);
  const path = (extension: string) => join(folder, `${name}.${extension}`);
  await mkdir(folder, { recursive: true });
  await writeFile(path('rou.xml'), '<routes/>\n');
  await writeFile(path('sumocfg'), formatConfiguration(name, END_S));
  const { scenario, lights, ways } = await generateSignalisedNetwork(path, kind, rng);
  const targetDelayS = rng.between(TARGET_DELAY_S[kind].min, TARGET_DELAY_S[kind].max);
  const departuresS = Array.from({ length: 10_000 }, () => rng.next() * DEPARTURE_PERIOD_S);
  const walks = sampleWalks(
    scenario,
    { count: lights * WALKS_PER_LIGHT, periodS: DEPARTURE_PERIOD_S },
    rng,
  );
  let vehicles = Math.round(100 * Math.sqrt(lights));
  let previousTraffic = '';
  for (let growth = 0; growth < GROWTH_STEPS_MAX; growth += 1) {
    const traffic = formatRoutes([...listTrips(ways, departuresS.slice(0, vehicles)), ...walks]);
    await writeFile(path('rou.xml'), traffic);
    const baseline = { control: 'sumo-fixed', seed: 1, teleportS: 300 } as const;
    const { meanDelayS, teleports } = await runBaselinePrograms(scenario, baseline);
    if (teleports > TELEPORTS_MAX && previousTraffic !== '')
      await writeFile(path('rou.xml'), previousTraffic);
    if (teleports > TELEPORTS_MAX || meanDelayS >= targetDelayS) break;
    previousTraffic = traffic;
    vehicles = Math.round(vehicles * GROWTH_FACTOR);
  }
  return path('sumocfg');
};

const generateSignalisedNetwork = async (
  path: (extension: string) => string,
  kind: NetworkKind,
  rng: Random,
) => {
  for (let k = 0; k < ATTEMPTS_MAX; k += 1) {
    await generateNetwork(path('net.xml'), kind, rng);
    const scenario = await readScenario(path('sumocfg'));
    const lights = new Set(scenario.roads.programs.map(({ light }) => light)).size;
    const ways = lights < LIGHTS_MIN ? [] : sampleOdPairs(scenario, rng);
    if (ways.length === OD_PAIR_COUNT) return { scenario, lights, ways };
  }
  throw new SumoError(
    `netgenerate produced no usable network with at least ${LIGHTS_MIN} traffic lights ` +
      `in ${ATTEMPTS_MAX} attempts`,
  );
};
