/**
 * One run of a traffic study: a scenario with one configuration and one seed. Runs and their results
 * are plain data, so that they can be sent to and from a worker process.
 */

import {
  type BaselineControl,
  isBaselineControl,
} from '../../integrations/sumo/baseline-programs.ts';
import {
  DRIVE_DEFAULTS,
  type DriveOptions,
  toSumoTeleportS,
} from '../../integrations/sumo/drive/drive-options.ts';
import {
  type DriveOutcome,
  type DriveSetup,
  drive,
} from '../../integrations/sumo/drive/drive-run.ts';
import { prepareDrive, resolvePeriod } from '../../integrations/sumo/drive/drive-setup.ts';
import type { DriveControl } from '../../integrations/sumo/drive/request-options.ts';
import { asOperatorError } from '../../integrations/sumo/operator-errors.ts';
import { readScenario } from '../../integrations/sumo/scenario.ts';
import type { RunFigures } from '../../integrations/sumo/summary/run-figures.ts';
import type { ImportWarning } from '../../runtime/import/import-result.ts';
import { runBaselinePrograms } from '../benchmark/baseline-run.ts';

export type AnyControl = DriveControl | BaselineControl;

/** The options of `driveScenario` without callbacks. A baseline ignores those that concern nodes. */
export interface StudyOptions
  extends Omit<
    DriveOptions,
    'control' | 'controller' | 'onControllerNotice' | 'onJournalLine' | 'onProgress'
  > {
  readonly control?: AnyControl | undefined;
  readonly controller?: string | undefined;
  /** The lights at which `filed` gets `amberS` and `redClearanceS`. Default: all. */
  readonly timedLights?: readonly string[] | undefined;
  /** The wall-clock time that a baseline without an end may take. Default: no limit. */
  readonly timeoutS?: number | undefined;
}

export interface StudyRun {
  readonly file: string;
  readonly options: StudyOptions;
}

/** A baseline has only the figures that SUMO measures. It is not checked for safety violations. */
export type StudyFigures = RunFigures & Partial<Omit<DriveOutcome, 'recording'>>;

export interface StudyResult {
  readonly figures: StudyFigures;
  readonly importWarnings: readonly ImportWarning[];
}

/** Receives the recording of a run under Greenwave's control, with vehicle positions for `span`. */
interface Recorder {
  readonly span: DriveSetup['trajectorySpan'];
  readonly onRecording: (recording: DriveOutcome['recording']) => void;
}

/** Discards the scenario's own output files, because runs may be concurrent. Throws `OperatorError`. */
export const performRun = (
  { file, options }: StudyRun,
  recorder?: Recorder,
): Promise<StudyResult> =>
  asOperatorError(async () => {
    const { control } = options;
    if (control !== undefined && isBaselineControl(control)) {
      return { figures: await runBaseline(file, control, options), importWarnings: [] };
    }
    const importWarnings: ImportWarning[] = [];
    const setup = await prepareDrive(file, { ...options, control }, (warnings) =>
      importWarnings.push(...warnings),
    );
    const { recording, ...figures } = await drive({
      ...setup,
      discardsOutputs: true,
      trajectorySpan: recorder?.span,
    });
    recorder?.onRecording(recording);
    // For an external controller, adaptive control is a fallback too.
    const fallbackPercent = Math.max(
      figures.fallbackPercent,
      figures.controller?.fallbackPercent ?? 0,
    );
    return { figures: { ...figures, fallbackPercent }, importWarnings };
  });

const runBaseline = async (file: string, control: BaselineControl, options: StudyOptions) => {
  const scenario = await readScenario(file, { reach: options.rootDirectory });
  const { endS, measuredFromS } = resolvePeriod(scenario, options);
  return runBaselinePrograms(
    { ...scenario, ...(endS !== undefined && { endS }) },
    { ...toBaselineOptions(control, options), measuredFromS, timeoutS: options.timeoutS },
  );
};

export const toBaselineOptions = (
  control: BaselineControl,
  { amberS, redClearanceS, ...options }: StudyOptions,
) => ({
  control,
  amberS,
  timedLights: options.timedLights,
  redClearanceS: typeof redClearanceS === 'number' ? redClearanceS : 0,
  seed: options.seed ?? DRIVE_DEFAULTS.seed,
  teleportS: toSumoTeleportS(options.teleportAfterS ?? DRIVE_DEFAULTS.teleportAfterS),
});
