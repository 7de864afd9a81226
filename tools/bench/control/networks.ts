/**
 * The networks on which adaptive control is judged, and their scenario files. A held-out network
 * is listed before the tuning that it judges. Run it only for a published table.
 */
import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { readSynchroInput } from '../../../integrations/synchro/synchro-input.ts';
import { generateScenario } from '../../../studies/benchmark/random-scenario.ts';
import { buildScenario, writeScenario } from '../../../studies/corridor/scenario.ts';

export type Network = {
  readonly name: string;
  readonly isHeldOut?: true;
  /** The number of seeds, if rare jams need more than the default. */
  readonly seeds?: number;
  /** The amber and the lowest mean delay in the RESCO paper (Ault and Sharon 2021). */
  readonly resco?: { readonly amberS: number; readonly bestDelayS: number };
} & (
  | {
      /** A corridor has actuated controllers. A pretimed one has fixed times, and a longer demand. */
      readonly kind: 'corridor' | 'pretimed corridor';
      /** In their order along the street. */
      readonly signals: readonly number[];
      /** The names of the main street's approaches. */
      readonly approaches: readonly string[];
    }
  | { readonly kind: 'network' | 'town' }
);

const TEMPE = 'field/tempe/UTDF.csv';
const EAST_WEST = ['E', 'W'];
const NORTH_SOUTH = ['N', 'S'];
const TOWN_SEED = 'evaluation 2026-12-28';
/** The demand period of a pretimed corridor, which gives automatic retiming time to converge. */
export const PRETIMED_DEMAND_S = 5400;

export const NETWORKS: readonly Network[] = [
  {
    kind: 'corridor',
    name: 'tempe-university',
    signals: [25, 38, 39, 40, 41],
    approaches: EAST_WEST,
  },
  { kind: 'corridor', name: 'tempe-elliot', signals: [213, 215, 216, 219], approaches: EAST_WEST },
  { kind: 'corridor', name: 'tempe-baseline', signals: [159, 160, 162], approaches: EAST_WEST },
  {
    kind: 'corridor',
    name: 'tempe-priest',
    signals: [105, 109, 104],
    approaches: NORTH_SOUTH,
  },
  { kind: 'corridor', name: 'tempe-southern', signals: [127, 128, 129], approaches: EAST_WEST },
  { kind: 'corridor', name: 'tempe-broadway', signals: [94, 96, 97], approaches: EAST_WEST },
  { kind: 'corridor', name: 'tempe-rural-147', signals: [147, 150, 165], approaches: NORTH_SOUTH },
  { kind: 'corridor', name: 'tempe-warner', signals: [229, 231, 232], approaches: EAST_WEST },
  { kind: 'corridor', name: 'tempe-scottsdale', signals: [17, 18, 224], approaches: NORTH_SOUTH },
  {
    kind: 'corridor',
    name: 'tempe-mcclintock-99',
    signals: [99, 114, 115],
    approaches: NORTH_SOUTH,
    isHeldOut: true,
  },
  {
    kind: 'corridor',
    name: 'tempe-kyrene',
    signals: [180, 196, 208],
    approaches: NORTH_SOUTH,
    isHeldOut: true,
  },
  {
    kind: 'pretimed corridor',
    name: 'priest-pretimed',
    signals: [105, 109, 104],
    approaches: NORTH_SOUTH,
  },
  {
    kind: 'pretimed corridor',
    name: 'elliot-pretimed',
    signals: [213, 215, 216, 219],
    approaches: EAST_WEST,
  },
  {
    kind: 'pretimed corridor',
    name: 'broadway-pretimed',
    signals: [94, 96, 97],
    approaches: EAST_WEST,
  },
  {
    kind: 'pretimed corridor',
    name: 'warner-pretimed',
    signals: [229, 231, 232],
    approaches: EAST_WEST,
    isHeldOut: true,
  },
  {
    kind: 'pretimed corridor',
    name: 'guadalupe-pretimed',
    signals: [183, 184, 186],
    approaches: EAST_WEST,
    isHeldOut: true,
  },
  { kind: 'network', name: 'cologne1', resco: { amberS: 3, bestDelayS: 26.1 } },
  { kind: 'network', name: 'ingolstadt1', resco: { amberS: 3, bestDelayS: 20.9 } },
  { kind: 'network', name: 'cologne3', resco: { amberS: 3, bestDelayS: 24 }, seeds: 20 },
  { kind: 'network', name: 'cologne8', resco: { amberS: 3, bestDelayS: 21.6 } },
  { kind: 'network', name: 'ingolstadt7', resco: { amberS: 3, bestDelayS: 31.2 } },
  { kind: 'network', name: 'grid4x4', resco: { amberS: 3, bestDelayS: 33 } },
  { kind: 'network', name: 'arterial4x4', resco: { amberS: 2, bestDelayS: 654 } },
  { kind: 'network', name: 'pasubio' },
  { kind: 'network', name: 'hamburg' },
  { kind: 'network', name: 'acosta' },
  { kind: 'network', name: 'doerpfeld' },
  { kind: 'town', name: 'town-01' },
  { kind: 'town', name: 'town-02' },
  { kind: 'town', name: 'town-03' },
  { kind: 'town', name: 'town-11' },
];

/** A collision is only counted, because a teleport after it would look like a jam. */
const COLLISION_OPTIONS =
  '<collision.check-junctions value="true"/><collision.action value="warn"/>';

/** Writes the scenario of a network below `work` once, and returns the path of its configuration. */
export const prepareScenario = async (
  network: Network,
  folders: { readonly data: string; readonly work: string },
): Promise<string> => {
  const file = join(folders.work, network.name, 'checked.sumocfg');
  if (existsSync(file)) return file;
  const text = await readFile(await writeFiles(network, folders), 'utf8');
  await writeFile(file, text.replace(/<\/\w*configuration>/i, `${COLLISION_OPTIONS}$&`));
  return file;
};

const writeFiles = async (
  network: Network,
  { data, work }: { readonly data: string; readonly work: string },
): Promise<string> => {
  const { name } = network;
  const folder = join(work, name);
  await mkdir(folder, { recursive: true });
  if ('signals' in network) {
    const signals = network.signals.map(String);
    const { tables, ids } = await readSynchroInput(join(data, TEMPE), { signals });
    const nema = network.kind === 'corridor';
    const scenario = await buildScenario(tables, { ids, nema });
    return writeScenario(folder, scenario, nema ? undefined : PRETIMED_DEMAND_S).scenario;
  }
  if (network.kind === 'town') return generateScenario(folder, TOWN_SEED, name, 'joined');
  const source = join(data, 'scenarios', name);
  for (const file of await readdir(source))
    await writeFile(join(folder, file), await readFile(join(source, file)));
  return join(folder, `${name}.sumocfg`);
};
