/** Writes the SUMO scenario of a network into a working folder. */

import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { parseSynchroInput, readSynchroInput } from '../../../formats/synchro/synchro-input.ts';
import { retimeUtdf } from '../../../studies/retime-synchro/retime-utdf.ts';
import {
  buildScenario,
  type CorridorScenario,
  writeScenario,
} from '../../../studies/scenario/scenario.ts';
import type { Variant } from './measure-run.ts';
import { type Corridor, type CorridorFamily, HELD_OUT_SEED_MIN, type Network } from './networks.ts';
import { generateCorridor } from './random-corridor.ts';
import { generateMap } from './random-map.ts';

export interface Folders {
  /** The folder that `GREENWAVE_TEST_DATA` names. */
  readonly data: string;
  readonly work: string;
}

/** The demand period of a pretimed corridor, which gives automatic retiming time to converge. */
export const PRETIMED_DEMAND_S = 5400;

export const readCorridor = ({ file, signals }: Corridor, data: string) =>
  readSynchroInput(resolve(data, file), signals.length > 0 ? { signals: signals.map(String) } : {});

const generateInput = ({ name, isHeldOut }: CorridorFamily, seed: number) =>
  parseSynchroInput(generateCorridor(name, (isHeldOut ? HELD_OUT_SEED_MIN : 0) + seed));

/** `seed` selects the corridor of a family. */
type ScenarioChoice = Variant & { readonly seed?: number };

/** Runs share a scenario if its name is equal. */
export const nameScenario = (
  { name, kind }: Network,
  { isRetimed, demandPercent = 100, seed }: ScenarioChoice,
): string =>
  [name, kind === 'corridor family' && seed, isRetimed && 'retimed', `at-${demandPercent}`]
    .filter((part) => part !== false && part !== undefined)
    .join('-');

const scaleDemand = (scenario: CorridorScenario, share: number): CorridorScenario => ({
  ...scenario,
  routes: scenario.routes.map((route) => ({ ...route, volumeVph: share * route.volumeVph })),
  street: {
    ...scenario.street,
    movements: scenario.street.movements.map((one) => ({
      ...one,
      countedVph: Math.round(share * one.countedVph),
    })),
  },
});

/** Replaces the network's own folder, and returns the path of its configuration. */
export const prepareScenario = async (
  network: Network,
  folders: Folders,
  choice: ScenarioChoice = {},
): Promise<string> => {
  const folder = join(folders.work, 'scenarios', nameScenario(network, choice));
  await rm(folder, { recursive: true, force: true });
  await mkdir(folder, { recursive: true });
  return writeFiles(network, folder, { ...choice, data: folders.data });
};

const writeFiles = async (
  network: Network,
  folder: string,
  { data, isRetimed, demandPercent = 100, seed = 1 }: ScenarioChoice & { data: string },
): Promise<string> => {
  const { name, kind } = network;
  if ('signals' in network || network.kind === 'corridor family') {
    const input =
      'signals' in network ? await readCorridor(network, data) : generateInput(network, seed);
    const { tables } = isRetimed ? retimeUtdf(input, { name }) : input;
    const fixedTime = kind === 'pretimed corridor';
    const scenario = await buildScenario(tables, {
      ids: input.ids,
      fixedTime,
      pedestrians: 'signals' in network ? network.pedestrians : undefined,
    });
    return writeScenario(folder, scaleDemand(scenario, demandPercent / 100), {
      durationS: fixedTime ? PRETIMED_DEMAND_S : undefined,
    }).scenario;
  }
  if (kind === 'generated map') return generateMap(folder, name);
  const source = join(data, kind === 'map' ? 'maps' : 'scenarios', name);
  // `cp` would keep the mode of read-only data.
  for (const file of await readdir(source))
    await writeFile(join(folder, file), await readFile(join(source, file)));
  return join(folder, `${name}.sumocfg`);
};
