/**
 * Generates scenarios like those of SUMO's OpenStreetMap wizard: irregular streets of which some are
 * very short, joined lights with crossings and actuated programs, and ten minutes of random trips.
 */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { findSumo } from '../../../formats/sumo/io/executables.ts';
import { readScenario } from '../../../formats/sumo/scenario.ts';
import { createRandom, type Random } from '../../../simulation/district/random.ts';
import {
  formatConfiguration,
  formatRoutes,
  listTrips,
  sampleOdPairs,
  sampleWalks,
} from '../../../studies/random-towns/random-demand.ts';

const PERIOD_S = 600;
const ATTEMPTS_MAX = 200;
/** Without this option of the wizard, SUMO aborts if a pedestrian finds no way across a junction. */
const WIZARD_OPTION = '<ignore-route-errors value="true"/>';

const sampleOptions = (rng: Random): string[] => [
  ...(rng.chance(0.3)
    ? [
        '--grid',
        '--grid.x-number=2',
        '--grid.y-number=2',
        `--grid.x-length=${rng.between(20, 60)}`,
        `--grid.y-length=${rng.between(25, 200)}`,
        '--grid.attach-length=150',
        '--tls.set=A0,A1,B0,B1',
      ]
    : [
        '--rand',
        `--rand.iterations=${10 + rng.below(8)}`,
        '--rand.min-angle=55',
        '--rand.min-distance=20',
        `--rand.max-distance=${rng.between(120, 220)}`,
        '--tls.guess',
        '--tls.guess.threshold=40',
      ]),
  `--default.lanenumber=${1 + rng.below(2)}`,
  '--default.speed=13.8',
  '--tls.join',
  `--tls.join-dist=${rng.between(20, 60)}`,
  `--tls.default-type=${rng.chance(0.75) ? 'actuated' : 'static'}`,
  '--sidewalks.guess',
  '--crossings.guess',
  '--no-turnarounds',
  '--no-warnings',
  '--xml-validation=never',
  `--seed=${rng.below(1e6)}`,
];

/** Writes a scenario with at least one joined light, and returns its path. The name is the seed. */
export const generateMap = async (folder: string, name: string): Promise<string> => {
  const rng = createRandom(0, name);
  const path = (extension: string) => join(folder, `${name}.${extension}`);
  mkdirSync(folder, { recursive: true });
  writeFileSync(path('rou.xml'), formatRoutes([]));
  writeFileSync(
    path('sumocfg'),
    formatConfiguration(name, PERIOD_S).replace('</', `${WIZARD_OPTION}</`),
  );
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt += 1) {
    const options = [...sampleOptions(rng), '--output-file', path('net.xml')];
    execFileSync(findSumo('netgenerate', process.env), options);
    if (!/<tlLogic id="joined/.test(readFileSync(path('net.xml'), 'utf8'))) continue;
    const scenario = await readScenario(path('sumocfg'));
    const departuresS = Array.from({ length: 100 + rng.below(150) }, () =>
      rng.between(0, PERIOD_S),
    );
    const trips = listTrips(sampleOdPairs(scenario, rng), departuresS);
    const walks = sampleWalks(scenario, { count: 20 + rng.below(80), periodS: PERIOD_S }, rng);
    writeFileSync(path('rou.xml'), formatRoutes([...trips, ...walks]));
    return path('sumocfg');
  }
  throw new Error(`netgenerate joined no lights in ${ATTEMPTS_MAX} attempts`);
};
