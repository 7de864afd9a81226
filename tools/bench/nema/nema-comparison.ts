/**
 * Runs a street of a Synchro file in SUMO twice, with the same traffic, timing and detectors: under
 * SUMO's NEMA controllers, and as the district that `greenwave import` writes.
 */
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parseStreetRecord } from '../../../formats/sumo/io/street-record.ts';
import { readScenario } from '../../../formats/sumo/scenario.ts';
import {
  performRun,
  type StudyFigures,
  type StudyRun,
} from '../../../studies/comparison/study-run.ts';
import { readUtdfControllers } from '../../synchro/utdf-reader.ts';
import { digestRunCode, digestScenario } from '../control/digests.ts';
import type { Corridor } from '../control/networks.ts';
import { prepareScenario } from '../control/scenarios.ts';
import { openRunCache } from '../run-cache.ts';

/** Streets of Tempe at which SUMO can actuate every signal. They were listed before their first run. */
export const STREETS: Readonly<Record<string, readonly number[]>> = {
  'Southern Avenue': [127, 128, 129],
  'Elliot Road': [213, 215, 216, 219],
  'University Drive': [25, 38, 39, 40, 41],
  'Priest Drive': [105, 109, 104],
  'Rio Salado Parkway': [20, 37, 61],
  'Rural Road': [93, 82, 76],
};

export const TIMINGS = ['coordinated', 'free'] as const;
export type Timing = (typeof TIMINGS)[number];

const PERIOD = { endS: 1800, warmUpS: 300 };
/** The values of `Control Type` for a free controller, and of `Recall` for minimum recall. */
const [FREE_CONTROL, MINIMUM_RECALL] = ['2', '1'];

/** Lets every controller of a UTDF file run free, with minimum recall on its reference phases. */
const toFreeTiming = (text: string): string => {
  const controllers = new Map(readUtdfControllers(text).map((one) => [one.id, one]));
  let header: readonly string[] = [];
  const rewrite = (cells: string[]): string[] => {
    const [record, id = ''] = cells;
    if (record === 'RECORDNAME') header = cells;
    if (record === 'Control Type') return cells.with(2, FREE_CONTROL);
    const main = controllers.get(id)?.referencePhases.map((phase) => `D${phase}`) ?? [];
    const isMain = (k: number) => record === 'Recall' && main.includes(header[k] ?? '');
    return cells.map((cell, k) => (isMain(k) && cell !== '' ? MINIMUM_RECALL : cell));
  };
  return text
    .split(/\r?\n/)
    .map((line) => rewrite(line.split(',')).join(','))
    .join('\n');
};

interface Street {
  readonly utdf: string;
  readonly signals: readonly number[];
  readonly timing: Timing;
  /** The folder that keeps the scenarios and the finished runs. */
  readonly work: string;
}

/** Writes the scenario and the district of a street, and returns the functions that run one seed. */
export const prepareStreet = async ({ utdf, signals, timing, work }: Street) => {
  const text = await readFile(utdf, 'utf8');
  const name = [timing, ...signals].join('-');
  const corridor: Corridor = {
    kind: 'corridor',
    name,
    file: `${timing}.csv`,
    signals,
    pedestrians: false,
  };
  await mkdir(work, { recursive: true });
  await writeFile(join(work, corridor.file), timing === 'free' ? toFreeTiming(text) : text);
  const file = await prepareScenario(corridor, { data: work, work });
  const [cache, scenario] = [openRunCache(join(work, 'runs')), digestScenario(file)];
  const run = (options: StudyRun['options'], inputs: readonly string[]): Promise<StudyFigures> =>
    cache(JSON.stringify([scenario, PERIOD, options, inputs]), async () => {
      const { figures } = await performRun({ file, options: { ...PERIOD, ...options } });
      if (figures.unsafe) throw new Error(`${name} was unsafe: ${figures.findings}`);
      return figures;
    });
  // Naming the district keeps its own control modes.
  const { districtRecord = '' } = await readScenario(file);
  const districtFile = join(work, `${name}.district.json`);
  const { district } = parseStreetRecord(await readFile(districtRecord, 'utf8'));
  await writeFile(districtFile, JSON.stringify(district));
  const own = [digestRunCode().nodes];
  return {
    runNema: (seed: number) => run({ seed, control: 'filed' }, []),
    runDistrict: (seed: number) => run({ seed, districtFile }, own),
  };
};
