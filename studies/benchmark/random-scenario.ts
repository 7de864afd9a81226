/**
 * Generates held-out benchmark scenarios, which no controller was tuned for: random networks from
 * SUMO's `netgenerate`, with enough demand to congest their fixed-time programs. Some have crossings
 * and pedestrians. The same seed generates the same scenarios on every host with the same SUMO
 * version.
 */
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { SumoError } from '../../integrations/sumo/io/error.ts';
import { readScenario, type SumoScenario } from '../../integrations/sumo/scenario.ts';
import { createRandom, type Random } from '../../simulation/district/random.ts';
import { runBaselinePrograms } from './baseline-run.ts';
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
/** Weight of fringe edges as trip origins and destinations, relative to inner edges. */
const FRINGE_FACTOR = 10;
const OD_PAIR_COUNT = 40;
const WALKS_PER_LIGHT = 30;
/** Maximum number of attempts to generate a network, and to sample each origin-destination pair. */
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
  await writeFile(path('sumocfg'), formatConfiguration(name));
  const { scenario, lights, ways } = await generateSignalisedNetwork(path, kind, rng);
  const targetDelayS = rng.between(TARGET_DELAY_S[kind].min, TARGET_DELAY_S[kind].max);
  const departureFractions = Array.from({ length: 10_000 }, () => rng.next());
  const walks = sampleWalks(scenario, lights * WALKS_PER_LIGHT, rng);
  let vehicles = Math.round(100 * Math.sqrt(lights));
  let previousTraffic = '';
  for (let growth = 0; growth < GROWTH_STEPS_MAX; growth += 1) {
    const traffic = formatRoutes([
      ...listTrips(ways, departureFractions.slice(0, vehicles)),
      ...walks,
    ]);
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

const formatConfiguration = (name: string): string => `<configuration>
  <net-file value="${name}.net.xml"/>
  <route-files value="${name}.rou.xml"/>
  <begin value="0"/>
  <end value="${END_S}"/>
</configuration>
`;

interface OdPair {
  readonly from: string;
  readonly to: string;
}

/** Samples origin-destination pairs, with a higher weight for fringe edges. */
const sampleOdPairs = ({ roads }: SumoScenario, rng: Random): readonly OdPair[] => {
  const next = new Map<string, Set<string>>();
  const entered = new Set<string>();
  const streets = [...roads.edges.values()].filter(
    ({ use, lanes }) => use === 'normal' && lanes.some(({ kind }) => kind === 'vehicle'),
  );
  const names = new Set(streets.map(({ id }) => id));
  for (const { from, to } of roads.connections) {
    if (!names.has(from) || !names.has(to)) continue;
    next.set(from, (next.get(from) ?? new Set()).add(to));
    entered.add(to);
  }
  const weightEdges = (isFringe: (id: string) => boolean) =>
    streets.flatMap(({ id }) => Array<string>(isFringe(id) ? FRINGE_FACTOR : 1).fill(id));
  const origins = weightEdges((id) => !entered.has(id));
  const destinations = weightEdges((id) => !next.has(id));
  const pairs: OdPair[] = [];
  for (let k = 0; k < OD_PAIR_COUNT * ATTEMPTS_MAX && pairs.length < OD_PAIR_COUNT; k += 1) {
    const pair = { from: rng.pick(origins), to: rng.pick(destinations) };
    if (pair.from !== pair.to && isRoutable(next, pair)) pairs.push(pair);
  }
  return pairs;
};

/**
 * True if the destination edge is reachable from the origin edge but is not its direct successor.
 */
const isRoutable = (
  next: ReadonlyMap<string, ReadonlySet<string>>,
  { from, to }: OdPair,
): boolean => {
  const seen = new Set([from]);
  for (const street of seen) for (const one of next.get(street) ?? []) seen.add(one);
  return seen.has(to) && !next.get(from)?.has(to);
};

/** An element of a route file, with its departure time. */
interface Departure {
  readonly atS: number;
  readonly xml: string;
}

/** Returns one trip for each departure time, which is given as a fraction of the period. */
const listTrips = (pairs: readonly OdPair[], departureFractions: readonly number[]): Departure[] =>
  departureFractions
    .map((fraction, k) => ({ atS: fraction * DEPARTURE_PERIOD_S, pair: pairs[k % pairs.length] }))
    .sort((a, b) => a.atS - b.atS)
    .map(({ atS, pair }, k) => {
      const attributes = `from="${pair?.from}" to="${pair?.to}" departLane="best" departSpeed="max"`;
      return { atS, xml: `<trip id="v${k}" depart="${atS.toFixed(1)}" ${attributes}/>` };
    });

/** Samples short walks through signalised junctions. A network without crossings gets none. */
const sampleWalks = ({ roads }: SumoScenario, count: number, rng: Random): Departure[] => {
  if (![...roads.edges.values()].some(({ use }) => use === 'crossing')) return [];
  const turns = roads.connections.filter(
    ({ from, signal }) => signal && roads.edges.get(from)?.use === 'normal',
  );
  return Array.from({ length: count }, (_, k) => {
    const atS = rng.between(0, DEPARTURE_PERIOD_S);
    const { from, to } = rng.pick(turns);
    const attributes = `id="p${k}" depart="${atS.toFixed(1)}" departPos="-10"`;
    const walk = `<walk from="${from}" to="${to}" arrivalPos="10"/>`;
    return { atS, xml: `<person ${attributes}>${walk}</person>` };
  });
};

const formatRoutes = (departures: readonly Departure[]): string => {
  const lines = departures.toSorted((a, b) => a.atS - b.atS).map(({ xml }) => `  ${xml}\n`);
  return `<routes>\n${lines.join('')}</routes>\n`;
};
