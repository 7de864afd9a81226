/**
 * `node dist/tools/bench/control/estimate-accuracy.js DATA WORK`: compares the queues and waits that
 * vehicle detection estimates from loops with SUMO's true ones. The corridors run their existing
 * timing, so every build sees the same traffic.
 */
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Command, Option } from 'commander';
import { createActor } from 'xstate';
import { integerInRange, parseSeconds } from '../../../cli/options/options.ts';
import { prepareDrive } from '../../../integrations/sumo/drive/drive-setup.ts';
import { createLampReader } from '../../../integrations/sumo/drive/program-recording.ts';
import { startScenario } from '../../../integrations/sumo/running-scenario.ts';
import { arrivalsMachine } from '../../../machines/vehicle-detection/arrivals.ts';
import type { TrafficEstimate } from '../../../machines/vehicle-detection/traffic-estimate.ts';
import type { Lamps } from '../../../protocol/cabinet/lamp.ts';
import type { SensorFrame } from '../../../protocol/cabinet/sensor-readings.ts';
import type { Intersection } from '../../../protocol/district/district.ts';
import { formatTable } from '../markdown.ts';
import { addEstimateErrors, createQueueObserver, type EstimateErrors } from './estimate-errors.ts';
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

interface Build {
  readonly name: string;
  readonly machine: typeof arrivalsMachine;
  readonly errors: EstimateErrors;
}

const builds: Build[] = [{ name: 'this', machine: arrivalsMachine, errors: {} }];
if (options.earlier) {
  const module = join(resolve(options.earlier), 'dist/machines/vehicle-detection/arrivals.js');
  const { arrivalsMachine: machine } = await import(pathToFileURL(module).href);
  builds.unshift({ name: 'earlier', machine, errors: {} });
}

/** Returns a function that gives a build's estimate for each sensor frame. */
const startDetection = ({ machine }: Build, intersection: Intersection) => {
  const stoppedClock = { setTimeout: () => 0, clearTimeout: () => {} };
  const input = { id: intersection.id, intersection, links: [] };
  const actor = createActor(machine, { input, clock: stoppedClock }).start();
  let estimate: Pick<TrafficEstimate, 'lanes'> = { lanes: [] };
  actor.on('arrivals.expected', (event) => {
    estimate = event;
  });
  return (frame: SensorFrame, lamps: Lamps, at: number) => {
    actor.send({ type: 'lamps.shown', lamps, at });
    actor.send({ type: 'sensors.read', ...frame, at });
    return estimate;
  };
};

const judge = async (file: string): Promise<void> => {
  const { scenario, district } = await prepareDrive(file, { sensing: 'loops' }, () => {});
  const { intersections } = district;
  const sites = intersections.map((intersection) => ({
    intersection,
    observe: createQueueObserver(intersection),
    detections: builds.map((build) => ({ build, detect: startDetection(build, intersection) })),
  }));
  const traffic = await startScenario({
    ...{ scenario, intersections, sensing: 'loops', sights: true },
    ...{ environment: process.env, args: ['--seed', `${options.seed}`] },
  });
  const readChanges = createLampReader(traffic, intersections, scenario);
  const shown = new Map<string, Lamps>();
  try {
    while (traffic.timeS < scenario.beginS + options.duration) {
      const { reads, sightings, timeS } = await traffic.step();
      for (const [id, lamps] of await readChanges()) shown.set(id, lamps);
      for (const { intersection, observe, detections } of sites) {
        const [frame, lamps] = [reads.get(intersection.id), shown.get(intersection.id)];
        if (!frame || !lamps) continue;
        const queues = observe(sightings, timeS);
        for (const { build, detect } of detections) {
          const estimate = detect(frame, lamps, timeS * 1000);
          addEstimateErrors(build.errors, intersection, { lamps, estimate, queues, frame });
        }
      }
    }
  } finally {
    await traffic.close();
  }
};

for (const corridor of STREETS) {
  if (options.only ? !options.only.includes(corridor.name) : corridor.isHeldOut) continue;
  await judge(await prepareScenario(corridor, { data, work }));
  console.error(`finished ${corridor.name}`);
}

const rows = builds.flatMap(({ name, errors }) =>
  Object.entries(errors).map(([key, { samples, ...sums }]) => [
    ...key.split('|'),
    name,
    `${samples}`,
    ...Object.values(sums).map((sum) => (sum / samples).toFixed(1).replace('-', '−')),
  ]),
);
const HEADINGS = ['Lane', 'Signal', 'Build', 'Samples', 'Queue', 'Bias', 'Mean error'];
console.log(
  formatTable([...HEADINGS, 'Longest wait (s)', 'Bias (s)', 'Mean error (s)'], rows.sort()),
);
