/**
 * Generates held-out benchmark scenarios, which no controller was tuned for: random networks from
 * SUMO's `netgenerate`, with enough demand to congest their fixed-time programs. The same seed
 * generates the same scenarios on every host with the same SUMO version.
 */
import { execFile } from 'node:child_process';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { type Random, random } from '../../../simulation/district/random.ts';
import { SumoError } from '../error.ts';
import { findSumo } from '../program.ts';
import { readScenario, type SumoScenario } from '../scenario.ts';
import { runOwnPrograms } from './own-runs.ts';

/** Length of the departure period. The time left until `END_S` lets running vehicles arrive. */
const TRAFFIC_S = 1200;
const END_S = 1800;
/** Range of the target mean delay. Demand grows until the fixed-time programs reach the target. */
const CONGESTED_S = { least: 90, most: 240 };
const GROWTH = 1.3;
const GROWTHS_MAX = 20;
/**
 * Maximum number of teleports. More indicate gridlock, in which signal control has little effect.
 */
const TELEPORTS_MAX = 2;
/** Minimum number of traffic lights in a generated network. */
const LIGHTS_MIN = 4;
/** Weight of fringe edges as trip origins and destinations, relative to inner edges. */
const THROUGH = 10;
const WAYS = 40;
/** Maximum number of attempts to generate a network, and to sample each origin-destination pair. */
const TRIES_MAX = 100;

/** Generates the scenario `name` in a directory and returns its path. Rejects with `SumoError`. */
export const makeTown = async (folder: string, seed: string, name: string): Promise<string> => {
  const draw = random(0, `${seed} ${name}`);
  const path = (ending: string) => join(folder, `${name}.${ending}`);
  await mkdir(folder, { recursive: true });
  await writeFile(path('rou.xml'), '<routes/>\n');
  await writeFile(path('sumocfg'), configuration(name));
  const { scenario, lights, ways } = await streetsWithLights(path, draw);
  const enoughS = draw.between(CONGESTED_S.least, CONGESTED_S.most);
  const startsAt = Array.from({ length: 10_000 }, () => draw.next());
  let vehicles = Math.round(100 * Math.sqrt(lights));
  let before = '';
  for (let growth = 0; growth < GROWTHS_MAX; growth += 1) {
    const traffic = trips(ways, startsAt.slice(0, vehicles));
    await writeFile(path('rou.xml'), traffic);
    const own = { control: 'sumo-fixed', seed: 1, teleportS: 300 } as const;
    const { meanDelayS, teleports } = await runOwnPrograms(scenario, own);
    if (teleports > TELEPORTS_MAX && before !== '') await writeFile(path('rou.xml'), before);
    if (teleports > TELEPORTS_MAX || meanDelayS >= enoughS) break;
    before = traffic;
    vehicles = Math.round(vehicles * GROWTH);
  }
  return path('sumocfg');
};

const streetsWithLights = async (path: (ending: string) => string, draw: Random) => {
  for (let k = 0; k < TRIES_MAX; k += 1) {
    await makeStreets(path('net.xml'), draw);
    const scenario = await readScenario(path('sumocfg'));
    const lights = new Set(scenario.roads.programs.map(({ light }) => light)).size;
    const ways = lights < LIGHTS_MIN ? [] : waysOf(scenario, draw);
    if (ways.length === WAYS) return { scenario, lights, ways };
  }
  throw new SumoError(
    `netgenerate produced no usable network with at least ${LIGHTS_MIN} traffic lights ` +
      `in ${TRIES_MAX} attempts`,
  );
};

const configuration = (name: string): string => `<configuration>
  <net-file value="${name}.net.xml"/>
  <route-files value="${name}.rou.xml"/>
  <begin value="0"/>
  <end value="${END_S}"/>
</configuration>
`;

const makeStreets = async (file: string, draw: Random): Promise<void> => {
  const lengthM = Math.round(draw.between(120, 300));
  const shape = draw.chance(0.5)
    ? [
        '--grid',
        '--grid.length',
        `${lengthM}`,
        '--grid.attach-length',
        '250',
        '--grid.x-number',
        `${2 + draw.below(3)}`,
        '--grid.y-number',
        `${2 + draw.below(2)}`,
        '--default-junction-type',
        'traffic_light',
      ]
    : [
        '--rand',
        '--rand.iterations',
        `${12 + draw.below(15)}`,
        '--rand.min-angle',
        '50',
        '--rand.min-distance',
        `${lengthM}`,
        '--rand.max-distance',
        `${lengthM + 150}`,
        '--tls.guess',
        '--tls.guess.threshold',
        '50',
      ];
  const options = [
    '--default.lanenumber',
    `${1 + draw.below(3)}`,
    '--default.speed',
    '13.9',
    ...(draw.chance(0.4) ? ['--random-lanenumber'] : []),
    ...(draw.chance(0.5) ? ['--turn-lanes', '1', '--turn-lanes.length', '50'] : []),
    ...(draw.chance(0.3) ? ['--sidewalks.guess', '--crossings.guess'] : []),
    '--tls.layout',
    draw.pick(['opposites', 'incoming']),
    '--tls.cycle.time',
    `${draw.pick([60, 90, 120])}`,
    '--no-turnarounds',
    '--seed',
    `${draw.below(1e6)}`,
    '--xml-validation',
    'never',
  ];
  const program = findSumo('netgenerate', process.env);
  try {
    await promisify(execFile)(program, [...shape, ...options, '--output-file', file]);
  } catch (error) {
    throw new SumoError(`netgenerate failed:\n${(error as { stderr?: string }).stderr?.trim()}`);
  }
};

interface Way {
  readonly from: string;
  readonly to: string;
}

/** Samples origin-destination pairs, with a higher weight for fringe edges. */
const waysOf = ({ roads }: SumoScenario, draw: Random): readonly Way[] => {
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
  const often = (is: (id: string) => boolean) =>
    streets.flatMap(({ id }) => Array<string>(is(id) ? THROUGH : 1).fill(id));
  const begins = often((id) => !entered.has(id));
  const ends = often((id) => !next.has(id));
  const ways: Way[] = [];
  for (let k = 0; k < WAYS * TRIES_MAX && ways.length < WAYS; k += 1) {
    const way = { from: draw.pick(begins), to: draw.pick(ends) };
    if (way.from !== way.to && isWay(next, way)) ways.push(way);
  }
  return ways;
};

/**
 * True if the destination edge is reachable from the origin edge but is not its direct successor.
 */
const isWay = (next: ReadonlyMap<string, ReadonlySet<string>>, { from, to }: Way): boolean => {
  const seen = new Set([from]);
  for (const street of seen) for (const one of next.get(street) ?? []) seen.add(one);
  return seen.has(to) && !next.get(from)?.has(to);
};

/**
 * Formats a route file with one trip per departure time. Times are fractions of the departure
 * period.
 */
const trips = (ways: readonly Way[], moments: readonly number[]): string => {
  const starts = moments.map((part, k) => ({ atS: part * TRAFFIC_S, way: ways[k % ways.length] }));
  const lines = starts
    .sort((a, b) => a.atS - b.atS)
    .map(({ atS, way }, k) => {
      const where = `from="${way?.from}" to="${way?.to}" departLane="best" departSpeed="max"`;
      return `  <trip id="v${k}" depart="${atS.toFixed(1)}" ${where}/>\n`;
    });
  return `<routes>\n${lines.join('')}</routes>\n`;
};
