/**
 * `node tools/bench/control/estimate-accuracy.ts DATA WORK`: compares the queues and waits that
 * vehicle detection estimates from loops with SUMO's true ones. The corridors run their existing
 * timing, so every build sees the same traffic.
 *
 * The figures of Greenwave 0.10.0 are for 48th Street and Guadalupe Road, which are held out
 * (`--only 48th-83 guadalupe-181`). They give the mean and the range of three runs of 30 minutes,
 * with `--seed` 1 to 3, in vehicles:
 *
 * | Queue                                         | Length           | Mean error     |
 * |-----------------------------------------------|------------------|----------------|
 * | On an approach, if it passes the advance loop | 26.5 (21.5–31.8) | 8.1 (5.8–11.3) |
 * | In a turn bay                                 | 4.6 (3.9–5.3)    | 2.6 (2.1–3.0)  |
 *
 * The error in a turn bay is large because a loop before the bay does not show who turns.
 * `docs/design/benchmarks.md` quotes these figures.
 */
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Command, Option } from 'commander';
import { integerInRange, parseSeconds } from '../../../cli/options/options.ts';
import { arrivalsMachine } from '../../../machines/signals/vehicle-detection/arrivals.ts';
import { formatTable } from '../markdown.ts';
import { type Build, judgeEstimates } from './estimate-run.ts';
import { CORRIDORS, ESTIMATE_CORRIDORS } from './networks.ts';
import { prepareScenario } from './scenarios.ts';

const STREETS = [...CORRIDORS, ...ESTIMATE_CORRIDORS];

const command = new Command('estimate-accuracy')
  .description("Compares the traffic estimate from loops with SUMO's vehicles.")
  .argument('<data>', 'the folder that GREENWAVE_TEST_DATA names')
  .argument('<work>', 'a folder for scenarios')
  .addOption(
    new Option('--only <corridors...>', 'default: all that are not held out').choices(
      STREETS.map(({ name }) => name),
    ),
  )
  .option('--earlier <checkout>', 'also judge this built checkout of an earlier release')
  .option('--seed <seed>', "SUMO's seed", integerInRange(1, 100), 1)
  .option('--duration <seconds>', 'the length of each run', parseSeconds, 1800)
  .parse();
const options = command.opts<{
  only?: string[];
  earlier?: string;
  seed: number;
  duration: number;
}>();
const [data = '', work = ''] = command.args.map((path) => resolve(path));

const builds: Build[] = [{ name: 'this', machine: arrivalsMachine, errors: {} }];
if (options.earlier) {
  const module = join(resolve(options.earlier), 'dist/index.js');
  const { arrivalsMachine: machine } = await import(pathToFileURL(module).href);
  builds.unshift({ name: 'earlier', machine, errors: {} });
}

for (const corridor of STREETS) {
  if (options.only ? !options.only.includes(corridor.name) : corridor.isHeldOut) continue;
  const file = await prepareScenario(corridor, { data, work });
  await judgeEstimates(file, builds, { seed: options.seed, durationS: options.duration });
  console.error(`finished ${corridor.name}`);
}

const rows = builds.flatMap(({ name, errors }) =>
  Object.entries(errors).map(([key, { samples, ...sums }]) => [
    ...key.split('|'),
    name,
    `${samples}`,
    ...Object.values(sums).map((sum) => (sum / samples).toFixed(2).replace('-', '−')),
  ]),
);
const HEADINGS = ['Lane', 'Signal', 'Build', 'Samples', 'Queue', 'Bias', 'Mean error'];
console.log(
  formatTable([...HEADINGS, 'Longest wait (s)', 'Bias (s)', 'Mean error (s)'], rows.sort()),
);
