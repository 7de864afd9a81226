/**
 * `npm run bench:sumo -- SCENARIO.sumocfg`: measures the overhead of exchanging data with SUMO at
 * every step. The scenario runs in several modes in turn: SUMO alone, stepped over TraCI without
 * sensors, and stepped with each level of vehicle detection. All modes use SUMO's own signal
 * programs. Compare only ratios between hosts, because absolute times depend on the host.
 */
import { execFileSync } from 'node:child_process';
import Table from 'cli-table3';
import { Command } from 'commander';
import { importNetwork } from '../../formats/sumo/import/import-network.ts';
import { findSumo } from '../../formats/sumo/io/executables.ts';
import { readScenario } from '../../formats/sumo/scenario.ts';
import { startSumo } from '../../formats/sumo/sumo.ts';
import { SENSING, type Sensing } from '../../protocol/cabinet/sensor-readings.ts';
import { startScenario } from '../../studies/drive/simulator/running-scenario.ts';
import { parseCount } from './integer-option.ts';
import { formatTwoDigits, summariseSamples } from './statistics.ts';

const command = new Command('bench:sumo')
  .description('Measures the overhead of exchanging data with SUMO at every step.')
  .argument('<scenario>', 'SUMO configuration file (.sumocfg)')
  .option('--runs <n>', 'number of runs in each mode', parseCount, 5)
  .option('--seconds <n>', 'simulated seconds per run', parseCount, 3600)
  .parse();
const { runs, seconds } = command.opts<{ runs: number; seconds: number }>();
const scenario = await readScenario(command.args[0] ?? '');
const { intersections } = importNetwork(scenario.roads, { name: 'bench' }).district;
const endS = scenario.beginS + seconds;
const environment = process.env;
const args = ['--seed', '1', '--no-warnings', 'true', '--time-to-teleport', '300'];
const config = ['-c', scenario.file, ...args];

const runSumoAlone = async (): Promise<void> => {
  const quiet = ['--no-step-log', 'true', '--xml-validation', 'never', '--end', `${endS}`];
  execFileSync(findSumo('sumo', environment), [...config, ...quiet], { stdio: 'ignore' });
};

const runStepped = async (): Promise<void> => {
  const sumo = await startSumo({ args: config, environment });
  for (let remaining = seconds; remaining > 0; remaining--) await sumo.client.step();
  await sumo.close();
};

const createSensingRun = (sensing: Sensing) => async (): Promise<void> => {
  const simulation = await startScenario({ scenario, intersections, sensing, environment, args });
  while (simulation.timeS < endS) await simulation.step();
  await simulation.close();
};

const modes: readonly (readonly [string, () => Promise<void>])[] = [
  ['SUMO alone', runSumoAlone],
  ['stepped over TraCI, no sensors', runStepped],
  ...SENSING.map((sensing) => [`sensing: ${sensing}`, createSensingRun(sensing)] as const),
];
const rates = modes.map((): number[] => []);
/** CPU time of this process per SUMO step, in milliseconds, for each benchmark mode and run. */
const costs = modes.map((): number[] => []);
for (let run = 1; run <= runs; run++) {
  process.stderr.write(`run ${run} of ${runs} …\n`);
  for (const [k, [, runMode]] of modes.entries()) {
    const startMs = performance.now();
    const before = process.cpuUsage();
    await runMode();
    const { user, system } = process.cpuUsage(before);
    rates[k]?.push((seconds * 1000) / (performance.now() - startMs));
    costs[k]?.push((user + system) / 1000 / seconds);
  }
}
const table = new Table({
  head: ['steps/s, including load time', 'n', 'min', 'median', 'max', 'client CPU (ms/step)'],
});
for (const [k, [name]] of modes.entries()) {
  const values = rates[k] ?? [];
  const { median } = summariseSamples(values);
  const figures = [Math.min(...values), median, Math.max(...values)].map(formatTwoDigits);
  const cost = summariseSamples(costs[k] ?? []).median.toFixed(3);
  table.push([name, `${values.length}`, ...figures, cost]);
}
process.stdout.write(`${table.toString()}\n`);
