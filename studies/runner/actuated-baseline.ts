/**
 * The second baseline of `drive --seeds`. Fixed times are easy to beat, and a SUMO user can replace
 * them with SUMO's actuated control at no cost.
 */

import { readScenario } from '../../formats/sumo/scenario.ts';
import { messageOf } from '../../protocol/error-message.ts';
import { printError } from '../../runtime/io/live-output.ts';
import type { StudyRow } from '../comparison/means.ts';
import { runInParallel } from '../comparison/parallel-runs.ts';
import { computeBaselineTimeoutS, type StudyRun } from '../comparison/study-run.ts';
import { listFixedTimeLights } from '../drive/simulator/baseline-programs.ts';
import type { WorkerPool } from './worker-pool.ts';

const CONTROL = 'sumo-actuated';

/**
 * Repeats Greenwave's runs `own` with actuation at the lights that have fixed times. Returns no rows
 * if Greenwave controlled no such light. A failure only warns, because the study has succeeded.
 */
export const runActuatedBaseline = async (
  study: StudyRun,
  own: readonly StudyRow[],
  { pool, jobs }: { readonly pool: WorkerPool; readonly jobs: number },
): Promise<StudyRow[]> => {
  try {
    const timedLights = own[0]?.controlledLights ?? [];
    const replacedLights = await selectLights(study, timedLights);
    if (replacedLights.length === 0) return [];
    const common = { ...study.options, control: CONTROL, timedLights, replacedLights } as const;
    return await runInParallel(own, jobs, async (row) => {
      const { scenario, seed, warmUpS } = row;
      const options = { ...common, seed, warmUpS, timeoutS: computeBaselineTimeoutS(row) };
      const { figures } = await pool.perform({ file: study.file, options });
      printError(`${scenario} ${CONTROL} seed ${seed}: ${figures.meanDelayS.toFixed(1)} s`);
      return { scenario, control: CONTROL, seed, ...figures };
    });
  } catch (error) {
    printError(`warning: there is no comparison with ${CONTROL}: ${messageOf(error)}`);
    return [];
  }
};

const selectLights = async ({ file, options }: StudyRun, controlled: readonly string[]) => {
  const { roads } = await readScenario(file, { reach: options.rootDirectory });
  const fixed = listFixedTimeLights(roads);
  const own = fixed.filter((light) => controlled.includes(light));
  const isPilot = options.lights !== undefined || options.districtFile !== undefined;
  return isPilot || own.length === 0 ? own : fixed;
};
