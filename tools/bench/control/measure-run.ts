/** Performs one run of the traffic tables. */

import { readScenario } from '../../../formats/sumo/scenario.ts';
import {
  performRun,
  type StudyFigures,
  type StudyOptions,
  type StudyRun,
} from '../../../studies/comparison/study-run.ts';
import { listFixedTimeLights } from '../../../studies/drive/simulator/baseline-programs.ts';

/** How a corridor's scenario differs from its file. */
export interface Variant {
  /** The share of the counted traffic. The timing remains that of the counts. Default: 100. */
  readonly demandPercent?: number;
  /** A corridor has the timing that `greenwave retime` finds, instead of the file's own. */
  readonly isRetimed?: true;
}

export interface Control extends Variant {
  readonly options: StudyOptions;
}

export type RunRequest = StudyRun & Control;

/** As in `drive --seeds`, `sumo-actuated` leaves the programs alone that are actuated already. */
const withReplacedLights = async ({ file, options }: StudyRun): Promise<StudyRun> => {
  if (options.control !== 'sumo-actuated') return { file, options };
  const { roads } = await readScenario(file);
  return { file, options: { ...options, replacedLights: listFixedTimeLights(roads) } };
};

export const measure = async (run: RunRequest): Promise<StudyFigures> =>
  (await performRun(await withReplacedLights(run))).figures;
