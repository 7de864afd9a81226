/**
 * `node dist/tools/bench/empty-greens/empty-greens.js DATA WORK`: counts the time for which adaptive
 * control lets road users wait for an empty street, and lists each period above the limit.
 */
import { readFile, writeFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { Command, Option } from 'commander';
import { integerInRange } from '../../../cli/options/options.ts';
import { sumOf } from '../../../protocol/arithmetic.ts';
import { prepareDrive } from '../../../studies/drive/drive-setup.ts';
import { CORRIDORS, MAPS, type Network, PUBLIC_NETWORKS } from '../control/networks.ts';
import { prepareScenario } from '../control/scenarios.ts';
import { formatTable } from '../markdown.ts';
import { driveWithOracle } from './judged-run.ts';
import { EMPTY_GREEN_S_MAX } from './oracle.ts';

/** Networks and corridors have no empty streets at their own demand. */
const LIGHT_TRAFFIC = { scale: 0.33, durationS: 900 };
const NETWORKS: readonly Network[] = [
  ...MAPS,
  ...Array.from(
    { length: 10 },
    (_, k): Network => ({ kind: 'generated map', name: `fresh-${k + 1}` }),
  ),
  ...[...PUBLIC_NETWORKS, ...CORRIDORS].filter(({ name }) =>
    ['cologne3', 'cologne8', 'elliot-213', 'southern-127'].includes(name),
  ),
];

const command = new Command('empty-greens')
  .description('Finds the greens that adaptive control holds for nobody while somebody waits.')
  .argument('<data>', 'the folder that GREENWAVE_TEST_DATA names')
  .argument('<work>', 'a folder for scenarios')
  .addOption(
    new Option('--only <networks...>', 'run only these').choices(NETWORKS.map(({ name }) => name)),
  )
  .option('--seed <seed>', "SUMO's seed", integerInRange(1, 100), 1)
  .parse();
const { only, seed } = command.opts<{ only?: string[]; seed: number }>();
const [data = '', work = ''] = command.args.map((path) => resolve(path));

const prepare = async (network: Network) => {
  const file = await prepareScenario(network, { data, work });
  if (network.kind === 'map' || network.kind === 'generated map')
    return prepareDrive(file, { seed }, () => {});
  const text = await readFile(file, 'utf8');
  const scale = `<scale value="${LIGHT_TRAFFIC.scale}"/>`;
  await writeFile(file, text.replace(/<\/\w*configuration>/i, `${scale}$&`));
  const loops =
    network.kind === 'corridor' && ({ sensing: 'loops', keepClearanceTimes: true } as const);
  const setup = await prepareDrive(file, { seed, ...loops }, () => {});
  return { ...setup, endS: setup.scenario.beginS + LIGHT_TRAFFIC.durationS };
};

const rows: string[][] = [];
for (const network of NETWORKS.filter(({ name }) => only?.includes(name) ?? true)) {
  const { meanDelayS, emptyGreens } = await driveWithOracle(await prepare(network));
  const long = emptyGreens
    .filter(({ durationS }) => durationS > EMPTY_GREEN_S_MAX)
    .map((one) => `${one.intersection} ${one.group}: ${one.durationS} s from ${one.fromS} s`);
  const lostS = sumOf(emptyGreens.map((one) => one.lostS));
  rows.push([network.name, meanDelayS.toFixed(1), lostS.toFixed(0), long.join('; ')]);
  console.error(`finished ${network.name}`);
}
const HEADINGS = ['Network', 'Delay (s)', 'Lost vehicle-seconds'];
console.log(formatTable([...HEADINGS, `Periods above ${EMPTY_GREEN_S_MAX} s`], rows));
