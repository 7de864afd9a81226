/** Writes the SUMO scenario of a network into a working folder. */

import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { importSynchro } from '../../../formats/synchro/import/import-synchro.ts';
import { readSynchroInput } from '../../../formats/synchro/synchro-input.ts';
import { formatDistrict } from '../../../runtime/files/district-text.ts';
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

/** Writes the district that `greenwave import --signals` writes, and returns its path and its text. */
export const prepareDistrict = async (
  { name, file, signals }: Corridor,
  { data, work }: Folders,
) => {
  const { district } = await importSynchro(join(data, file), {
    name,
    signals: signals.map(String),
  });
  const [path, text] = [join(work, 'districts', `${name}.json`), formatDistrict(district)];
  await mkdir(dirname(path), { recursive: true });
  await writeFile(path, text);
  return { path, text };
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
    const scenario = await buildScenario(tables, { ids: input.ids, fixedTime });
    return writeScenario(folder, scenario, fixedTime ? PRETIMED_DEMAND_S : undefined).scenario;
  }
  if (kind === 'generated map') return generateMap(folder, name);
  const source = join(data, kind === 'map' ? 'maps' : 'scenarios', name);
  // `cp` would keep the mode of read-only data.
  for (const file of await readdir(source))
    await writeFile(join(folder, file), await readFile(join(source, file)));
  return join(folder, `${name}.sumocfg`);
};
