/** Writes the SUMO scenario of a network into a working folder. */

import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { readSynchroInput } from '../../../formats/synchro/synchro-input.ts';
import { retimeUtdf } from '../../../studies/retime-synchro/retime-utdf.ts';
import { buildScenario, writeScenario } from '../../../studies/scenario/scenario.ts';
import type { Corridor, Network } from './networks.ts';
import { generateMap } from './random-map.ts';

export interface Folders {
  /** The folder that `GREENWAVE_TEST_DATA` names. */
  readonly data: string;
  readonly work: string;
}

/** The demand period of a pretimed corridor, which gives automatic retiming time to converge. */
export const PRETIMED_DEMAND_S = 5400;

export const readCorridor = ({ file, signals }: Corridor, data: string) =>
  readSynchroInput(join(data, file), { signals: signals.map(String) });

/** Replaces the network's own folder, and returns the path of its configuration. */
export const prepareScenario = async (
  network: Network,
  folders: Folders,
  { isRetimed = false } = {},
): Promise<string> => {
  const folder = join(folders.work, isRetimed ? 'retimed' : 'scenarios', network.name);
  await rm(folder, { recursive: true, force: true });
  await mkdir(folder, { recursive: true });
  return writeFiles(network, folder, { data: folders.data, isRetimed });
};

const writeFiles = async (
  network: Network,
  folder: string,
  { data, isRetimed }: { data: string; isRetimed: boolean },
): Promise<string> => {
  const { name, kind } = network;
  if ('signals' in network) {
    const input = await readCorridor(network, data);
    const { tables } = isRetimed ? retimeUtdf(input, { name }) : input;
    const fixedTime = kind === 'pretimed corridor';
    const scenario = await buildScenario(tables, {
      ids: input.ids,
      fixedTime,
      pedestrians: network.pedestrians,
    });
    return writeScenario(folder, scenario, { durationS: fixedTime ? PRETIMED_DEMAND_S : undefined })
      .scenario;
  }
  if (kind === 'generated map') return generateMap(folder, name);
  const source = join(data, kind === 'map' ? 'maps' : 'scenarios', name);
  // `cp` would keep the mode of read-only data.
  for (const file of await readdir(source))
    await writeFile(join(folder, file), await readFile(join(source, file)));
  return join(folder, `${name}.sumocfg`);
};
