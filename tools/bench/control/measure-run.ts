/** Performs one run of the traffic tables. */

import { readScenario } from '../../../formats/sumo/scenario.ts';
import {
  performRun,
  type StudyFigures,
  type StudyOptions,
  type StudyRun,
  toBaselineOptions,
} from '../../../studies/comparison/study-run.ts';
import { drive } from '../../../studies/drive/drive-run.ts';
import { prepareDrive } from '../../../studies/drive/drive-setup.ts';
import {
  isBaselineControl,
  listFixedTimeLights,
} from '../../../studies/drive/simulator/baseline-programs.ts';
import { runBaselinePrograms } from '../../../studies/random-towns/baseline-run.ts';
import { countJunctionEvents, type JunctionEvents } from './junction-events.ts';
import { runWithLog } from './run-log.ts';

export interface Control {
  readonly options: StudyOptions;
  /** Also counts stranded turns, and collisions by their place. */
  readonly countsEvents?: true;
  /** A corridor has the timing that `greenwave retime` finds, instead of the file's own. */
  readonly isRetimed?: true;
  /** The nodes run the district that `greenwave import` writes for a corridor's Synchro file. */
  readonly isImported?: true;
}

export type RunRequest = StudyRun & Control;

export interface MeasuredRun extends StudyFigures {
  readonly junctionEvents?: JunctionEvents;
}

/** Unlike `performRun`, this writes the scenario's output files. */
const runWithOutputs = async ({ file, options }: StudyRun): Promise<StudyFigures> => {
  const { control, endS } = options;
  if (control !== undefined && isBaselineControl(control)) {
    const scenario = { ...(await readScenario(file)), ...(endS !== undefined && { endS }) };
    const baseline = { ...toBaselineOptions(control, options), keepsOutputs: true };
    return runBaselinePrograms(scenario, baseline);
  }
  const setup = await prepareDrive(file, { ...options, control }, () => {});
  const { recording: _, ...figures } = await drive(setup);
  return figures;
};

/** As in `drive --seeds`, `sumo-actuated` leaves the programs alone that are actuated already. */
const withReplacedLights = async ({ file, options }: StudyRun): Promise<StudyRun> => {
  if (options.control !== 'sumo-actuated') return { file, options };
  const { roads } = await readScenario(file);
  return { file, options: { ...options, replacedLights: listFixedTimeLights(roads) } };
};

export const measure = async ({ countsEvents, ...run }: RunRequest): Promise<MeasuredRun> => {
  if (!countsEvents) return (await performRun(await withReplacedLights(run))).figures;
  const { result, log } = await runWithLog(run.file, (file) => runWithOutputs({ ...run, file }));
  const { roads } = await readScenario(run.file);
  return { ...result, junctionEvents: countJunctionEvents(log, roads) };
};
